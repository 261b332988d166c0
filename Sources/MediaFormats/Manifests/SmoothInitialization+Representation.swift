extension SmoothInitialization {
  /// The bytes of an initialisation segment for the fragments of a representation.
  ///
  /// - Parameter trackID: the track_ID that the fragments carry, 1 unless they say otherwise.
  /// - Throws: `MediaError` for codecs that cannot be set up from the manifest, and for broken CodecPrivateData.
  package static func bytes(_ representation: Representation, trackID: UInt32 = 1) throws(MediaError) -> [UInt8] {
    guard let quality = representation.smooth else {
      throw MediaError(.missing, at: 0, "representation \(representation.id) is not from a Smooth Streaming manifest")
    }
    return try bytes(quality, size: (representation.width ?? 0, representation.height ?? 0), trackID: trackID)
  }
}

/// The consecutive HTTP errors of a player, which count against its retries.
package struct HTTPErrorCounts: BitwiseCopyable, Sendable {
  /// What an error is for.
  package enum Request: Sendable {
    case segment
    /// The playlist of the rendition fails too. For a player without playlists, this is an error of the segment.
    case playlist
    /// The video has arrived, but its separate audio has failed.
    case audioOnly
  }

  package var video: UInt8 = 0
  var playlist: UInt8 = 0

  /// No errors.
  package init() {}
}

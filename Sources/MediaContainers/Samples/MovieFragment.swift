/// A movie fragment (`moof`): per track, which samples it adds and where their bytes lie.
package struct MovieFragment: Sendable {
  /// First byte of the `moof`.
  let offset: Int
  /// Bytes of the `moof`.
  let size: Int
  /// Sequence number; 0 if the header is missing.
  var sequenceNumber: UInt32 = 0
  /// One entry a `traf`, in file order.
  package internal(set) var tracks: [TrackFragment] = []
}

/// The part of one track in one fragment (`traf`).
package struct TrackFragment: Sendable {
  /// One `trun`, as its header declares it.
  struct Run: Equatable, Sendable {
    /// Flags of the box.
    var flags: UInt32
    /// Version of the box.
    var version: UInt8
    /// Samples.
    var count: UInt32
    /// Declared data offset; 0 if absent.
    var dataOffset: Int32
    /// Flags of the first sample; 0 if absent.
    var firstSampleFlags: UInt32
  }

  /// track_ID.
  package internal(set) var trackID: UInt32
  /// Flags of the header.
  var flags: UInt32
  /// Explicit base of data offsets; 0 if absent.
  var baseDataOffset: UInt64
  /// Decode time that the fragment declares, media ticks.
  package internal(set) var decodeTime: UInt64?
  /// Version of the box that declares it.
  var decodeTimeVersion: UInt8?
  /// Runs in file order.
  var runs: [Run] = []
  /// Rows of the samples in the track's table.
  package internal(set) var rows: Range<Int>
  /// Decode time of the first sample, media ticks.
  package internal(set) var startDecodeTime: Int64
  /// Decode time after the last sample, media ticks.
  var endDecodeTime: Int64
  /// Sum of durations, media ticks.
  package var duration: Int64
  /// Sum of sizes.
  package var bytes: Int64
  /// First byte of the first sample.
  var firstOffset: Int64?
  /// Smooth Streaming: absolute time and duration, ticks of the stream.
  package internal(set) var smoothTime: (time: UInt64, duration: UInt64)?
  /// Smooth Streaming: times and durations of the next fragments.
  package var smoothNext: [(time: UInt64, duration: UInt64)] = []
}

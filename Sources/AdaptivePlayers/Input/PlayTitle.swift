// A title with the real size of every segment, as a file described it.

package import MediaFormats
package import SimEngine

/// A title on demand: a ladder and a table of segment sizes.
package struct PlayTitle: Sendable {
  /// Where it came from, for messages.
  package var source: String
  /// Playing time of a full segment in milliseconds.
  package var segmentMs: Double
  /// Bitrates in kbit/s, ascending.
  package var bitratesKbps: [Double]
  /// Sizes in bits, segment by segment, `bitratesKbps.count` each.
  package var sizesBits: [Double]
  /// Where every segment starts, and where the last one ends; empty where all last `segmentMs`.
  package var starts: [SimDuration]
  /// Bitrate of the sound that is fetched beside the picture, in kbit/s; 0 without any.
  package var audioKbps = 0.0
  /// The audio of each quality in kbit/s, where HLS variants have different audio groups; else empty.
  package var variantAudioKbps: [Double] = []
  /// Pixels of a picture of each quality; empty where nothing is known of them.
  package var pixels: [Double] = []
  /// What an HLS master playlist declares for each quality beside its peak; empty for other formats.
  package var variants: [Variant] = []
  /// The renditions that end more than a segment before the title does.
  package var shortRenditions: [String] = []
  /// Bit rate of the variant that an HLS master playlist lists first, in kbit/s.
  package var firstVariantKbps: Double?
  /// Whether `bitratesKbps` include the audio, as the variants of HLS do.
  package var ratesIncludeAudio = false
  /// The hints for live players in its manifest, and the protocol of a manifest that is live itself.
  package var liveHints = LiveHints()
  package var liveFormat: CMCD.Format?
  /// What a user should know about how the file was read, one line each.
  package var notes: [String] = []

  /// A title; units as in the properties.
  /// - Precondition: the bitrates form a ladder, and the table has full rows, at least one.
  package init(
    source: String, segmentMs: Double, bitratesKbps: [Double], sizesBits: [Double], starts: [SimDuration] = []
  ) {
    precondition(QualityLadder.isLadder(bitratesKbps) && segmentMs > 0, "a title has a ladder and a segment duration")
    precondition(!sizesBits.isEmpty && sizesBits.count % bitratesKbps.count == 0, "a size table has full rows")
    precondition(
      starts.isEmpty || starts.count == sizesBits.count / bitratesKbps.count + 1, "every segment has a start")
    self.source = source
    self.segmentMs = segmentMs
    self.bitratesKbps = bitratesKbps
    self.sizesBits = sizesBits
    self.starts = starts
  }

  /// Number of rows of the size table.
  package var segmentCount: Int { sizesBits.count / bitratesKbps.count }

  /// Playing time in seconds.
  package var lengthSeconds: Double { starts.last?.seconds ?? Double(segmentCount) * segmentMs / 1000 }

  /// The measured mean rate of each quality in kbit/s, with the audio if `bitratesKbps` include it.
  var measuredKbps: [Double] {
    bitratesKbps.indices.map { quality in
      let audio = variantAudioKbps.indices.contains(quality) ? variantAudioKbps[quality] : audioKbps
      return videoKbps(quality) + (ratesIncludeAudio ? audio : 0)
    }
  }

  private func videoKbps(_ quality: Int) -> Double {
    let bits = stride(from: quality, to: sizesBits.count, by: bitratesKbps.count).reduce(0.0) { $0 + sizesBits[$1] }
    return bits / 1000 / lengthSeconds
  }

  /// The mean estimated VMAF of what a session played, from the measured rates as in a catalog.
  func pictureQuality(of played: [P1203Session.VideoSegment]) -> Double {
    let scores = bitratesKbps.indices.map { PictureScore.expected(kbps: videoKbps($0), pixels: knownPixels($0)) }
    var (sum, seconds) = (0.0, 0.0)
    for segment in played {
      let score = bitratesKbps.firstIndex(of: segment.kbps).map { scores[$0] }
      sum += segment.durationSeconds * (score ?? PictureScore.expected(kbps: segment.kbps))
      seconds += segment.durationSeconds
    }
    return PictureScore.quality(opinion: sum / seconds)
  }

  /// Number of segments up to the one that reaches a playing time in seconds; the table repeats.
  package func segmentCount(reaching seconds: Double) -> Int {
    guard let total = starts.last?.seconds else { return max(1, Int((seconds * 1000 / segmentMs).rounded(.up))) }
    let rounds = (seconds / total).rounded(.down)
    let rest = seconds - rounds * total - 1e-9
    return max(1, Int(rounds) * segmentCount + starts.prefix { $0.seconds < rest }.count)
  }

  /// Pixels of a picture at one of the bitrates; what is usual where the title does not tell.
  package func pixels(kbps: Double) -> Double {
    bitratesKbps.firstIndex(of: kbps).flatMap(knownPixels) ?? PictureScore.usualPixels(kbps: kbps)
  }

  private func knownPixels(_ quality: Int) -> Double? {
    pixels.indices.contains(quality) && pixels[quality] > 0 ? pixels[quality] : nil
  }

  /// The ladder of the title.
  package func ladder(_ logarithm: QualityLadder.Logarithm = .deterministic) -> QualityLadder {
    QualityLadder(
      bitratesKbps: bitratesKbps, averagesKbps: averagesKbps, audioKbps: 0, segmentDuration: .seconds(segmentMs / 1000),
      logarithm: logarithm)
  }

  /// Where the first `count` segments start; a longer title repeats.
  ///
  /// Every start is computed from its own tick, so that nothing drifts.
  package func starts(count: Int) -> [SimDuration] { (0..<count).map(start(ofSegment:)) }

  /// Where a segment of the repeated title starts.
  package func start(ofSegment index: Int) -> SimDuration {
    guard let total = starts.last else { return .nanoseconds(Int64((Double(index) * segmentMs * 1e6).rounded())) }
    return total * Int64(index / segmentCount) + starts[index % segmentCount]
  }

  /// Lends the title to `body` as a session sees it.
  ///
  /// - Parameters:
  ///   - segments: how many segments it has; the table repeats for more than it holds.
  ///   - audioKbps: bitrate of the sound that comes with every segment; what the title tells unless said otherwise.
  package func withView<Result>(
    segments: Int? = nil, audioKbps: Double? = nil, _ body: (TitleView) -> Result
  ) -> Result {
    let count = segments ?? segmentCount
    let ladder = QualityLadder(
      bitratesKbps: bitratesKbps, averagesKbps: averagesKbps,
      audioKbps: ratesIncludeAudio ? 0 : audioKbps ?? self.audioKbps,
      segmentDuration: .seconds(segmentMs / 1000))
    let starts = starts(count: max(count, segmentCount) + 1)
    let durationsMs = (0..<segmentCount).map { (starts[$0 + 1] - starts[$0]).milliseconds }
    // Audio that differs by quality is added to the size table, and audio that does not lies beside it.
    let isByVariant = audioKbps == nil && variantAudioKbps.count == bitratesKbps.count
    let audio = durationsMs.map { isByVariant ? 0 : $0 * (audioKbps ?? self.audioKbps) }
    let sizesBits =
      isByVariant
      ? zip(sizesBits, durationsMs.flatMap { ms in variantAudioKbps.map { $0 * ms } }).map(+) : sizesBits
    return withExtendedLifetime(ladder) {
      starts.withUnsafeBufferPointer { starts in
        audio.withUnsafeBufferPointer { audio in
          sizesBits.withUnsafeBufferPointer { sizes in
            guard let sizes = sizes.baseAddress else { preconditionFailure("the size table is empty") }
            return body(
              TitleView(
                ladder: ladder.view(), starts: UnsafeBufferPointer(rebasing: starts[..<count]), duration: starts[count],
                sizes: SegmentSizes(
                  bits: sizes, rows: segmentCount, columns: bitratesKbps.count, stride: bitratesKbps.count, firstRow: 0,
                  scale: 1, common: audio.baseAddress)))
          }
        }
      }
    }
  }

  /// Lends the size table to `body`.
  func withSizes<Result, Failure: Error>(
    _ body: (SegmentSizes) throws(Failure) -> Result
  ) throws(Failure) -> Result {
    try sizesBits.withUnsafeBufferPointer { buffer throws(Failure) in
      // `init` has made sure that the table has a row.
      guard let base = buffer.baseAddress else { preconditionFailure("the size table is empty") }
      return try body(SegmentSizes(bits: base, rows: segmentCount, columns: bitratesKbps.count))
    }
  }
}

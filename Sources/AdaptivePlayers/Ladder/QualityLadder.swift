// The qualities a title is offered in. One ladder is shared by all titles of a kind; each title scales its bitrates.

public import SimEngine
import TextFormats

#if canImport(Glibc)
  internal import Glibc
#endif

/// An immutable ladder of qualities with their log utilities.
///
/// Quality 0 is the lowest. The utility of quality q is `ln b[q] - ln b[0]` (BOLA, Spiteri et al., INFOCOM 2016,
/// section II-B); it does not change when a title scales all bitrates by one factor, so titles share the ladder.
public final class QualityLadder: Sendable {
  /// Where the logarithms come from.
  public enum Logarithm: Sendable {
    /// The engine's own logarithm: the same bits on every machine. For everything that is simulated.
    case deterministic
    /// The C library's logarithm, as the Sabre profile needs it.
    case platformLibrary
  }

  /// Number of qualities, at least 1.
  @usableFromInline package let count: Int
  /// Playing time of a full segment.
  package let segmentDuration: SimDuration
  /// Playing time of a full segment in milliseconds.
  @usableFromInline let segmentMs: Double
  /// `count` bitrates in kbit/s, then their `count` logarithms, then `count` opinion scores, then the audio rate.
  ///
  /// A second block of the same layout follows, with the declared averages as its bitrates. Written once, in `init`.
  @usableFromInline nonisolated(unsafe) let storage: UnsafeMutablePointer<Double>

  /// A ladder from bitrates in kbit/s.
  ///
  /// - Parameter scores: how good each quality looks, an opinion score from 1 to 5; none where nobody asks.
  /// - Precondition: `bitratesKbps` is not empty, positive, finite and strictly ascending; the segment duration is
  ///   positive. Readers of files check this first and report the place.
  public convenience init(
    bitratesKbps: [Double], scores: [Double] = [], segmentDuration: SimDuration,
    logarithm: Logarithm = .deterministic
  ) {
    precondition(Self.isLadder(bitratesKbps), "a ladder needs positive, strictly ascending bitrates")
    self.init(
      bitratesKbps: bitratesKbps, audioKbps: 0, scores: scores, segmentDuration: segmentDuration, logarithm: logarithm)
  }

  /// A ladder with all rates that a manifest declares.
  ///
  /// - Parameters:
  ///   - bitratesKbps: the peaks. They must ascend, except for the rule of hls.js.
  ///   - averagesKbps: the averages; empty if they equal the peaks.
  ///   - audioKbps: the rate of an audio track that the other rates do not include.
  package init(
    bitratesKbps: [Double], averagesKbps: [Double] = [], audioKbps: Double, scores: [Double] = [],
    segmentDuration: SimDuration, logarithm: Logarithm = .deterministic
  ) {
    precondition(Self.isLadder(bitratesKbps.sortedOutOfLine()), "a ladder needs positive, distinct bitrates")
    precondition(
      averagesKbps.isEmpty || averagesKbps.count == bitratesKbps.count, "every quality has an average, or none")
    precondition(scores.isEmpty || scores.count == bitratesKbps.count, "every quality has a score, or none")
    precondition(segmentDuration > .zero, "a segment lasts longer than zero")
    count = bitratesKbps.count
    self.segmentDuration = segmentDuration
    segmentMs = Double(segmentDuration.nanoseconds) / 1e6
    var values: [Double] = []
    for rates in [bitratesKbps, averagesKbps.isEmpty ? bitratesKbps : averagesKbps] {
      values += rates
      // determinism: the C library is asked for by the Sabre profile only.
      values += rates.map { logarithm == .deterministic ? DeterministicMath.log($0) : Glibc.log($0) }
      values += scores.isEmpty ? Array(repeating: 0, count: rates.count) : scores
      values.append(audioKbps)
    }
    storage = .allocate(capacity: values.count)
    storage.initialize(from: values, count: values.count)
  }

  deinit { storage.deallocate() }

  /// Whether the bitrates can form a ladder: at least one, positive, finite, strictly ascending.
  package static func isLadder(_ bitratesKbps: [Double]) -> Bool {
    var previous = 0.0
    for kbps in bitratesKbps {
      guard kbps > previous, kbps.isFinite else { return false }
      previous = kbps
    }
    return !bitratesKbps.isEmpty
  }

  /// The bitrates in kbit/s.
  package var bitratesKbps: [Double] { (0..<count).map { storage[$0] } }

  /// The ladder as a title sees it, with every bitrate multiplied by `bitrateScale`.
  ///
  /// The view borrows the ladder's storage: it must not outlive the ladder.
  /// - Parameters:
  ///   - qualities: how many of the lowest qualities are offered; all of them if `nil`.
  ///   - segmentDuration: playing time of a full segment of the title, if it is not the ladder's.
  /// - Precondition: `bitrateScale` is positive and finite, `qualities` from 1 to `count`.
  @inlinable @inline(__always)
  public func view(
    bitrateScale: Double = 1, qualities: Int? = nil, segmentDuration: SimDuration? = nil
  ) -> LadderView {
    precondition(bitrateScale > 0 && bitrateScale.isFinite, "a bitrate scale is positive")
    precondition(qualities.map { (1...count).contains($0) } ?? true, "a view has at least one quality of the ladder")
    return LadderView(
      bitrates: UnsafePointer(storage), logarithms: UnsafePointer(storage + count), count: qualities ?? count,
      segmentMs: segmentDuration?.milliseconds ?? segmentMs, bitrateScale: bitrateScale)
  }
}

/// A title's view of a shared ladder: five words, copied freely, valid while the ladder lives.
@frozen public struct LadderView: BitwiseCopyable {
  @usableFromInline let bitrates: UnsafePointer<Double>
  @usableFromInline let logarithms: UnsafePointer<Double>
  /// Number of qualities.
  public let count: Int
  /// Playing time of a full segment in milliseconds.
  @usableFromInline package let segmentMs: Double
  /// Factor on every bitrate of the ladder.
  @usableFromInline let bitrateScale: Double

  @inlinable
  init(
    bitrates: UnsafePointer<Double>, logarithms: UnsafePointer<Double>, count: Int, segmentMs: Double,
    bitrateScale: Double
  ) {
    self.bitrates = bitrates
    self.logarithms = logarithms
    self.count = count
    self.segmentMs = segmentMs
    self.bitrateScale = bitrateScale
  }

  /// The same qualities in pieces of another length.
  func cut(into length: SimDuration) -> LadderView {
    LadderView(
      bitrates: bitrates, logarithms: logarithms, count: count, segmentMs: length.milliseconds,
      bitrateScale: bitrateScale)
  }

  /// The lowest qualities of the same ladder, as another title sees them.
  @inlinable @inline(__always)
  package func scaled(by bitrateScale: Double, qualities: Int, segmentDuration: SimDuration) -> LadderView {
    LadderView(
      bitrates: bitrates, logarithms: logarithms, count: qualities, segmentMs: segmentDuration.milliseconds,
      bitrateScale: bitrateScale)
  }

  /// The audio that is fetched on top of every bitrate, in kbit/s.
  @inlinable package var audioKbps: Double { logarithms[2 * (logarithms - bitrates)] }

  /// The same qualities with their declared averages as bitrates.
  ///
  /// - Precondition: this view is not itself one of averages.
  @inline(__always) var averages: LadderView {
    let blockLength = 3 * (logarithms - bitrates) + 1
    return LadderView(
      bitrates: bitrates + blockLength, logarithms: logarithms + blockLength, count: count, segmentMs: segmentMs,
      bitrateScale: bitrateScale)
  }

  /// The highest quality whose rate in the shared ladder, before any title scales it, is within a limit; or the lowest.
  package func highestRung(atMostKbps kbps: Double) -> Int { (0..<count).last { bitrates[$0] <= kbps + 0.0005 } ?? 0 }

  /// The highest quality.
  @inlinable public var top: Int { count - 1 }

  /// Bitrate of a quality in kbit/s.
  @inlinable public func bitrateKbps(_ quality: Int) -> Double {
    precondition(quality >= 0 && quality < count)
    return bitrates[quality] * bitrateScale
  }

  /// Opinion score of a quality, from 1 to 5; 0 where the ladder has none.
  @inlinable package func score(_ quality: Int) -> Double {
    precondition(quality >= 0 && quality < count)
    // Scores lie as far behind the logarithms as these behind the bitrates.
    return logarithms[logarithms - bitrates + quality]
  }

  /// BOLA's utility `ln b[q] - ln b[0]`, at least 0.
  func utility(_ quality: Int) -> Double {
    precondition(quality >= 0 && quality < count)
    return logarithms[quality] - logarithms[0]
  }

  /// BOLA-E's utility `ln b[q] + (1 - ln b[0])`, about 1 for the lowest quality.
  func utilityFromOne(_ quality: Int) -> Double {
    precondition(quality >= 0 && quality < count)
    return logarithms[quality] + (1 - logarithms[0])
  }

  /// The highest quality whose segment, at its nominal bitrate, arrives within its own playing time.
  ///
  /// The scan stops at the first quality that does not fit: `latency + segment * b / throughput <= segment`.
  /// - Complexity: O(number of qualities).
  @inlinable package func sustainableQuality(throughputKbps: Double, latencyMs: Double) -> Int {
    var quality = 0
    while quality + 1 < count,
      latencyMs + segmentMs * bitrateKbps(quality + 1) / throughputKbps <= segmentMs
    { quality += 1 }
    return quality
  }

  /// The highest quality whose bitrate is at most `kbps`, the lowest if none is.
  @inlinable package func highestQuality(atMostKbps kbps: Double) -> Int {
    var quality = top
    while quality > 0 {
      if bitrateKbps(quality) <= kbps { break }
      quality -= 1
    }
    return quality
  }
}

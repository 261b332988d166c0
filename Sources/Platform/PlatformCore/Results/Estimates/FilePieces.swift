import CDNModel
package import Scenarios
import SimEngine

/// The catalog in pieces, as caches see it: every file cut into equal stretches, each with its size, how often the
/// viewers of one site will have asked for it by each moment of a grid, and its place in what caches are filled with.
///
/// In a large catalog, small files that are requested about equally often form a bundle, which counts as one file.
package struct FilePieces: Sendable {
  /// Stretches of a file.
  package static let stretches = 6

  /// Moments, from the beginning of `cdn.history` to the end of the run, which starts at 0 [s].
  package let moments: [Double]
  /// Size of a piece [bytes], file by file, stretches ascending.
  package private(set) var bytes: [Double] = []
  /// The segments of a piece; audio counts less where it is sampled more coarsely than video.
  private var segments: [Double] = []
  /// Requests of one site's viewers up to each moment, on average: pieces of the first moment, then of the next.
  package let asked: [[Float]]
  /// First piece of each file that a cache may hold at the start, best first.
  package private(set) var prefill: [Int] = []

  /// - Parameter viewerShares: shares of a title's viewers by file.
  package init(scenario: Scenario, catalog: Catalog, _ viewerShares: RepresentationShares) {
    let demand = ArrivalRates(scenario: scenario)
    let placement = FileRanking(scenario: scenario, catalog: catalog, demand: demand)
    let sample = SegmentSample(scenario: scenario, catalog: catalog, identity: RunIdentity(seed: 0))
    let steps = 16
    // The further back, the less it matters when something was asked for.
    let history = scenario.cdn.history > .zero ? (0..<8).map { -scenario.cdn.history.seconds / Double(1 << $0) } : []
    let moments = history + (0...steps).map { scenario.duration.seconds * Double($0) / Double(steps) }
    self.moments = moments
    let popularity = catalog.popularity.weights.reduce(0, +)
    let regulars = RegularArrivals(scenario: scenario, since: max(scenario.cdn.history, scenario.viewers.earlier))
    let regular = Self.requests(
      of: regulars.expected, moments: moments, scenario: scenario, resumes: true,
      lengthS: Self.meanLength(catalog, popularity))
    // As the catalog has them: that of all viewers, then those of single regions, which are as likely as one another here.
    let premieres = [
      (demand.premiere, scenario.viewers.premiere.map { [$0] } ?? []), (demand.ownPremiere, scenario.ownPremieres),
    ].flatMap { rate, premieres in
      premieres.compactMap { premiere in
        rate.map { rate in
          let requests = Self.requests(
            of: { rate.expectedArrivals(until: max(0, $0)) }, moments: moments, scenario: scenario, resumes: false,
            lengthS: premiere.length.seconds)
          return (requests, 1 / Double(premieres.count))
        }
      }
    }
    let (bundles, bundleOfFile) = Self.bundles(of: placement, viewerShares, scenario: scenario, sample: sample) {
      catalog.isPremiere($0) ? premieres[$0 - catalog.regularCount].1 : catalog.popularity.weights[$0] / popularity
    }
    bytes = bundles.flatMap { repeatElement($0.bytes / Double(Self.stretches), count: Self.stretches) }
    segments = bundles.flatMap { repeatElement($0.segments / Double(Self.stretches), count: Self.stretches) }
    asked = moments.indices.map { moment in
      bundles.flatMap { bundle in
        let requests = bundle.premiere.map { premieres[$0 - catalog.regularCount].0 } ?? regular
        return requests[moment].map { Float(bundle.wantedBytes / bundle.bytes * $0) }
      }
    }
    var isListed = bundles.map { $0.premiere != nil }
    for file in placement.order where placement.candidates[file].expectedBytesServed > 0 {
      guard case let bundle = Int(bundleOfFile[file]), bundle >= 0, !isListed[bundle] else { continue }
      isListed[bundle] = true
      prefill.append(bundle * Self.stretches)
    }
  }

  private struct Bundle {
    let premiere: Int?
    var bytes = 0.0
    var segments = 0.0
    /// The bytes of its files, each times the share of all sessions that wants it.
    var wantedBytes = 0.0
  }

  /// The files that may be in a cache, and the bundle of each candidate; -1 for one that is in none.
  ///
  /// - Parameter chance: the share of its sessions that a title has.
  private static func bundles(
    of placement: FileRanking, _ viewerShares: RepresentationShares, scenario: Scenario, sample: SegmentSample,
    chance: (Int) -> Double
  ) -> (bundles: [Bundle], ofFile: [Int32]) {
    let (catalog, files) = (placement.catalog, placement.candidates)
    let total = files.reduce(0) { $0 + Double($1.storedBytes) }
    let limit = files.count > 20_000 ? max(total / 10_000, Double(scenario.cdn.edge.typicalDiskBytes) / 500) : 0
    var bundles: [Bundle] = []
    var open: [UInt32: Int] = [:]
    let ofFile = files.map { file -> Int32 in
      let (title, bytes) = (file.file.title, Double(max(1, file.storedBytes)))
      let share = viewerShares.shares(ofTitle: title)[file.file.representation]
      guard catalog.isKnownAtStart(title), share > 0 || file.expectedBytesServed > 0 else { return -1 }
      let (wanted, isPremiere) = (share * chance(title), catalog.isPremiere(title))
      // Eight classes to an octave, of the requests and of the rank in the prefill.
      let kind = (Float(wanted).bitPattern >> 20) << 16 | Float(file.expectedBytesServed / bytes).bitPattern >> 20
      var number = isPremiere ? bundles.count : open[kind] ?? bundles.count
      if number == bundles.count || bundles[number].bytes + bytes > limit {
        number = bundles.count
        bundles.append(Bundle(premiere: isPremiere ? title : nil))
        if !isPremiere { open[kind] = number }
      }
      bundles[number].bytes += bytes
      bundles[number].segments += Double(catalog.segments(ofTitle: title)) / Double(sample.weight(of: file.file))
      bundles[number].wantedBytes += wanted * bytes
      return Int32(number)
    }
    return (bundles, ofFile)
  }

  /// Expected requests for each stretch by each moment, of titles of a mean length: a stretch is asked for when the
  /// session has come so far.
  private static func requests(
    of arrivals: (_ until: Double) -> Double, moments: [Double], scenario: Scenario, resumes: Bool, lengthS: Double
  ) -> [[Double]] {
    let profile = DownloadProfile(scenario: scenario, resumes: resumes, lengthS: lengthS)
    let positions = (0..<stretches).map { (Double($0) + 0.5) / Double(stretches) }
    let chances = positions.map { profile.chance(at: $0) }
    let startsAt = resumes ? scenario.viewers.resumeShare / 2 : 0
    return moments.map { moment in
      zip(positions, chances).map { position, chance in
        let delayS = max(0, position - startsAt * position) * lengthS
        return chance * arrivals(moment - delayS)
      }
    }
  }

  private static func meanLength(_ catalog: Catalog, _ popularity: Double) -> Double {
    (0..<catalog.titleCount).reduce(0) { sum, title in
      let lengthS = catalog.length(ofTitle: title).seconds
      return sum + catalog.popularity.weights[title] / popularity * lengthS
    }
  }

  /// Mean size of the segments of some files, by their first pieces; of all files if there are none.
  package func meanSegmentBytes(of files: [Int]) -> Double {
    let chosen = files.isEmpty ? Array(bytes.indices) : files
    let size = chosen.reduce(0) { $0 + bytes[$1] }
    return size / max(1, chosen.reduce(0) { $0 + segments[$1] })
  }

  /// Files for a cache of so many bytes to start with, best first, after the bytes that lie below it already.
  package func filling(_ capacity: Double, skipping below: Double) -> [Int] {
    var elsewhere = below
    var room = capacity
    return prefill.filter { first in
      let size = bytes[first] * Double(Self.stretches)
      if size <= elsewhere {
        elsewhere -= size
        return false
      }
      guard size <= room else { return false }
      room -= size
      return true
    }
  }
}

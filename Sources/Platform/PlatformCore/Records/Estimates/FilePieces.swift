import CDNModel
package import Scenarios
import SimEngine

/// The catalog in pieces, as caches see it: every file cut into equal stretches, each with its size, how often the
/// viewers of one site will have asked for it by each moment of a grid, and its place in what caches are filled with.
package struct FilePieces {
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
    var asked = [[Float]](repeating: [], count: moments.count)
    var firstPieces = [Int](repeating: 0, count: placement.candidates.count)
    for (number, candidate) in placement.candidates.enumerated() where catalog.isKnownAtStart(candidate.file.title) {
      let title = candidate.file.title
      let share = viewerShares.shares(ofTitle: title)[candidate.file.representation]
      firstPieces[number] = bytes.count
      // A premiere is in no cache before it is released.
      guard share > 0 || candidate.expectedBytesServed > 0 else { continue }
      let (requests, chance) =
        catalog.isPremiere(title)
        ? premieres[title - catalog.regularCount] : (regular, catalog.popularity.weights[title] / popularity)
      for stretch in 0..<Self.stretches {
        bytes.append(Double(candidate.storedBytes) / Double(Self.stretches))
        segments.append(
          Double(catalog.segments(ofTitle: title)) / Double(Self.stretches * sample.weight(of: candidate.file)))
        for moment in moments.indices {
          asked[moment].append(Float(share * chance * requests[moment][stretch]))
        }
      }
    }
    self.asked = asked
    prefill = placement.order.filter {
      let title = placement.candidates[$0].file.title
      return placement.candidates[$0].expectedBytesServed > 0 && !catalog.isPremiere(title)
        && catalog.isKnownAtStart(title)
    }.map { firstPieces[$0] }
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

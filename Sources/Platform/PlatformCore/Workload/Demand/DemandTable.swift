package import Scenarios
import SimEngine

/// Who would ask for what: sessions by hour and title of an average edge site, drawn as a run of the scenario would draw
/// them, but without playing them.
///
/// For forecasters of popularity: their training rows and their tests come from here. Hours wrap at midnight, so a table
/// may be longer than the scenario's run; the premiere happens once.
package struct DemandTable: Sendable {
  /// Sessions that began, by hour and then by title.
  package let requests: [[Int32]]
  /// Bytes of the rendition of each title that is asked for most.
  package let fileBytes: [Int64]
  /// The rendition that those bytes belong to in the first title, in the codec that every title has.
  package let rendition: Int

  /// Draws a table.
  /// - Parameters:
  ///   - hours: Length of the table.
  ///   - sessionLimit: Rates are scaled down so that no more sessions than this are expected.
  package init(
    scenario: Scenario, pattern: SegmentPattern, identity: RunIdentity, hours: Int, sessionLimit: Double = 1_000_000
  ) {
    var whole = scenario
    whole.duration = .seconds(3_600 * Double(hours))
    whole.kind = .platform
    whole.live = []
    let catalog = Catalog.shared(scenario: whole, pattern: pattern, identity: RunIdentity(seed: identity.seed))
    self.init(
      scenario: scenario, catalog: catalog, identity: identity, hours: hours, from: .zero, sessionLimit: sessionLimit)
  }

  /// - Parameter start: the time of the run whose popularity the first hour has.
  init(
    scenario: Scenario, catalog: Catalog, identity: RunIdentity, hours: Int, from start: SimDuration,
    sessionLimit: Double
  ) {
    var scenario = scenario
    scenario.duration = .seconds(3_600 * Double(hours))
    let expected = scenario.sessionsPerDay / 24 * Double(hours) / Double(scenario.cdn.edge.sites)
    if expected > sessionLimit {
      scenario.viewers.sessionsPerDay *= sessionLimit / expected
      scenario.viewers.record.audience *= sessionLimit / expected
    }
    var requests = [[Int32]](repeating: [Int32](repeating: 0, count: catalog.titleCount), count: hours)
    let processes = zip(ArrivalRates.parts(scenario), RegionalAudience.all(scenario, catalog)).flatMap {
      part, audience in
      part.demand.processes(
        site: part.site, catalog: catalog, audience: audience, sessionSample: 0, identity: identity)
    }
    for process in processes {
      var sessions = SessionSequence(process, start: start)
      while let session = sessions.next(), case let hour = Int((session.at - start).seconds / 3_600), hour < hours {
        requests[hour][session.plan.title] += 1
      }
    }
    self.requests = requests
    let files = Self.countedFiles(scenario, catalog: catalog)
    rendition = files.rendition
    fileBytes = files.bytes
  }

  /// The size of each title in the rendition of its ladder that most viewers' accesses carry, and that of the first title.
  static func countedFiles(_ scenario: Scenario, catalog: Catalog) -> (rendition: Int, bytes: [Int64]) {
    let viewerShares = FileRanking.viewerShares(scenario, catalog: catalog)
    var byEncode = [Int?](repeating: nil, count: catalog.encodes.count)
    let renditions = (0..<catalog.titleCount).map { title in
      // Live channels have the ladder of the first encode.
      let encode = title < catalog.firstLiveTitle ? Int(catalog.titles[title].encode) : 0
      if let known = byEncode[encode] { return known }
      let byFile = viewerShares.shares(ofTitle: title)
      let shares = (0..<catalog.renditionCount).map { rendition in
        catalog.codecRates.indices.reduce(0) { $0 + byFile[catalog.representation(rendition: rendition, codec: $1)] }
      }
      let rendition = shares.indices.reduce(0) { shares[$1] > shares[$0] ? $1 : $0 }
      byEncode[encode] = rendition
      return rendition
    }
    return (renditions[0], renditions.enumerated().map { catalog.fileBytes(title: $0, representation: $1) })
  }
}

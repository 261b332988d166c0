import CDNModel
import Platform
import Reporting
package import Runs
package import ScenarioFiles
import SimEngine
import TextFormats

/// `simrun export`: runs a scenario, and writes the requests of some sites as cache traces.
package struct ExportStudy {
  /// An option that cannot be followed.
  package struct Refusal: Error {
    package let option: String
    package let reason: String
    package let suggestion: String
  }

  private let file: ScenarioFile
  private let sites: [Int]
  private let path: String
  private let exporter: RequestExporter
  private let includesHistory: Bool

  /// - Parameter sites: names or numbers of simulated sites; none for the first.
  package init(_ file: ScenarioFile, sites: [String], path: String, includesHistory: Bool) throws(Refusal) {
    let scenario = file.scenario
    guard !scenario.runsCachesOnly else {
      throw Refusal(
        option: "set", reason: "an export simulates every player, and cache-only mode has none",
        suggestion: "--set fidelity=fast --set duration=4h --set warmup=0s, with --history for the days before")
    }
    let names = scenario.kind == .platform ? (0..<scenario.simulatedEdgeSites).map(scenario.cdn.edge.name) : []
    var chosen: [Int] = []
    for site in sites.isEmpty ? ["0"] : sites {
      guard let number = names.firstIndex(of: site) ?? Int(site), names.indices.contains(number) else {
        throw Refusal(
          option: "site", reason: "no simulated site is called '\(site)'",
          suggestion: names.isEmpty ? "a scenario with edge sites" : "\(names[0]) to \(names[names.count - 1])")
      }
      if !chosen.contains(number) { chosen.append(number) }
    }
    guard let exporter = RequestExporter(fileName: path) else {
      throw Refusal(
        option: "out", reason: "the name '\(path)' does not say which format to write",
        suggestion: "requests.csv or requests.oracleGeneral, optionally with .gz or .zst")
    }
    guard chosen.count == 1 || path.contains("{site}") else {
      throw Refusal(option: "out", reason: "each site needs a file of its own", suggestion: "-o '{site}.csv'")
    }
    guard !includesHistory || scenario.cdn.history > .zero else {
      throw Refusal(option: "history", reason: "the scenario has no pre-warming", suggestion: "--set cdn.history=3d")
    }
    (self.file, self.sites, self.path, self.exporter) = (file, chosen, path, exporter)
    self.includesHistory = includesHistory
  }

  /// Runs the scenario and writes the traces; returns what to say about them.
  ///
  /// - Throws: `Interrupted`, `FileError`, `BrokenInvariants`.
  package func run(on scheduler: RunScheduler) throws -> [String] {
    let scenario = file.scenario
    if !exporter.isReadByLibCacheSim {
      InputWarnings.post(
        InputPlace(source: path), "libCacheSim cannot read this compression, though simrun can",
        suggestion: "for libCacheSim write .csv, .oracleGeneral or .oracleGeneral.zst")
    }
    // Opened first, so that a path that cannot be written fails before the run.
    let outputs = try sites.map { site in
      let name = path.replacing("{site}", with: scenario.cdn.edge.name(ofSite: site).replacing("/", with: "-"))
      return (site: site, name: name, file: try OutputFile(name))
    }
    var everyone = file.viewerSample
    everyone.playEveryone(because: .export)
    try scheduler.announce(file.playing(everyone), runs: 1)
    let record = try scheduler.record(of: file.playing(everyone), exporting: sites)
    let summary = try PlatformResults(record).summary
    return try outputs.flatMap { site, name, output in
      guard let export = record.exports.first(where: { $0.site == site }) else { return [String]() }
      let count = try exporter.write({ try export.forEachBatch(includesHistory: includesHistory, $0) }) { bytes in
        try Interruption.check()
        try output.write(bytes)
      }
      try output.commit()
      let (entity, cache) = (scenario.cdn.edge.name(ofSite: site), scenario.cdn.edge.cache(ofSite: site))
      let ratio = summary.first { $0.entity == entity && $0.component == "cdn" && $0.metric == "byte_hit_ratio" }?.value
      let warmup = Int((scenario.warmup + (includesHistory ? scenario.cdn.history : .zero)).seconds)
      var command = ["simrun", "cache", ArgumentLine.operand(name)]
      command += ["--policy", "\(cache.policy)", "--size", "\(cache.diskBytes)"]
      if cache.admission != "none" { command += ["--admission", "\(cache.admission)"] }
      if warmup > 0 { command += ["--warmup", "\(warmup)s"] }
      var lines = [
        "\(name): \(count) requests of \(entity), whose byte hit ratio in the run was "
          + DisplayNumber.significant(ratio ?? .nan, digits: 4),
        "  " + ArgumentLine.text(command),
      ]
      if let reason = difference(cache) { lines.append("  The replay will differ from the run: \(reason).") }
      return lines
    }
  }

  /// Why a plain cache over the trace is not the cache of the run.
  private func difference(_ cache: CacheSettings) -> String? {
    let scenario = file.scenario
    if cache.serverBytes.pinned > 0 || cache.prefixSegments > 0 { return "a trace does not hold pre-positioned files" }
    if cache.prefill == .popular || scenario.startsWithRecordedContent { return "the run's cache began prefilled" }
    if scenario.cdn.history > .zero, !includesHistory { return "the run's cache began warm; add --history" }
    if scenario.cdn.edge.prefetch > 0 { return "a trace does not hold prefetches" }
    return scenario.live.isEmpty ? nil : "a trace does not hold live segments"
  }
}

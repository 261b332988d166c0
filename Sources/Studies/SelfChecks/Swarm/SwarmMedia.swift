import Reporting
import ScenarioFiles
import Scenarios
import SimEngine
import TextFormats

/// Draws `catalog.manifest` for both swarms, from the media beside a scenario's own manifest.
enum SwarmMedia {
  /// The manifest's folder, or a list of the manifest and the title files in that folder; `nil` keeps the scenario's value.
  static func override(around file: ScenarioFile, seed: Int) -> ScenarioOverride? {
    var stream = RandomStream(StreamKey(seed: UInt64(seed), replication: 0, entity: "swarm", purpose: "media"))
    let catalog = file.scenario.catalog
    guard stream.chance(0.35), file.scenario.kind == .platform, catalog.manifests.isEmpty,
      let slash = catalog.manifest.lastIndex(of: "/")
    else { return nil }
    let folder = String(catalog.manifest[...slash])
    if stream.chance(0.25) { return accepted([folder], by: file) }
    let titles = OutputDirectory.files(at: ScenarioFile.path(of: folder, beside: file.path))
      .filter { $0.hasSuffix(".json") }.map { folder + $0 }
      .filter { accepted([catalog.manifest, $0], by: file) != nil }
    return accepted([catalog.manifest] + titles, by: file)
  }

  /// The overrides of a seed: those of `override`, or else sometimes the clip with its declared peaks and averages.
  static func overrides(around file: ScenarioFile, seed: Int) -> [ScenarioOverride] {
    if let listed = override(around: file, seed: seed) { return [listed] }
    var stream = RandomStream(StreamKey(seed: UInt64(seed), replication: 0, entity: "swarm", purpose: "declared rates"))
    guard stream.chance(0.1), file.scenario.kind == .platform, let clip = accepted(["clip/master.m3u8"], by: file)
    else { return [] }
    return [clip, ScenarioOverride(path: "catalog.rungs", value: "[]", origin: "--set catalog.rungs=[]")]
  }

  /// `nil` if the scenario refuses these media, for example for their number of rungs.
  private static func accepted(_ paths: [String], by file: ScenarioFile) -> ScenarioOverride? {
    let value = JSONValue.array(paths.map { .text($0) }).text()
    let override = ScenarioOverride(path: "catalog.manifest", value: value, origin: "--set catalog.manifest=\(value)")
    return (try? file.with([override])) == nil ? nil : override
  }
}

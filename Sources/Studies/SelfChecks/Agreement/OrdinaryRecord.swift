import Glibc
import Reporting
import SimEngine
import TextFormats

/// A random table of sessions for a `PlayedEvening`: the viewers of its 35 minutes.
struct OrdinaryRecord {
  private let seed: Int
  /// The files are kept here, so that the commands of a seed can be repeated.
  private let folder: String

  /// The keys that a table replaces.
  private static let replaced = [
    "catalog.titles", "catalog.lengths", "catalog.popularity", "catalog.drift", "catalog.releases", "catalog.manifest",
    "viewers.seeks", "ingest", "regions.0.own_titles", "regions.1.diurnal", "regions.1.time_zone",
  ]

  /// `nil` for most seeds.
  init?(seed: Int) {
    var stream = RandomStream(StreamKey(seed: UInt64(seed), replication: 0, entity: "swarm", purpose: "record"))
    guard stream.chance(0.15) else { return nil }
    self.seed = seed
    folder = (getenv("TMPDIR").map { String(cString: $0) } ?? "/tmp") + "/simrun-swarm-\(getuid())/seed-\(seed)"
  }

  /// The values for `--set` of a platform with this table.
  func settings(replacing platform: [String]) -> [String] {
    platform.filter { setting in !Self.replaced.contains(where: setting.hasPrefix) } + [
      "catalog.titles=\(folder)/titles.csv", "catalog.lengths=[]", "viewers.sessions=\(folder)/sessions.csv",
      "viewers.memberships=0", "viewers.earlier=0s", "cdn.history=0s", "viewers.weekly=[1,1,1,1,1,1,1]",
    ]
  }

  func write() throws(FileError) {
    var stream = RandomStream(StreamKey(seed: UInt64(seed), replication: 0, entity: "swarm", purpose: "sessions"))
    let lengths = (0..<2_000).map { _ in 600 + stream.below(1_800) }
    var titles = ["name,length_s,weight"]
    for (title, length) in lengths.enumerated() { titles.append("t\(title),\(length),\(1_000_000 / (title + 5))") }
    var sessions = ["arrived_s,site,title,from_s,watch_s,top_rung,actions"]
    // The rows at 0 are the viewers who watch already.
    for row in 0..<7_500 {
      let title = Int(5 * DeterministicMath.pow(Double(lengths.count + 5) / 5, stream.uniform())) - 5
      let from = row < 1_700 || stream.chance(0.3) ? stream.below(lengths[title] / 2) : 0
      let watch = 1 + stream.below(lengths[title] - from)
      let fields = [
        "\(row < 1_700 ? 0 : 1 + stream.below(2_100))", RandomPlatform.places[stream.below(4)].0, "t\(title)",
        "\(from)",
        "\(watch)", stream.chance(0.2) ? "1" : "", stream.chance(0.2) ? "pause@\(from + watch / 2):40" : "",
      ]
      sessions.append(fields.joined(separator: ","))
    }
    let directory = try OutputDirectory(folder)
    try directory.write(titles.joined(separator: "\n") + "\n", to: "titles.csv")
    try directory.write(sessions.joined(separator: "\n") + "\n", to: "sessions.csv")
  }
}

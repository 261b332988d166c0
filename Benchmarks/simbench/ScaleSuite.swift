// The whole platform at growing scale: peak.json by more and more of its sites, with viewers who run ahead of the clock, and
// event by event where that is bearable.
import Glibc
import TextFormats

/// Measures time and memory of runs of `scenarios/peak.json`; options are --simrun FILE, --until DURATION and --largest
/// FRACTION, where 5 is a platform of five times the size.
///
/// Every run is a process of its own that begins at 20:30 with the viewers who are there by then. It has no warm-up,
/// so that every segment is counted, and no history, which costs the same from 25 sites on: the time of a segment is all of the
/// run's CPU time over all segments that were asked for.
func runScaleBenchmarks(arguments: [String]) throws {
  var simrun = ".build/release/simrun"
  var until = "30min"
  let sizes = [0.008, 0.04, 0.2, 1, 5]
  var largest = 1.0
  var rest = arguments[...]
  while let option = rest.popFirst() {
    if option == "--help" { return print("usage: simbench scale [--simrun FILE] [--until DURATION] [--largest SIZE]") }
    guard let value = rest.popFirst() else { throw BenchmarkFailure("\(option) needs a value") }
    switch option {
    case "--simrun": simrun = value
    case "--until": until = value
    case "--largest":
      guard let size = Double(value), size >= sizes[0] else {
        throw BenchmarkFailure("--largest \(value): the sizes are \(sizes), where 1 is peak.json")
      }
      largest = size
    default: throw BenchmarkFailure("unknown option \(option): --simrun, --until, --largest")
    }
  }
  print("peak.json from 20:30 on, for \(until)")
  let headings = [
    ("viewers", 10), ("sites", 6), ("", 10), ("threads", 8), ("wall s", 8), ("CPU s", 8), ("MB", 7),
    ("ns a segment", 13),
    ("repeated", 9),
  ]
  print(headings.map { pad($0.0, $0.1) }.joined(separator: " "))
  for fraction in sizes where fraction <= largest {
    for (isExact, jobs) in [(false, 2), (false, 1), (true, 2)]
    where isExact ? fraction < 0.01 : jobs == 2 || fraction <= 1 {
      let run = try ScaleRun(simrun: simrun, fraction: fraction, until: until, isExact: isExact, jobs: jobs)
      print(
        column(run.figures["viewers.concurrency_peak"] ?? .nan, decimals: 0),
        column(run.figures["engine.simulated_sites"] ?? .nan, decimals: 0, width: 6),
        pad(isExact ? "exact" : "fast", 10), pad("\(jobs)", 8), column(run.wallSeconds, width: 8),
        column(run.cpuSeconds, width: 8), column(run.megabytes, decimals: 0, width: 7),
        column(run.nanosecondsPerSegment, decimals: 0, width: 13),
        column((run.figures["engine.repeated_share"] ?? .nan) * 100, width: 8) + (isExact ? "" : "%"))
    }
  }
}

/// One run of the scenario and what it took.
private struct ScaleRun {
  let wallSeconds: Double
  let cpuSeconds: Double
  let megabytes: Double
  let nanosecondsPerSegment: Double
  /// Summary of the platform, by component and name.
  private(set) var figures: [String: Double] = [:]

  init(simrun: String, fraction: Double, until: String, isExact: Bool, jobs: Int) throws {
    let folder = "/tmp/simbench-scale-\(getpid())"
    defer { _ = system("rm -rf '\(folder)'") }
    let changes =
      ["start=20:30", "warmup=0s", "cdn.history=0s", "cdn.edge.prefill=popular", "ingest.planned=[]"]
      + (fraction <= 1 ? ["scale.fraction=\(fraction)"] : try Self.enlarged(times: Int(fraction)))
    let command =
      "'\(simrun)' scenarios/peak.json --set cdn.edge.policy=lru --quiet --until \(until) --jobs \(jobs)"
      + changes.map { " --set '\($0)'" }.joined()
      + " --out '\(folder)'" + (isExact ? " --exact" : "")
    guard system("\(command) > /dev/null") == 0 else { throw BenchmarkFailure("\(command) failed") }
    let machine = try JSONText(readingFile: folder + "/run.json").root.value["machine"]
    func figure(_ key: String) -> Double {
      switch machine?[key] {
      case .number(let value): value
      case .integer(let value): Double(value)
      default: .nan
      }
    }
    wallSeconds = figure("wall_s")
    cpuSeconds = figure("cpu_s")
    megabytes = figure("peak_memory_bytes") / 1e6
    let names = ["component", "entity", "metric", "value"]
    let reader = try TableReader(TextInput(path: folder + "/summary.csv"), columns: names)
    let columns = try reader.header.find(names, others: .ignore).required
    while let row = try reader.next() {
      if row[columns[1]] == "all" { figures["\(row[columns[0]]).\(row[columns[2]])"] = Double(row[columns[3]]) }
    }
    nanosecondsPerSegment = cpuSeconds * 1e9 / (figures["cdn.requests"] ?? .nan)
  }

  /// The changes that make the platform so many times as large.
  private static func enlarged(times: Int) throws -> [String] {
    let scenario = try JSONText(readingFile: "scenarios/peak.json").root.value
    let counts = [
      "viewers.memberships", "viewers.premiere.sessions", "cdn.edge.sites", "cdn.regional.count",
      "services.gateway.servers", "services.relational.connections", "services.history.nodes",
      "services.search.replicas",
    ]
    return try ["network.origin_link=\(times)Tbit/s"]
      + counts.map { path in
        var value: JSONValue? = scenario
        for key in path.split(separator: ".") { value = value?[String(key)] }
        guard case .integer(let count) = value else { throw BenchmarkFailure("peak.json has no number at \(path)") }
        return "\(path)=\(Int(count) * times)"
      }
  }
}

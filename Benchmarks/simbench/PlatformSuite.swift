// simbench platform [SCENARIO] [--compare | --unlike] [--set PATH=VALUE]... [--jobs N] [--out DIR]
//
// Runs a scenario once, scenarios/peak.json by default, and prints where its CPU time goes.
//   --compare  the guide's comparison of three policies and three disks on scenarios/national.json instead
//   --unlike   250 sites of different sizes, none of which can copy the history of another
import Reporting
import ScenarioFiles
import Studies
import TextFormats

/// From half to one and a half times the mean audience, each with a link in proportion.
private var unlikeSites: String {
  let sizes = (0..<250).map { 500 + $0 * 101 % 250 * 4 }
  return "[" + sizes.map { #"{"share": \#($0), "link": "\#(25 * $0)Mbit/s"}"# }.joined(separator: ",") + "]"
}

func runPlatformBenchmark(arguments: [String]) throws {
  struct Usage: Error, CustomStringConvertible {
    let description =
      "usage: simbench platform [SCENARIO] [--compare | --unlike] [--set PATH=VALUE]... [--jobs N] [--out DIR]"
  }
  var (path, overrides, jobs, folder) = (String?.none, [ScenarioOverride](), 1, ".build/simbench-platform")
  var rest = arguments[...]
  var compares = false
  while let argument = rest.popFirst() {
    if argument == "--compare" {
      compares = true
      continue
    }
    if argument == "--unlike" {
      overrides.append(ScenarioOverride(path: "cdn.edge.sites", value: unlikeSites, origin: argument))
      continue
    }
    guard argument.hasPrefix("-") else {
      path = argument
      continue
    }
    guard let value = rest.popFirst() else { throw Usage() }
    let parts = value.split(separator: "=", maxSplits: 1).map(String.init)
    if argument == "--set", parts.count == 2 {
      overrides.append(ScenarioOverride(path: parts[0], value: parts[1], origin: "--set \(value)"))
    } else if argument == "--jobs", let count = Int(value), count > 0 {
      jobs = count
    } else if argument == "--out" {
      folder = value
    } else {
      throw Usage()
    }
  }
  let file = try ScenarioFile(path: path ?? "scenarios/\(compares ? "national" : "peak").json", overrides: overrides)
  let designs = [
    ("cdn.edge.policy", ["lru", "s3fifo", "hot-title-placement"]), ("cdn.edge.disk", ["16TB", "32TB", "64TB"]),
  ]
  let phases =
    try compares
    ? PhaseStudy.compare(file, varying: designs, jobs: jobs, into: folder + "-compare")
    : PhaseStudy.run(file, jobs: jobs, into: folder)
  let total = phases.reduce(0) { $0 + $1.1 }
  var table = Table(["phase", "cpu_s", "share"], text: ["phase"])
  for (phase, seconds) in phases + [("total", total)] {
    table.append([
      .text(phase), .number((seconds * 100).rounded() / 100), .number((seconds / total * 1e3).rounded() / 1e3),
    ])
  }
  print(table.text(.forStandardOutput), terminator: "")
}

// simbench platform [SCENARIO] [--set PATH=VALUE]... [--jobs N] [--out DIR]
//
// Runs a scenario once, scenarios/peak.json by default, and prints where its CPU time goes.
import Reporting
import Studies
import TextFormats

func runPlatformBenchmark(arguments: [String]) throws {
  struct Usage: Error, CustomStringConvertible {
    let description = "usage: simbench platform [SCENARIO] [--set PATH=VALUE]... [--jobs N] [--out DIR]"
  }
  var (path, overrides, jobs, folder) = ("scenarios/peak.json", [ScenarioOverride](), 1, ".build/simbench-platform")
  var rest = arguments[...]
  while let argument = rest.popFirst() {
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
  let phases = try PhaseStudy.run(ScenarioFile(path: path, overrides: overrides), jobs: jobs, into: folder)
  let total = phases.reduce(0) { $0 + $1.1 }
  var table = Table(["phase", "cpu_s", "share"], text: ["phase"])
  for (phase, seconds) in phases + [("total", total)] {
    table.append([
      .text(phase), .number((seconds * 100).rounded() / 100), .number((seconds / total * 1e3).rounded() / 1e3),
    ])
  }
  print(table.text(.forStandardOutput), terminator: "")
}

import Foundation
import Testing

@Suite("Lines, bills and the ranking from the command line")
struct ProductionTests {
  private static let smoke = [Tool.quickSmoke, "--until", "7min", "--no-html", "-o", "out"]

  private func write(_ text: String, to name: String, in scratch: Scratch) throws {
    let url = URL(fileURLWithPath: "\(scratch.path)/\(name)")
    try FileManager.default.createDirectory(at: url.deletingLastPathComponent(), withIntermediateDirectories: true)
    try text.write(to: url, atomically: true, encoding: .utf8)
  }

  @Test("fit-line finds the parameters from which lines were drawn, and its output is an access class")
  func fit() throws {
    let scratch = try Scratch()
    try write(
      """
      {"share": 1, "rate": "10Mbit/s", "line": {"outages": {"per_hour": 3, "shape": 1000, "median": "6s", "sigma": 0.5},
        "states": [{"factor": 0.3, "dwell": "600s", "next": [0, 1]}, {"factor": 1.7, "dwell": "600s", "next": [1, 0]}]}}
      """, to: "model.json", in: scratch)
    for seed in 1...4 {
      let arguments = ["network", "draw-line", "--line", "model.json", "--duration", "3d", "--seed", "\(seed)"]
      try write(Tool.call(arguments, in: scratch.path).output, to: "traces/\(seed).json", in: scratch)
    }
    try write("What these are.", to: "traces/README.md", in: scratch)
    let fitted = try Tool.call(["network", "fit-line", "traces"], in: scratch.path)
    let access = try #require(try JSONSerialization.jsonObject(with: Data(fitted.output.utf8)) as? [String: Any])
    let line = try #require(access["line"] as? [String: Any])
    let states = try #require(line["states"] as? [[String: Any]]).filter { $0["share"] as? Double ?? 0 > 0.3 }
    #expect(
      zip(states, [0.3, 1.7]).count { abs(($0["factor"] as? Double ?? 0) / $1 - 1) < 0.06 } == 2, "\(fitted.output)")
    let outages = try #require(line["outages"] as? [String: Any])
    #expect(
      abs((outages["per_hour"] as? Double ?? 0) / 3 - 1) < 0.12 && abs((outages["sigma"] as? Double ?? 0) - 0.5) < 0.06)
    let run = try Tool.call(Self.smoke + ["--set", "viewers.access=[\(fitted.output)]", "-v"], in: scratch.path)
    let output = run.output.unwrapped
    #expect(run.status == 0 && !output.contains("constant speed") && output.contains("Assumed a flat day"))
  }

  @Test("draw-line names the presets for an unknown line")
  func unknownLine() throws {
    let result = try Tool.call("network", "draw-line", "--line", "wifi")
    #expect(result.status == 2 && result.errors.contains("'wifi' is neither a preset (fixed, mobile) nor a file"))
  }

  @Test("a folder of traces replaces the rate; a bad trace and a missing folder are named")
  func traces() throws {
    let scratch = try Scratch()
    try write("0 1.2\n5 1.0\n10 1.4\n", to: "lines/slow.log", in: scratch)
    let access = ["--set", #"viewers.access=[{"share": 1, "traces": "\#(scratch.path)/lines"}]"#]
    let run = try Tool.call(Self.smoke + access, in: scratch.path)
    #expect(run.status == 0 && run.errors.unwrapped.contains("1 traces with a mean of 1200 kbit/s"), "\(run.errors)")
    let row = try #require(
      try scratch.files("out")["summary.csv"]?.split(separator: "\n").first { $0.contains(",mean_bitrate_kbps,") })
    #expect(row.split(separator: ",").contains { (400...1_200).contains(Double($0) ?? 0) }, "\(row)")

    try write("0 1.2\n5 fast\n10 1.4\n", to: "lines/typo.log", in: scratch)
    let bad = try Tool.call(Self.smoke + access, in: scratch.path)
    #expect(bad.status == 65 && bad.errors.contains("typo.log:2"), "\(bad.errors)")
    let missing = try Tool.call(Self.smoke + ["--set", "viewers.access[0].traces=nowhere"], in: scratch.path)
    #expect(missing.status == 66 && missing.errors.contains("viewers.access[0].traces"), "\(missing.errors)")
  }

  @Test("a configuration that is cheaper because viewers get less comes last, unless the ranking is chosen")
  func ranking() throws {
    let scratch = try Scratch()
    let compare = ["compare"] + Self.smoke + ["--replications", "1", "--vary", "network.edge_link=300Mbit/s,30Gbit/s"]
    func rows(_ output: String) -> [Substring] {
      output.split(separator: "\n").filter { $0.contains(/^ *[12] +30+[MG]bit/) }
    }
    let guarded = try Tool.call(compare, in: scratch.path).output
    #expect(
      rows(guarded).map { $0.contains("300Mbit/s") && $0.contains(/points lower|worse for viewers/) } == [false, true],
      "\(guarded)")
    let chosen = try Tool.call(compare + ["--rank-by", "cost_total"], in: scratch.path).output
    #expect(
      rows(chosen).map { $0.contains("300Mbit/s") } == [true, false]
        && !rows(chosen).joined().contains(/points lower|worse for viewers/), "\(chosen)")
  }

  @Test("player.abr given on the command line replaces the scenario's mix of players")
  func abrOverMix() throws {
    let result = try Tool.call([Tool.path("scenarios/peak.json"), "--dry-run", "--set", "player.abr=throughput"])
    #expect(result.status == 0 && result.output.contains("throughput") && !result.output.contains("media3"))
  }
}

import Foundation
import TestTiers
import Testing

@testable import CommandSupport
@testable import simrun

@Suite("Every command fits the terminal")
struct TerminalWidthTests {
  private static let short = "smoke.json --until 7min"
  private static let digits = "--data q/digits.csv --features p0:p63 --scale 1/16"
  private static let labelled = "q/mlp.onnx \(digits) --label label --calibration-rows calib"
  private static let failure =
    #"--set 'failures=[{"at": "20:06", "what": "edge-site", "which": [1], "duration": "30s"}]'"#

  /// A use of each command, in an order in which each finds its input; data such as JSON is not shown.
  private static let uses = [
    "init", "init service", "init smoke", "init views", "validate smoke.json", "schema > /dev/null",
    "run \(short) \(failure) -o run", "run \(short) -v --baseline-dir run --profile-events -o again",
    "run \(short) --find cdn.edge.disk --between 10GB,20GB --so-that 'byte_hit_ratio.mean > 0.1' --replications 1 -o find",
    "explain smoke.json", "explain \(short) --against run", "explain smoke.json --print table", "report run",
    "compare \(short) --vary cdn.edge.policy=lru,s3fifo --replications 2",
    "compare \(short) --vary cdn.edge.policy=lru,s3fifo --replications 2 --format table",
    "headroom \(short) --set viewers.memberships=500", "headroom \(short) --set viewers.memberships=500 --format table",
    "what-if smoke.json --set viewers.memberships=500 --growth 40%",
    "fit mux-views.csv.gz -o mine/service.json",
    "fit logs/muc1.log.gz -o log/evening.json", "logs logs/muc1.log.gz",
    "run log/evening.json --set cdn.edge.sites.muc1.disk=1GB --against log/measured",
    "sweep plan \(short) --vary cdn.edge.policy=lru,fifo --replications 1 --out sweep",
    "run --from sweep/design.txt --line 1", "run --from sweep/design.txt --line 2", "sweep collect sweep",
    "export \(short) -o edge.csv", "metrics", "cache generate trace.csv --requests 20000",
    "cache trace.csv --policy lru,s3fifo --size 1%,10%", "media inspect media/init-0.mp4",
    "media samples media/seg-0-001.m4s --init media/init-0.mp4", "media segments media/manifest.mpd",
    "media rewrite media/init-0.mp4 copy.mp4", "media check media/manifest.mpd", "media ladder media/manifest.mpd",
    "media init media/manifest.mpd -o init.mp4", "pipeline media/manifest.mpd --stages",
    "network draw-line --line mobile --rate 8Mbit/s > lines/a.csv", "network fit-line lines > /dev/null",
    "play --title media/manifest.mpd --network lines/a.csv --abr bola", "qoe session.json", "network share flows.json",
    "network transfer flows.json", "network download --rate 10000 --rtt 50 --flows 2 --bytes 1000000 --starts 0,0.02",
    "queueing --model M/M/1 --arrival-rate 0.5 --service-rate 1", "cluster slot a b", "cluster plan create --masters 6",
    "cluster plan reshard --from-file state.json --slots 10 --to b",
    "cluster plan rebalance --from-file state.json --use-empty",
    "cluster failover --masters 3 --replicas 1 --node-timeout 2000 --runs 2",
    "cluster gossip --masters 3 --replicas 1 --node-timeout 5000 --duration 10s", "cluster script steps.csv",
    "quant compare q/detector/float.onnx q/detector/lost.onnx --data q/detector/images.npy",
    "quant eval \(labelled) --rows test --bits 8,4", "quant run q/detector/float.onnx --data q/detector/images.npy",
    "quant calibrate q/mlp.onnx \(digits) --rows calib > /dev/null", "quant prune q/cnn.onnx --method fpgm --rate 0.25",
    "quant qat \(labelled) --rows calib --test-rows test --bits 4,4 --epochs 1",
    "quant train --task popularity --scenario smoke.json --epochs 1 --out popularity.onnx", "verify \(short)",
    "swarm smoke.json --seeds 1",
    "fingerprint \(short) > /dev/null", "doctor", "completions bash > /dev/null", "man > /dev/null",
  ]

  private static let inputs = [
    "flows.json": #"{"links": [{"id": "a", "capacity_kbps": 10}], "#
      + #""flows": [{"id": "f", "path": ["a"], "start_s": 0, "size_kbit": 5}]}"#,
    "state.json": #"{"nodes": [{"id": "a", "slots": [[0, 16383]]}, {"id": "b", "slots": []}]}"#,
    "steps.csv": "step,node,prefix_commands,command\n0,src,,GET {t}a\n",
    "session.json": #"{"I13": {"segments": [{"codec": "h264", "bitrate": 1500, "duration": 60, "fps": 25, "#
      + #""resolution": "1920x1080"}]}}"#,
  ]

  /// What some commands show on a terminal; a command that fails adds a line with its status.
  private func shown(_ commands: [String], width: Int, in scratch: Scratch) throws -> [String] {
    let script = commands.map { "simrun \($0) || echo \"status $?\"\n" }.joined()
    _ = try scratch.write("stty cols \(width)\n" + script, to: "commands.sh")
    // `script` gives the commands a terminal; CI=1 turns the progress line off.
    return try scratch.shell("CI=1 script -qec 'sh commands.sh' /dev/null < /dev/null").output
      .components(separatedBy: "\r\n")
  }

  /// Lines that are too wide, and neither a command nor a single path.
  private func excess(_ lines: [String], width: Int) -> [String] {
    lines.filter { line in
      let words = line.split(separator: " ")
      return line.count > width && words.first != "simrun" && !(words.count == 1 && line.contains("/"))
    }
  }

  @Test("help texts and usage errors", .long, arguments: [80, 100])
  func slowTierHelp(width: Int) throws {
    let paths = [""] + Simrun.table.allVerbs.map { $0.path.joined(separator: " ") }
    let commands = paths.flatMap { ["\($0) --help", "\($0) --an-option-with-a-long-name-that-no-command-has"] }
    let lines = try shown(commands, width: width, in: Scratch())
    #expect(lines.count { $0 == "status 2" } == paths.count && excess(lines, width: width) == [])
  }

  @Test("errors in the input", arguments: [80, 100])
  func errors(width: Int) throws {
    let scratch = try Scratch()
    _ = try scratch.write(#"{"viewers": {"diurnal": "night", "membership": 1}, "cdn": {"edge": 3}}"#, to: "bad.json")
    let commands = [
      "run bad.json", "fit bad.json -o a/b.json", "init no-such-example", "cache bad.json", "media check bad.json",
      "explain " + String(repeating: "folder/", count: 20) + "missing.json",
    ]
    let lines = try shown(commands, width: width, in: scratch)
    #expect(lines.count { $0.hasPrefix("status ") } == commands.count && excess(lines, width: width) == [])
  }

  @Test("the results of every command", .long, arguments: [80, 100])
  func releaseTierResults(width: Int) throws {
    for (path, _) in Simrun.table.callableVerbs {
      #expect(Self.uses.contains { $0.split(separator: " ").starts(with: path.map { $0[...] }) }, "\(path)")
    }
    let scratch = try Scratch()
    for (name, text) in Self.inputs { _ = try scratch.write(text, to: name) }
    _ = try scratch.shell(
      "mkdir lines && ln -s '\(Tool.path("Tests/Fixtures/quant"))' q && ln -s '\(Tool.path("Tests/Fixtures/logs"))' logs"
    )
    for use in Self.uses {
      let lines = try shown([use], width: width, in: scratch)
      #expect(!lines.contains { $0.hasPrefix("status ") }, "\(use): \(lines)")
      #expect(excess(lines, width: width) == [], "\(use)")
      guard ["run", "compare", "headroom", "fit", "explain"].contains(where: use.hasPrefix),
        ![" -v ", " table"].contains(where: use.contains)
      else { continue }
      let internals = #/\b(visits?|templates?|partitions?|finalists?|cure|subsamples?)\b|-0(?![.\d])/#
      #expect(lines.filter { $0.contains(internals) && !$0.contains("edge-0") } == [], "\(use)")
    }
  }
}

import Foundation
import Testing

/// A long command is stopped as soon as it has announced its time.
@Suite("Long commands announce their time")
struct AnnouncementTests {
  private static let digits = "cnn.onnx --data digits.csv --features p0:p63 --label label --scale 1/16"
  private static let trace = "simrun cache generate t.bin --requests 200000"
  private static let manySizes = (1...20_000).map { "\($0)" }.joined(separator: ",")

  /// Returns the standard error of a command up to its announcement, or all of it if there is none.
  private func errors(of command: String, after setUp: String = ":") throws -> String {
    let scratch = try Scratch()
    let copy = "cp -R '\(Tool.path("scenarios"))/.' . && cp quant/* ."
    let prepared = try scratch.shell("set -e; \(copy); \(setUp)")
    try #require(prepared.status == 0, "\(prepared.errors)")
    return try Tool.call(command.split(separator: " ").map(String.init), in: scratch.path) { process in
      let errors = "/proc/\(process.processIdentifier)/fd/2"
      while process.isRunning, (try? String(contentsOfFile: errors, encoding: .utf8))?.contains("expect about") != true
      {
        Thread.sleep(forTimeInterval: 0.05)
      }
      kill(process.processIdentifier, command.hasPrefix("swarm") || command.hasPrefix("verify") ? SIGTERM : SIGKILL)
    }.errors
  }

  @Test(
    "from an estimate, or from the progress of the first second",
    arguments: [
      ("cache generate t.csv.gz --requests 60000000", "generating"),
      ("cluster failover --runs 100000", "failover"), ("cluster gossip --masters 200 --duration 3h", "gossip"),
      ("queueing --model M/M/1 --arrival-rate 0.9 --service-rate 1 --customers 10000000", "queueing"),
      ("network download --rate 10000 --rtt 50 --bytes 1000 --flows 10 --objects 1000000", "download"),
      ("swarm smoke.json --seeds 6 -j 1", "swarm"), ("swarm --laws --seed 1", "swarm"),
      ("verify smoke.json --set duration=12h", "smoke"), ("fingerprint smoke.json --set duration=48h", "smoke"),
      ("quant prune \(digits) --fine-tune 500", "quant prune"), ("quant qat \(digits) --epochs 500", "quant qat"),
      ("quant train --task abr --scenario smoke.json --out m.onnx", "quant train"),
      ("quant train --task popularity --scenario peak.json --out m.onnx", "quant train"),
    ])
  func verbs(command: String, title: String) throws {
    let text = try errors(of: command)
    #expect(text.contains("\(title): expect about"), "\(text)")
    #expect(text.ranges(of: "expect about").count == 1, "\(text)")
  }

  @Test(
    "an output that cannot be written is refused before training starts",
    arguments: [
      "quant train --task abr --scenario smoke.json --out", "quant prune \(digits) --fine-tune 500 --apply",
      "quant qat \(digits) --epochs 500 --export-qdq",
    ])
  func unwritableOutput(command: String) throws {
    let text = try errors(of: "\(command) missing/m.onnx")
    #expect(text.contains("cannot write missing/m.onnx") && !text.contains("expect about"), "\(text)")
  }

  @Test("the seeds of a swarm do not announce their time again")
  func childProcesses() throws {
    let swarm = try Scratch().shell("simrun swarm '\(Tool.path("scenarios/smoke.json"))' --seeds 2")
    #expect(swarm.status == 0 && swarm.errors.ranges(of: "expect about").count == 1, "\(swarm.errors)")
  }

  @Test("the per-layer tables of quant eval count, and a short evaluation announces nothing")
  func evaluation() throws {
    let moreRows = "tail -n +2 digits.csv > rows; for i in 1 2 3 4; do cat rows >> digits.csv; done"
    let long = try errors(of: "quant eval \(Self.digits) --out page", after: moreRows)
    #expect(long.contains("quant eval: expect about"), "\(long)")
    let short = try errors(of: "quant eval \(Self.digits)", after: moreRows)
    #expect(short.contains("ranges are taken from the rows") && !short.contains("expect about"), "\(short)")
  }

  @Test("a replay of a trace, also for a miss-ratio curve", arguments: ["", "--mrc"])
  func replay(mode: String) throws {
    let text = try errors(of: "cache t.bin -j 1 --size \(Self.manySizes) \(mode)", after: Self.trace)
    #expect(text.contains(/(?m)^t(, 20000 runs)?: expect about/), "\(text)")
  }

  @Test("many transfers that share links")
  func transfers() throws {
    let links = (0..<200).map { #"{"id": "l\#($0)", "capacity_kbps": \#(10_000 + 400 * $0)}"# }.joined(separator: ",")
    let flows = (0..<60_000).map { flow in
      let path = #"["l\#(flow % 97)", "l\#(97 + flow % 103)"]"#
      return #"{"id": "f\#(flow)", "path": \#(path), "start_s": \#(flow / 100), "size_kbit": \#(100_000 + flow)}"#
    }
    let scratch = try Scratch()
    let problem = #"{"name": "x", "links": [\#(links)], "flows": [\#(flows.joined(separator: ","))]}"#
    try problem.write(toFile: scratch.path + "/flows.json", atomically: true, encoding: .utf8)
    let text = try errors(of: "network transfer \(scratch.path)/flows.json")
    #expect(text.contains("transfer: expect about"), "\(text)")
  }

  @Test("a message on a terminal replaces the progress line")
  func message() throws {
    let replay = "env -u CI -u NO_COLOR script -qec 'simrun cache t.csv --size 10%' /dev/null < /dev/null"
    let text = try Scratch().shell("simrun cache generate t.csv --requests 200000 && \(replay)").output
    #expect(text.contains(/reading +\d+%[^\r]*\r +\rsimrun: read as a trace/), "\(text.debugDescription)")
  }

  @Test("the time inside a plug-in counts")
  func plugin() throws {
    let policy = """
      import time
      class Slow:
          def __init__(self, capacity): self.ids = []
          def on_hit(self, request): self.work()
          def on_miss(self, request): self.work(); self.ids.append(request.id)
          def evict(self, request): return self.ids.pop(0)
          def work(self):
              end = time.process_time() + 0.0002
              while time.process_time() < end: pass
      """
    let text = try errors(
      of: "cache t.bin --size 10% --policy plugin:slow --plugin slow.py",
      after: "\(Self.trace)\ncat > slow.py << 'END'\n\(policy)\nEND")
    #expect(text.contains("t: expect about"), "\(text)")
  }
}

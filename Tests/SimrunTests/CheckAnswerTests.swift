import Foundation
import Testing

@Suite("Answers about health checks and refused connections")
struct CheckAnswerTests {
  private let scratch: Scratch
  private static let slowAsh =
    #"--set 'failures=[{"at": "20:02", "what": "provider", "which": ["ash"], "duration": "5min", "slow": "6s"}]'"#

  /// Two vendors carry 200 live viewers, who are all played.
  init() throws {
    scratch = try Scratch()
    let scenario = """
      {"name": "derby", "fidelity": "exact", "start": "20:00", "duration": "10min", "warmup": "1min",
       "catalog": {"manifest": "none", "rungs": ["1Mbit/s", "3Mbit/s"]},
       "live": [{"name": "derby", "start": "20:00", "length": "10min", "segment": "4s", "latency": "16s",
         "audience": {"viewers": 200, "rise": "10s", "fall": "10s", "drop_out": 0}}],
       "viewers": {"memberships": 0, "access": [{"share": 1, "rate": "30Mbit/s"}]},
       "player": {"abr": "dash.js"},
       "cdn": {"edge": {"sites": 0}, "steering": {"by": "manifest", "ttl": "10s", "detection": "10s"},
         "providers": [{"name": "ash", "share": 0.5}, {"name": "elm", "share": 0.5}]}}
      """
    _ = try scratch.write(scenario, to: "derby.json")
  }

  private func answer(_ command: String) throws -> String {
    let result = try scratch.shell("simrun \(command) -j 1 -o o")
    try #require(result.status == 0, "\(result.errors)")
    return result.output.unwrapped
  }

  @Test("the summary, the table and the page say how often the checks dropped a vendor")
  func flaps() throws {
    let text = try answer("derby.json \(Self.slowAsh) --set cdn.steering.max_delay=2s --set cdn.steering.hold=2min")
    #expect(text.contains("health checks dropped ash 3 times, for 6 min in all"), "\(text)")
    let rows = try scratch.shell("cat o/health_checks.csv").output.split(separator: "\n").dropFirst()
    #expect(rows.map { $0.split(separator: ",").suffix(2).first } == ["130", "260", "390"])
    #expect(try scratch.shell("grep -c 'checks drop ash' o/report.html").status == 0)
  }

  @Test("with two failures, each drain is named once")
  func twoFailures() throws {
    let failures = [("20:01", "ash", "2min"), ("20:06", "elm", "1min")].map {
      #"{"at": "\#($0)", "what": "provider", "which": ["\#($1)"], "duration": "\#($2)", "slow": "15s"}"#
    }
    let settings = "--set 'failures=[\(failures.joined(separator: ", "))]' --set cdn.steering.max_delay=2s"
    let text = try answer("derby.json \(settings) --set cdn.steering.detection=45s")
    #expect(["ash", "elm"].map { text.ranges(of: "dropped \($0)").count } == [1, 1], "\(text)")
  }

  @Test("where no check reacts, the advice names one")
  func advice() throws {
    #expect(try answer("what-if derby.json --outage ash:slow=6s,at=20:02,for=5min").contains("cdn.steering.max_delay"))
  }

  @Test("thresholds are ranked by the hours that they lose")
  func thresholds() throws {
    let text = try answer("compare derby.json \(Self.slowAsh) --vary cdn.steering.max_delay=10s,2s --replications 3")
    #expect(text.contains(#/ 1 2 ?s /#), "\(text)")
  }

  @Test("a check that fills the other vendor is weighed by its hours, and not ruled out")
  func overloadedSurvivor() throws {
    let small = "--set cdn.providers.elm.capacity=400Mbit/s --replications 1"
    let text = try answer("compare derby.json \(Self.slowAsh) \(small) --vary cdn.steering.max_delay=10s,2s")
    #expect(text.contains(#/ 1 2 ?s /#) && !text.contains("ruled out"), "\(text)")
  }

  @Test("a vendor that refuses connections harms less than a silent one, if players have a list of backups")
  func refusals() throws {
    let question = #"what-if derby.json --set 'cdn.steering={"by": "list"}' --outage ash:at=20:02,for=5min"#
    let refusing = try answer(question + ",refuses=true")
    #expect(refusing.contains("ash refusing connections") && !refusing.contains("give up"), "\(refusing)")
    #expect(try answer(question).contains("give up"))
  }
}

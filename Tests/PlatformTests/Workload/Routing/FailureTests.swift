import Testing
import TextFormats

@testable import PlatformCore
@testable import PlatformRunners
@testable import Scenarios

@Suite("Failures in scenarios")
struct FailureTests {
  private func refusal(_ failure: String, _ overrides: String...) -> String {
    do {
      _ = try TestPlatform.scenario(["failures=[\(failure)]"] + overrides)
      return "accepted"
    } catch { return "\(error)" }
  }

  @Test(
    "a failure has the keys of its kind, and hits what is there",
    arguments: [
      (
        #"{ "at": "20:01", "what": "edge-lnik", "duration": "1min" }"#, "failures[0].what): ",
        "did you mean 'edge-link'?"
      ),
      (
        #"{ "at": "20:01", "what": "edge-link", "servers": [1], "duration": "1min" }"#, "failures[0].servers): ",
        "'edge-link' has no 'servers' (allowed for 'edge-server')"
      ),
      (
        #"{ "at": "20:01", "what": "origin", "which": [1], "duration": "1min" }"#, "failures[0].which): ",
        "'origin' has no 'which'"
      ),
      (
        #"{ "at": "20:01", "what": "edge-site", "which": [0, 7], "duration": "1min" }"#, "failures[0].which[1]): ",
        "there is no edge site 7"
      ),
      (
        #"{ "at": "20:01", "what": "edge-server", "servers": [0, 3], "duration": "1min" }"#,
        "failures[0].servers[1]): ",
        "there is no 3"
      ),
      (
        #"{ "at": "20:01", "what": "edge-link", "duration": "1min", "ramp": "2min" }"#, "failures[0].ramp): ",
        "longer than the failure"
      ),
      (
        #"{ "at": "20:01", "what": "gateway", "duration": "1min" }"#, "failures[0].what): ",
        "there is no gateway that could fail (add 'services')"
      ),
      (
        #"{ "at": "20:01", "what": "encoder", "duration": "1min" }"#, "failures[0].what): ",
        "there is no live channel that could fail (add 'live')"
      ),
    ])
  func refused(failure: String, place: String, words: String) {
    let message = refusal(failure)
    #expect(message.contains(words), "\(message)")
    #expect(message.contains(place), "\(message)")
  }

  @Test("the encoder that fails is that of a channel which is on")
  func channels() {
    let live = #"live=[{ "name": "news" }, { "name": "final", "start": "20:02", "length": "1min" }]"#
    func failure(of channels: String, at time: String = "20:00") -> String {
      refusal(#"{ "at": "\#(time)", "what": "encoder", \#(channels)"duration": "1min" }"#, live)
    }
    let misspelt = failure(of: #""which": ["news", "finale"], "#)
    #expect(misspelt.contains("failures[0].which[1]): there is no live channel 'finale'"), "\(misspelt)")
    #expect(misspelt.contains("did you mean 'final'?"), "\(misspelt)")
    let early = failure(of: #""which": ["final"], "#)
    #expect(early.contains("failures[0].which[0]): 'final' is not on air at that time"), "\(early)")
    #expect(failure(of: #""which": ["final"], "#, at: "20:02") == "accepted")
    #expect(failure(of: "") == "accepted")
    let nine = Array(repeating: #"{ "at": "20:01", "what": "encoder", "duration": "1s" }"#, count: 9)
    #expect(refusal(nine.joined(separator: ", "), live).contains("live[0]): its encoder fails 9 times"))
  }

  @Test("failures of sites that are not simulated are known")
  func leftOut() throws {
    let failures = ["[3]", "[1, 3]", "[]"].map {
      #"{ "at": "20:01", "what": "edge-site", "which": \#($0), "duration": "1min" }"#
    }
    let scenario = "failures=[\(failures.dropLast().joined(separator: ", "))]"
    let fewer = try TestPlatform.scenario(scenario, "cdn.edge.sites=4", "scale.fraction=0.5")
    #expect(fewer.failuresLeftOut == [0])
    #expect(try TestPlatform.scenario(scenario, "cdn.edge.sites=4", "scale.viewers=0.5").failuresLeftOut.isEmpty)
    // The second regional cache serves the other half of the sites.
    let regional = try TestPlatform.scenario(
      scenario.replacing("edge-site", with: "regional-cache").replacing("[3]", with: "[1]").replacing(
        "[1, 3]", with: "[0]"), "cdn.edge.sites=4", "scale.fraction=0.5", #"cdn.regional={"count": 2}"#)
    #expect(regional.failuresLeftOut == [0])
  }

  @Test("a service that dies has no ramp")
  func deadAtOnce() {
    let dead = #"{ "at": "20:01", "what": "gateway", "duration": "1min", "ramp": "10s" }"#
    #expect(refusal(dead, "services={}").contains("failures[0].ramp): "))
    let slow = #"{ "at": "20:01", "what": "gateway", "duration": "1min", "ramp": "10s", "remaining": 0.1 }"#
    #expect(refusal(slow, "services={}") == "accepted")
  }

  @Test("one part of the services cannot be dead twice at once")
  func overlap() {
    func node(_ at: String, _ which: Int) -> String {
      #"{ "at": "\#(at)", "what": "store-node", "which": [\#(which)], "duration": "2min" }"#
    }
    #expect(refusal("\(node("20:01", 0)), \(node("20:02", 0))", "services={}").contains("failures[1].at): "))
    #expect(refusal("\(node("20:01", 0)), \(node("20:02", 1)), \(node("20:03", 0))", "services={}") == "accepted")
  }

  @Test("the schema shows every kind with keys of its own")
  func schema() throws {
    let schema = Scenario.settings.schema(title: "Scenario")
    guard case .array(let kinds)? = schema["$defs"]?["FailureSettings"]?["oneOf"] else {
      Issue.record("no kinds")
      return
    }
    var keys: [String: [String]] = [:]
    for kind in kinds {
      guard case .text(let name)? = kind["properties"]?["what"]?["const"],
        case .object(let members)? = kind["properties"]
      else { continue }
      keys[name] = members.map(\.key)
    }
    #expect(keys.count == FailureSettings.kinds.count)
    #expect(
      keys["edge-site"] == [
        "what", "at", "day", "duration", "which", "keeps_content", "refuses", "slow", "errors", "remaining", "ramp",
      ])
    #expect(keys["origin-link"] == ["what", "at", "day", "duration", "remaining", "ramp"])
    #expect(keys["workers"] == ["what", "at", "day", "duration", "share", "ramp"])
  }
}

import Foundation
import TestTiers
import Testing

@Suite("Sweeps")
struct SweepTests {
  private let smoke = Tool.quickSmoke

  @Test("lines run in any order, missing ones are named, and collected tables are those of a comparison")
  func sweep() throws {
    let scratch = try Scratch()
    let study = [
      smoke, "--until", "6min", "--vary", "cdn.edge.policy=lru,sieve", "--replications", "2", "--set",
      "viewers.memberships=1500",
    ]
    let sweep = "\(scratch.path)/sweep"
    let plan = try Tool.call(["sweep", "plan"] + study + ["--out", sweep])
    #expect(plan.status == 0, "\(plan.errors)")
    #expect(plan.output == "\(sweep)/design.txt\n")
    let design = try String(contentsOfFile: "\(sweep)/design.txt", encoding: .utf8).split(separator: "\n")
    #expect(design.count == 4)
    #expect(design[2].contains("--set cdn.edge.policy=sieve --replication 0"))

    func line(_ number: Int) throws -> Tool.Result {
      try Tool.call("run", "--from", "\(sweep)/design.txt", "--line", "\(number)")
    }
    for number in [4, 1, 2] { #expect(try line(number).status == 0) }
    let partial = try Tool.call("sweep", "collect", sweep)
    #expect(partial.status == 1)
    #expect(partial.errors.contains("missing: line 3 of 4"))

    #expect(try line(3).status == 0)
    // A line whose result stands is left as it is.
    let manifest = "\(sweep)/runs/3/run.json"
    let before = try FileManager.default.attributesOfItem(atPath: manifest)[.modificationDate] as? Date
    #expect(try line(3).status == 0)
    #expect(try FileManager.default.attributesOfItem(atPath: manifest)[.modificationDate] as? Date == before)

    let collected = try Tool.call("sweep", "collect", sweep)
    #expect(collected.status == 0, "\(collected.errors)")
    #expect(collected.output.contains("4 of 4 runs"))
    #expect(try Tool.call(["compare"] + study + ["--out", "\(scratch.path)/here", "--quiet"]).status == 0)
    let here = try scratch.files("here")
    for table in ["summary.csv", "timeseries.csv", "cdn.csv", "sessions.csv", "compare.csv", "report.html"] {
      let text = try String(contentsOfFile: "\(sweep)/\(table)", encoding: .utf8)
      #expect(text == here[table], "\(table)")
    }
  }

  @Test("a line that does not exist, or is no run, is refused with its place")
  func refused() throws {
    let scratch = try Scratch()
    let file = try scratch.write("verify x.json\n'unclosed\n--from a --line 1\n", to: "design.txt")
    #expect(try Tool.call("run", "--from", file, "--line", "1").status == 65)
    let good = try scratch.write("\(smoke) --nosuch\n--from a --line 1\n", to: "other.txt")
    #expect(try Tool.call("run", "--from", good, "--line", "1").status == 2)
    #expect(try Tool.call("run", "--from", good, "--line", "2").status == 65)
    #expect(try Tool.call("run", "--from", good, "--line", "3").status == 2)
    #expect(try Tool.call("run", "--from", "\(scratch.path)/nosuch", "--line", "1").status == 66)
    #expect(try Tool.call("run").status == 2)
    // A misspelt key is told when the sweep is planned.
    let plan = try Tool.call(
      "sweep", "plan", smoke, "--vary", "cdn.edge.polcy=lru,sieve", "--out", "\(scratch.path)/sweep")
    #expect(plan.status == 65)
    #expect(plan.errors.contains("policy"))
  }

  @Test("the Kubernetes job runs every line of a design, and again only what another scenario would change")
  func kubernetes() throws {
    let scratch = try Scratch()
    let scenario = try scratch.write(
      String(contentsOfFile: smoke, encoding: .utf8).replacing("media/", with: Tool.path("scenarios/media") + "/"),
      to: "smoke.json")
    let plan = try Tool.call(
      "sweep", "plan", scenario, "--until", "6min", "--design", "one-at-a-time", "--vary", "cdn.edge.policy=lru,sieve",
      "--vary", "cdn.edge.disk=40GB,20GB", "--replications", "1", "--out", "\(scratch.path)/sweep")
    #expect(plan.status == 0, "\(plan.errors)")
    // The arguments as Kubernetes expands them: https://kubernetes.io/docs/tasks/job/indexed-parallel-processing-static
    let job = try String(contentsOfFile: Tool.path("scripts/kubernetes/sweep.yaml"), encoding: .utf8)
    let list = try #require(job.firstMatch(of: /args: \[(.+)\]/)).1
    let arguments = list.matches(of: /"([^"]*)"/).map { String($0.1).replacing("SWEEP", with: "sweep") }
    #expect(job.contains("completionMode: Indexed"))
    func run() throws -> [Date?] {
      try (0..<3).map { index in
        let expanded = arguments.map { $0.replacing("$(JOB_COMPLETION_INDEX)", with: "\(index)") }
        let result = try Tool.call(expanded, in: scratch.path)
        #expect(result.status == 0, "\(result.errors)")
        let manifest = "\(scratch.path)/sweep/runs/\(index + 1)/run.json"
        return try FileManager.default.attributesOfItem(atPath: manifest)[.modificationDate] as? Date
      }
    }
    let first = try run()
    #expect(try run() == first)
    #expect(try Tool.call("sweep", "collect", "\(scratch.path)/sweep", "--quiet", "--no-html").status == 0)
    let text = try String(contentsOfFile: scenario, encoding: .utf8)
    _ = try scratch.write(text.replacing("\"exponent\": 0.9", with: "\"exponent\": 0.8"), to: "smoke.json")
    #expect(try zip(run(), first).allSatisfy { $0 != $1 })
  }

  @Test(
    "the Kubernetes recipe stops waiting when the Job completes, fails or is gone",
    arguments: ["echo SuccessCriteriaMet Complete", "echo FailureTarget Failed", "false"])
  func kubernetesWait(answer: String) throws {
    let job = try String(contentsOfFile: Tool.path("scripts/kubernetes/sweep.yaml"), encoding: .utf8)
    let loop = try #require(job.firstMatch(of: /while .*\n.*done/)).0.replacing("#", with: "")
    let result = try Scratch().shell(
      """
      waits=0
      kubectl() { [ $waits -lt 2 ] || \(answer); }
      sleep() { waits=$((waits + 1)); [ $waits -lt 9 ] || exit 1; }
      \(loop)
      echo "waited $waits times"
      """)
    #expect(result.output.hasSuffix("waited 2 times\n"))
  }

  @Test("the Job's memory limit is half as much again as its scenario needs, also with s3fifo", .long)
  func slowTierJobMemory() throws {
    let job = try String(contentsOfFile: Tool.path("scripts/kubernetes/sweep.yaml"), encoding: .utf8)
    let limit = try #require(job.firstMatch(of: /limits: \{ memory: (\d+)Gi/).flatMap { Double($0.1) }) * 1.073
    let scenario = try #require(job.firstMatch(of: /sweep plan (\S+)/)).1
    let estimates = try Tool.call("explain", Tool.path(String(scenario)), "--set", "cdn.edge.policy=s3fifo").output
    let need = try #require(estimates.firstMatch(of: /run_memory,([\d.]+),GB/).flatMap { Double($0.1) })
    #expect(1.5 * need <= limit)
  }
}

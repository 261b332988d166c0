import Testing

@testable import ReportData
@testable import Reporting
@testable import RunResults
@testable import Runs
@testable import ScenarioFiles
@testable import Studies

@Suite("The scheduler")
struct RunSchedulerTests {
  @Test(
    "the last tasks divide the threads that would be idle",
    arguments: [(8, [4, 4]), (8, [3, 3, 2]), (2, [1, 1, 2]), (2, [1, 1, 1, 1]), (1, [1, 1])])
  func threads(jobs: Int, expected: [Int]) {
    let scheduler = RunScheduler(jobs: jobs)
    #expect(expected.indices.map { scheduler.threads(ofTask: $0, among: expected.count) } == expected)
  }

  @Test("short steps of a command add up to an announcement")
  func announcements() {
    let time = RunScheduler(jobs: 1).steps
    #expect([3, 3, 5, 2, 30, 9].map(time.add) == [false, false, true, false, true, false])
  }

  @Test("the phases of a command share one progress line, by their expected times")
  func phases() {
    let steps = RunScheduler(jobs: 1).steps
    _ = steps.add(40)
    #expect([10, 30].map(steps.begin) == [0...0.25, 0.25...1])
    let line = ProgressLine.text(title: "p", fraction: 0.5, of: 0.25...0.75, events: 0, elapsedSeconds: 4)
    #expect(line == "p  50%  8s left")
  }

  @Test("progress does not step back when the results of a phase decide on a later one")
  func laterPhase() {
    let scheduler = RunScheduler(jobs: 1)
    func run(_ seconds: Double) -> ClosedRange<Double> {
      _ = scheduler.steps.add(seconds)
      return scheduler.steps.begin(seconds)
    }
    #expect(scheduler.leavingProgress(0.75) { run(10) } == 0...0.25)
    #expect(run(100) == 0.25...1)
  }

  @Test(
    "cache runs share their visits unless a varied key changes the requests",
    arguments: [
      ("cdn.edge.policy", "lru,hot-title-placement"), ("cdn.edge.disk", "10GB,1TB"), ("cdn.edge.disk_factor", "1,4"),
      ("cdn.edge.servers", "1,3"), ("cdn.edge.fill_start", "02:00,05:00"), ("cdn.prices.egress_per_gb", "0.01,0.02"),
      ("cdn.capacity.target", "0.5,0.7"),
    ])
  func groups(key: String, values: String) throws {
    let variations = [("viewers.memberships", ["300", "400"]), (key, CompareStudy.values(values))]
    let configurations = try CompareStudy.configurations(
      of: ScenarioFile.smoke(["fidelity=caches"]), varying: variations)
    let request = CompareStudy(configurations: configurations, replications: 1).runs.request
    let audiences = request.groups.map { $0.map { configurations[$0].settings[0].value } }
    #expect(audiences == [["300", "300"], ["400", "400"]])
  }
}

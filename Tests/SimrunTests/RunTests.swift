import Foundation
import TestTiers
import Testing

@Suite("simrun run")
struct RunTests {
  private let smoke = Tool.quickSmoke

  @Test("two runs leave the same bytes for any number of threads; another seed leaves others")
  func reproducible() throws {
    let scratch = try Scratch()
    for (name, arguments) in [("a", ["--jobs", "1"]), ("b", ["--jobs", "4"]), ("c", ["--seed", "2"])] {
      let result = try Tool.call([smoke, "--until", "8min", "--out", "\(scratch.path)/\(name)"] + arguments)
      #expect(result.status == 0, "\(result.errors)")
      #expect(result.output.contains("Report: "))
    }
    var (a, b, c) = (try scratch.files("a"), try scratch.files("b"), try scratch.files("c"))
    #expect(
      a.keys.sorted() == [
        "audience.csv", "bill.csv", "cdn.csv", "datapackage.json", "popularity.csv", "report.html", "run.json",
        "session_trace.csv", "sessions.csv", "summary.csv", "timeseries.csv",
      ])
    let digest = { (files: [String: String]) in
      files["run.json"]?.split(separator: "\n").first { $0.contains("\"digest\"") }
    }
    #expect(digest(a) != nil)
    #expect(digest(a) == digest(b))
    #expect(digest(a) != digest(c))
    for name in ["summary.csv", "timeseries.csv", "sessions.csv", "cdn.csv", "report.html"] {
      #expect(a[name] == b[name])
      #expect(a[name] != c[name])
    }
    // Only the arguments differ, as they should.
    a["run.json"] = nil
    b["run.json"] = nil
    c["run.json"] = nil
    #expect(a == b)
  }

  @Test(
    "a run that runs ahead into a full link above the sites takes turns while it is full, or throughout if that is most of it",
    .long,
    arguments: [
      (minutes: 1, says: "ran in exact mode while an upstream link was full, first "),
      (minutes: 8, says: "exact, because an upstream link was full "),
    ])
  func slowTierTakesTurns(minutes: Int, says: String) throws {
    let scratch = try Scratch()
    let failure =
      #"failures=[{"at": "20:03", "what": "origin-link", "remaining": 0.02, "duration": "\#(minutes)min"}]"#
    func run(_ name: String, _ fidelity: String) throws -> (sessions: Substring?, output: String) {
      let result = try Tool.call(
        smoke, "--set", "fidelity=\(fidelity)", "--set", "network.origin_link=10Gbit/s", "--set", failure, "--until",
        "12min", "--out", "\(scratch.path)/\(name)", "--no-html")
      #expect(result.status == 0, "\(result.errors)")
      return (result.output.firstMatch(of: #/([0-9,]+ sessions)/#)?.1, result.output.unwrapped)
    }
    let (fast, exact) = (try run("a", "fast"), try run("b", "exact"))
    #expect(fast.sessions != nil && fast.sessions == exact.sessions)
    #expect(fast.output.contains(says), "\(fast.output)")
    #expect(!fast.output.contains("INCOMPLETE") && !exact.output.contains("exact, because"))
  }

  @Test("the small scenario on full links has the digest that it has on every machine")
  func goldenDigest() throws {
    let scratch = try Scratch()
    let result = try Tool.call(
      smoke, "--set", "network.edge_link=3Gbit/s", "--set", "network.origin_link=2Gbit/s", "--out", "\(scratch.path)/a",
      "--set", "viewers.earlier=0s", "--set", "cdn.history=0s", "--no-html", "--verbose")
    #expect(result.status == 0, "\(result.errors)")
    // A change of the model moves it: then it is changed here, with the reason in the commit.
    #expect(result.output.contains(/digest +acabcad985c829c4/), "\(result.output)")
  }

  @Test("every table has a header of plain names and rows of as many fields")
  func tables() throws {
    let scratch = try Scratch()
    #expect(try Tool.call(smoke, "--until", "7min", "--quiet", "--out", "\(scratch.path)/a").status == 0)
    for (name, text) in try scratch.files("a") where name.hasSuffix(".csv") {
      let lines = text.split(separator: "\n", omittingEmptySubsequences: false)
      #expect(lines.last == "")
      let columns = lines[0].split(separator: ",")
      #expect(columns.allSatisfy { $0.allSatisfy { $0.isLetter || $0.isNumber || $0 == "_" } })
      #expect(lines.count > 2, "\(name) has rows")
      for line in lines.dropLast() {
        #expect(line.split(separator: ",", omittingEmptySubsequences: false).count == columns.count)
      }
      #expect(!text.contains(/\bnan\b/.wordBoundaryKind(.simple)))
    }
  }

  @Test("replications share the platform and differ in their viewers")
  func replications() throws {
    let scratch = try Scratch()
    let result = try Tool.call(
      smoke, "--until", "6min", "--replications", "3", "--out", "\(scratch.path)/a")
    #expect(result.status == 0, "\(result.errors)")
    let summary = try #require(try scratch.files("a")["summary.csv"])
    let sessions = summary.split(separator: "\n").filter { $0.contains(",viewers,all,sessions,") }
    #expect(sessions.count == 3)
    #expect(Set(sessions.compactMap { $0.split(separator: ",").last }).count > 1)
  }

  @Test("more replications later take the finished ones over and leave the same bytes as all at once", .long)
  func slowTierAddedReplications() throws {
    let scratch = try Scratch()
    func run(_ replications: String, _ folder: String, _ more: String...) throws -> String {
      let result = try Tool.call(
        ["run", smoke, "--until", "6min", "--replications", replications, "--out", "\(scratch.path)/\(folder)"] + more)
      #expect(result.status == 0, "\(result.errors)")
      return result.output
    }
    #expect(try !run("2", "a").contains("Reused"))
    #expect(try run("4", "a").unwrapped.contains("2 of 4 replications from the output folder"))
    #expect(try !run("4", "b", "--jobs", "1").contains("Reused"))
    #expect(try scratch.tables("a") == scratch.tables("b"))
    // Another seed is another run.
    #expect(try !run("4", "a", "--seed", "9").contains("Reused"))
  }

  @Test("a damaged table is simulated again, never taken over")
  func damagedResults() throws {
    let scratch = try Scratch()
    func run() throws -> String {
      try Tool.call("run", smoke, "--until", "6min", "--force", "--out", "\(scratch.path)/a").output
    }
    _ = try run()
    let whole = try scratch.tables("a")
    _ = try scratch.write("scenario,configuration\n\"", to: "a/cdn.csv")
    #expect(try !run().contains("Reused"))
    #expect(try scratch.tables("a") == whole)
    // An edit that leaves the table readable.
    _ = try scratch.write(
      try #require(whole["summary.csv"]).replacing(",hit_ratio,", with: ",mine,"), to: "a/summary.csv")
    #expect(try !run().contains("Reused"))
    #expect(try scratch.tables("a") == whole)
  }

  @Test("replications are added until the intervals are narrow enough, the same number on any number of threads", .long)
  func slowTierPrecision() throws {
    let scratch = try Scratch()
    func run(jobs: String, _ more: String...) throws -> Tool.Result {
      try Tool.call(
        ["run", smoke, "--until", "6min", "--precision", "0.05", "--metric", "mean_bitrate_kbps", "--jobs", jobs]
          + ["--out", "\(scratch.path)/\(jobs)"] + more)
    }
    let alone = try run(jobs: "1")
    #expect(alone.status == 0, "\(alone.errors)")
    #expect(alone.output.unwrapped.contains("reached after "))
    _ = try run(jobs: "3")
    #expect(try scratch.tables("1") == scratch.tables("3"))
    let unknown = try run(jobs: "2", "--metric", "mean_bitrate_kpbs")
    #expect(unknown.status == 2)
    #expect(unknown.errors.contains("mean_bitrate_kbps"))
  }

  @Test("an interrupted run exits with 130, marks its results and leaves no half-written file", .long)
  func slowTierInterrupted() throws {
    let scratch = try Scratch()
    let result = try Tool.call(
      [
        Tool.path("scenarios/peak.json"), "--out", "\(scratch.path)/peak", "--jobs", "1", "--set",
        "cdn.history=0s", "--set", "scale.fraction=0.02",
        // Whether there are frames depends on how far the run comes.
        "--set", "player.frame_sample=0", "--set", "viewers.sample_rate=1",
      ],
      meanwhile: { process in
        Tool.interrupt(process, onceLocked: "\(scratch.path)/peak")
      })
    #expect(result.status == 130)
    let files = try scratch.files("peak")
    #expect(
      files.keys.sorted() == [
        "audience.csv", "cdn.csv", "cluster_events.csv", "cluster_replies.csv", "cluster_slots.csv", "cmcd.csv",
        "datapackage.json", "ingest.csv", "popularity.csv",
        "report.html", "run.json", "session_trace.csv", "sessions.csv", "summary.csv", "timeseries.csv",
      ])
    #expect(files["run.json"]?.contains("\"incomplete\"") == true)
  }

  @Test("a run for which the machine has no memory is refused before it begins, with a part that would fit")
  func tooLarge() throws {
    let scratch = try Scratch()
    let result = try Tool.call(
      Tool.path("scenarios/peak.json"), "--exact", "--set", "cdn.edge.sites=20000", "--set", "cdn.edge.disk=100TB",
      "--set", "cdn.regional=null", "--set", "catalog.titles=1000",
      "--out", scratch.path)
    #expect(
      result.status == 65 && result.errors.contains("20000 sites in exact mode need about"), "\(result.errors)")
    #expect(result.errors.contains("--set scale.fraction=0."))
  }

  @Test("a dry run prints the whole scenario, which runs to the same digest")
  func dryRun() throws {
    let scratch = try Scratch()
    let resolved = try Tool.call(smoke, "--dry-run")
    #expect(resolved.status == 0)
    let media = Tool.path("scenarios/media/manifest.mpd")
    let copy = try scratch.write(
      resolved.output.replacingOccurrences(of: "media/manifest.mpd", with: media), to: "copy.json")
    let first = try Tool.call(smoke, "--until", "6min", "-v", "--out", "\(scratch.path)/a")
    let second = try Tool.call(copy, "--until", "6min", "-v", "--out", "\(scratch.path)/b")
    let digest = { (result: Tool.Result) in result.output.split(separator: "\n").first { $0.contains("digest") } }
    #expect(digest(first) != nil)
    #expect(digest(first) == digest(second))
  }
}

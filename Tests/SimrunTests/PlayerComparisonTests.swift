import Foundation
import Testing

@Suite("Comparisons of players, and failovers that do nothing")
struct PlayerComparisonTests {
  private static let small =
    "\(Tool.quickSmoke) --set duration=8min --set warmup=2min --set viewers.memberships=1000 "
    + "--set viewers.premiere=null --replications 2 -j 1 -o o"

  @Test("players are ranked by MOS, and the result ends with the winner's real settings")
  func ranking() throws {
    let scratch = try Scratch()
    let winner = "shaka:first_estimate=2Mbit/s"
    let output = try scratch.shell(
      "simrun compare \(Self.small) --vary player.abr=\(winner),media3:buffer=30s,max_rate=1Mbit/s"
    ).output
    let lines = OneScreenTests.check(output)
    try #require(lines.count >= 5)
    #expect(lines[0].contains("2 designs ranked by quality"), "\(output)")
    for heading in ["MOS", "rebuffering", "mean start-up", "bit rate", "switches", "traffic"] {
      #expect(output.contains("  \(heading)"), "\(heading)")
    }
    #expect(lines.contains { $0.hasPrefix("1  \(winner) ") }, "\(output)")
    let settings = "abr.defaultBandwidthEstimate=2000000, abr.useNetworkInformation=false"
    #expect(lines[lines.count - 2] == "Settings  shaka@5.2: \(settings)")
    let files = try scratch.files("o")
    #expect(files["ranking.csv"]?.contains("player.mos") == true && files["report.html"]?.contains(settings) == true)
  }

  @Test("the settings name the varied key, or say that the real player lacks it")
  func variedKeys() throws {
    let scratch = try Scratch()
    let mix = #"'player.mix=[{"player": "media3", "share": 1}, {"player": "hls.js", "share": 1}]'"#
    _ = try scratch.shell(
      "simrun compare \(Self.small) --set \(mix) --set viewers.access='[{\"share\": 1, \"rate\": \"400kbit/s\"}]' "
        + "--vary player.resume_buffer=3s,12s --rank-by stalls_per_hour")
    let steps = try #require(try scratch.files("o")["deploy.csv"])
    #expect(
      steps.contains(
        "media3: minBufferMs=50000, maxBufferMs=50000, bufferForPlaybackMs=1000, bufferForPlaybackAfterRebufferMs=12000"
      ), "\(steps)")
    #expect(steps.contains("hls.js@1.6: it has no setting for player.resume_buffer"), "\(steps)")
  }

  @Test("dash.js has a setting for the time to the first byte")
  func deadTime() throws {
    let scratch = try Scratch()
    _ = try scratch.shell(
      "simrun compare \(Self.small) --set player.abr=dash.js --set cdn.origin.service=3s --set cdn.edge.disk=1GB "
        + "--vary player.throughput_over=transfer,request --rank-by rebuffer_ratio")
    let steps = try #require(try scratch.files("o")["deploy.csv"])
    #expect(steps.contains("streaming.abr.throughput.useDeadTimeLatency=false") && !steps.contains("no setting"))
  }

  @Test("a stored design whose real player never starts runs with a warning, and does not win")
  func neverStarts() throws {
    let scratch = try Scratch()
    for (name, level) in [("short", 0), ("long", 18)] {
      _ = try scratch.write(
        """
        {"name": "\(name)", "start": "20:00", "duration": "10min", "warmup": "2min",
         "catalog": {"manifest": "none", "titles": 20, "rungs": ["400kbit/s", "3Mbit/s"],
                     "lengths": [{"share": 1, "mean": "3min"}]},
         "viewers": {"memberships": 2000, "access": [{"share": 1, "rate": "1Mbit/s", "line": "mobile"}]},
         "player": {"abr": "dash.js:startup_buffer=\(level)s"}, "cdn": {"edge": {"sites": 1, "disk": "5GB"}}}
        """, to: "\(name).json")
    }
    let output = try scratch.shell(
      "simrun compare short.json long.json --rank-by rebuffer_ratio --replications 2 -j 1 --no-html -o o 2>&1"
    ).output
    #expect(output.contains("would not start") && output.contains("a player that never starts"), "\(output)")
    #expect(output.contains("initialBufferLevel=0") || !output.contains("initialBufferLevel"), "\(output)")
    #expect(try scratch.files("o")["run.json"]?.contains("never_starts") == true)
  }

  @Test("a failover event that does nothing has a warning and a row with the reason")
  func idleFailover() throws {
    let scratch = try Scratch()
    _ = try scratch.write(
      """
      {"name": "c", "kind": "cluster", "duration": "60s", "cluster": {"masters": 3, "events": [
        {"at": "00:00:10", "action": "kill", "nodes": [4]}, {"at": "00:00:20", "action": "failover", "nodes": [1]}]}}
      """, to: "c.json")
    let output = try scratch.shell("simrun run c.json -j 1 --no-html -o o 2>&1").output
    #expect(
      output.contains("warning: a failover event did nothing: node 1 is a master without a running replica"),
      "\(output)")
    #expect(try scratch.files("o")["cluster_events.csv"]?.contains("failover-failed,,0,node 1 is a master") == true)
  }
}

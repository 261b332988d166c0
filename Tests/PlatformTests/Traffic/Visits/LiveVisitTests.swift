import CDNModel
import Scenarios
import SimEngine
import TestTiers
import Testing

@testable import Findings
@testable import PlatformCore
@testable import PlatformRunners
@testable import ResultRows

@Suite("Live viewers as visits")
struct LiveVisitTests {
  /// A final with 600 viewers at two sites, who want about 2.5 Gbit/s in all.
  static let final = [
    "fidelity=fast", "duration=8min", "warmup=2min", "viewers.premiere=null", "viewers.memberships=0",
    #"viewers.access=[{"share": 1, "rate": "30Mbit/s", "rate_cv": 0.3}]"#, "network.edge_link=50Gbit/s",
    "cdn.history=0s",
    #"live=[{"name": "final", "start": "20:00", "length": "30min", "audience": {"viewers": 600, "rise": "30s", "fall": "30s"}}]"#,
  ]

  private func run(_ overrides: [String], jobs: Int = 1) throws -> PlatformResults {
    try TestPlatform.run(Self.final + overrides, jobs: jobs)
  }

  @Test(
    "they count in full at the edge, and once upstream",
    arguments: [["viewers.sample_rate=10"], ["fidelity=caches"]])
  func traffic(shortcut: [String]) throws {
    let (whole, visits) = (try run([]), try run(shortcut))
    #expect(abs(visits.value("edge_bytes") / whole.value("edge_bytes") - 1) < 0.03)
    let larger = try run(shortcut + ["live.0.audience.viewers=6000", "live.0.audience.drop_out=0"])
    // Six minutes of the top rendition, which has 4 of the ladder's 6 Mbit/s.
    let stream = 4e6 / 8 * 360
    #expect((1.0...1.15).contains(larger.value("edge_bytes") / (6_000 * stream)))
    for results in [whole, visits, larger] {
      #expect((0.95...1.65).contains(results.value("origin_bytes") / (2 * stream)))
    }
  }

  @Test("behind a slow origin, they fetch no segment ahead of the players who wait for the one before", .long)
  func slowTierSlowOrigin() throws {
    func rebufferingRatio(firstByte: String) throws -> Double {
      let slow = ["duration=25min", "cdn.origin.service=\(firstByte)", "player.abr=media3"]
      return try run(slow + ["viewers.sample_rate=5"]).value("rebuffer_ratio") / run(slow).value("rebuffer_ratio")
    }
    #expect(try abs(rebufferingRatio(firstByte: "1700ms") - 1) < 0.25)
    // Behind an origin that is slower than the stream, the sample errs on the high side.
    #expect(try rebufferingRatio(firstByte: "2500ms") > 0.75)
  }

  @Test("on a busy link they follow the players, with any number of threads", .long)
  func slowTierBusyLink() throws {
    let busy = ["network.edge_link=900Mbit/s"]
    let (whole, sampled) = (try run(busy), try run(busy + ["viewers.sample_rate=4"]))
    #expect(sampled.value("viewer_sampled_sites") == 2)
    for metric in ["edge_bytes", "mean_bitrate_kbps"] {
      #expect(abs(sampled.value(metric) / whole.value(metric) - 1) < 0.06, "\(metric)")
    }
    #expect(try sampled.value("edge_bytes") < 0.8 * run(["viewers.sample_rate=4"]).value("edge_bytes"))
    #expect(try sampled.digest == run(busy + ["viewers.sample_rate=4"], jobs: 3).digest)
  }

  @Test("the default player keeps its quality on an ample link, where plain BOLA switches with every few segments")
  func defaultPlayer() throws {
    // A few viewers on slow lines make all the switches, so the mean needs a larger audience than the bit rate.
    let small = ["live.0.audience.viewers=200"]
    let standard = try run(small)
    let preset = try run(small + ["player.abr=dash.js@5.1"])
    let plain = try run(small + [#"player.mix=[{"player": "bola", "share": 1}]"#])
    #expect(abs(standard.value("mean_bitrate_kbps") / preset.value("mean_bitrate_kbps") - 1) < 0.05)
    #expect(standard.value("switches_per_hour") < 60 && plain.value("switches_per_hour") > 300)
  }

  @Test("each live object is new once, in whatever order it is requested")
  func fetchedObjects() {
    var (objects, new) = (SegmentRanges(), [Int]())
    for wanted in [10..<14, 12..<16, 20..<22, 3..<5, 4..<21, 0..<25, 7..<9] {
      objects.request(wanted.count, from: SegmentKey(title: 1, representation: 0, segment: wanted.lowerBound)) {
        new += $0.segment..<$0.segment + $1
      }
    }
    #expect(new.sorted() == Array(0..<25))
  }
}

import Foundation
import TestTiers
import Testing

@Suite("Media, QuantEval, ingest and the back end open with their answers")
struct PartVerdictTests {
  private static let digits = "--data digits.csv --features p0:p63 --label label --scale 1/16 --rows test"

  /// What a command shows on a terminal of 100 columns, which must fit one screen.
  private func shown(_ command: String, in scratch: Scratch) throws -> String {
    _ = try scratch.write("stty cols 100\nsimrun \(command)\n", to: "command.sh")
    let output = try scratch.shell("CI=1 script -qec 'sh command.sh' /dev/null < /dev/null").output
    let lines = output.components(separatedBy: "\r\n")
    #expect(lines.count <= 33 && lines.allSatisfy { $0.count <= 100 }, "\(output)")
    return output.unwrapped
  }

  private func example(_ name: String) throws -> Scratch {
    let scratch = try Scratch()
    try #require(try scratch.shell("simrun init \(name)").status == 0)
    return scratch
  }

  @Test("quant eval and compare give the loss, the saving and the worst layer; a pipe gets CSV")
  func quant() throws {
    let scratch = try example("quant")
    let eval = "quant eval cnn_imbalanced.onnx \(Self.digits) --calibration-rows calib --weights per-channel -q"
    let first = try shown(eval + " --export-qdq int8.onnx", in: scratch)
    let second = try shown("quant compare cnn_imbalanced.onnx int8.onnx \(Self.digits)", in: scratch)
    for text in [first, second] {
      #expect(
        text.contains(#/^[\w. -]+ loses \d+\.\d points of accuracy, and saves \d\d\.\d % of the size/#), "\(text)")
      #expect(text.contains(#/Worst layer (conv|relu)\d/#), "\(text)")
    }
    #expect(try scratch.shell("simrun \(eval)").output.hasPrefix("wbits,abits,"))
  }

  @Test("play over a constant rate, in every profile", arguments: ["platform", "sabre", "pensieve"])
  func play(profile: String) throws {
    let scratch = try example("smoke")
    let command = "play --title media/seven-rungs.json --abr fixed:q=0 --profile \(profile) --network"
    let fast = try shown("\(command) 20Mbit/s", in: scratch)
    #expect(fast.contains(#/^fixed: started after [\d.]+ m?s and played.* without a stall/#), "\(fast)")
    let slow = try shown("\(command) 50kbit/s", in: scratch)
    #expect(slow.contains(#/with \d+ stalls, [\d.]+ \w+ in total/#), "\(slow)")
    #expect(try scratch.shell("simrun \(command) 20Mbit/s").output.contains(",mean_bitrate_kbps,"))
  }

  @Test("media inspect, media check and pipeline")
  func media() throws {
    let scratch = try example("smoke")
    let segment = "media inspect media/seg-5-001.m4s --init media/init-5.mp4"
    let inspection = try shown(segment, in: scratch)
    #expect(inspection.hasPrefix("media/seg-5-001.m4s: media segment") && inspection.contains("traf"))
    #expect(inspection.contains("kbit/s 2 44.1 kHz 100 %"), "\(inspection)")
    #expect(try scratch.shell("simrun \(segment)").output.contains(#""decoded_channels":2,"volume":1.0"#))
    #expect(try shown("media check media/manifest.mpd", in: scratch).contains("all is well"))
    let refused = try scratch.shell("simrun media check media/init-0.mp4")
    #expect(refused.status == 65 && refused.errors.contains("simrun media inspect"))
    let played = try shown("pipeline media/manifest.mpd", in: scratch)
    #expect(played.contains("first frame after 36.7 ms, 0 of 240 frames dropped Slowest stage decoding"))
    _ = try scratch.shell("rm media/seg-*")
    #expect(try shown("media check media/manifest.mpd", in: scratch).contains("playback would break, with 30 errors"))
  }

  @Test("a failure of the encoding workers reports the titles that a run without it publishes", .long)
  func slowTierLateTitles() throws {
    let scratch = try example("ingest-backlog")
    let run = "simrun run ingest-backlog.json --no-html --set viewers.memberships=10"
    let failed = try scratch.shell("\(run) -o failed").output.unwrapped
    let sound = try scratch.shell("\(run) -o sound --set 'failures=[]'").output.unwrapped
    let counts = try [failed, sound].map { try #require(Int($0.firstMatch(of: /(\d+) titles published/)?.1 ?? "")) }
    #expect(failed.contains("titles were late by") && failed.contains(" \(counts[1] - counts[0]) fewer were published"))
  }

  @Test(
    "the settings of ingest and the services are ranked by their own results", .long,
    arguments: [
      ("ingest-backlog", "ingest.workers.count=300,900 --until 3h", "p95 time to publish", "900"),
      ("ingest-backlog", "ingest.upload=synchronous,asynchronous", "p95 time to publish", "asynchronous"),
      ("search-meltdown", "services.gateway.service.mean=5ms,50ms --until 15min", "mean wait", "5ms"),
    ])
  func slowTierRanking(name: String, varied: String, criterion: String, winner: String) throws {
    let scratch = try example(name)
    let result = try scratch.shell(
      "simrun compare \(name).json --no-html -o out --replications 2 --set viewers.memberships=300 --vary \(varied)")
    #expect(result.output.contains("ranked by \(criterion)"), "\(result.output)\(result.errors)")
    #expect(try scratch.rows("out/ranking.csv").first?["configuration"]?.hasSuffix("=\(winner)") == true)
  }
}

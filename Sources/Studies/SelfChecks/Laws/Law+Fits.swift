import SimEngine
import TextFormats

extension Law {
  static let ofFits = [Law("fitted", check: fittedExportKeepsBytesAndPeak)]

  private static func fittedExportKeepsBytesAndPeak(_ trial: LawTrial) throws {
    let export = LawExport(seed: trial.platform.seed)
    let (scenario, output) = try trial.fit(export.text)
    trial.expect(!output.contains("differs from its source"), "fit warns that its scenario differs from the export")
    let payload = ["network.tcp.header_bytes=0", "output.interval=1d"]
    for audience in [1.0, 3] {
      let settings = payload + ["viewers.record.audience=\(audience)"]
      try trial.expect(
        "the traffic with an audience of \(audience)",
        trial.simrun("run", file: scenario, days: nil, set: settings + ["warmup=0s"]).value("edge_bytes"),
        equals: audience * export.bytes, within: 0.1)
      try trial.expect(
        "the peak with an audience of \(audience)",
        trial.simrun("headroom", file: scenario, days: nil, set: settings).sumOfWorstPeaks,
        equals: audience * export.peakGbps, within: 0.25)
    }
  }
}

/// A random session export with up to three matches, perhaps beside films and a channel that is always on air.
private struct LawExport {
  private(set) var text = "view_id,start_time,video_id,watch_time_s,video_duration_s,bitrate_kbps,stream_type\n"
  /// The bytes in each five minutes.
  private var windows = [Double](repeating: 0, count: 16 * 288)

  var bytes: Double { windows.reduce(0, +) }
  var peakGbps: Double { (windows.max() ?? 0) * 8e-9 / 300 }

  init(seed: Int) {
    var stream = RandomStream(StreamKey(seed: UInt64(seed), replication: 0, entity: "swarm", purpose: "export"))
    let (days, liveKbps) = ([1, 3, 7, 10, 14][stream.below(5)], [1_500, 3_000, 6_000][stream.below(3)])
    let (hasFilms, hasChannel) = (stream.chance(0.7), stream.chance(0.6))
    var views: [(start: Int, watch: Int, title: String)] = []
    for title in (hasFilms ? ["film"] : []) + (hasChannel ? ["tv"] : []) {
      for _ in 0..<1_500 {
        let name = title == "film" ? "film-\(stream.below(30))" : title
        views.append((stream.below(days * 86_400 - 3_000), 300 + stream.below(2_700), name))
      }
    }
    for match in 0...stream.below(3) {
      let kickOff = stream.below(days) * 86_400 + [15, 20][stream.below(2)] * 3_600
      let title = stream.chance(0.5) ? "tv" : "match-\(match)"
      for _ in 0..<1_000 + stream.below(1_000) {
        views.append((kickOff + stream.below(1_200), 3_600 + stream.below(2_400), title))
      }
    }
    for (number, (start, watch, title)) in views.sorted(by: <).enumerated() {
      let (kbps, length, kind) = title.hasPrefix("film") ? (3_000, "3000", "vod") : (liveKbps, "", "live")
      // From Monday, 2 March 2026.
      text += "v\(number),\(1_772_409_600 + start),\(title),\(watch),\(length),\(kbps),\(kind)\n"
      for window in start / 300...(start + watch) / 300 {
        let seconds: Int = min(start + watch, 300 * window + 300) - max(start, 300 * window)
        windows[window] += Double(125 * kbps * seconds)
      }
    }
  }
}

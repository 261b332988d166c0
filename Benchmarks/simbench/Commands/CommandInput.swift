import Glibc
import QuantEval
import SimEngine
import TextFormats

/// The inputs of `simbench commands`, all of them made up.
enum CommandInput: String {
  /// 3,000 members at one site; or an evening of about 22,000 viewers at once, at six unequal sites.
  case platform
  /// 20,000 or 1.5 million lines.
  case log
  /// An export of 14,000 or 600,000 views.
  case views
  /// 100,000 or 20 million requests, as CSV and binary.
  case trace
  /// Three renditions of a minute, or of two hours in 5,400 files.
  case film
  /// A float model, its export, and one, a few and many rows: 1, 100 and 500 digits, or 1, 8 and 32 images.
  case model

  /// The script that writes the input into the current folder.
  func script(_ size: JobSize) -> String {
    let write = #""$SIMBENCH" commands --write \#(rawValue) \#(size.rawValue)"#
    switch self {
    case .platform, .log: return write
    case .views:
      let options = size.choose("", "--days 28 --sessions 600000 --titles 5000")
      return #""$PYTHON" "$ROOT/scripts/generate/make-export" \#(options) > views.csv"#
    case .trace:
      return
        "for type in csv bin; do simrun cache generate trace.$type --requests \(size.choose(100_000, 20_000_000)); done"
    case .film: return write + "\ncat init.mp4 seg-0-*.m4s > whole.mp4"
    case .model:
      return write + "\nsimrun quant eval float.onnx --data few.npy --weights per-channel --export-qdq int8.onnx"
    }
  }

  /// Writes the files of an input that no command makes.
  static func write(_ name: String, _ size: JobSize) throws {
    switch CommandInput(rawValue: name) {
    case .platform: try save(Array(scenario(size).utf8), as: "platform.json")
    case .log: try writeAccessLog(command: "cat > edge.log", lines: size.choose(20_000, 1_500_000))
    case .film: try writeFilm(segments: size.choose(15, 1_800))
    case .model: try writeModel(size)
    case .views, .trace, nil: throw BenchmarkFailure("cannot write the input '\(name)'")
    }
  }

  private static func save(_ bytes: [UInt8], as path: String) throws {
    guard let file = fopen(path, "w") else { throw BenchmarkFailure("cannot create \(path)") }
    let count = fwrite(bytes, 1, bytes.count, file)
    guard fclose(file) == 0, count == bytes.count else { throw BenchmarkFailure("cannot write \(path)") }
  }

  /// It states its warm-up, so that versions with different defaults do the same work.
  private static func scenario(_ size: JobSize) -> String {
    let sites = size.choose([100], [30, 22, 18, 14, 10, 6]).enumerated().map { index, share in
      let gigabits = size.choose(2, 2 * share)
      return
        #"{"name": "site-\#(index + 1)", "share": \#(share), "disk": "\#(size.choose(1, 4))TB", "link": "\#(gigabits)Gbps"}"#
    }
    return """
      {
        "name": "platform", "start": "19:00", "duration": "3h",
        "catalog": {
          "titles": 1500, "lengths": [{"share": 0.7, "mean": "40min"}, {"share": 0.3, "mean": "100min"}],
          "manifest": "none", "rungs": ["600kbps", "1.5Mbps", "3Mbps", "6Mbps"], "releases": {"per_day": 2}
        },
        "viewers": {
          "memberships": \(size.choose(3_000, 640_000)), "sessions_per_day": 0.8, "diurnal": "evening", "earlier": "2h",
          "access": [{"share": 0.7, "rate": "50Mbps", "line": "fixed"}, {"share": 0.3, "rate": "10Mbps", "line": "mobile"}]
        },
        "network": {"origin_link": "\(size.choose(2, 100))Gbps"},
        "cdn": {
          "history": "6h",
          "edge": {"policy": "lru", "forecaster": "nightly", "sites": [\(sites.joined(separator: ", "))]},
          "providers": [{"name": "vendor", "contracts": [{"per_gb": [{"price": 0.008}]}]}]
        }
      }

      """
  }

  /// Repeats the first segment of the example clip, with its times moved on.
  private static func writeFilm(segments: Int) throws {
    let clip = CommandSuite.repository + "/scenarios/clip/"
    let (timescale, duration) = (12_288, 49_152)
    try save(InputFile.bytes(clip + "init-0.mp4"), as: "init.mp4")
    var segment = try InputFile.bytes(clip + "seg-0-001.m4s")
    func set(_ box: String, offset: Int, to value: some FixedWidthInteger) {
      guard let start = segment.firstRange(of: box.utf8)?.upperBound else { return }
      withUnsafeBytes(of: value.bigEndian) {
        segment.replaceSubrange(start + offset..<start + offset + $0.count, with: $0)
      }
    }
    for index in 0..<segments {
      set("sidx", offset: 12, to: UInt64(index * duration))
      set("mfhd", offset: 4, to: UInt32(index + 1))
      set("tfdt", offset: 4, to: UInt64(index * duration))
      for rendition in 0..<3 { try save(segment, as: "seg-\(rendition)-\(10_000 + index).m4s") }
    }
    let renditions = (0..<3).map {
      #"<Representation id="\#($0)" codecs="avc1.640015" bandwidth="\#(60_000 + 1_000 * $0)" width="426" height="240"/>"#
    }
    let manifest = """
      <MPD xmlns="urn:mpeg:dash:schema:mpd:2011" profiles="urn:mpeg:dash:profile:isoff-live:2011" type="static"
        mediaPresentationDuration="PT\(segments * duration / timescale)S" minBufferTime="PT8S">
        <Period><AdaptationSet contentType="video" mimeType="video/mp4">
          <SegmentTemplate timescale="\(timescale)" duration="\(duration)" startNumber="10000" initialization="init.mp4"
            media="seg-$RepresentationID$-$Number$.m4s"/>
          \(renditions.joined())
        </AdaptationSet></Period>
      </MPD>

      """
    try save(Array(manifest.utf8), as: "manifest.mpd")
  }

  private static func writeModel(_ size: JobSize) throws {
    let network =
      try size == .large
      ? residualNetwork() : OnnxReader.network(file: CommandSuite.repository + "/scenarios/quant/cnn.onnx")
    try save(OnnxWriter.bytes(network), as: "float.onnx")
    for (name, rows) in [("one", 1), ("few", size.choose(100, 8)), ("many", size.choose(500, 32))] {
      let shape = [rows] + network.inputShape
      try save(NumpyArray.file(Tensor(shape: shape, values: drawn(shape.reduce(1, *), seed: 2))), as: "\(name).npy")
    }
  }
}

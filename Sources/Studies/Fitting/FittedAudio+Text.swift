import FitMeasures
import TextFormats

extension FittedAudio {
  /// The value of `catalog.audio`.
  var json: JSONValue {
    var audio: JSONValue = ["rate": .text("\(Int64(bitsPerSecond.rounded()))bit/s")]
    if relativeLength != 1 { audio["segment"] = .text("\(Int64((segmentS * 1_000).rounded()))ms") }
    if languages.count > 1 {
      audio["languages"] = .array(
        languages.map { ["name": .text($0.name), "share": .number(($0.share * 1e4).rounded() / 1e4)] })
    }
    return audio
  }

  var text: String {
    let shares = languages.map { "\($0.name) \(Int(($0.share * 100).rounded())) %" }.joined(separator: ", ")
    return
      "\(Int((bitsPerSecond / 1_000).rounded())) kbit/s in segments of \(NumberText.shortest((segmentS * 100).rounded() / 100)) s"
      + (languages.count > 1 ? "; \(shares)" : "")
  }
}

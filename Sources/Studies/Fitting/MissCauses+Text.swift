import AccessLogs
import FitMeasures
import Reporting
import TextFormats

extension MissCauses {
  private var lifetime: String { Quantity.text(baseUnits: (expiry?.seconds ?? 0) * 1_000_000_000, .duration) }

  var findings: [String] {
    guard expiry != nil || !keyShares.isEmpty else { return [] }
    let causes = Cause.allCases.compactMap { cause in missedBytes[cause].map { (name: cause.rawValue, bytes: $0) } }
    let total = max(1, causes.reduce(0) { $0 + $1.bytes })
    let shares = causes.sorted { $0.bytes > $1.bytes }.map {
      "\($0.name) \(DisplayNumber.percent($0.bytes / total))"
    }
    var lines = shares.isEmpty ? [] : ["misses      by bytes: " + shares.joined(separator: ", ")]
    if let expiry {
      let action = expiry.revalidates ? "revalidated" : "fetched whole (see proxy_cache_revalidate)"
      lines.append("expiry      after \(lifetime), segments are \(action)")
    }
    for (cause, name) in [(Cause.token, "a token"), (.cmcd, "CMCD")] {
      guard let share = keyShares[cause].map({ DisplayNumber.percent($0) }) else { continue }
      lines.append("cache key   \(share) of the traffic never hits, because its key has \(name) (see proxy_cache_key)")
    }
    return lines
  }

  func warn() {
    guard !sitesStoringNothing.isEmpty else { return }
    InputWarnings.post(
      InputPlace(source: sitesStoringNothing.joined(separator: ", ").shortened(to: 100)),
      "no repeated request for a segment hits, so the cache stores nothing, and its size in sites.csv is 0",
      suggestion:
        "look for Set-Cookie, Cache-Control: private or a missing lifetime, which may be meant to protect content")
  }

  func addKeys(to edge: inout JSONValue) {
    if let expiry {
      edge["//ttl"] = "the age at which segments expired in the log"
      edge["ttl"] = .text(lifetime)
      edge["revalidate"] = .flag(expiry.revalidates)
    }
    guard !keyShares.isEmpty else { return }
    let token = (keyShares[.token, default: 0] * 1_000).rounded()
    let cmcd = min(1_000 - token, (keyShares[.cmcd, default: 0] * 1_000).rounded())
    edge["//session_keys"] = "shares of the traffic that never hit, because the cache key has the query"
    edge["session_keys"] = ["cmcd": .number(cmcd / 1_000), "token": .number(token / 1_000)]
    if token > 0, case let names = stored.contentParameters, !names.isEmpty {
      edge["session_keys"]?["content_parameters"] = .array(names.prefix(64).map { .text($0) })
    }
  }
}

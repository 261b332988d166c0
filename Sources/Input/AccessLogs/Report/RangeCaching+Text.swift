package import TextFormats

extension RangeCaching {
  /// The share of the new ranges that may hit in a cache of ranges, because they were stored before the log began.
  private static let earlierHits = 0.2

  private var evidence: String? {
    hitShare.map { "\(Int($0 * 100 + 1e-9)) % of the new ranges of a fetched file hit" }
  }

  /// For the line `cache key`.
  var text: String {
    if isSliced { return "slice (--slice)" }
    let reason = evidence ?? (keepsRangesApart ? "CloudFront caches ranges" : "assumed; no cache status shows it")
    let slices = sliceBytes.map { "slice of \(Quantity.text(baseUnits: $0, .byteSize))" }
    return "\(slices ?? (keepsRangesApart ? "byte range" : "whole files for byte ranges")) (\(reason))"
  }

  /// Warns where a replay of the log may fetch other bytes than its cache.
  package func warnOfReplay(source: String) {
    if let hitShare, let evidence,
      sliceBytes != nil || (keepsRangesApart ? hitShare > Self.earlierHits : missesNewRanges)
    {
      InputWarnings.post(
        InputPlace(source: source), "\(evidence), so the cache may store slices, and the fetched bytes are uncertain",
        suggestion: "give their size with --slice, such as --slice 1MiB")
    } else if lacksFileSizes, !keepsRangesApart, !isSliced {
      InputWarnings.post(
        InputPlace(source: source),
        "a miss fetches a whole file, whose size the log lacks, so the fetched bytes may be far too low",
        suggestion: "log $sent_http_content_range, or give --slice if the cache stores slices")
    }
  }

  /// Warns that a fitted scenario, whose caches store segments, fetches less than this cache.
  package func warnOfFit(source: InputPlace) {
    guard let hitShare, let evidence, hitShare > Self.earlierHits else { return }
    InputWarnings.post(
      source,
      "\(evidence), so this cache fetches whole files or slices, but the scenario fetches single ranges; its hits and "
        + "origin traffic will differ",
      suggestion: "size this cache with simrun cache, with --slice if it stores slices")
  }
}

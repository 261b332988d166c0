internal import TextFormats

/// Warns where requests are implausible, naming the field that was probably misread and the option that overrides it.
struct RequestChecks {
  let source: String
  let format: LineFormat
  let sample: RequestSample
  let objects: LoggedObjects

  /// Median rates of viewers' lines that are believable, in bit/s.
  private static let rates = 100e3...2e9
  /// Fewer requests say nothing.
  private static let leastRequests = 10

  func run(requests: Int, keys: CacheKeys) {
    checkSizes()
    checkRates(requests)
    checkTimes()
    checkKeys(keys)
    if keys.choice == nil { checkTokens(requests, keys) }
    if lacksRanges {
      warn(
        "most responses are parts of files (status 206) and the log has no byte ranges, so segments cannot be "
          + "distinguished",
        "log $http_range; if the log has them, name the field with --columns range=COLUMN")
    }
    if let cache = field([.cache]), sample.requests.count >= Self.leastRequests,
      sample.requests.allSatisfy({ $0.cache == .unknown })
    {
      warn("\(cache.place) has no cache status that is known", "name the right field with --columns cache=COLUMN")
    }
  }

  private func warn(_ message: String, _ suggestion: String) {
    InputWarnings.post(InputPlace(source: source), message, suggestion: suggestion)
  }

  private func field(_ roles: [FieldRole]) -> FieldSource? { format.index(of: roles).map { format.sources[$0] } }

  /// Whether clients fetch many parts of the same files, and no line says which parts.
  var lacksRanges: Bool {
    let parts = sample.requests.filter { $0.status == 206 && $0.rangeStart < 0 }
    guard parts.count >= Self.leastRequests, parts.count * 2 > sample.requests.count else { return false }
    return parts.count > 3 * Set(parts.map { Int64($0.client) << 32 | Int64($0.object) }).count
  }

  private func checkSizes() {
    guard let bytes = field(FieldRole.sizes) else {
      return warn(
        "no field holds the bytes that were sent", "name it with --columns bytes=COLUMN, or give --log-format")
    }
    let sizes = sample.requests.prefix(500).filter {
      $0.status != 304 && FileEnding.isMedia(objects.names.name(Int($0.object)))
    }
    .map(\.bytes).sorted()
    guard sizes.count >= Self.leastRequests, sizes[sizes.count * 9 / 10] < 2000 else { return }
    warn(
      "media segments have about \(sizes[sizes.count / 2]) bytes, so \(bytes.place) is probably not their size",
      "name the right field with --columns bytes=COLUMN, or give --log-format")
  }

  private func checkRates(_ requests: Int) {
    guard let duration = field(FieldRole.durations + [.endTime]) else { return }
    let option =
      "say its unit with --columns duration_s=\(duration.reference), duration_ms or duration_us, or give duration=none"
    if sample.unreadableDurations * 100 > requests {
      warn("\(duration.place) is not a duration in \(sample.unreadableDurations) of \(requests) lines", option)
    }
    let rates = sample.requests.filter { $0.bytes > 200_000 && $0.duration > 0 }
      .map { Double($0.bytes) * 8e6 / Double($0.duration) }.sorted()
    guard rates.count >= Self.leastRequests, !Self.rates.contains(rates[rates.count / 2]) else { return }
    let rate = rates[rates.count / 2]
    let text = rate > 1e9 ? "\(NumberText.shortest((rate / 1e8).rounded() / 10)) Gbit/s" : "\(Int(rate / 1e3)) kbit/s"
    warn(
      "viewers' access links would have \(text), so \(duration.place) is probably not a duration in "
        + "\(duration.role.label.unit)",
      option)
  }

  private func checkTimes() {
    guard let time = field([.time, .clock]), sample.requests.count >= 3 * Self.leastRequests else { return }
    let stamps = sample.requests.map { $0.begin + (format.stampsEnd ? max(0, $0.duration) : 0) }
    if stamps.allSatisfy({ $0 % 60_000_000 == 0 }) {
      warn(
        "the times in \(time.place) have no seconds, which a spreadsheet may have removed",
        "use the original log, or name another field with --columns time=COLUMN")
    } else if stamps.count(where: { $0 < 631_152_000_000_000 || $0 > 4_102_444_800_000_000 }) * 2 > stamps.count {
      warn(
        "the log would date from \(DateText.isoText(microseconds: stamps[0]).prefix { $0 != "T" }), so "
          + "\(time.place) is probably not a Unix time",
        "name the right field with --columns time=COLUMN")
    }
  }

  /// Warns of a token in the path, where the log's cache hits though no object is requested twice.
  private func checkTokens(_ lines: Int, _ keys: CacheKeys) {
    let requests = sample.requests
    guard requests.count >= 100, requests.count(where: { $0.cache == .hit }) * 5 > requests.count,
      Set(requests.map { objects.fileKey(of: Int($0.object)) }).count * 100 > requests.count * 99
    else { return }
    let directories = objects.names.name(Int(requests[requests.count / 2].object)).withoutQuery.split(separator: 0x2F)
      .dropLast()
    let sign = "the log's cache hits though no object is requested twice, so "
    if let index = directories.firstIndex(where: { $0.withUnsafeBytes { ViewerTokens.looksLikeOne($0[...]) } }) {
      warn(sign + "directory \(index + 1) may be a viewer's token", "if it is, give --cache-key host,skip=\(index + 1)")
    } else if lines >= 1000, objects.count * 100 > lines * 99, !keys.parameters.contains(where: \.isKept) {
      warn(sign + "the path may hold a viewer's token", "leave out a directory with --cache-key host,skip=N")
    }
  }

  /// A cache cannot hit on objects that are all different, unless it ignores a part of the key.
  private func checkKeys(_ keys: CacheKeys) {
    let (requests, kept) = (sample.requests, keys.parameters.filter(\.isKept))
    guard keys.choice == nil, !kept.isEmpty || keys.hosts.count > 1, requests.count >= 100 else { return }
    let distinct = Set(requests.map(\.object))
    let paths = Set(
      distinct.sorted().map {
        NameTable.hash(of: objects.names.name(Int($0)).withoutQuery, part: objects.starts[Int($0)])
      })
    guard paths.count * 10 < distinct.count * 9 else { return }
    var seen: Set<UInt64> = []
    let firstHits = requests.count { seen.insert(objects.fileKey(of: Int($0.object))).inserted && $0.cache == .hit }
    let isUnique = distinct.count * 100 > requests.count * 99
    guard isUnique || firstHits * 2 > distinct.count - paths.count else { return }
    let suspect =
      kept.isEmpty
      ? "the host" : "the query (\(kept.prefix(4).map { $0.shownName.shortened(to: 30) }.joined(separator: ", ")))"
    warn(
      "\(suspect) makes \(distinct.count) objects of \(paths.count) paths, and "
        + (isUnique ? "none is requested twice" : "the log's own cache hits on \(firstHits) first requests"),
      "if the cache ignores it, give --cache-key path")
  }
}

extension LeftOutLines {
  /// Warns where so many lines were skipped that they were probably misread.
  package func warnOfLargeShares(source: String) {
    let causes: [(reason: LeftOutReason, percent: Int, advice: String)] = [
      (.unreadable, 5, "give the format with --log-format, or the fields with --columns"),
      (.noAddress, 25, "name the field with --columns url=COLUMN"),
      (.otherMethod, 50, "name the field with --columns method=COLUMN"),
      (.failed, 25, "check the field, and name another with --columns status=COLUMN"),
      (.notCached, 25, "name another field with --columns cache=COLUMN, or keep all lines with cache=none"),
      (.program, 25, "keep them with --columns agent=none"),
      (.notMedia, 50, "give the URL pattern: --url '/vod/{title}/{rendition}/seg-{segment}.m4s'"),
      (.otherTime, 5, "name the field with --columns time=COLUMN"),
    ]
    for (reason, percent, advice) in causes where self[reason] * 100 > lines * percent {
      InputWarnings.post(
        InputPlace(source: source),
        "\(self[reason] * 100 / max(1, lines)) % of the lines are skipped: \(reason.rawValue)",
        suggestion: advice)
    }
  }
}

/// Replays a trace through nightly placement.
///
/// The forecast is `DailyRates` of the bytes that each file has served, and the fills are a `PaybackPlan`. The size of a
/// file is that of all its objects in the trace. The first placement, after one period, is free.
final class PlacementReplay {
  static let description = PolicyDescription(
    EdgePolicy.placement.name, "whole files, placed once a day from the requests of past days (needs titles and times)",
    source: EdgePolicy.placement.source,
    parameters: EdgePolicy.placement.parameters + [
      PolicyParameter("refill", .duration, default: "1d", "time between two placements"),
      PolicyParameter("window", .duration, default: "12h", "time for the fills of one placement"),
      PolicyParameter("fill-gbps", .number(0.000_001...1_000), default: "1.2", "fill rate in Gbit/s"),
      PolicyParameter("payback", .duration, default: "7d", "time in which a fill has to save its own size"),
    ])

  private var cache: EdgeCache
  /// By object: its file as the title, and its place in the file as the segment.
  private let keys: [SegmentKey]
  /// By file: its size, and the bytes that it has served in this period.
  private let sizes: [Int64]
  private var served: [Double]
  private var rates: DailyRates?
  private let window: FillWindow
  private let payback: Double
  /// In microseconds, as the times of the trace.
  private let period: Int64
  private var plannedAt: Int64 = 0
  private var steps: ArraySlice<FillStep> = []
  private var counts = ReplayCounts()

  private init(_ input: ReplayInput) throws(PolicyFailure) {
    let (trace, arguments, name) = (input.trace, input.setup.arguments, Self.description.name)
    let period = arguments.nanoseconds("refill") / 1_000
    if input.makeAdmission != nil { throw PolicyFailure("\(name) takes no admission rule") }
    if trace.sampleRate < 1 { throw PolicyFailure("\(name) places whole files, so it cannot replay a sample") }
    if period < 1_000_000 { throw PolicyFailure("\(name): refill should be at least 1s") }
    let numbers = trace.files
    guard numbers.count == trace.objectCount else {
      throw PolicyFailure("\(name) needs titles: an access log of video, or a trace with a column called title")
    }
    guard trace.times.count == trace.count, trace.times.last ?? 0 > period else {
      throw PolicyFailure(
        "\(name) needs the times of more than one refill period: set \(name):refill=10min or the like")
    }
    let files = Int(numbers.max() ?? 0) + 1
    var (sizes, keys, objects) = (
      [Int64](repeating: 0, count: files), [SegmentKey](), [Int](repeating: 0, count: files)
    )
    for (file, bytes) in zip(numbers.lazy.map(Int.init), trace.census(ignoringSizes: input.ignoresSizes).bytes) {
      guard file < SegmentKey.titleLimit, objects[file] < SegmentKey.segmentLimit else {
        throw PolicyFailure("\(name) takes at most 2^28 files of 2^24 objects")
      }
      keys.append(SegmentKey(title: file, representation: 0, segment: objects[file]))
      (objects[file], sizes[file]) = (objects[file] + 1, sizes[file] + bytes)
    }
    let cache = try EdgeCache(
      .hotTitlePlacement(pinnedShare: arguments.number("pinned-share")), capacityBytes: input.setup.capacity,
      tracksMissCauses: false)
    (self.sizes, self.keys, served) = (sizes, keys, sizes.map { _ in 0 })
    window = FillWindow(
      startSecond: 0,
      lengthSeconds: Int(max(1, min(86_400, min(period * 1_000, arguments.nanoseconds("window")) / 1_000_000_000))),
      bitsPerSecond: Int64(arguments.number("fill-gbps") * 1e9))
    payback = Double(arguments.nanoseconds("payback")) / Double(period * 1_000)
    self.period = period
    self.cache = cache
  }

  static func replay(_ input: ReplayInput) throws(PolicyFailure) -> ReplayCounts {
    let replay = try PlacementReplay(input)
    let trace = input.trace
    for index in 0..<trace.count {
      if index == trace.warmUpCount { replay.counts = ReplayCounts() }
      replay.advance(to: trace.times[index])
      replay.request(Int(trace.ids[index]), bytes: input.ignoresSizes ? 1 : trace.bytes[index])
      if (index + 1) % 1_000_000 == 0 { input.progress?(index + 1) }
    }
    return replay.counts
  }

  private func request(_ object: Int, bytes: Int64) {
    let key = keys[object]
    served[key.title] += Double(bytes)
    (counts.requests, counts.requestBytes) = (counts.requests + 1, counts.requestBytes + bytes)
    if cache.lookup(key, bytes: bytes).isHit { return }
    (counts.misses, counts.missBytes) = (counts.misses + 1, counts.missBytes + bytes)
    if cache.admit(key, bytes: bytes) { counts.admittedBytes += bytes }
  }

  /// Makes the placements and fills that are due; a gap in the trace counts as one period.
  private func advance(to now: Int64) {
    carryOutSteps(until: now)
    guard now - plannedAt >= period else { return }
    let (isFirst, uses) = (rates == nil, zip(served, sizes).map { $0 / Double($1) })
    var forecast = rates ?? DailyRates(uses, days: 1)
    if !isFirst { forecast.observe(uses) }
    (rates, served, plannedAt) = (forecast, sizes.map { _ in 0 }, now / period * period)
    var ranking = sizes.indices.map { RankedFile(.wholeFile(title: $0, representation: 0), worth: forecast.rates[$0]) }
    ranking.rank()
    steps =
      PaybackPlan(
        ranking: ranking, placed: cache.placed,
        held: cache.placed.mapFiles { RankedFile($0, worth: forecast.rates[$0.title]) },
        capacityBytes: cache.pinnedCapacityBytes, window: isFirst ? nil : window,
        payback: payback, bytes: { sizes[$0.title] }
      ).steps[...]
    let filled = counts.filledBytes
    carryOutSteps(until: now)
    if isFirst { counts.filledBytes = filled }
  }

  private func carryOutSteps(until now: Int64) {
    while let step = steps.first, plannedAt + step.arrivalNanoseconds / 1_000 <= now {
      for file in step.withdrawals { cache.placed.withdraw(file, bytes: sizes[file.title]) }
      cache.placed.place(step.file, bytes: step.bytes)
      counts.filledBytes += step.bytes
      steps.removeFirst()
    }
  }
}

/// What one run over a trace counted.
public struct ReplayCounts: Sendable, Equatable {
  /// Requests.
  public var requests: Int64 = 0
  /// Requests whose object was not resident.
  public var misses: Int64 = 0
  /// Sum of the sizes of the requests, in bytes (in requests where sizes are ignored).
  public var requestBytes: Int64 = 0
  /// Sum of the sizes of the missed requests.
  public var missBytes: Int64 = 0
  /// Sum of the sizes of the admitted objects: what was written to the store.
  public var admittedBytes: Int64 = 0
  /// Bytes that placement has filled.
  package var filledBytes: Int64 = 0
  /// Headers and padding that a server has written beside the admitted objects.
  var overheadBytes: Int64 = 0
  /// Of the whole trace; `nil` unless the policy is nginx.
  package var keyZoneUse: KeyZoneUse?

  package init() {}

  /// All that was written to the disk.
  package var writtenBytes: Int64 { admittedBytes + overheadBytes + filledBytes }

  /// Missed share of the requests; 0 for an empty trace.
  public var objectMissRatio: Double { requests == 0 ? 0 : Double(misses) / Double(requests) }
  /// Missed share of the bytes; 0 for an empty trace.
  public var byteMissRatio: Double { requestBytes == 0 ? 0 : Double(missBytes) / Double(requestBytes) }
}

/// One run: a trace, a set-up policy, an admission rule.
package struct ReplayInput: Sendable {
  /// The requests.
  package var trace: RequestTrace
  /// What the policy is given.
  var setup: PolicySetup
  /// Whether every object counts as size 1.
  package var ignoresSizes = false
  /// Makes the rule that missed objects must pass, nil admits all.
  package var makeAdmission: (@Sendable () throws(PolicyFailure) -> any AdmissionRule)?
  /// Checks all invariants after every so many requests, nil never.
  package var validationInterval: Int?
  /// Told the number of requests done, every million; with a plug-in, after every batch.
  package var progress: (@Sendable (Int) -> Void)?
  /// Told which requests missed.
  package var missRecorder: MissRecorder?
  /// Told the counts of each day.
  package var dayRecorder: DayRecorder?
  /// Told the numbers of the next few thousand requests; may end the run.
  var announce: (@Sendable (Range<Int>) throws(PolicyFailure) -> Void)?

  /// A run without admission rule.
  package init(trace: RequestTrace, setup: PolicySetup, ignoresSizes: Bool = false) {
    self.trace = trace
    self.setup = setup
    self.ignoresSizes = ignoresSizes
  }
}

/// The requests that missed in a run, in order.
///
/// Sendable by being used by one run at a time.
package final class MissRecorder: @unchecked Sendable {
  /// Numbers of the requests, 0-based.
  package var indices: [Int32] = []
  /// Those of them that fetched only their range.
  var passedRanges: [Int] = []

  package init() {}
}

/// Replays a trace through a policy: looks every request up, offers what was missed.
///
/// Generic, so that the compiler makes one straight loop for each policy.
///
/// - Throws: `PolicyFailure` if the admission rule cannot be made or an invariant breaks.
func replay<Policy: EvictionPolicy & ~Copyable>(
  _ input: ReplayInput, through policy: inout Policy
) throws(PolicyFailure) -> ReplayCounts {
  let run = try ReplayRun(input, of: Policy.description, seesFuture: Policy.seesFuture, readsTime: Policy.readsTime)
  while let batch = try run.nextBatch() {
    var counts = run.counts
    replay(input.trace, batch, input.ignoresSizes, through: &policy, run.admission, input.missRecorder, &counts)
    try run.finish(batch, with: counts, holding: policy.residentBytes, of: policy.capacity)
    if input.validationInterval != nil {
      do { try policy.validate() } catch { throw Policy.description.failure(error, after: batch.upperBound - 1) }
    }
  }
  return run.counts
}

/// Divides a replay into batches, and does the work between them, which is the same for all policies.
private final class ReplayRun {
  let admission: (any AdmissionRule)?
  private(set) var counts = ReplayCounts()
  private let input: ReplayInput
  private let policy: PolicyDescription
  private var start = 0

  private static let progressInterval = 1_000_000

  @inline(never)
  init(_ input: ReplayInput, of policy: PolicyDescription, seesFuture: Bool, readsTime: Bool) throws(PolicyFailure) {
    (self.input, self.policy) = (input, policy)
    admission = try input.makeAdmission?()
    try policy.check(input.trace, seesFuture: seesFuture, readsTime: readsTime)
  }

  @inline(never)
  func nextBatch() throws(PolicyFailure) -> Range<Int>? {
    guard start < input.trace.count else { return nil }
    var end = min(input.trace.count, start + (input.validationInterval ?? Self.progressInterval))
    if start < input.trace.warmUpCount { end = min(end, input.trace.warmUpCount) }
    end = min(end, input.dayRecorder?.endOfDay ?? end)
    if let announce = input.announce {
      end = min(end, start + PluginCache.batch, (start / Self.progressInterval + 1) * Self.progressInterval)
      try announce(start..<end)
    }
    return start..<end
  }

  @inline(never)
  func finish(
    _ batch: Range<Int>, with totals: ReplayCounts, holding bytes: Int64, of capacity: Int64
  ) throws(PolicyFailure) {
    let end = batch.upperBound
    input.dayRecorder?.add(from: counts, to: totals, reaching: end)
    guard bytes >= 0 && bytes <= capacity else { throw policy.overflow(holding: bytes, of: capacity, after: end - 1) }
    counts = end == input.trace.warmUpCount ? ReplayCounts() : totals
    // A plug-in can take minutes for a million requests.
    if end.isMultiple(of: Self.progressInterval) || input.announce != nil { input.progress?(end) }
    start = end
  }
}

// What builds a text stands apart from the generic code, which is compiled once for every policy.
extension PolicyDescription {
  @inline(never)
  func check(_ trace: RequestTrace, seesFuture: Bool, readsTime: Bool) throws(PolicyFailure) {
    if seesFuture && trace.nextRequests.count != trace.ids.count {
      throw PolicyFailure("\(name) needs the next request of each object")
    }
    if readsTime && trace.times.count != trace.ids.count {
      throw PolicyFailure("\(name) needs the times of the requests: give --rate N for N a second")
    }
  }

  @inline(never)
  fileprivate func failure(_ broken: InvariantViolation, after request: Int) -> PolicyFailure {
    PolicyFailure("\(name) after request \(request): \(broken)")
  }

  @inline(never)
  fileprivate func overflow(holding bytes: Int64, of capacity: Int64, after request: Int) -> PolicyFailure {
    PolicyFailure("\(name) holds \(bytes) of \(capacity) bytes after request \(request)")
  }

  /// Why an offline policy cannot be a cache of the platform.
  @inline(never)
  package func needOfWholeTrace() -> PolicyFailure {
    PolicyFailure("\(name) needs the whole trace and cannot run at an edge site")
  }
}

/// How many requests ahead a policy's record is fetched, its neighbours half as many.
///
/// A request takes some 15 ns, memory answers within 100 ns: a few more than that covers bursts of evictions.
private let prefetchDistance = 24

@inline(__always)
private func replay<Policy: EvictionPolicy & ~Copyable>(
  _ trace: RequestTrace, _ range: Range<Int>, _ ignoresSizes: Bool, through policy: inout Policy,
  _ admission: (any AdmissionRule)?, _ recorder: MissRecorder?, _ counts: inout ReplayCounts
) {
  var misses: Int64 = 0
  var requestBytes: Int64 = 0
  var missBytes: Int64 = 0
  var admittedBytes: Int64 = 0
  var writtenBytes: Int64 = 0
  let overhead = ignoresSizes ? ObjectOverhead() : Policy.description.writeOverhead
  let passesRanges = !ignoresSizes && !trace.parts.isEmpty && Policy.description.name == NginxPolicy.description.name
  trace.ids.withUnsafeBufferPointer { ids in
    trace.bytes.withReader(ignoringSizes: ignoresSizes) { sizes in
      trace.nextRequests.withUnsafeBufferPointer { nexts in
        trace.keys.withUnsafeBufferPointer { keys in
          let times = trace.times
          let last = ids.count - 1
          for index in range {
            let id = ids[index]
            policy.prefetch(ids[min(index + prefetchDistance, last)])
            policy.prefetchNeighbours(of: ids[min(index + prefetchDistance / 2, last)])
            let bytes = sizes[index]
            var request = CacheRequest(id: id, bytes: bytes, index: Int64(truncatingIfNeeded: index))
            if Policy.seesFuture { request.next = nexts[index] == .max ? .max : Int64(nexts[index]) }
            if Policy.hashesKeys { request.key = keys[Int(id)] }
            if Policy.readsTime { request.time = times[index] }
            if Policy.readsVideo { trace.addVideo(to: &request) }
            requestBytes += bytes
            let hit = policy.lookup(request)
            admission?.observe(request, hit: hit)
            if !hit {
              misses += 1
              missBytes += bytes
              if let recorder { recorder.indices.append(Int32(truncatingIfNeeded: index)) }
              if admission?.admits(request) ?? true, policy.admit(request) {
                admittedBytes += bytes
                writtenBytes &+= overhead.added(to: bytes)
              } else if passesRanges, let part = trace.passedPart(of: index) {
                missBytes -= bytes - part.bytes
                recorder?.passedRanges.append(index)
              }
            }
          }
        }
      }
    }
  }
  counts.requests += Int64(range.count)
  counts.misses += misses
  counts.requestBytes += requestBytes
  counts.missBytes += missBytes
  counts.admittedBytes += admittedBytes
  counts.overheadBytes += writtenBytes - admittedBytes
}

import CDNModel
package import SimEngine

/// What placement has done at a site since the start of the run.
package struct FillTotals: RunningTotals {
  package static let counters = CounterLayout(FillTotals())

  /// Bytes and video segments that were requested for placed files.
  package var bytes: Int64 = 0
  package var segments: Int64 = 0
  /// Bytes that a forecast wanted but the fill rate or an outage did not allow.
  package var missedBytes: Int64 = 0
  /// Titles that were forecast, and the time that this took a core, in nanoseconds.
  package var forecasts: Int64 = 0
  package var forecastNs: Int64 = 0
}

/// A file on its way to a server.
private struct FileFill {
  let server: Int
  var step: FillStep
  var requested = (segments: 0, bytes: Int64(0))
}

/// The fills that a forecast leads to, for all servers of a site.
struct PlannedFills {
  fileprivate var files: [FileFill] = []
  fileprivate var missedBytes: Int64 = 0
  fileprivate let bitsPerSecond: Int64?
  fileprivate let window: SimDuration

  /// - Parameters:
  ///   - bitsPerSecond: the fill rate of the site; `nil` if the fills cost nothing and take no time.
  ///   - window: the time that they may take.
  init(bitsPerSecond: Int64?, within window: SimDuration) {
    self.bitsPerSecond = bitsPerSecond
    self.window = window
  }

  mutating func add(_ steps: [FillStep], missing bytes: Int64, on server: Int) {
    files += steps.map { FileFill(server: server, step: $0) }
    missedBytes += bytes
  }
}

/// Successive segments of a file that a site requests upstream in order to place it.
struct FillTransfer {
  let key: SegmentKey
  let count: Int
  let bytes: Int64
  let at: SimTime
  let duration: SimDuration
}

/// The files on their way to a site: one after another, in pieces, at the fill rate.
///
/// They pause while their server or the origin is down, and what is left at the end of the window counts as missed.
/// They share the site's backhaul with its misses, but a full link further upstream does not slow them down.
/// Room is kept for a title that is not yet published, and its fill begins at publication, even outside the window.
package struct FillQueue {
  fileprivate var files: ArraySlice<FileFill> = []
  /// Files whose server is down, and the next moment at which one may return.
  fileprivate var suspended: [FileFill] = []
  fileprivate var retryAt = SimTime.distantFuture
  /// Files that wait for their title, and the earliest of their publications.
  fileprivate var unpublished: [FileFill] = []
  fileprivate var nextPublication = SimTime.distantFuture
  /// `nil` if all titles are available.
  var publications: Publications?
  fileprivate var window = SimDuration.zero
  fileprivate var windowEnd = SimTime.distantFuture
  fileprivate var bitsPerSecond = 1.0
  /// When the last piece has arrived, or a pause ends.
  fileprivate var freeAt = SimTime.distantFuture
  var totals = FillTotals()
  /// The pieces that the owner of the cache has yet to request upstream.
  var transfers: [FillTransfer] = []

  /// The rate at which it wants to fill, in bit/s; 0 while it has nothing to do.
  var wantedRate: Double { files.isEmpty ? 0 : bitsPerSecond }

  /// A server that loses its content needs its unfinished file from the start.
  mutating func discardPieces(on server: Int) {
    for index in files.indices where files[index].server == server { files[index].requested = (0, 0) }
    for index in suspended.indices where suspended[index].server == server { suspended[index].requested = (0, 0) }
  }

  /// Sets a file aside if its title is not yet published; returns whether it did.
  fileprivate mutating func postpone(_ file: FileFill, at now: SimTime) -> Bool {
    guard let time = publications?.time(of: file.step.file.title), time > now else { return false }
    unpublished.append(file)
    unpublished[unpublished.count - 1].step.withdrawals = []
    nextPublication = min(nextPublication, time)
    return true
  }

  /// Queues the files that have just been published, behind the one that is under way.
  fileprivate mutating func queuePublished(at now: SimTime) {
    nextPublication = .distantFuture
    var published: [FileFill] = []
    for file in unpublished.takeAll() where !postpone(file, at: now) { published.append(file) }
    if freeAt == .distantFuture { windowEnd = now + window }
    if files.isEmpty { freeAt = now }
    files.insert(contentsOf: published, at: min(files.startIndex + 1, files.endIndex))
  }

  /// Counts all that has not been requested as missed.
  fileprivate mutating func cancel() {
    for file in suspended + files { totals.missedBytes += max(0, file.step.bytes - file.requested.bytes) }
    files = []
    suspended = []
    retryAt = .distantFuture
    freeAt = .distantFuture
  }
}

extension CacheContent {
  /// A piece has at most this many segments; a `PredictedFetch` takes no more.
  private static let largestPiece = 64

  /// When a piece arrives or the planner has work to do.
  var nextFillTime: SimTime { min(fills.freeAt, fills.nextPublication, nextPlanTime) }
  private var nextPlanTime: SimTime { planner?.nextStep ?? .distantFuture }

  /// Replaces the fills that are under way by those of a new plan.
  private func startFills(_ planned: PlannedFills, bitsPerSecond: Int64, at now: SimTime) {
    fills.cancel()
    fills.unpublished = []
    fills.nextPublication = .distantFuture
    fills.window = planned.window
    // Servers share the rate, so their files are interleaved.
    let order = planned.files.indices.sorted {
      (planned.files[$0].step.arrivalNanoseconds, $0) < (planned.files[$1].step.arrivalNanoseconds, $1)
    }
    fills.files = order.map { planned.files[$0] }[...]
    fills.bitsPerSecond = Double(bitsPerSecond)
    fills.freeAt = now
    fills.windowEnd = now + planned.window
    fills.totals.missedBytes += planned.missedBytes
  }

  /// Makes the plans and the fills that are due before a time.
  func fill(before end: SimTime) {
    // Asking the planner copies it, and its answer changes only with a step.
    var nextPlan = nextPlanTime
    while case let now = min(fills.freeAt, fills.nextPublication, nextPlan), now < end {
      if now == fills.nextPublication {
        fills.queuePublished(at: now)
        continue
      }
      guard now < fills.freeAt else {
        continueFills(at: now)
        continue
      }
      let planned = planner?.step(for: servers, catalog)
      nextPlan = nextPlanTime
      guard let planned else { continue }
      if let rate = planned.bitsPerSecond {
        startFills(planned, bitsPerSecond: rate, at: now)
      } else {
        for file in planned.files { place(file.step, on: file.server) }
      }
    }
  }

  /// Places the file that has arrived, if any, and requests the next piece.
  private func continueFills(at now: SimTime) {
    if fills.retryAt <= now {
      fills.files = fills.suspended.takeAll()[...] + fills.files
      fills.retryAt = .distantFuture
    }
    while let file = fills.files.first {
      if !servers.isUp(file.server) {
        fills.suspended.append(file)
        fills.retryAt = faults.nextOutage(after: now)
      } else if fills.postpone(file, at: now) {
        // Later files of the plan count on the room that is left over.
        makeRoom(for: file.step, on: file.server)
      } else if file.requested.segments == catalog.segments(ofTitle: file.step.file.title) {
        place(file.step, on: file.server)
      } else {
        break
      }
      fills.files.removeFirst()
    }
    if now >= fills.windowEnd || fills.files.isEmpty && fills.suspended.isEmpty {
      fills.cancel()
    } else if let pauseEnd = fills.files.isEmpty ? fills.retryAt : originOutages.first(where: { $0 ~= now })?.upperBound
    {
      fills.freeAt = min(pauseEnd, fills.windowEnd)
    } else {
      requestPiece(at: now)
    }
  }

  private func requestPiece(at now: SimTime) {
    let file = fills.files[fills.files.startIndex]
    let key = file.step.file.at(file.requested.segments)
    let left = catalog.segments(ofTitle: key.title) - key.segment
    let count = min(left, sample.rate, Self.largestPiece)
    let bytes = count == left ? max(1, file.step.bytes - file.requested.bytes) : catalog.bytes(from: key, count: count)
    let duration = SimDuration.seconds(min(1e8, Double(bytes) * 8 / min(fills.bitsPerSecond, fillLimit)))
    fills.transfers.append(FillTransfer(key: key, count: count, bytes: bytes, at: now, duration: duration))
    fills.files[fills.files.startIndex].requested = (key.segment + count, file.requested.bytes + bytes)
    fills.totals.bytes += bytes
    if !catalog.isAudio(key) { fills.totals.segments += Int64(count) }
    fills.freeAt = now + duration
  }

  private func makeRoom(for step: FillStep, on server: Int) {
    for file in step.withdrawals {
      servers.withdraw(
        file, bytes: catalog.fileBytes(title: file.title, representation: file.representation), from: server)
    }
  }

  private func place(_ step: FillStep, on server: Int) {
    makeRoom(for: step, on: server)
    guard servers.placed(on: server).storedBytes + step.bytes <= servers.pinnedCapacityBytes(of: server) else { return }
    _ = servers.place(step.file, bytes: step.bytes, on: server)
  }

  /// Takes the pieces that have been requested, as entries for the log of the tier above.
  package func takeFillLog() -> [LoggedRequest] {
    var log: [LoggedRequest] = []
    for transfer in fills.transfers {
      sample.forEach(from: transfer.key, count: transfer.count, entersFile: false) { key, _ in
        log.append(LoggedRequest(key, at: transfer.at))
      }
    }
    fills.transfers.removeAll(keepingCapacity: true)
    return log
  }

  /// The same pieces for the upstream links of fast mode.
  ///
  /// - Parameter requested: the pieces that other sites of the same parent request in this window; it fetches them once.
  func predictedFills(besides requested: inout Set<SegmentKey>) -> [PredictedFetch] {
    fills.transfers.map { transfer in
      let standIn = transfer.key.at(min(sample.next(from: transfer.key), transfer.key.segment + transfer.count - 1))
      let isFirst = parent == nil || requested.insert(transfer.key).inserted
      return PredictedFetch(
        key: transfer.key, at: transfer.at, bytes: Int32(clamping: transfer.bytes),
        upstream: isFirst
          ? upstreamAnswers(transfer.key, standIn: standIn, at: transfer.at)
          : UpstreamAnswers(first: .disk, then: UpstreamAnswers()),
        count: UInt8(transfer.count), spanMs: PredictedFetch.span(transfer.duration))
    }
  }
}

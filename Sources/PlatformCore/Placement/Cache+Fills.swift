import CDNCore
package import SimEngine

/// What placement has done at a site since the start of the run.
package struct FillTotals: RunningTotals {
  package static let counters = CounterLayout(FillTotals())

  /// Bytes and segments that were requested for placed files.
  package var bytes: Int64 = 0
  package var segments: Int64 = 0
  /// Bytes that a forecast wanted but the fill rate did not allow.
  package var missedBytes: Int64 = 0
  /// Titles that were forecast, and the time that this took a core, in nanoseconds.
  package var forecasts: Int64 = 0
  package var forecastNs: Int64 = 0
}

/// The fills that a forecast leads to, for all servers of a site.
struct PlannedFills {
  fileprivate var steps: [(server: Int, step: FillStep)] = []
  fileprivate var missedBytes: Int64 = 0
  fileprivate let bitsPerSecond: Int64?

  /// - Parameter bitsPerSecond: the fill rate of the site; `nil` if the fills cost nothing and take no time.
  init(bitsPerSecond: Int64?) { self.bitsPerSecond = bitsPerSecond }

  mutating func add(_ steps: [FillStep], missing bytes: Int64, on server: Int) {
    self.steps += steps.map { (server, $0) }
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
/// They keep that rate whatever happens upstream.
struct FillQueue {
  fileprivate var steps: ArraySlice<(server: Int, step: FillStep)> = []
  /// What has been requested of the first file.
  fileprivate var requested = (segments: 0, bytes: Int64(0))
  fileprivate var bitsPerSecond = 1.0
  /// When the last piece has arrived.
  fileprivate var freeAt = SimTime.distantFuture
  var totals = FillTotals()
  /// The pieces that the owner of the cache has yet to request upstream.
  var transfers: [FillTransfer] = []
}

extension Cache {
  /// A piece has at most this many segments; a `PredictedFetch` takes no more.
  private static let largestPiece = 64

  /// When a piece arrives or the planner has work to do.
  var nextFillTime: SimTime { min(fills.freeAt, planner?.nextStep ?? .distantFuture) }

  /// Replaces the fills that are under way by those of a new plan.
  private func startFills(_ planned: PlannedFills, bitsPerSecond: Int64, at now: SimTime) {
    // Servers share the rate, so their files are interleaved.
    let order = planned.steps.indices.sorted {
      (planned.steps[$0].step.arrivalNanoseconds, $0) < (planned.steps[$1].step.arrivalNanoseconds, $1)
    }
    (fills.steps, fills.requested) = (order.map { planned.steps[$0] }[...], (0, 0))
    (fills.bitsPerSecond, fills.freeAt) = (Double(bitsPerSecond), now)
    fills.totals.missedBytes += planned.missedBytes
  }

  /// Makes the plans and the fills that are due before a time.
  func fill(before end: SimTime) {
    while case let now = nextFillTime, now < end {
      guard now < fills.freeAt else {
        continueFills(at: now)
        continue
      }
      guard let planned = planner?.step(for: servers, catalog) else { continue }
      if let rate = planned.bitsPerSecond {
        startFills(planned, bitsPerSecond: rate, at: now)
      } else {
        for (server, step) in planned.steps { place(step, on: server) }
      }
    }
  }

  /// Places the file that has arrived, if any, and requests the next piece.
  private func continueFills(at now: SimTime) {
    while let (server, step) = fills.steps.first {
      let left = catalog.segments(ofTitle: step.file.title) - fills.requested.segments
      guard left > 0, servers.isUp(server) else {
        if servers.isUp(server) { place(step, on: server) }
        (fills.steps, fills.requested) = (fills.steps.dropFirst(), (0, 0))
        continue
      }
      let (key, count) = (step.file.at(fills.requested.segments), min(left, sample.rate, Self.largestPiece))
      let bytes = count == left ? step.bytes - fills.requested.bytes : catalog.bytes(from: key, count: count)
      let duration = SimDuration.seconds(min(1e8, Double(bytes) * 8 / fills.bitsPerSecond))
      fills.transfers.append(FillTransfer(key: key, count: count, bytes: bytes, at: now, duration: duration))
      fills.requested = (fills.requested.segments + count, fills.requested.bytes + bytes)
      (fills.totals.bytes, fills.totals.segments) = (fills.totals.bytes + bytes, fills.totals.segments + Int64(count))
      fills.freeAt = now + duration
      return
    }
    fills.freeAt = .distantFuture
  }

  private func place(_ step: FillStep, on server: Int) {
    for file in step.withdrawals {
      servers.withdraw(
        file, bytes: catalog.fileBytes(title: file.title, representation: file.representation), from: server)
    }
    // A file that was skipped while the server was down has made no room.
    guard servers.placed(on: server).storedBytes + step.bytes <= servers.pinnedCapacityBytes(of: server) else { return }
    _ = servers.place(step.file, bytes: step.bytes, on: server)
  }

  /// Takes the pieces that have been requested, as entries for the log of the tier above.
  func takeFillLog() -> [LoggedRequest] {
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

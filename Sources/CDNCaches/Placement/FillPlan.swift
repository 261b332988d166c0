/// A daily window in which a site may be filled, and how fast.
///
/// Open Connect fills its appliances off peak, by default for twelve hours from 02:00 local time, at up to 1.2 Gbit/s
/// for storage and 0.3 Gbit/s for flash appliances.
package struct FillWindow: Sendable, Equatable {
  /// Start, in seconds after local midnight, below 86 400.
  var startSecond: Int
  /// Length in seconds, up to 86 400; a window may pass midnight.
  package var lengthSeconds: Int
  /// Rate cap in bits per second.
  package var bitsPerSecond: Int64

  /// A window.
  package init(startSecond: Int, lengthSeconds: Int, bitsPerSecond: Int64) {
    precondition(startSecond >= 0 && startSecond < 86_400, "a window starts within the day")
    precondition(lengthSeconds > 0 && lengthSeconds <= 86_400, "a window lasts up to a day")
    precondition(bitsPerSecond > 0, "a rate is positive")
    self.startSecond = startSecond
    self.lengthSeconds = lengthSeconds
    self.bitsPerSecond = bitsPerSecond
  }

  /// The most bytes that one window can bring.
  var bytes: Int64 {
    let (high, low) = bitsPerSecond.multipliedFullWidth(by: Int64(lengthSeconds))
    return Int64(8).dividingFullWidth((high, low)).quotient
  }
}

/// One change of a site's placed files.
package struct FillStep: Sendable, Equatable {
  /// The file that is brought.
  package var file: SegmentKey
  /// Its size in bytes.
  package var bytes: Int64
  /// Files that make room for it first.
  package var withdrawals: [SegmentKey]
  /// When its last byte has arrived, in nanoseconds since the window opened.
  package var arrivalNanoseconds: Int64

  package init(file: SegmentKey, bytes: Int64, withdrawals: [SegmentKey], arrivalNanoseconds: Int64) {
    (self.file, self.bytes, self.withdrawals, self.arrivalNanoseconds) = (file, bytes, withdrawals, arrivalNanoseconds)
  }
}

/// What one fill window does to one site: the target placement, and the steps that time allows.
package struct FillPlan: Sendable {
  /// Steps in the order in which they happen, the most valuable files first.
  package let steps: [FillStep]
  /// Bytes that the steps bring.
  let fillBytes: Int64
  /// Bytes of wanted files for which the window was too short.
  package let missedBytes: Int64
  /// Files that the target has no room for and that no step needs to withdraw.
  let kept: Int

  /// Plans the way from what is placed to the greedy target of a capacity.
  ///
  /// Files that the target keeps are not touched, which keeps replacement (and disk wear) low. Files that it drops are
  /// withdrawn only as room is needed, the least valuable first.
  ///
  /// - Complexity: O(n log n) for n candidates.
  package init(
    from current: PlacedTitles, candidates: [PlacementCandidate], capacityBytes: Int64, window: FillWindow
  ) {
    let target = PlacedTitles(filling: capacityBytes, from: candidates)
    let order = PlacedTitles.order(candidates)
    var droppable = order.filter { current.contains(candidates[$0].file) && !target.contains(candidates[$0].file) }
    var room = capacityBytes - current.storedBytes
    var sent: Int64 = 0
    var missed: Int64 = 0
    var steps: [FillStep] = []
    let budget = window.bytes
    for index in order {
      let candidate = candidates[index]
      if !target.contains(candidate.file) || current.contains(candidate.file) { continue }
      if candidate.storedBytes > budget - sent {
        missed += candidate.storedBytes
        continue
      }
      var withdrawals: [SegmentKey] = []
      while room < candidate.storedBytes, let last = droppable.popLast() {
        room += candidates[last].storedBytes
        withdrawals.append(candidates[last].file)
      }
      if room < candidate.storedBytes {
        missed += candidate.storedBytes
        continue
      }
      room -= candidate.storedBytes
      sent += candidate.storedBytes
      let arrival = Int64(Double(sent) * 8e9 / Double(window.bitsPerSecond))
      steps.append(
        FillStep(
          file: candidate.file, bytes: candidate.storedBytes, withdrawals: withdrawals, arrivalNanoseconds: arrival))
    }
    self.steps = steps
    fillBytes = sent
    missedBytes = missed
    kept = droppable.count
  }
}

import CDNModel
import SimEngine

/// Counts the on-demand requests of runs in the periods of one step.
///
/// A player with a full buffer requests equally many segments in every period, if a period holds a whole number of
/// them. A difference array takes all those periods at once.
struct PeriodCounts: Sendable {
  /// Pairs of sums; all but the media time are whole numbers, and so are exact.
  private struct Sums {
    var segmentsAndAudio = SIMD2<Double>.zero
    var bytesAndRegular = SIMD2<Double>.zero
    var deliveredAndMediaS = SIMD2<Double>.zero

    @inline(always)
    mutating func add(_ other: Sums, times count: Int) {
      segmentsAndAudio += other.segmentsAndAudio * Double(count)
      bytesAndRegular += other.bytesAndRegular * Double(count)
      deliveredAndMediaS += other.deliveredAndMediaS * Double(count)
    }
  }

  /// What was counted in a period alone, and the change of what is counted in every period from it on.
  private typealias Cell = (own: Sums, change: Sums)

  private let periods: StepPeriods
  private var cells: [Cell] = []

  init(_ periods: StepPeriods) { self.periods = periods }

  /// Counts the due segments of some runs.
  mutating func add(_ batch: DueRuns, firstPremiere: Int, countsMediaTime: Bool) {
    let periods = periods
    if cells.isEmpty { cells = Array(repeating: (Sums(), Sums()), count: periods.ends.count) }
    @inline(always)
    func segment(of run: VisitRun) -> Sums {
      let bytes = Double(run.segmentBytes)
      return Sums(
        segmentsAndAudio: SIMD2(1, run.audioFile == nil ? 0 : 1),
        bytesAndRegular: SIMD2(bytes, run.next.title < firstPremiere ? bytes : 0),
        deliveredAndMediaS: run.isAbandoned ? .zero : SIMD2(bytes, countsMediaTime ? run.playback.step.seconds : 0))
    }
    cells.withUnsafeMutableBufferPointer { buffer in
      let cells = buffer
      // All segments are counted in the period of the last one, and those of longer runs are then moved.
      let longer = [Int](indicesBelow: batch.runs.count) { index in
        let run = batch.runs[index]
        let last = periods.index(at: run.time(ofSegment: batch.counts[index] &- 1))
        cells[last].own.add(segment(of: run), times: batch.counts[index])
        return periods.index(at: run.time(ofSegment: 0)) < last
      }
      var pace = (step: SimDuration.zero, perPeriod: 0)
      for index in longer {
        let run = batch.runs[index]
        let one = segment(of: run)
        if run.playback.step != pace.step { pace = (run.playback.step, periods.wholeCount(of: run.playback.step)) }
        let last = periods.index(at: run.time(ofSegment: batch.counts[index] &- 1))
        var period = periods.index(at: run.time(ofSegment: 0))
        var moved = 0
        repeat {
          let reached = run.count(before: periods.ends[period])
          cells[period].own.add(one, times: reached &- moved)
          moved = reached
          period &+= 1
        } while !(pace.perPeriod > 0 && run.isPaced(fromSegment: moved)) && period < last
        cells[period].change.add(one, times: pace.perPeriod)
        cells[last].change.add(one, times: 0 &- pace.perPeriod)
        cells[last].own.add(one, times: (period &- last) &* pace.perPeriod &- moved)
      }
    }
  }

  /// Adds the counts to the totals of each period, and starts again from zero.
  mutating func move(to totals: inout [VisitTotals]) {
    var paced = Sums()
    for (period, cell) in cells.enumerated() {
      paced.add(cell.change, times: 1)
      var sums = cell.own
      sums.add(paced, times: 1)
      totals[period].all.segments += Int64(sums.segmentsAndAudio.x)
      totals[period].all.audioSegments += Int64(sums.segmentsAndAudio.y)
      totals[period].all.bytes += Int64(sums.bytesAndRegular.x)
      totals[period].regularBytes += Int64(sums.bytesAndRegular.y)
      totals[period].deliveredBytes += Int64(sums.deliveredAndMediaS.x)
      // Rounding must not leave media time in an empty period.
      if sums.deliveredAndMediaS.x > 0 { totals[period].mediaS += sums.deliveredAndMediaS.y }
    }
    cells = []
  }
}

/// The periods of a step; all but the first and the last are equally long.
struct StepPeriods: Sendable {
  let ends: [SimTime]
  private let lengthNs: Divisor
  /// Where the first period would begin if it had that length.
  private let originNs: Int
  private let last: Int

  init(ends: [SimTime]) {
    self.ends = ends
    lengthNs = Divisor(ends.count > 2 ? Int((ends[1] - ends[0]).nanoseconds) : 1)
    originNs = Int(ends[0].nanoseconds) - lengthNs.value
    last = ends.count - 1
  }

  /// The period of a time; the first and the last also take the times outside the step.
  @inline(always)
  func index(at time: SimTime) -> Int { min(last, lengthNs.divide(max(0, Int(time.nanoseconds) &- originNs)).quotient) }

  /// How often a duration fits into an inner period; 0 unless it does so without a remainder.
  fileprivate func wholeCount(of duration: SimDuration) -> Int {
    let (count, remainder) = lengthNs.value.quotientAndRemainder(dividingBy: Int(duration.nanoseconds))
    return remainder == 0 ? count : 0
  }
}

package import SimEngine

/// Which title a new session asks for: titles by rank, with releases and drift from one time step to the next.
package struct TitlePopularity: Sendable {
  /// How popularity changes.
  package struct Dynamics: Sendable {
    package var releasesPerDay: Double
    /// Extra weight of a release at its peak, relative to the mean weight of the catalog's better half.
    package var boost: Double
    package var dailyDrift: Double
    package var stepsPerDay = 1
    /// Steps from a release to its peak.
    package var riseSteps = 0
    /// What is left of a boost after each further step.
    package var decay = 0.5
    /// Draws the rank that a release takes; `nil` if all ranks are equally likely.
    package var releaseRanks: AliasTable?

    package init(releasesPerDay: Double, boost: Double, dailyDrift: Double) {
      (self.releasesPerDay, self.boost, self.dailyDrift) = (releasesPerDay, boost, dailyDrift)
    }
  }

  private let dynamics: Dynamics
  /// Title by rank.
  package private(set) var titles: [Int]
  private var stream: RandomStream
  private var step = 0
  /// Titles so far; releases are numbered in their order.
  package private(set) var titleCount: Int
  /// Titles released lately, the newest last, with their weight relative to that of the catalog.
  package private(set) var fresh: [(title: Int, boost: Double, step: Int)] = []
  private var boostWeight = 0.0

  /// - Parameter shuffles: whether the titles begin in a random order, or each at the rank of its number.
  package init(titles count: Int, _ dynamics: Dynamics, stream: RandomStream, shuffles: Bool) {
    (self.dynamics, self.stream, titleCount, titles) = (dynamics, stream, count, Array(0..<count))
    if shuffles { self.stream.shuffle(&titles) }
  }

  /// A title for a new session; `rank` draws a rank.
  package func title(_ stream: inout RandomStream, rank: (inout RandomStream) -> Int) -> Int {
    if boostWeight > 0 && stream.uniform() * (1 + boostWeight) < boostWeight {
      var target = stream.uniform() * boostWeight
      for release in fresh {
        target -= release.boost
        if target < 0 { return release.title }
      }
    }
    return titles[rank(&stream)]
  }

  /// Lets time pass: boosts rise and decay, ranks drift, titles are released and displace others of the catalog.
  ///
  /// - Parameter changed: called with each rank that gets another title, and that title.
  package mutating func advance(toStep target: Int, changed: (_ rank: Int, _ title: Int) -> Void = { _, _ in }) {
    let (count, stepsPerDay) = (titles.count, dynamics.stepsPerDay)
    let dailySwaps = Int(Double(count) * dynamics.dailyDrift / 2)
    let rise = dynamics.boost * 2 / Double(count) / Double(dynamics.riseSteps + 1)
    while step < target {
      step += 1
      for index in fresh.indices {
        let isRising = step - fresh[index].step <= dynamics.riseSteps
        fresh[index].boost = isRising ? fresh[index].boost + rise : fresh[index].boost * dynamics.decay
      }
      fresh.removeAll { [step, dynamics] in $0.boost < 1e-6 && step - $0.step > dynamics.riseSteps }
      for _ in dailySwaps * (step - 1) / stepsPerDay..<dailySwaps * step / stepsPerDay {
        let (one, other) = (stream.below(count), stream.below(count))
        titles.swapAt(one, other)
        changed(one, titles[one])
        changed(other, titles[other])
      }
      let perStep = dynamics.releasesPerDay / Double(stepsPerDay)
      for _ in 0..<(perStep > 0 ? stream.poisson(mean: perStep) : 0) where titleCount < SegmentKey.titleLimit {
        let rank = dynamics.releaseRanks?.sample(&stream) ?? stream.below(count)
        titles[rank] = titleCount
        changed(rank, titleCount)
        fresh.append((titleCount, rise, step))
        titleCount += 1
      }
      boostWeight = fresh.reduce(0) { $0 + $1.boost }
    }
  }
}

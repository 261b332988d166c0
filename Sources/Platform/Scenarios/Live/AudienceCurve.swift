package import SimEngine
package import TextFormats

/// The simultaneous viewers of a live channel at one time of day.
package struct AudiencePoint: SettingsGroup, Equatable {
  package var at = SimDuration.zero
  package var viewers = 0.0

  package static let mostPoints = 2_000

  package init() {}

  package init(at: SimDuration, viewers: Double) { (self.at, self.viewers) = (at, viewers) }

  package static var settings: SettingsTable<AudiencePoint> {
    SettingsTable<AudiencePoint>("One point of an audience curve.")
      .clock("at", \.at.nanoseconds, "Time of day.")
      .number("viewers", \.viewers, 0...1_000_000_000, "Simultaneous viewers on the whole platform.")
      .required("at", "viewers")
  }
}

/// The size of a live audience: a number, a curve, or a curve that is scaled to a number.
struct AudienceSize: Equatable {
  var stated: Int?
  var curve: [AudiencePoint] = [] {
    didSet { peak = curve.reduce(0) { max($0, $1.viewers) } }
  }
  var days: AudienceDays? {
    didSet { peak = days?.peak ?? peak }
  }
  private var peak = 0.0

  var viewers: Int { stated ?? Int(peak.rounded(.up)) }
  /// The factor on the curve; a resolved scenario states the rounded peak, which must not change it.
  var scale: Double { Double(viewers) == peak.rounded(.up) || peak == 0 ? 1 : Double(viewers) / peak }

  static func == (left: Self, right: Self) -> Bool {
    left.viewers == right.viewers && left.curve == right.curve && left.days == right.days
  }
}

extension [AudiencePoint] {
  /// The time from the first point to each one; a time of day that is not later belongs to the next day.
  var offsets: [SimDuration] {
    var offset = SimDuration.zero
    return indices.map { index in
      if index > 0, case let step = self[index].at - self[index - 1].at { offset += step > .zero ? step : step + .day }
      return offset
    }
  }
}

extension LiveChannelSettings {
  /// The knots of some days of its curve, of which day 0 begins at a time.
  fileprivate func knots(ofDays range: Range<Int>, from startS: Double, repeatsWeeks: Bool = false) -> [AudienceCurve
    .Knot]
  {
    let daily = zip(audience.curve.offsets, audience.curve).map { AudiencePoint(at: $0, viewers: $1.viewers) }
    let scale = audience.size.scale
    return range.flatMap { (day: Int) -> [AudienceCurve.Knot] in
      let dayS: Double = startS + Double(day) * 86_400
      let points: [AudiencePoint] = audience.days?.points(ofDay: day, repeatsWeeks: repeatsWeeks) ?? daily
      return points.map { (dayS + $0.at.seconds, $0.viewers * scale) }
    }
  }

  /// The knots of its curve in simulated time, which may reach beyond its time on air.
  fileprivate func knots(in scenario: Scenario, from begins: Double, to ends: Double) -> [AudienceCurve.Knot] {
    let day = SimDuration.day.seconds
    let shift = SimDuration.nanoseconds(audience.kickOff.map { (start ?? $0) - $0 } ?? 0)
    var firstS = ((audience.days?.start ?? audience.curve[0].at) + shift - scenario.start).seconds
    if let days = audience.days {
      if isEvent { return knots(ofDays: days.points.indices, from: begins) }
      firstS -= day * Double(days.firstDay(on: scenario.weekday) + scenario.calendar.firstDay - 1)
    } else if isEvent {
      // The first time of the first point from the start of the event on, or the one before it.
      let later = begins + (firstS - begins).remainder(ofDay: day)
      let isEarlier = later - day + (audience.curve.offsets.last ?? .zero).seconds > begins || later >= ends
      return knots(ofDays: 0..<1, from: isEarlier ? later - day : later)
    }
    return knots(
      ofDays: Int((begins - firstS) / day) - 2..<Int((ends - firstS) / day) + 2, from: firstS,
      repeatsWeeks: audience.isFitted && scenario.viewers.recording != nil)
  }

  /// Whether a tenth of an event lies outside its curve, and a tenth of the curve's viewing outside the event.
  package func missesCurve(in scenario: Scenario) -> Bool {
    guard isEvent, audience.viewers > 0, audience.curve.count > 1 else { return false }
    let (begins, ends) = scenario.timeOnAir(of: self)
    let curve = AudienceCurve(knots: knots(in: scenario, from: begins.seconds, to: ends.seconds))
    let span = SimTime.seconds(curve.knots[0].timeS)..<SimTime.seconds(curve.knots[curve.knots.count - 1].timeS)
    let shared = (begins..<ends).clamped(to: span)
    return (shared.upperBound - shared.lowerBound) / (ends - begins) < 0.9
      && curve.watchedS(in: shared) < 0.9 * curve.watchedS(in: span)
  }

  /// The most viewers that the curve of a continuous channel adds within some time; 0 without a curve.
  package func steepestRise(within time: SimDuration) -> Double {
    let knots = knots(ofDays: 0..<(audience.days?.points.count ?? 1) + 1, from: 0)
    // The steepest stretch begins or ends at a knot.
    return knots.reduce(0) { most, knot in
      let before = AudienceCurve.viewers(of: knots, at: knot.timeS - time.seconds)
      let after = AudienceCurve.viewers(of: knots, at: knot.timeS + time.seconds)
      return max(most, knot.viewers - before, after - knot.viewers)
    }
  }
}

/// The stated audience of a channel in simulated time: linear between its knots, and zero outside them.
///
/// The curve of an event keeps its last value to the end. That of a continuous channel repeats.
package struct AudienceCurve: Sendable {
  package typealias Knot = (timeS: Double, viewers: Double)

  /// In increasing order of time; the first has no viewers.
  package let knots: [Knot]

  fileprivate init(knots: [Knot]) { self.knots = knots }

  /// `nil` if the channel has no curve.
  package init?(of channel: LiveChannelSettings, in scenario: Scenario) {
    guard channel.audience.hasCurve else { return nil }
    let onAir = scenario.timeOnAir(of: channel)
    let begins = onAir.begins.seconds
    let ends = channel.isEvent ? onAir.ends.seconds : max(begins, scenario.duration.seconds) + 3_600
    let stated = channel.knots(in: scenario, from: begins, to: ends)
    var from = channel.audience.days == nil ? max(begins, stated[0].timeS) : begins
    let ramp = Scenario.audienceRamp(warmup: from == 0 ? scenario.warmup : .zero)
    // A crowd that joined a stream without a backlog would keep a shorter buffer than its target for the whole event.
    if channel.start != nil || channel.isEvent, Self.viewers(of: stated, at: from) > 0 {
      from = max(from, min(begins + channel.latency.seconds, (begins + ends) / 2))
    }
    let ramped = min(ends, from + ramp.seconds)
    let inner = Self.viewers(of: stated, at: from) > 0 ? ramped : from
    var knots: [Knot] = [(from, 0)]
    if inner > from, inner < ends { knots.append((inner, Self.viewers(of: stated, at: inner))) }
    knots += stated.filter { $0.timeS > inner && $0.timeS < ends }
    self.knots = knots + [(ends, Self.viewers(of: stated, at: ends))]
  }

  /// Beyond the knots, the value is that of the nearest one.
  fileprivate static func viewers(of knots: [Knot], at timeS: Double) -> Double {
    let next = knots.partitioningIndex { $0.timeS > timeS }
    guard next > 0, next < knots.count else { return knots[max(0, next - 1)].viewers }
    let (from, to) = (knots[next - 1], knots[next])
    return from.viewers + (to.viewers - from.viewers) * (timeS - from.timeS) / (to.timeS - from.timeS)
  }

  /// The viewing time in a period, in seconds.
  package func watchedS(in period: Range<SimTime>) -> Double {
    let (start, end) = (period.lowerBound.seconds, period.upperBound.seconds)
    var sum = 0.0
    for index in max(1, knots.partitioningIndex { $0.timeS > start })..<knots.count {
      let (from, to) = (max(start, knots[index - 1].timeS), min(end, knots[index].timeS))
      guard to > from else { break }
      sum += (to - from) * Self.viewers(of: knots, at: (from + to) / 2)
    }
    return sum
  }

  /// The viewers who arrive before a time because the curve rises.
  package func rise(before end: SimTime) -> Double {
    zip(knots, knots.dropFirst()).reduce(0) { sum, pair in
      let to = pair.1.timeS <= end.seconds ? pair.1.viewers : Self.viewers(of: knots, at: end.seconds)
      return pair.0.timeS < end.seconds ? sum + max(0, to - pair.0.viewers) : sum
    }
  }
}

extension Double {
  /// The remainder from 0 up to the length of a day.
  fileprivate func remainder(ofDay day: Double) -> Double { self - (self / day).rounded(.down) * day }
}

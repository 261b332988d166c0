import NetModel
import Scenarios
import SimEngine

/// The rate of one viewer's line over time: its present period, and all that the later ones follow from.
///
/// Random draws are named by their number, so a copy can look ahead, and the line is the same however it is stepped through.
struct LineRate: BitwiseCopyable, @unchecked Sendable {
  /// The present rate; zero in an outage.
  ///
  /// It also stands for all earlier times.
  private(set) var bitsPerSecond: Double
  /// When the present period ends.
  private(set) var until = SimTime.distantFuture
  /// The line's mean rate in bit/s.
  private(set) var mean: Double

  private var model: Unmanaged<LineModel>?
  private var key: StreamKey?
  /// The Markov state, or the period of the trace.
  private var position: Int32 = 0
  private var trace: Int32 = -1
  private var draws: UInt32 = 0
  /// Mean time between outages, in seconds.
  private var outageGap: Float = 0
  private var stateEnds = SimTime.distantFuture
  private var outage = (starts: SimTime.distantFuture, ends: SimTime.distantFuture)

  /// A download that would span more periods finishes at the mean rate; no viewer waits that long.
  private static var longestLookAhead: Int { 1 << 16 }

  init(constant rate: BitRate) {
    bitsPerSecond = min(1e15, rate.bitsPerSecond)
    (mean, model) = (bitsPerSecond, nil)
  }

  /// A viewer keeps the mean rate, the trace and the frequency of outages over all episodes of a visit.
  init(_ model: LineModel, _ visit: ViewerStreams, from start: SimTime) {
    (self.model, key, bitsPerSecond) = (.passUnretained(model), visit.key(.lineChanges), 0)
    var (household, session) = (RandomStream(visit.firstKey(.line)), RandomStream(visit.key(.lineStart)))
    guard model.traces.isEmpty else {
      trace = Int32(household.below(model.traces.count))
      mean = max(1e3, model.traceMeans[Int(trace)])
      let recorded = model.traces[Int(trace)]
      let offset = SimDuration.nanoseconds(
        model.startsTracesAtZero ? 0 : Int64(session.below(UInt64(recorded.length.nanoseconds))))
      position = Int32(recorded.periods.partitioningIndex { $0.end > offset })
      until = start + recorded.periods[Int(position)].end - offset
      bitsPerSecond = min(model.ceiling, recorded.periods[Int(position)].capacity.bitsPerSecond)
      return
    }
    mean = model.rateCV > 0 ? max(1e3, household.lognormal(mean: model.meanRate, cv: model.rateCV)) : model.meanRate
    position = Self.pick(model.shares, &session)
    if model.states.count > 1 { stateEnds = start + session.exponential(mean: model.states[Int(position)].dwell) }
    if let outages = model.outages {
      let scale = DeterministicMath.pow(mean / LineOutageSettings.referenceRate, outages.rateExponent)
      let perHour = outages.perHour * scale * household.gamma(shape: outages.shape, scale: 1 / outages.shape)
      outageGap = Float(3_600 / min(3_600, max(1e-4, perHour)))
      if outages.perHour > 0 { planOutage(outages, after: start, &session) }
    }
    settle(at: start, model)
  }

  /// Goes on with a model that differs only in its ceiling.
  mutating func switchModel(to model: LineModel) {
    self.model = .passUnretained(model)
    guard bitsPerSecond > 0 else { return }
    bitsPerSecond = min(
      model.ceiling,
      trace < 0
        ? mean * model.states[Int(position)].factor
        : model.traces[Int(trace)].periods[Int(position)].capacity.bitsPerSecond)
  }

  /// Whether the rate can differ from that of the access class.
  @inline(__always) var varies: Bool { model != nil }

  /// The round-trip time that a trace has recorded for the present period.
  var recordedRoundTrip: SimDuration? {
    trace < 0 ? nil : model?.takeUnretainedValue().traces[Int(trace)].periods[Int(position)].latency
  }

  // MARK: - Stepping

  /// Moves on to the period that holds a time.
  @inline(__always)
  mutating func advance(to time: SimTime) { while until <= time { step() } }

  @inline(never)
  private mutating func step() {
    guard let model = model?.takeUnretainedValue(), let key else {
      preconditionFailure("a constant line has one period")
    }
    let now = until
    if trace >= 0 {
      let periods = model.traces[Int(trace)].periods
      let begins = Int(position) + 1 == periods.count ? SimDuration.zero : periods[Int(position)].end
      position = begins == .zero ? 0 : position + 1
      until = now + periods[Int(position)].end - begins
      bitsPerSecond = min(model.ceiling, periods[Int(position)].capacity.bitsPerSecond)
      return
    }
    var stream = RandomStream(key.child(UInt64(draws)))
    draws &+= 1
    if stateEnds <= now {
      position = Self.pick(model.transitions[Int(position)], &stream)
      stateEnds = now + stream.exponential(mean: model.states[Int(position)].dwell)
    }
    if outage.ends <= now, let outages = model.outages { planOutage(outages, after: now, &stream) }
    settle(at: now, model)
  }

  private mutating func planOutage(_ outages: LineOutageSettings, after time: SimTime, _ stream: inout RandomStream) {
    let starts = time + .seconds(stream.exponential(mean: Double(outageGap)))
    let excess = stream.lognormal(mu: DeterministicMath.log(outages.median.seconds), sigma: outages.sigma)
    outage = (starts, starts + outages.minimum + .seconds(min(86_400, excess)))
  }

  private mutating func settle(at now: SimTime, _ model: LineModel) {
    let isDown = outage.starts <= now
    bitsPerSecond = isDown ? 0 : min(model.ceiling, mean * model.states[Int(position)].factor)
    until = min(stateEnds, isDown ? outage.ends : outage.starts)
  }

  private static func pick(_ sums: [Double], _ stream: inout RandomStream) -> Int32 {
    let draw = stream.uniform() * sums[sums.count - 1]
    var index = 0
    while index + 1 < sums.count, sums[index] <= draw { index += 1 }
    return Int32(index)
  }

  // MARK: - Looking ahead

  /// Calls `body` with the rate in bit/s, the start and the end of each period between two times.
  @inline(__always)
  func forEachPeriod(from start: SimTime, to end: SimTime, _ body: (Double, SimTime, SimTime) -> Void) {
    guard end > until else { return body(bitsPerSecond, start, end) }
    var (line, time) = (self, start)
    while time < end {
      line.advance(to: time)
      body(line.bitsPerSecond, time, min(end, line.until))
      time = line.until
    }
  }

  /// When the line has carried so many bytes that it begins with at `start`.
  func end(ofSending bytes: Int64, from start: SimTime) -> SimTime {
    var line = self
    return line.send(bytes, from: start) { _ in }
  }

  /// The highest rate in bit/s while the line carries so many bytes from `start` on, and for `margin` longer.
  func peak(sending bytes: Int64, from start: SimTime, margin: SimDuration) -> Double {
    var (line, peak) = (self, 0.0)
    let end = line.send(bytes, from: start) { peak = max(peak, $0) }
    line.forEachPeriod(from: start, to: end + margin) { rate, _, _ in peak = max(peak, rate) }
    return peak
  }

  /// Moves on to the period in which the last byte is sent, and returns that time.
  ///
  /// - Parameter passing: is called with the rate of each earlier period.
  @inline(__always)
  private mutating func send(_ bytes: Int64, from start: SimTime, passing: (Double) -> Void) -> SimTime {
    guard until < .distantFuture else { return start + BitRate(bitsPerSecond: bitsPerSecond).time(for: bytes) }
    var (time, bits) = (start, Double(bytes) * 8)
    for _ in 0..<Self.longestLookAhead {
      if bits <= 0 { return time }
      advance(to: time)
      let carried = bitsPerSecond * (until - time).seconds
      if carried >= bits { return time + .nanoseconds(Int64((bits * 1e9 / bitsPerSecond).rounded(.up))) }
      passing(bitsPerSecond)
      (time, bits) = (until, bits - carried)
    }
    return time + .seconds(bits / mean)
  }
}

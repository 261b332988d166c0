import Advice
import Platform
import Reporting
import Runs
import ScenarioFiles
import Scenarios
import SimEngine
import TextFormats

/// One fault of the runbook with its remedies, put as the options of `what-if` would put it.
struct RunbookQuestion {
  /// The position of its part in the plan.
  let item: Int
  let fault: RunbookFault
  /// The value of `--outage`.
  let outage: String
  let question: RemedyQuestion
  private(set) var candidates = [RemedyQuestion.Candidate.waiting]
  /// Those after waiting.
  private(set) var remedies: [RunbookTrial.Remedy] = []
  private let part: FailurePart
  private let start: SimTime

  /// - Parameter unchanged: today's scenario, with the load of its month.
  init(
    _ fault: RunbookFault, of item: Int, in plan: RunbookPlan, length: SimDuration, unchanged: ScenarioChange,
    today: ScenarioChange.Today
  ) throws {
    let planned = plan.items[item]
    self.item = item
    self.fault = fault
    part = planned.part
    start = planned.start
    var time = EventTime(length: length)
    time.at = unchanged.scenario.calendar.timeOfDay(at: start)
    time.day = planned.statesDay ? Self.day(of: start, in: unchanged.scenario) : nil
    var brownout = Brownout()
    var parameters = planned.server.map { ["server=\($0)"] } ?? []
    switch fault.kind {
    case .down: break
    case .slow:
      brownout.slowNs = SimDuration.seconds(fault.level).nanoseconds
      parameters.append("slow=\(Self.text(.seconds(fault.level)))")
    case .errors:
      brownout.errors = fault.level
      parameters.append("errors=\(Self.text(share: fault.level))")
    case .capacity:
      brownout.remaining = fault.level
      parameters.append("remaining=\(Self.text(share: fault.level))")
    }
    parameters += ["at=\(Self.clock(start, in: unchanged.scenario))", "for=\(Self.text(length))"]
    if case .name(let weekday)? = time.day { parameters.append("on=\(weekday)") }
    if case .number(let number)? = time.day { parameters.append("on=\(number)") }
    outage = "\(part.name):\(parameters.joined(separator: ","))"
    var change = unchanged
    change.origin = "--outage \(outage)"
    try change.addOutage(of: part.name, server: planned.server, brownout: brownout, time, today: today)
    question = try RemedyQuestion(today: today.file, change: change)
  }

  /// The weekday if that names the time, and else the number of the day.
  private static func day(of start: SimTime, in month: Scenario) -> NumberOrName {
    let calendar = month.calendar
    let weekday = NumberOrName.name(calendar.weekday(at: start).rawValue)
    let first = calendar.moment(calendar.timeOfDay(at: start), on: weekday)
    let meant = first < .zero + month.warmup ? first + .week : first
    return meant == start ? weekday : .number(calendar.dayAndTime(atSeconds: start.seconds).day)
  }

  static func clock(_ time: SimTime, in month: Scenario) -> String {
    Quantity.text(baseUnits: month.calendar.timeOfDay(at: time).nanoseconds, .clockTime)
  }

  private static func text(_ duration: SimDuration) -> String {
    Quantity.text(baseUnits: duration.nanoseconds, .duration)
  }
  private static func text(share: Double) -> String { "\(NumberText.shortest((100 * share).rounded(toDigits: 6)))%" }

  /// Adds a drain or a bypass, unless the viewers of the part have no other place to go to.
  mutating func addMove(after reaction: SimDuration) {
    guard part.target.servesViewers || part.isTier else { return }
    add(part.isTier ? .bypass : .drain, "--split \(part.name)=0", after: reaction) { [part] change, time in
      try change.move([(part.name, 0)], time)
    }
  }

  /// Adds a cap at the highest rung within half of a bit rate.
  mutating func addCap(halving kbps: Double, after reaction: SimDuration) {
    let rungs = question.waiting.catalog.rungsBitsPerSecond
    guard rungs.count != 1, kbps > 0 else { return }
    let half = Int64((500 * kbps).rounded(toDigits: 2))
    let rate = rungs.filter { $0 <= half }.max() ?? rungs.min() ?? half
    add(.cap, "--top-rung \(Quantity.text(baseUnits: rate, .bitRate))", after: reaction) { $0.cap(at: rate, $1) }
  }

  /// Adds a health check with a limit, unless it would not notice the fault, or the scenario's checks do already.
  mutating func addCheck(threshold: Double) {
    var steering = question.waiting.cdn.steering ?? SteeringSettings()
    let delay = fault.kind == .slow ? SimDuration.seconds(fault.level) : .zero
    let errors = fault.kind == .errors ? fault.level : 0
    guard part.target.servesViewers, !HealthChecks(steering).fails(delay: delay, errors: errors) else { return }
    let setting: String
    if fault.kind == .slow {
      steering.maxDelay = SimDuration.seconds(threshold).nanoseconds
      setting = "max_delay=\(Self.text(.seconds(threshold)))"
    } else {
      steering.maxErrors = threshold
      setting = "max_errors=\(Self.text(share: threshold))"
    }
    var checked = question.waiting
    checked.cdn.steering = steering
    guard !checked.checkDrains.isEmpty else { return }
    let options = "\(RunbookTrial.checkOption)cdn.steering.\(setting)"
    candidates.append(.init(options: options, words: "set \(setting)", steering: steering))
    remedies.append(.check)
  }

  /// `what-if` refuses an action that cannot be taken, so such a one is left out.
  private mutating func add(
    _ remedy: RunbookTrial.Remedy, _ option: String, after reaction: SimDuration,
    _ apply: (inout ScenarioChange, ScenarioChange.ActionTime) throws -> Void
  ) {
    var change = question.change
    change.origin = "\(option):at=\(Self.clock(start + reaction, in: question.waiting))"
    let time = question.waiting.calendar.timeOfDay(at: start + reaction)
    guard (try? apply(&change, (time, nil))) != nil, let candidate = try? question.candidate(for: change.remedies[0])
    else { return }
    candidates.append(candidate)
    remedies.append(remedy)
  }
}

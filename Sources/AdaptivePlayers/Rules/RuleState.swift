import SimEngine

/// The ABR algorithm of a session in 72 bytes, changed in place.
///
/// `SessionRule` is its public form.
package struct RuleState: AdaptationRule {
  private enum Kind: UInt8, BitwiseCopyable {
    case bola, bolaE, throughput, dynamic, dynamicDash, bufferBased, robustMpc, fixed, dashJs
    case hlsJs, shaka, headroom, bba2, lolPlus, l2a, learned
  }

  private var state: InlineState<9, Kind>

  package init(_ rule: SessionRule) {
    state =
      switch rule {
      case .bola(let rule): InlineState(.bola, MemoizedBola(rule))
      case .bolaE(let rule): InlineState(.bolaE, rule)
      case .throughput(let rule): InlineState(.throughput, rule)
      case .dynamic(let rule): InlineState(.dynamic, rule)
      case .dynamicDash(let rule): InlineState(.dynamicDash, rule)
      case .bufferBased(let rule): InlineState(.bufferBased, rule)
      case .robustMpc(let rule): InlineState(.robustMpc, rule)
      case .fixed(let rule): InlineState(.fixed, rule)
      case .dashJs(let rule): InlineState(.dashJs, rule)
      case .hlsJs(let rule): InlineState(.hlsJs, rule)
      case .shaka(let rule): InlineState(.shaka, rule)
      case .headroom(let rule): InlineState(.headroom, rule)
      case .bba2(let rule): InlineState(.bba2, rule)
      case .lolPlus(let rule): InlineState(.lolPlus, rule)
      case .l2a(let rule): InlineState(.l2a, rule)
      case .learned(let rule): InlineState(.learned, rule)
      }
  }

  var sessionRule: SessionRule {
    switch state.kind {
    case .bola: .bola(state.value(MemoizedBola.self).rule)
    case .bolaE: .bolaE(state.value())
    case .throughput: .throughput(state.value())
    case .dynamic: .dynamic(state.value())
    case .dynamicDash: .dynamicDash(state.value())
    case .bufferBased: .bufferBased(state.value())
    case .robustMpc: .robustMpc(state.value())
    case .fixed: .fixed(state.value())
    case .dashJs: .dashJs(state.value())
    case .hlsJs: .hlsJs(state.value())
    case .shaka: .shaka(state.value())
    case .headroom: .headroom(state.value())
    case .bba2: .bba2(state.value())
    case .lolPlus: .lolPlus(state.value())
    case .l2a: .l2a(state.value())
    case .learned: .learned(state.value())
    }
  }

  /// The one dispatch on the algorithm; each call is compiled for all of them.
  @inline(always)
  private mutating func perform<Call: RuleCall>(_ call: Call) -> Call.Result {
    switch state.kind {
    case .bola: state.update(MemoizedBola.self) { call.apply(to: &$0) }
    case .bolaE: state.update(BolaERule.self) { call.apply(to: &$0) }
    case .throughput: state.update(ThroughputRule.self) { call.apply(to: &$0) }
    case .dynamic: state.update(DynamicRule.self) { call.apply(to: &$0) }
    case .dynamicDash: state.update(DynamicDashRule.self) { call.apply(to: &$0) }
    case .bufferBased: state.update(BufferBasedRule.self) { call.apply(to: &$0) }
    case .robustMpc: state.update(RobustMpcRule<Float>.self) { call.apply(to: &$0) }
    case .fixed: state.update(FixedRule.self) { call.apply(to: &$0) }
    case .dashJs: state.update(DashJsRule.self) { call.apply(to: &$0) }
    case .hlsJs: state.update(HlsJsRule.self) { call.apply(to: &$0) }
    case .shaka: state.update(ShakaRule.self) { call.apply(to: &$0) }
    case .headroom: state.update(HeadroomRule.self) { call.apply(to: &$0) }
    case .bba2: state.update(Bba2Rule.self) { call.apply(to: &$0) }
    case .lolPlus: state.update(LolPlusRule.self) { call.apply(to: &$0) }
    case .l2a: state.update(L2ARule.self) { call.apply(to: &$0) }
    case .learned: state.update(LearnedRule.self) { call.apply(to: &$0) }
    }
  }

  @inline(always)
  package mutating func choose(_ context: DecisionContext) -> Decision { perform(Choose(context: context)) }

  package mutating func downloaded(_ outcome: DownloadOutcome) { perform(Downloaded(outcome: outcome)) }

  @inline(always)
  package mutating func waited(milliseconds: Double) { perform(Waited(milliseconds: milliseconds)) }

  package mutating func awaited(milliseconds: Double) { perform(Awaited(milliseconds: milliseconds)) }

  package mutating func sought(segment: Int) { perform(Sought(segment: segment)) }

  package func considerAbandon(_ progress: DownloadProgress) -> Int? {
    var copy = self
    return copy.perform(ConsiderAbandon(progress: progress))
  }

  /// Changes the state of the dash.js rules, which also react to player events between requests; other algorithms do not.
  @inline(always)
  mutating func updateDashJs(_ body: (inout DashJsRule) -> Void) {
    if state.kind == .dashJs { state.update(DashJsRule.self, body) }
  }

  /// Sets the media time between the playhead and the live edge, for rules that depend on it.
  mutating func noteLiveEdge(_ distance: @autoclosure () -> SimDuration) {
    guard state.kind == .headroom else { return }
    let milliseconds = Float(distance().milliseconds)
    state.update(HeadroomRule.self) { $0.liveEdgeMs = milliseconds }
  }

  /// For how long after its first byte a running download is not given up, whatever becomes of it, in milliseconds: until
  /// then nobody has to ask `considerAbandon`.
  @inline(always)
  func letsRun(quality: Int, sizeBits: @autoclosure () -> Double, receivedBits: Double, _ ladder: LadderView) -> Double
  {
    guard state.kind == .dashJs else { return letsBegin(quality: quality) }
    return state.value(DashJsRule.self).letsRun(
      quality: quality, sizeBits: sizeBits(), receivedBits: receivedBits, ladder)
  }

  /// The same for a download that has just begun.
  func letsBegin(quality: Int) -> Double {
    switch state.kind {
    case .dashJs: state.value(DashJsRule.self).mayAbandon(quality: quality) ? DashJs.abandonGraceMs : .infinity
    case .bufferBased, .robustMpc, .fixed, .bba2, .lolPlus, .l2a, .learned: .infinity
    default: 0
    }
  }

  /// Whether the rule chooses again as soon as the first download gives it an estimate, and at a late first byte.
  var choosesOnProgress: Bool { state.kind == .shaka }

  /// The rule, if it may give up a request before its first byte.
  var watcherOfWaits: HlsJsRule? { state.kind == .hlsJs ? state.value(HlsJsRule.self) : nil }

  /// Whether `downloaded` of a segment that arrived whole changes anything.
  @inline(__always)
  var learnsFromSegments: Bool {
    switch state.kind {
    case .bola, .throughput, .bufferBased, .fixed: false
    default: true
    }
  }
}

/// A call of one method of `AdaptationRule`, on whichever algorithm a session has.
private protocol RuleCall {
  associatedtype Result
  func apply(to rule: inout some AdaptationRule) -> Result
}

private struct Choose: RuleCall {
  let context: DecisionContext
  @inline(__always) func apply(to rule: inout some AdaptationRule) -> Decision { rule.choose(context) }
}

private struct ConsiderAbandon: RuleCall {
  let progress: DownloadProgress
  @inline(__always) func apply(to rule: inout some AdaptationRule) -> Int? { rule.considerAbandon(progress) }
}

private struct Downloaded: RuleCall {
  let outcome: DownloadOutcome
  @inline(__always) func apply(to rule: inout some AdaptationRule) { rule.downloaded(outcome) }
}

private struct Waited: RuleCall {
  let milliseconds: Double
  @inline(__always) func apply(to rule: inout some AdaptationRule) { rule.waited(milliseconds: milliseconds) }
}

private struct Awaited: RuleCall {
  let milliseconds: Double
  @inline(__always) func apply(to rule: inout some AdaptationRule) { rule.awaited(milliseconds: milliseconds) }
}

private struct Sought: RuleCall {
  let segment: Int
  @inline(__always) func apply(to rule: inout some AdaptationRule) { rule.sought(segment: segment) }
}

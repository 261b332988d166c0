// The rules by name, and the closed sum of them that a session stores inline.

package import SimEngine

/// The bitrate rules a scenario or a command line can name.
public enum AbrName: String, CaseIterable, Sendable, BitwiseCopyable {
  /// BOLA with the one-above oscillation cap.
  case bola
  /// BOLA-E.
  case bolaE = "bola-e"
  /// Throughput with safety factor 0.9.
  case throughput
  /// DYNAMIC.
  case dynamic
  /// DYNAMIC over BOLA-E.
  case dynamicDash = "dynamic-dash"
  /// BBA-0 with a 5 s reservoir and a 10 s cushion.
  case bufferBased = "buffer-based"
  /// RobustMPC; the last of equal plans wins.
  case robustMpc = "robust-mpc"
  /// RobustMPC; the first of equal plans wins.
  case robustMpcStrict = "robust-mpc-strict"
  /// No adaptation.
  case fixed
  /// dash.js 5.1 with its default settings.
  case dashJs = "dash.js@5.1"
  /// hls.js 1.6 with its default settings.
  case hlsJs = "hls.js@1.6"
  /// Shaka Player 5.2 with its default settings.
  case shaka = "shaka@5.2"
  /// Android's Media3 (ExoPlayer).
  case media3
  /// Android's Stagefright HLS.
  case stagefright
  /// Netflix' BBA-2.
  case bba2 = "bba-2"
  /// dash.js 5.1 with its rule LoL+ in place of the default ones.
  case lolPlus = "lol+"
  /// dash.js 5.1 with its rule L2A-LL in place of the default ones.
  case l2a = "l2a-ll"
  /// A trained network; needs its file.
  case neural

  /// The rules that need nothing but their name.
  public static let allCases: [AbrName] = [
    .bola, .bolaE, .throughput, .dynamic, .dynamicDash, .bufferBased, .robustMpc, .robustMpcStrict, .fixed, .dashJs,
    .hlsJs, .shaka, .media3, .stagefright, .bba2, .lolPlus, .l2a,
  ]

  /// Whether it is a player as its makers ship it, with marks of its own, and not a rule alone.
  package var isProduct: Bool {
    switch self {
    case .dashJs, .hlsJs, .shaka, .media3, .stagefright: true
    default: false
    }
  }

  /// The only packaging that a product plays; `nil` where it plays what there is.
  var onlyFormat: CMCD.Format? {
    switch self {
    case .hlsJs, .stagefright: .hls
    default: nil
    }
  }

  /// Whether the player can play a stream of a protocol.
  package func plays(_ format: CMCD.Format) -> Bool {
    switch self {
    case .dashJs, .lolPlus, .l2a: format != .hls
    default: onlyFormat == nil || onlyFormat == format
    }
  }

  /// The rule or product of a name.
  ///
  /// A product is named with its version, `dash.js@5.1`; without one the newest is meant.
  package init?(named text: String) {
    let names = Self.allCases + [.neural]
    guard
      let name = names.first(where: { $0.rawValue == text })
        ?? names.last(where: { $0.rawValue.split(separator: "@").first.map(String.init) == text })
    else { return nil }
    self = name
  }
}

/// What can be set about a rule.
///
/// The defaults are the documented ones.
package struct RuleOptions: Sendable, Equatable {
  /// BOLA without the changing control parameter and without abandonment.
  package var basic = false
  /// What BOLA does about oscillation.
  package var oscillationCap = BolaRule.OscillationCap.oneAbove
  /// BOLA's weight of a stall against utility.
  package var gammaP = 5.0
  /// Whether a short buffer lowers the choice of BOLA-E and Throughput.
  package var insufficientBufferRule = true
  /// Share of the estimated throughput that Throughput uses.
  var safetyFactor = 0.9
  /// The quality of `fixed`.
  package var fixedQuality = 0
  /// A fixed factor of the insufficient buffer rule; `nil` for one that decays from 0.9 to 0.5.
  var insufficientBufferFactor: Double?
  /// Whether DYNAMIC tells its halves of jumps.
  var seeks = DynamicRule.SeekHandling.forwarded
  /// The network of `neural`.
  package var learned: SharedBitrateModel?
  /// Time that it takes for a choice.
  package var decisionTime = SimDuration.zero
  /// How a live stream comes, which the rules of products ask for; `nil` for a title on demand.
  var live: LiveDelivery?
  /// Target latency of a live stream; `nil` for a title on demand.
  package var liveTarget: SimDuration?
  /// The share of the estimate that a preset uses; `nil` for its own.
  var presetSafetyFactor: Double?
  /// The quality of the first request of hls.js; `nil` for its own choice.
  var firstRendition: Int?

  package init() {}
}

/// One rule of the closed set, stored inline: no existential, no allocation.
///
/// 67 bytes.
package enum SessionRule: AdaptationRule {
  /// BOLA.
  case bola(BolaRule)
  /// BOLA-E.
  case bolaE(BolaERule)
  /// Throughput.
  case throughput(ThroughputRule)
  /// DYNAMIC.
  case dynamic(DynamicRule)
  /// DYNAMIC over BOLA-E.
  case dynamicDash(DynamicDashRule)
  /// BBA-0.
  case bufferBased(BufferBasedRule)
  /// RobustMPC.
  case robustMpc(RobustMpcRule<Float>)
  /// No adaptation.
  case fixed(FixedRule)
  /// dash.js 5.1.
  case dashJs(DashJsRule)
  /// hls.js 1.6.
  case hlsJs(HlsJsRule)
  /// Shaka Player 5.2.
  case shaka(ShakaRule)
  /// Media3, Stagefright.
  case headroom(HeadroomRule)
  /// BBA-2.
  case bba2(Bba2Rule)
  /// LoL+.
  case lolPlus(LolPlusRule)
  /// L2A-LL.
  case l2a(L2ARule)
  /// A trained network.
  case learned(LearnedRule)

  /// The rule of a name for a buffer of `bufferMs` milliseconds.
  ///
  /// - Parameter dashJsBuffer: the buffer target that the rules of dash.js read.
  init(
    _ name: AbrName, bufferMs: Double, ladder: LadderView, options: RuleOptions = RuleOptions(),
    dashJsBuffer: SimDuration = DashJs.bufferTarget
  ) {
    switch name {
    case .bola: self = .bola(.init(bufferMs, ladder, options))
    case .bolaE: self = .bolaE(.init(bufferMs, ladder, options))
    case .throughput: self = .throughput(.init(options))
    case .dynamic:
      self = .dynamic(
        DynamicRule(bola: .init(bufferMs, ladder, options), throughput: .init(options), seeks: options.seeks))
    case .dynamicDash:
      self = .dynamicDash(
        DynamicDashRule(bola: .init(bufferMs, ladder, options), throughput: .init(options), seeks: options.seeks))
    case .bufferBased: self = .bufferBased(BufferBasedRule())
    case .robustMpc: self = .robustMpc(RobustMpcRule(ties: .last))
    case .robustMpcStrict: self = .robustMpc(RobustMpcRule(ties: .first))
    case .fixed: self = .fixed(FixedRule(quality: options.fixedQuality))
    case .dashJs:
      self = .dashJs(
        DashJsRule(
          live: options.live, target: options.liveTarget, safetyFactor: options.presetSafetyFactor, buffer: dashJsBuffer
        ))
    case .hlsJs:
      self = .hlsJs(
        HlsJsRule(live: options.live, keepShare: options.presetSafetyFactor, startLevel: options.firstRendition))
    case .shaka: self = .shaka(ShakaRule(share: options.presetSafetyFactor))
    case .media3: self = .headroom(HeadroomRule(.media3, share: options.presetSafetyFactor))
    case .stagefright: self = .headroom(HeadroomRule(.stagefright))
    case .bba2: self = .bba2(Bba2Rule())
    case .lolPlus: self = .lolPlus(LolPlusRule())
    case .l2a: self = .l2a(L2ARule())
    case .neural:
      guard let model = options.learned else { preconditionFailure("a learned rule has its network in its options") }
      self = .learned(LearnedRule(model, decisionTime: options.decisionTime))
    }
  }

  private mutating func update<Result>(_ body: (inout RuleState) -> Result) -> Result {
    var state = RuleState(self)
    defer { self = state.sessionRule }
    return body(&state)
  }

  /// The quality of the next request.
  package mutating func choose(_ context: DecisionContext) -> Decision { update { $0.choose(context) } }

  /// The lower quality that would replace a running download, or `nil` to let it run.
  func considerAbandon(_ progress: DownloadProgress) -> Int? { RuleState(self).considerAbandon(progress) }

  /// Takes in how a request ended.
  package mutating func downloaded(_ outcome: DownloadOutcome) { update { $0.downloaded(outcome) } }

  /// Takes in time idled on a full buffer.
  package mutating func waited(milliseconds: Double) { update { $0.waited(milliseconds: milliseconds) } }

  /// Takes in time without a next segment.
  package mutating func awaited(milliseconds: Double) { update { $0.awaited(milliseconds: milliseconds) } }

  /// Takes in a seek of the viewer.
  mutating func sought(segment: Int) { update { $0.sought(segment: segment) } }
}

extension BolaRule {
  init(_ bufferMs: Double, _ ladder: LadderView, _ options: RuleOptions) {
    self.init(
      bufferMs: bufferMs, gammaP: options.gammaP, basic: options.basic, cap: options.oscillationCap, ladder: ladder)
  }
}

extension BolaERule {
  init(_ bufferMs: Double, _ ladder: LadderView, _ options: RuleOptions) {
    self.init(
      bufferMs: bufferMs, gammaP: options.gammaP, insufficientBufferRule: options.insufficientBufferRule,
      insufficientBufferFactor: options.insufficientBufferFactor, cap: options.oscillationCap, ladder: ladder)
  }
}

extension ThroughputRule {
  init(_ options: RuleOptions) {
    self.init(
      safetyFactor: options.safetyFactor, insufficientBufferRule: options.insufficientBufferRule,
      insufficientBufferFactor: options.insufficientBufferFactor)
  }
}

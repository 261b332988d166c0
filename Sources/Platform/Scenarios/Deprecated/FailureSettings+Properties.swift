public import SimEngine
public import TextFormats

@available(*, deprecated, message: "decode failures from a scenario's JSON")
extension FailureSettings: SettingsGroup {
  /// What can fail; the raw value is `what` in a scenario.
  public enum Component: String, CaseIterable, Sendable {
    case edgeLink = "edge-link"
    case edgeCache = "edge-cache"
    case edgeServer = "edge-server"
    case edgeSite = "edge-site"
    case regionalCache = "regional-cache"
    case origin
    case originLink = "origin-link"
    case workers
    case gateway
    case relationalPrimary = "relational-primary"
    case storeNode = "store-node"
    case searchShard = "search-shard"
  }

  /// All edge links fail for a minute.
  public init() { self.init(EdgeLinkFailure()) }

  private var flat: FlatFailure {
    get { assigned ?? FlatFailure(kind) }
    set { (assigned, kind) = (newValue, newValue.kind) }
  }

  /// What fails.
  ///
  /// - Precondition: the kind is a `Component`, which `encoder` is not.
  public var component: Component {
    get {
      guard let component = Component(rawValue: flat.name) else {
        preconditionFailure("'\(flat.name)' is no Component")
      }
      return component
    }
    set { flat.name = newValue.rawValue }
  }

  /// Numbers of the entities that fail; all of them if empty.
  ///
  /// - Precondition: the failure lists no names.
  public var which: [Int] {
    get {
      flat.which.map { entity in
        guard case .number(let number) = entity else { preconditionFailure("the failure lists a name, not a number") }
        return number
      }
    }
    set { flat.which = newValue.map { .number($0) } }
  }

  /// Time of day at which it begins.
  public var at: SimDuration {
    get { flat.span.at }
    set { flat.span.at = newValue }
  }

  /// Time until the repair begins.
  public var duration: SimDuration {
    get { flat.span.duration }
    set { flat.span.duration = newValue }
  }

  /// Time over which the capacity falls, and later recovers.
  public var ramp: SimDuration {
    get { flat.loss.ramp }
    set { flat.loss.ramp = newValue }
  }

  /// Share of the capacity that is left at the worst.
  public var remaining: Double {
    get { flat.loss.remaining }
    set { flat.loss.remaining = newValue }
  }

  /// Numbers of the servers that fail at each site, for `edgeServer`; all of them if empty.
  public var servers: [Int] {
    get { flat.servers }
    set { flat.servers = newValue }
  }

  /// Whether a cache still has its content when it returns.
  public var keepsContent: Bool {
    get { flat.keepsContent }
    set { flat.keepsContent = newValue }
  }

  /// Share of the workers that fail, for `workers`.
  public var share: Double {
    get { flat.share }
    set { flat.share = newValue }
  }

  /// All keys of all kinds in one table.
  public static var settings: SettingsTable<FailureSettings> {
    SettingsTable<FailureSettings>("A temporary failure of a component.")
      .including(\.flat.span)
      .choice("what", \.component, "What fails.")
      .value("which", \.which, .list(.integer(0...1_000_000), 0...1_000, initial: 0), "The entities that fail.")
      .value("servers", \.servers, .list(.integer(0...249), 0...250, initial: 0), "The servers that fail at each site.")
      .flag("keeps_content", \.keepsContent, "Whether a cache still has its content when it returns.")
      .fraction("share", \.share, 0...1, "Share of the workers that fail.")
      .including(\.flat.loss)
      .required("what")
  }
}

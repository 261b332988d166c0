import SimEngine
import TextFormats

/// A failure as release 8535bdf had it: every kind with all keys.
struct FlatFailure: Sendable {
  var name = EdgeLinkFailure.name
  var span = FailureSpan()
  var loss = CapacityLoss()
  var which: [NumberOrName] = []
  var servers: [Int] = []
  var keepsContent = false
  var share = 1.0

  init(_ kind: any FailureKind) {
    (name, span, loss, which) = (type(of: kind).name, kind.span, kind.loss, kind.which)
    servers = (kind as? EdgeServerFailure)?.servers ?? []
    keepsContent = (kind as? any OutageKind)?.keepsContent ?? false
    if let workers = kind as? WorkersFailure { (share, loss.remaining) = (workers.share, 0) }
  }

  /// The failure with the keys that its kind has.
  var kind: any FailureKind {
    func make<Kind: FailureKind>(_: Kind.Type, _ fill: (inout Kind) -> Void) -> Kind {
      var kind = Kind()
      fill(&kind)
      return kind
    }
    return switch name {
    case EdgeLinkFailure.name:
      make(EdgeLinkFailure.self) { ($0.span, $0.loss, $0.which) = (span, loss, which) }
    case EdgeCacheFailure.name:
      make(EdgeCacheFailure.self) { ($0.span, $0.loss, $0.which) = (span, loss, which) }
    case EdgeServerFailure.name:
      make(EdgeServerFailure.self) {
        ($0.span, $0.which, $0.servers, $0.keepsContent) = (span, which, servers, keepsContent)
      }
    case EdgeSiteFailure.name:
      make(EdgeSiteFailure.self) { ($0.span, $0.which, $0.keepsContent) = (span, which, keepsContent) }
    case RegionalCacheFailure.name:
      make(RegionalCacheFailure.self) { ($0.span, $0.which, $0.keepsContent) = (span, which, keepsContent) }
    case OriginFailure.name:
      make(OriginFailure.self) { ($0.span, $0.loss) = (span, loss) }
    case OriginLinkFailure.name:
      make(OriginLinkFailure.self) { ($0.span, $0.loss) = (span, loss) }
    case EncoderFailure.name:
      make(EncoderFailure.self) { ($0.span, $0.which) = (span, which) }
    case WorkersFailure.name:
      make(WorkersFailure.self) { ($0.span, $0.share, $0.ramp) = (span, share, loss.ramp) }
    case GatewayFailure.name:
      make(GatewayFailure.self) { ($0.span, $0.loss) = (span, loss) }
    case RelationalPrimaryFailure.name:
      make(RelationalPrimaryFailure.self) { ($0.span, $0.loss) = (span, loss) }
    case StoreNodeFailure.name:
      make(StoreNodeFailure.self) { ($0.span, $0.loss, $0.which) = (span, loss, which) }
    case SearchShardFailure.name:
      make(SearchShardFailure.self) { ($0.span, $0.loss, $0.which) = (span, loss, which) }
    default: preconditionFailure("the failure '\(name)' has no deprecated form")
    }
  }
}

extension FlatFailure {
  /// The values that 8535bdf wrote for keys that a scenario left out.
  private static let defaults: JSONValue = [
    "which": .array([]), "servers": .array([]), "keeps_content": .flag(false), "share": .integer(1),
    "remaining": .integer(0), "ramp": "0s",
  ]
  /// Kinds that have only one component, which 8535bdf called number 0.
  private static let singular = [
    OriginFailure.name, OriginLinkFailure.name, GatewayFailure.name, RelationalPrimaryFailure.name,
  ]

  /// A failure in a scenario file without the keys that say nothing.
  @Sendable static func withoutDefaults(_ node: JSONNode) -> JSONNode {
    guard case .object(var members) = node.content else { return node }
    let isSingular = singular.contains { node["what"]?.value == .text($0) }
    members.removeAll { member in
      let value = member.value.value
      return defaults[member.key] == value || isSingular && member.key == "which" && value == .array([.integer(0)])
    }
    return JSONNode(.object(members), at: node.place)
  }
}

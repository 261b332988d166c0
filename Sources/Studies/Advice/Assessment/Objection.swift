/// Why a configuration cannot be recommended.
package struct Objection {
  /// Each follows "the design is".
  enum Kind: String, CaseIterable {
    case limit = "over a limit"
    case viewers = "worse for viewers"
    case data = "less durable"
    case work = "leaving work undone"
    case oracle = "an oracle"

    var isHarm: Bool { [.viewers, .data, .work].contains(self) }
  }

  private var reasons: [(kind: Kind, text: String)] = []

  mutating func add(_ kind: Kind, _ text: String) { reasons.append((kind, text)) }

  func has(_ kind: Kind) -> Bool { reasons.contains { $0.kind == kind } }
  func isOnly(_ kind: Kind) -> Bool { reasons.allSatisfy { $0.kind == kind } }

  /// What money does not cure; it follows "the design has".
  var harm: String? {
    let texts = reasons.filter(\.kind.isHarm).map(\.text)
    return texts.isEmpty ? nil : Purchase.list(texts)
  }

  package var text: String { reasons.map(\.text).joined(separator: ", ") }

  /// What some objections are about: `over a limit or worse for viewers`.
  static func kinds(of objections: some Collection<Objection>, separator: String = " or ") -> String {
    Kind.allCases.filter { kind in objections.contains { $0.has(kind) } }.map(\.rawValue).joined(separator: separator)
  }
}

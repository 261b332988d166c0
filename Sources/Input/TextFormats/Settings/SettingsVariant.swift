// Values that come in several forms. Where a value is small, such as a distribution, it is an object with exactly one key,
// which names the form; where forms have much in common, one key among the others names it.

/// A value that comes in several forms.
///
/// ```swift
/// enum Distribution: SettingsVariant {
///   case exponential(Exponential)
///   case lognormal(Lognormal)
///   static let variants = SettingsVariants<Distribution>("A distribution of durations.")
///     .form("exponential", Distribution.exponential, { if case .exponential(let form) = $0 { form } else { nil } },
///       "Memoryless.")
///     .form("lognormal", Distribution.lognormal, { if case .lognormal(let form) = $0 { form } else { nil } },
///       "Skewed to the right.")
/// }
/// ```
package protocol SettingsVariant: Sendable {
  /// The forms.
  static var variants: SettingsVariants<Self> { get }
}

/// The forms of a variant value, in the order in which documentation lists them.
package struct SettingsVariants<Value: Sendable>: Sendable {
  /// What the value is, one sentence.
  let summary: String
  var forms: [Form] = []

  /// One form: the key that names it, and its settings.
  struct Form: Sendable {
    var name: String
    var summary: String
    var shape: SettingsShape
    /// What its settings are where nothing is given.
    var initial: @Sendable () -> JSONValue
    var decode: @Sendable (JSONNode, Value, inout SettingsFindings) -> Value?
    /// The settings of a value of this form; `nil` for a value of another form.
    var encode: @Sendable (Value) -> JSONValue?
  }

  /// No forms yet.
  /// - Parameter summary: What the value is, one sentence.
  package init(_ summary: String) { self.summary = summary }

  /// Adds a form whose settings are a group.
  /// - Parameters:
  ///   - name: The key that names the form.
  ///   - make: The value of this form, usually the enumeration case.
  ///   - take: The settings of a value of this form, `nil` for other forms.
  ///   - summary: What the form is.
  package func form<Group: SettingsGroup>(
    _ name: String, _ make: @escaping @Sendable (Group) -> Value, _ take: @escaping @Sendable (Value) -> Group?,
    _ summary: String
  ) -> SettingsVariants {
    form(name, .group, initial: Group(), make, take, summary)
  }

  /// Adds a form whose setting is a single value: `{"constant": "4s"}`.
  func form<Inner: Sendable>(
    _ name: String, _ codec: SettingsCodec<Inner>, initial: Inner, _ make: @escaping @Sendable (Inner) -> Value,
    _ take: @escaping @Sendable (Value) -> Inner?, _ summary: String
  ) -> SettingsVariants {
    var variants = self
    variants.forms.append(
      Form(
        name: name, summary: summary, shape: codec.shape, initial: { codec.encode(initial) },
        decode: { node, current, findings in codec.decode(node, take(current) ?? initial, &findings).map(make) },
        encode: { take($0).map(codec.encode) }))
    return variants
  }

  /// The forms without the Swift type behind them.
  var description: SettingsShape.Variants {
    SettingsShape.Variants(
      summary: summary,
      forms: forms.map { .init(name: $0.name, summary: $0.summary, shape: $0.shape, initial: $0.initial()) })
  }
}

extension SettingsCodec where Value: SettingsVariant {
  /// An object with exactly one key, which names the form of the value.
  static var variant: SettingsCodec {
    SettingsCodec(
      shape: .variant(name: String(describing: Value.self), tag: nil) { Value.variants.description },
      decode: { node, current, findings in
        let forms = Value.variants.forms
        let names = forms.map(\.name)
        guard case .object(let members) = node.content, members.count == 1, let member = members.first else {
          var message = "expected an object with one key, found \(node.kindPhrase)"
          if case .object(let members) = node.content { message = "expected exactly one key, found \(members.count)" }
          findings.report(node.place, message, suggestion: "one of \(names.joined(separator: ", "))")
          return nil
        }
        guard let form = forms.first(where: { $0.name == member.key }) else {
          findings.report(
            member.keyPlace, "unknown form '\(member.key.shortened(to: 40))'",
            suggestion: NameSuggestion.phrase(for: member.key, in: names) ?? "one of \(names.joined(separator: ", "))")
          return nil
        }
        return form.decode(member.value, current, &findings)
      },
      encode: { value in
        for form in Value.variants.forms {
          if let settings = form.encode(value) { return .object([JSONValue.Member(form.name, settings)]) }
        }
        preconditionFailure("no form of \(Value.self) takes \(value)")
      })
  }

  /// An object in which the value of one key names the form, and the settings of that form stand beside it:
  /// `{"what": "edge-site", "at": "21:00", "which": [3]}`.
  ///
  /// - Parameter tag: The key that names the form.
  /// - Precondition: The settings of every form are a group without that key.
  package static func tagged(by tag: String) -> SettingsCodec {
    SettingsCodec(
      shape: .variant(name: String(describing: Value.self), tag: tag) { Value.variants.description },
      decode: { node, current, findings in
        guard case .object(let members) = node.content else {
          findings.report(
            node.place, "expected an object, found \(node.kindPhrase)",
            suggestion: "{ ... }: \(Value.variants.summary)")
          return nil
        }
        let forms = Value.variants.forms
        let names = forms.map(\.name)
        guard let named = members.first(where: { $0.key == tag }) else {
          findings.report(
            node.place, "the key '\(tag)' is missing", suggestion: "one of \(names.joined(separator: ", "))")
          return nil
        }
        guard case .text(let name) = named.value.content, let form = forms.first(where: { $0.name == name }) else {
          var suggestion: String?
          if case .text(let name) = named.value.content { suggestion = NameSuggestion.phrase(for: name, in: names) }
          findings.report(
            named.value.place, "\(named.value.kindPhrase) is not a known kind",
            suggestion: suggestion ?? "one of \(names.joined(separator: ", "))")
          return nil
        }
        let before = findings.diagnostics.count
        let others = members.filter { member in
          if member.key == tag { return false }
          if form.shape.hasKey(member.key) { return true }
          let owners = forms.filter { $0.shape.hasKey(member.key) }.map { "'\($0.name)'" }
          if owners.isEmpty { return true }
          findings.report(
            member.keyPlace, "'\(name)' has no '\(member.key)'",
            suggestion: "allowed for \(owners.joined(separator: ", "))")
          return false
        }
        let value = form.decode(JSONNode(.object(others), at: node.place), current, &findings)
        return findings.diagnostics.count == before ? value : nil
      },
      encode: { value in
        for form in Value.variants.forms {
          guard let settings = form.encode(value) else { continue }
          guard case .object(let members) = settings else { break }
          return .object([JSONValue.Member(tag, .text(form.name))] + members)
        }
        preconditionFailure("no form of \(Value.self) takes \(value)")
      })
  }
}

internal import TextFormats

extension PolicyRegistry {
  /// Reads `name`, `name:parameter=value,...`, `score:FORMULA` or `plugin:NAME`.
  ///
  /// - Throws: `PolicyFailure` that names what is unknown or out of range.
  package func choice(_ text: String) throws(PolicyFailure) -> PolicyChoice {
    if let own = try Self.ownChoice(text) { return own }
    let specification = try Specification(text)
    guard let entry = entry(named: specification.name) else {
      throw PolicyFailure.unknown("policy", specification.name, known: names + Self.ownForms)
    }
    return PolicyChoice(
      entry: entry, arguments: try PolicyArguments(specification.pairs, for: entry.description))
  }

  /// How users name policies of their own.
  package static let ownForms = ["score:FORMULA", "plugin:NAME"]

  /// Reads a formula or a plug-in; `nil` for any other policy.
  static func ownChoice(_ text: String) throws(PolicyFailure) -> PolicyChoice? {
    if let formula = FormulaText(text) { return try formula.choice() }
    return try PolicyPlugins.choice(text)
  }

  /// Reads a comma-separated list of choices; `name=value` after a comma belongs to the policy before it.
  ///
  /// - Throws: `PolicyFailure` for the first choice that cannot be read.
  public func choices(_ list: String) throws(PolicyFailure) -> [PolicyChoice] {
    var choices: [PolicyChoice] = []
    for text in Specification.split(list) { choices.append(try choice(text)) }
    return choices
  }
}

extension AdmissionRegistry {
  /// Reads `none`, `name` or `name:parameter=value,...`.
  ///
  /// - Throws: `PolicyFailure` that names what is unknown or out of range.
  package func choice(_ text: String) throws(PolicyFailure) -> AdmissionChoice {
    let specification = try Specification(text)
    if specification.name == "none" && specification.pairs.isEmpty { return .none }
    guard let entry = entries.first(where: { $0.description.name == specification.name }) else {
      let known = ["none"] + entries.map(\.description.name)
      throw PolicyFailure.unknown("admission", specification.name, known: known)
    }
    return AdmissionChoice(
      entry: entry, arguments: try PolicyArguments(specification.pairs, for: entry.description))
  }
}

extension EdgePolicy {
  /// Reads `lru`, `hot-title-placement`, `hot-title-placement:pinned-share=0.8` or any policy of the registry with its
  /// parameters; `admission` is a rule of the admission registry, `none` for none.
  ///
  /// - Throws: `PolicyFailure` that names what is unknown or out of range, or a policy that needs the future.
  package init(_ text: String, admission: String = "none") throws(PolicyFailure) {
    let rule = try AdmissionRegistry.standard.choice(admission)
    if let own = try PolicyRegistry.ownChoice(text) {
      self = .replacement(own, admission: rule)
      return
    }
    let specification = try Specification(text)
    if specification.name == EdgePolicy.placement.name {
      if rule.entry != nil { throw PolicyFailure("\(EdgePolicy.placement.name) takes no admission rule") }
      let arguments = try PolicyArguments(specification.pairs, for: EdgePolicy.placement)
      self = .hotTitlePlacement(pinnedShare: arguments.number("pinned-share"))
      return
    }
    guard PolicyRegistry.standard.entry(named: specification.name) != nil else {
      let online = PolicyRegistry.standard.entries.filter { !$0.seesFuture && !$0.needsCensus }
      throw PolicyFailure.unknown(
        "policy", specification.name,
        known: online.map(\.description.name) + [EdgePolicy.placement.name] + PolicyRegistry.ownForms)
    }
    let choice = try PolicyRegistry.standard.choice(text)
    if choice.entry.seesFuture || choice.entry.needsCensus {
      throw choice.entry.description.needOfWholeTrace()
    }
    self = specification.name == "lru" && rule.entry == nil ? .lru : .replacement(choice, admission: rule)
  }
}

extension PolicyFailure {
  /// An unknown name, with what was probably meant.
  static func unknown(_ kind: String, _ name: String, known: [String]) -> PolicyFailure {
    let hint = NameSuggestion.phrase(for: name, in: known).map { "\($0); " } ?? ""
    return PolicyFailure("there is no \(kind) '\(name)': \(hint)known: \(known.joined(separator: ", "))")
  }
}

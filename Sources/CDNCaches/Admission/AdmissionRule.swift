/// Decides whether a missed object may enter the cache at all.
///
/// Called on misses only (and told of every request), so dynamic dispatch costs nothing that could be measured.
package protocol AdmissionRule: AnyObject, SendableMetatype {
  /// Name, parameters and origin.
  static var description: PolicyDescription { get }
  /// A rule for a cache of this set-up.
  ///
  /// - Throws: `PolicyFailure` if it cannot work with it.
  init(_ setup: AdmissionSetup) throws(PolicyFailure)
  /// Told of every request, before `admits` on a miss.
  func observe(_ request: CacheRequest, hit: Bool)
  /// Whether a missed object may enter.
  func admits(_ request: CacheRequest) -> Bool
}

extension AdmissionRule {
  /// Learns nothing.
  func observe(_ request: CacheRequest, hit: Bool) {}
}

/// What an admission rule is given.
package struct AdmissionSetup: Sendable {
  /// Capacity of the cache behind it, in bytes.
  package var capacity: Int64
  /// Values of the rule's parameters.
  package var arguments: PolicyArguments
  /// Seed of the random choices.
  package var seed: UInt64
  package var sample = NameSample()

  /// A set-up.
  package init(capacity: Int64, arguments: PolicyArguments, seed: UInt64 = 0) {
    self.capacity = capacity
    self.arguments = arguments
    self.seed = seed
  }
}

/// One line of the admission table.
package struct AdmissionEntry: Sendable {
  /// Name, parameters and origin.
  package let description: PolicyDescription
  package let make: @Sendable (AdmissionSetup) throws(PolicyFailure) -> any AdmissionRule

  /// The table line of a rule.
  init<Rule: AdmissionRule>(_ rule: Rule.Type) {
    description = Rule.description
    make = { (setup) throws(PolicyFailure) -> any AdmissionRule in try Rule(setup) }
  }
}

/// An admission rule with its parameters, as someone chose it.
@usableFromInline package struct AdmissionChoice: Sendable {
  /// The table line, nil for `none`.
  package let entry: AdmissionEntry?
  /// The values of its parameters.
  package let arguments: PolicyArguments

  package init(entry: AdmissionEntry?, arguments: PolicyArguments) {
    self.entry = entry
    self.arguments = arguments
  }

  /// Admits everything.
  package static let none = AdmissionChoice(entry: nil, arguments: PolicyArguments(defaultsOf: noAdmission))

  private static let noAdmission = PolicyDescription("none", "admits every object", source: "the default")

  /// The name, `none` if everything is admitted.
  package var name: String { entry?.description.name ?? "none" }

  /// How tables write it: empty for none, else the name and its parameters.
  package var label: String {
    guard let entry else { return "" }
    return arguments.label.isEmpty ? entry.description.name : "\(entry.description.name):\(arguments.label)"
  }
}

/// The table of admission rules.
package struct AdmissionRegistry: Sendable {
  /// The lines, in the order in which help lists them.
  package let entries: [AdmissionEntry]

  /// A table of other rules, or of more.
  init(_ entries: [AdmissionEntry]) { self.entries = entries }

  /// The built-in rules besides `none`.
  package static let standard = AdmissionRegistry([
    AdmissionEntry(SecondHitAdmission.self),
    AdmissionEntry(SizeAdmission.self),
    AdmissionEntry(ProbabilisticAdmission.self),
    AdmissionEntry(AdaptSizeAdmission.self),
    AdmissionEntry(PromoteAdmission.self),
  ])

}

internal import TextFormats

/// A parameter of a policy or an admission rule.
public struct PolicyParameter: Sendable, Equatable {
  /// What values it takes.
  public enum Kind: Sendable, Equatable {
    /// A whole number in a range.
    case integer(ClosedRange<Int>)
    /// A number in a range.
    case number(ClosedRange<Double>)
    /// Shares like `1:4`, from the lowest part up; empty means not given.
    case ratio
    /// A size in bytes, with a unit if one is given.
    case bytes
    /// A time with its unit.
    case duration
  }

  /// Name on the command line and in scenarios.
  let name: String
  /// What values it takes.
  let kind: Kind
  /// The default, as text.
  let defaultText: String
  /// What it does, in one line.
  let summary: String

  /// A parameter.
  public init(_ name: String, _ kind: Kind, default defaultText: String, _ summary: String) {
    self.name = name
    self.kind = kind
    self.defaultText = defaultText
    self.summary = summary
  }

  /// The values it takes, in words.
  var range: String {
    switch kind {
    case .integer(let range): "whole number from \(range.lowerBound) to \(range.upperBound)"
    case .number(let range): "number from \(range.lowerBound) to \(range.upperBound)"
    case .ratio: "shares separated by colons, such as 1:4"
    case .bytes: "size in bytes, such as 64KiB"
    case .duration: "duration, such as 10min"
    }
  }
}

/// Name, parameters and origin of a policy or an admission rule.
public struct PolicyDescription: Sendable, Equatable {
  /// Name on the command line and in scenarios, lower case.
  public let name: String
  /// What it does, in one line.
  public let summary: String
  /// Where it comes from.
  public let source: String
  /// Its parameters, in the order in which they are written.
  public let parameters: [PolicyParameter]
  package private(set) var samplingRisk = SamplingRisk.none
  /// Evicted objects that the policy remembers at most, for each resident one; the memory estimate counts them.
  package private(set) var ghostsPerResident = 0.0
  private(set) var writeOverhead = ObjectOverhead()
  /// The server keeps only smaller objects in memory.
  package private(set) var memoryCutoff = Int64.max

  /// A description.
  public init(_ name: String, _ summary: String, source: String, parameters: [PolicyParameter] = []) {
    self.name = name
    self.summary = summary
    self.source = source
    self.parameters = parameters
  }
}

/// How far the hit ratio of an eviction policy depends on the sampling rate of the cache.
package enum SamplingRisk: Sendable {
  case none
  /// The policy can shrink its room for new objects to a few of them, and a few do not scale with the disk.
  case onSmallDisks
  /// The policy counts the plays of titles, for which upstream caches have only the sampled requests.
  case aboveEdge
  /// The policy counts requests or draws candidates by constants that do not scale.
  case always
}

/// What a server writes beside the content of an object.
struct ObjectOverhead: Sendable, Equatable {
  var header: Int64 = 0
  /// A power of two.
  var block: Int64 = 1

  @inline(__always)
  func added(to bytes: Int64) -> Int64 { (bytes &+ header &+ block &- 1) & (0 &- block) }
}

extension PolicyDescription {
  /// The same policy, which writes more than the content.
  func with(writeOverhead: ObjectOverhead, memoryCutoff: Int64 = .max) -> PolicyDescription {
    var description = self
    (description.writeOverhead, description.memoryCutoff) = (writeOverhead, memoryCutoff)
    return description
  }

  /// The same policy, which does not scale under sampling.
  func with(samplingRisk: SamplingRisk) -> PolicyDescription {
    var description = self
    description.samplingRisk = samplingRisk
    return description
  }

  /// The same policy, which remembers evicted objects.
  func with(ghostsPerResident: Double) -> PolicyDescription {
    var description = self
    description.ghostsPerResident = ghostsPerResident
    return description
  }
}

/// The values of a policy's parameters: what was given, else the defaults.
///
/// All values have been checked.
public struct PolicyArguments: Sendable, Equatable {
  private var values: [(name: String, text: String)]
  private var given: Set<String> = []

  /// The defaults of a description.
  package init(defaultsOf description: PolicyDescription) {
    values = description.parameters.map { ($0.name, $0.defaultText) }
  }

  /// The defaults of a description, changed by `name=value` pairs.
  ///
  /// - Throws: `PolicyFailure` that names an unknown parameter or a value out of range.
  package init(_ pairs: [(name: String, value: String)], for description: PolicyDescription) throws(PolicyFailure) {
    self.init(defaultsOf: description)
    for pair in pairs {
      guard let index = description.parameters.firstIndex(where: { $0.name == pair.name }) else {
        let known = description.parameters.map(\.name)
        let hint = known.isEmpty ? "it has no parameters" : "it has \(known.joined(separator: ", "))"
        throw PolicyFailure("\(description.name) has no parameter '\(pair.name)': \(hint)")
      }
      let parameter = description.parameters[index]
      if !PolicyArguments.accepts(parameter.kind, pair.value) {
        throw PolicyFailure("\(description.name): \(pair.name)='\(pair.value)' should be a \(parameter.range)")
      }
      values[index].text = pair.value
      given.insert(pair.name)
    }
  }

  private static func accepts(_ kind: PolicyParameter.Kind, _ text: String) -> Bool {
    switch kind {
    case .integer(let range): Int(text).map(range.contains) ?? false
    case .number(let range): Double(text).map { $0.isFinite && range.contains($0) } ?? false
    case .ratio: parts(text).map { !$0.isEmpty && $0.allSatisfy { $0 > 0 && $0.isFinite } } ?? false
    case .bytes: (try? CacheCapacity.bytes(text)) != nil
    case .duration: (try? Quantity.nanoseconds(text)) != nil
    }
  }

  private static func parts(_ text: String) -> [Double]? {
    var parts: [Double] = []
    for piece in text.split(separator: ":", omittingEmptySubsequences: false) {
      guard let part = Double(String(piece)) else { return nil }
      parts.append(part)
    }
    return parts
  }

  private func text(_ name: String) -> String {
    guard let value = values.first(where: { $0.name == name }) else {
      preconditionFailure("parameter '\(name)' is not described")
    }
    return value.text
  }

  /// Whether the parameter was given rather than left at its default.
  public func isGiven(_ name: String) -> Bool { given.contains(name) }

  /// A whole-number parameter.
  public func integer(_ name: String) -> Int { Int(text(name)) ?? 0 }

  /// A number parameter.
  public func number(_ name: String) -> Double { Double(text(name)) ?? 0 }

  /// A size parameter, in bytes.
  public func bytes(_ name: String) -> Int64 { (try? CacheCapacity.bytes(text(name))) ?? 0 }

  /// A duration parameter, in nanoseconds.
  public func nanoseconds(_ name: String) -> Int64 { (try? Quantity.nanoseconds(text(name))) ?? 0 }

  /// A ratio parameter as shares of one, or nil if it was not given.
  public func shares(_ name: String) -> [Double]? {
    guard let parts = PolicyArguments.parts(text(name)), !parts.isEmpty else { return nil }
    let sum = parts.reduce(0, +)
    return parts.map { $0 / sum }
  }

  /// `name=value` pairs separated by semicolons; parameters without a value are left out.
  package var label: String {
    values.filter { !$0.text.isEmpty }.map { "\($0.name)=\($0.text)" }.joined(separator: ";")
  }

  /// Whether both hold the same values.
  public static func == (left: PolicyArguments, right: PolicyArguments) -> Bool { left.label == right.label }
}

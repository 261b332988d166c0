// A model of texts of any length computes shapes and cuts its table of positions from the length. Read for one length, these are
// constants; here they become functions of the length again.

/// The constants of a written model that change with one free extent of its inputs, and how.
struct FollowingConstants: Sendable {
  private enum Rule {
    /// Whole numbers: each a fixed one and a multiple of the extent.
    case sum(fixed: [Int], shares: [Int])
    /// The first elements of a longer constant along some axes.
    case part(of: OnnxConstant, axes: [Int])
  }

  /// The extent.
  let bound: FreeExtents.Bound
  /// The largest extent that the tables are known to reach.
  private(set) var reach: Int
  /// Free extents by tensor and axis where constants were changed since, so that this one is fixed after all.
  var otherNames: [String: [Int: String]] = [:]
  private var rules: [(own: OnnxConstant, rule: Rule)] = []

  /// Whether no constant changes.
  var isEmpty: Bool { rules.isEmpty }

  /// Compares the constants for one extent with those for another.
  init?(_ own: [OnnxConstant], _ others: [OnnxConstant], bound: FreeExtents.Bound, other: Int) {
    (self.bound, reach) = (bound, other)
    guard own.count == others.count else { return nil }
    for (one, two) in zip(own, others) where one != two {
      guard one.name == two.name, one.type == two.type, one.shape.count == two.shape.count else { return nil }
      if one.type == .int64, one.shape == two.shape {
        let steps = zip(one.integers, two.integers).map { $1 - $0 }
        guard steps.allSatisfy({ $0.isMultiple(of: other - bound.value) }) else { return nil }
        let shares = steps.map { $0 / (other - bound.value) }
        rules.append((one, .sum(fixed: zip(one.integers, shares).map { $0 - $1 * bound.value }, shares: shares)))
      } else {
        let axes = one.shape.indices.filter { one.shape[$0] != two.shape[$0] }
        guard two.first(bound.value, of: axes) == one, axes.allSatisfy({ two.shape[$0] == other }) else { return nil }
        rules.append((one, .part(of: two, axes: axes)))
      }
    }
  }

  /// Takes the constants for a larger extent; false if they do not follow.
  mutating func reach(_ extent: Int, _ constants: [OnnxConstant]) -> Bool {
    let byName = Dictionary(constants.map { ($0.name, $0) }) { first, _ in first }
    var longer = rules
    for index in rules.indices {
      guard let constant = byName[rules[index].own.name] else { return false }
      switch rules[index].rule {
      case .sum(let fixed, let shares):
        guard constant.integers == zip(fixed, shares).map({ $0 + $1 * extent }) else { return false }
      case .part(_, let axes):
        guard constant.first(bound.value, of: axes) == rules[index].own,
          axes.allSatisfy({ constant.shape[$0] == extent })
        else { return false }
        longer[index].rule = .part(of: constant, axes: axes)
      }
    }
    (rules, reach) = (longer, extent)
    return true
  }

  /// Puts steps that compute the constants in their place; `nil` if one of them is not there as it was.
  @_optimize(none)
  func replaced(in constants: [OnnxConstant]) -> (constants: [OnnxConstant], steps: [OnnxWrittenNode])? {
    var places: [String: Int] = [:]
    for (index, constant) in constants.enumerated() { places[constant.name] = index }
    guard rules.allSatisfy({ rule in places[rule.own.name].map { constants[$0] == rule.own } ?? false }) else {
      return nil
    }
    var constants = constants
    var steps: [OnnxWrittenNode] = []
    func step(_ type: String, _ inputs: [String], as output: String) {
      steps.append(OnnxWrittenNode(type: type, name: output, inputs: inputs, outputs: [output]))
    }
    let size = "\(bound.input)/extent\(bound.axis)"
    constants.append(OnnxConstant("\(size)/axis", integers: [bound.axis]))
    step("Shape", [bound.input], as: "\(size)/shape")
    step("Gather", ["\(size)/shape", "\(size)/axis"], as: size)
    for (own, rule) in rules {
      guard let place = places[own.name] else { return nil }
      switch rule {
      case .sum(let fixed, let shares):
        constants[place] = OnnxConstant("\(own.name)/fixed", integers: fixed)
        constants.append(OnnxConstant("\(own.name)/shares", integers: shares))
        step("Mul", [size, "\(own.name)/shares"], as: "\(own.name)/following")
        step("Add", ["\(own.name)/following", "\(own.name)/fixed"], as: own.name)
      case .part(let whole, let axes):
        constants[place] = whole
        constants[place].name = "\(own.name)/whole"
        constants.append(OnnxConstant("\(own.name)/start", integers: [0]))
        var source = constants[place].name
        for axis in axes {
          constants.append(OnnxConstant("\(own.name)/axis\(axis)", integers: [axis]))
          let result = axis == axes.last ? own.name : "\(own.name)/cut\(axis)"
          step("Slice", [source, "\(own.name)/start", size, "\(own.name)/axis\(axis)"], as: result)
          source = result
        }
      }
    }
    return (constants, steps)
  }
}

extension OnnxConstant {
  /// The elements of 64-bit whole numbers.
  fileprivate var integers: [Int] {
    raw.withUnsafeBytes { bytes in
      (0..<bytes.count / 8).map { Int(bytes.loadUnaligned(fromByteOffset: 8 * $0, as: Int64.self)) }
    }
  }

  /// The first elements along some axes of a constant of floats; `nil` for other types and shorter ones.
  fileprivate func first(_ count: Int, of axes: [Int]) -> OnnxConstant? {
    guard type == .float, !axes.isEmpty, axes.allSatisfy({ shape[$0] >= count }) else { return nil }
    let values = raw.withUnsafeBytes { bytes in
      (0..<bytes.count / 4).map { bytes.loadUnaligned(fromByteOffset: 4 * $0, as: Float.self) }
    }
    let parts = axes.map { Slicing.Part(axis: $0, start: 0, count: count, step: 1) }
    return OnnxConstant(name, Rearrangement.slice(Tensor(shape: shape, values: values), parts))
  }
}

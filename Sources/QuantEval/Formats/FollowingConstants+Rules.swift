extension FollowingConstants {
  /// Compares the constants for one extent with those for another.
  init?(_ own: [OnnxConstant], _ others: [OnnxConstant], bound: FreeExtents.Bound, other: Int) {
    self.init(bound: bound, reach: other)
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

internal import SimEngine

/// What a formula can know about an object; docs/reference/own-policies.md describes each.
package enum ScoreFeature: String, CaseIterable, Sendable {
  case size, uses, age, idle
  case idleRequests = "idle_requests"
  case segmentRate = "segment_rate"
  case fileRate = "file_rate"
  case titleRate = "title_rate"
  case rendition
  case renditionShare = "rendition_share"
  case position, length, approaching, forecast

  var readsTime: Bool { [.age, .idle, .approaching].contains(self) }
  var readsVideo: Bool { ![.size, .uses, .age, .idle, .idleRequests, .segmentRate].contains(self) }

  var samplingRisk: SamplingRisk {
    switch self {
    case .fileRate: .always
    case .titleRate, .approaching, .forecast: .aboveEdge
    default: .none
    }
  }
}

/// A formula, compiled into steps of a stack machine.
///
/// Each step works on all candidates of an eviction at once, so interpreting it costs little per candidate. Arithmetic is
/// that of IEEE 754, with the same bits on every machine.
package struct ScoreFormula: Sendable {
  /// What a formula follows in the name of a policy.
  package static let prefix = "score:"

  package enum Operation: String, CaseIterable, Sendable {
    case add = "+"
    case subtract = "-"
    case multiply = "*"
    case divide = "/"
    case power = "^"
    case less = "<"
    case lessOrEqual = "<="
    case greater = ">"
    case greaterOrEqual = ">="
    case equal = "=="
    case unequal = "!="
    case negate = "(-)"
    case min, max, abs, sqrt, log, exp
    case choose = "if"

    package static let functions: [Operation] = [.min, .max, .abs, .sqrt, .log, .exp, .choose]

    package var operands: Int {
      switch self {
      case .negate, .abs, .sqrt, .log, .exp: 1
      case .choose: 3
      default: 2
      }
    }
  }

  package enum Step: Sendable, Equatable {
    case number(Double)
    case feature(ScoreFeature)
    case operation(Operation)
  }

  /// The formula on one line, without comments.
  package let text: String
  package let steps: [Step]

  package init(text: String, steps: [Step]) {
    self.text = text
    self.steps = steps
  }

  var features: [ScoreFeature] { ScoreFeature.allCases.filter { steps.contains(.feature($0)) } }

  /// The columns that `evaluate` needs.
  var depth: Int {
    var (height, highest) = (0, 0)
    for step in steps {
      if case .operation(let operation) = step { height += 1 - operation.operands } else { height += 1 }
      highest = max(highest, height)
    }
    return highest
  }

  /// Evaluates the formula for some candidates; the results are the first column of the stack.
  ///
  /// - Parameters:
  ///   - stack: `depth` columns of `count` numbers.
  ///   - load: fills a column with the values of a feature.
  @inline(__always)
  func evaluate(
    count: Int, stack: UnsafeMutablePointer<Double>, load: (ScoreFeature, UnsafeMutablePointer<Double>) -> Void
  ) {
    var free = stack
    for step in steps {
      switch step {
      case .number(let value): free.update(repeating: value, count: count)
      case .feature(let feature): load(feature, free)
      case .operation(let operation):
        free -= operation.operands * count
        Self.apply(operation, to: free, count: count)
      }
      free += count
    }
  }

  /// Replaces the first of an operation's columns by its result.
  private static func apply(_ operation: Operation, to column: UnsafeMutablePointer<Double>, count: Int) {
    @inline(__always)
    func unary(_ body: (Double) -> Double) { for row in 0..<count { column[row] = body(column[row]) } }
    @inline(__always)
    func binary(_ body: (Double, Double) -> Double) {
      for row in 0..<count { column[row] = body(column[row], column[count + row]) }
    }
    switch operation {
    case .add: binary(+)
    case .subtract: binary(-)
    case .multiply: binary(*)
    case .divide: binary(/)
    case .power: binary(DeterministicMath.pow)
    case .less: binary { $0 < $1 ? 1 : 0 }
    case .lessOrEqual: binary { $0 <= $1 ? 1 : 0 }
    case .greater: binary { $0 > $1 ? 1 : 0 }
    case .greaterOrEqual: binary { $0 >= $1 ? 1 : 0 }
    case .equal: binary { $0 == $1 ? 1 : 0 }
    case .unequal: binary { $0 != $1 ? 1 : 0 }
    case .min: binary { $0.isNaN || $1 < $0 ? $1 : $0 }
    case .max: binary { $0.isNaN || $1 > $0 ? $1 : $0 }
    case .negate: unary(-)
    case .abs: unary(\.magnitude)
    case .sqrt: unary { $0.squareRoot() }
    case .log: unary(DeterministicMath.log)
    case .exp: unary { DeterministicMath.exp($0) }
    case .choose: for row in 0..<count { column[row] = column[(column[row] != 0 ? 1 : 2) * count + row] }
    }
  }
}

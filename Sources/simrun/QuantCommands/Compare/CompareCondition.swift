import Reporting
import Studies
import TextFormats

/// A condition of `quant compare --fail-if`, such as `sqnr_db < 20`.
struct CompareCondition {
  private let text: String
  private let column: CompareColumn
  private let comparison: Threshold.Comparison
  private let limit: Double

  init(_ text: String, _ invocation: Invocation) throws {
    let comparison = Threshold.Comparison.allCases.first { text.contains($0.rawValue) }
    let sides = text.split(separator: comparison?.rawValue ?? "<", omittingEmptySubsequences: false).map {
      $0.split(whereSeparator: \.isWhitespace).joined(separator: " ")
    }
    guard let comparison, sides.count == 2, let limit = Double(sides[1]), limit.isFinite else {
      throw invocation.error(
        "fail-if", "'\(text)' is not COLUMN < > <= >= NUMBER", suggestion: "--fail-if 'sqnr_db < 20'")
    }
    guard let column = CompareColumn(rawValue: sides[0]) else {
      let names = CompareColumn.allCases.map(\.rawValue)
      throw invocation.error(
        "fail-if", "there is no numeric column '\(sides[0])'",
        suggestion: NameSuggestion.phrase(for: sides[0], in: names) ?? names.joined(separator: ", "))
    }
    self.text = text
    self.column = column
    self.comparison = comparison
    self.limit = limit
  }

  /// Refuses a condition on an empty column, which could never fail.
  func checkApplies(to original: ComparedModel, _ invocation: Invocation) throws {
    guard column.value(of: original) == nil else { return }
    throw invocation.error("fail-if", "\(column.rawValue) needs \(column.requirement)")
  }

  /// A message if the model meets the condition.
  ///
  /// A value that overflow has left undefined meets every condition.
  func failure(_ model: ComparedModel) -> String? {
    guard let value = column.value(of: model) else { return "threshold met: \(text) (\(model.path): undefined)" }
    let isMet =
      switch comparison {
      case .less: value < limit
      case .atMost: value <= limit
      case .more: value > limit
      case .atLeast: value >= limit
      }
    return isMet ? "threshold met: \(text) (\(model.path): \(DisplayNumber.significant(value)))" : nil
  }
}

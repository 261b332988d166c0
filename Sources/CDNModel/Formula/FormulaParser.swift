internal import TextFormats

/// Compiles the text of a formula, by recursive descent.
///
///     comparison = sum [("<" | "<=" | ">" | ">=" | "==" | "!=") sum]
///     sum        = product {("+" | "-") product}
///     product    = signed {("*" | "/") signed}
///     signed     = ("-" | "+") signed | atom [("^" | "**") signed]
///     atom       = number | feature | function "(" comparison {"," comparison} ")" | "(" comparison ")"
///
/// `#` starts a comment.
struct FormulaParser {
  /// What is wrong with a formula, and where; lines and columns count from 1.
  struct Failure: Error, Equatable {
    let line: Int
    let column: Int
    let message: String
  }

  private struct Token {
    let text: String
    let line: Int
    let column: Int
  }

  /// The most characters, without comments and with one for each run of spaces.
  static let longest = 2_000
  /// The most parentheses, signs and powers around one operand.
  static let deepest = 32

  /// The last token is empty, and marks the end.
  private var tokens: ArraySlice<Token>
  private var steps: [ScoreFormula.Step] = []
  private var depth = -1

  static func compile(_ text: String) throws(Failure) -> ScoreFormula {
    let (tokens, line) = try split(text)
    var parser = FormulaParser(tokens: tokens[...])
    try parser.comparison()
    guard parser.next.isEmpty else { throw parser.unexpected("an operator") }
    return ScoreFormula(text: line, steps: parser.steps)
  }

  // MARK: - Tokens

  private static func isWordLetter(_ letter: Unicode.Scalar) -> Bool {
    letter.isASCII && (letter.properties.isAlphabetic || ("0"..."9").contains(letter) || letter == "_" || letter == ".")
  }

  private static func startsNumber(_ text: String) -> Bool {
    text.unicodeScalars.first.map { ("0"..."9").contains($0) || $0 == "." } ?? false
  }

  /// Returns the tokens, and the formula on one line.
  private static func split(_ text: String) throws(Failure) -> (tokens: [Token], line: String) {
    var (tokens, joined, rest) = ([Token](), "", text.unicodeScalars[...])
    var (line, column, isAfterSpace) = (1, 1, false)
    while let first = rest.popFirst() {
      if first == "#" || first.properties.isWhitespace {
        if first == "#" { rest = rest.drop { $0 != "\n" && $0 != "\r" } }
        let endsLine = first == "\n" || first == "\r" && rest.first != "\n"
        (line, column, isAfterSpace) = (endsLine ? line + 1 : line, endsLine ? 1 : column + 1, !tokens.isEmpty)
        continue
      }
      var word = String(first)
      while let letter = rest.first, word.utf8.count <= longest {
        let isExponentSign =
          "+-".unicodeScalars.contains(letter) && startsNumber(word) && "eE".contains(word.last ?? " ")
        let isPair = ["<=", ">=", "==", "!=", "**"].contains(word + String(letter))
        guard isWordLetter(first) ? isWordLetter(letter) || isExponentSign : isPair else { break }
        word.unicodeScalars.append(rest.removeFirst())
      }
      joined += (isAfterSpace ? " " : "") + word
      guard joined.utf8.count <= longest else {
        throw Failure(line: line, column: column, message: "a formula has at most \(longest) characters")
      }
      tokens.append(Token(text: word, line: line, column: column))
      (column, isAfterSpace) = (column + word.unicodeScalars.count, false)
    }
    let end = tokens.last.map { Token(text: "", line: $0.line, column: $0.column + $0.text.unicodeScalars.count) }
    return (tokens + [end ?? Token(text: "", line: 1, column: 1)], joined)
  }

  private var next: String { tokens[tokens.startIndex].text }

  private func failure(_ message: String) -> Failure {
    Failure(line: tokens[tokens.startIndex].line, column: tokens[tokens.startIndex].column, message: message)
  }

  private func unexpected(_ expected: String) -> Failure {
    guard let first = next.unicodeScalars.first else {
      return failure("the formula ends where \(expected) is expected")
    }
    let shown =
      (33..<127).contains(first.value)
      ? "'\(next.shortened(to: 40))'" : "the character U+\(String(first.value, radix: 16, uppercase: true))"
    return failure("expected \(expected), found \(shown)")
  }

  private mutating func take(_ text: String) -> Bool {
    guard next == text else { return false }
    tokens.removeFirst()
    return true
  }

  private mutating func take(oneOf operations: [ScoreFormula.Operation]) -> ScoreFormula.Operation? {
    operations.first { take($0.rawValue) }
  }

  // MARK: - Grammar

  private mutating func comparison() throws(Failure) {
    try sum()
    guard let operation = take(oneOf: [.less, .lessOrEqual, .greater, .greaterOrEqual, .equal, .unequal]) else {
      return
    }
    try sum()
    steps.append(.operation(operation))
  }

  private mutating func sum() throws(Failure) {
    try product()
    while let operation = take(oneOf: [.add, .subtract]) {
      try product()
      steps.append(.operation(operation))
    }
  }

  private mutating func product() throws(Failure) {
    try signed()
    while let operation = take(oneOf: [.multiply, .divide]) {
      try signed()
      steps.append(.operation(operation))
    }
  }

  private mutating func signed() throws(Failure) {
    depth += 1
    defer { depth -= 1 }
    guard depth <= Self.deepest else { throw failure("a formula is nested at most \(Self.deepest) deep") }
    if let sign = take(oneOf: [.add, .subtract]) {
      try signed()
      if sign == .subtract { steps.append(.operation(.negate)) }
      return
    }
    try atom()
    guard take("^") || take("**") else { return }
    try signed()
    steps.append(.operation(.power))
  }

  private mutating func atom() throws(Failure) {
    if take("(") {
      try comparison()
      guard take(")") else { throw unexpected("')'") }
    } else if let function = take(oneOf: ScoreFormula.Operation.functions) {
      for operand in 0..<function.operands {
        guard take(operand == 0 ? "(" : ",") else {
          throw unexpected(Self.expected(operand == 0 ? "(" : ",", function))
        }
        try comparison()
      }
      guard take(")") else { throw unexpected(Self.expected(")", function)) }
      steps.append(.operation(function))
    } else {
      steps.append(try operand())
      tokens.removeFirst()
    }
  }

  private static func expected(_ mark: String, _ function: ScoreFormula.Operation) -> String {
    "'\(mark)' (\(function.rawValue) takes \(function.operands) value\(function.operands == 1 ? "" : "s"))"
  }

  private func operand() throws(Failure) -> ScoreFormula.Step {
    if let feature = ScoreFeature(rawValue: next) { return .feature(feature) }
    guard next.unicodeScalars.first.map(Self.isWordLetter) == true else { throw unexpected("a number or a feature") }
    if Self.startsNumber(next) {
      guard let value = Double(next), value.isFinite else {
        throw failure("'\(next.shortened(to: 40))' is not a number")
      }
      return .number(value)
    }
    let isCall = tokens.dropFirst().first?.text == "("
    let names = isCall ? ScoreFormula.Operation.functions.map(\.rawValue) : ScoreFeature.allCases.map(\.rawValue)
    let letters = Array(next.lowercased().prefix(64))
    let nearest = names.min {
      NameSuggestion.distance(Array($0), letters) < NameSuggestion.distance(Array($1), letters)
    }
    throw failure(
      "there is no \(isCall ? "function" : "feature") '\(next.shortened(to: 40))'; the nearest is '\(nearest ?? "")' "
        + "(known: \(names.joined(separator: ", ")))")
  }
}

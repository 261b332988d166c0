internal import TextFormats

/// The text of a policy that is a formula: `score:FORMULA` or `score:FILE`, and then `,parameter=value` pairs.
package struct FormulaText {
  static let prefix = ScoreFormula.prefix

  private let body: String
  private let parameters: [String]

  /// `nil` for any other policy.
  package init?(_ policy: String) {
    guard policy.hasPrefix(Self.prefix) || policy == "score" else { return nil }
    let pieces = Specification.pieces(policy.dropFirst(Self.prefix.count))
    var body = pieces[0]
    // Quotes that were meant for a shell.
    if body.count >= 2, body.first == body.last, body.first == "'" || body.first == "\"" {
      body = body.dropFirst().dropLast()
    }
    (self.body, parameters) = (String(body), pieces.dropFirst().map { String($0.drop(while: \.isWhitespace)) })
  }

  /// The file that holds the formula: a path that has an extension, or starts with `/`, `./` or `../`.
  package var fileName: String? {
    let ending = body.split(separator: ".", omittingEmptySubsequences: false).dropFirst().last ?? ""
    let hasExtension = ending.count >= 2 && ending.allSatisfy(\.isLetter)
    return hasExtension || ["/", "./", "../"].contains(where: body.hasPrefix) ? body : nil
  }

  /// The same policy with the content of its file in place of the name.
  ///
  /// - Throws: `InputError` with the line and column.
  package func inlining(_ content: [UInt8], source: String) throws -> String {
    do throws(FormulaParser.Failure) {
      let formula = try FormulaParser.compile(String(decoding: content, as: UTF8.self))
      return ([Self.prefix + formula.text] + parameters).joined(separator: ",")
    } catch {
      throw InputError(InputPlace(source: source, line: error.line, column: error.column), error.message)
    }
  }

  /// The largest file that is read as a formula.
  package static let largestFile = 1 << 20

  /// Compiles the formula; a file is looked for in the working directory.
  func choice() throws(PolicyFailure) -> PolicyChoice {
    if let fileName {
      let inline: String
      do { inline = try inlining(InputFile.text(fileName, limit: Self.largestFile), source: fileName) } catch {
        throw PolicyFailure("\(error)")
      }
      return try PolicyRegistry.standard.choice(inline)
    }
    let formula: ScoreFormula
    do throws(FormulaParser.Failure) { formula = try FormulaParser.compile(body) } catch {
      let line = error.line > 1 ? "line \(error.line), " : ""
      throw PolicyFailure("\(line)column \(error.column) of the formula: \(error.message)")
    }
    let entry = PolicyEntry(formula: formula)
    let pairs = parameters.isEmpty ? [] : try Specification(Self.prefix + parameters.joined(separator: ",")).pairs
    return PolicyChoice(entry: entry, arguments: try PolicyArguments(pairs, for: entry.description))
  }
}

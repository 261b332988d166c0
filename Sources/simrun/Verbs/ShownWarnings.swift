import Studies
import TextFormats

extension [RunWarning] {
  /// Prints the warnings of results as part of the summary, or else on the standard error.
  func show(inSummary: Bool) {
    for sentence in sentences {
      if inSummary { print(sentence) } else { complain("simrun: \(sentence)") }
    }
  }
}

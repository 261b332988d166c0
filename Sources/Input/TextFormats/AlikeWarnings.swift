/// Collects warnings, and makes one with a count of those that differ only in their subject and their figures.
package struct AlikeWarnings {
  private var groups: [(kind: String, text: String, subjects: [String])] = []

  package init() {}

  /// Adds a warning, unless it is `nil`.
  ///
  /// - Parameter kind: what alike warnings share; by default the text after the subject, without its numbers.
  package mutating func add(_ text: String?, about subject: String = "", kind: String? = nil) {
    guard let text else { return }
    let kind = kind ?? String(text.trimmingPrefix(subject).filter { !$0.isNumber })
    guard let index = groups.firstIndex(where: { $0.kind == kind }) else {
      return groups.append((kind, text, [subject]))
    }
    if !groups[index].subjects.contains(subject) { groups[index].subjects.append(subject) }
  }

  /// The first warning of each kind, with the number of the others.
  package var texts: [String] { groups.map { $0.text + WarningText.likewise(Array($0.subjects.dropFirst())) } }
}

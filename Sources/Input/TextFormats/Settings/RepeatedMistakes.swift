extension [InputDiagnostic] {
  private static var mostLines: Int { 8 }

  /// The same findings, with one for each mistake that a file repeats.
  var mergingRepeats: [InputDiagnostic] {
    var groups: [[InputDiagnostic]] = []
    var numbers: [[String]: Int] = [:]
    for finding in self {
      let number = numbers[finding.mistake] ?? groups.count
      if number == groups.count { groups.append([]) }
      numbers[finding.mistake] = number
      groups[number].append(finding)
    }
    return groups.map { group in
      var first = group[0]
      guard group.count > 1 else { return first }
      var lines: [Int] = []
      for line in group.dropFirst().compactMap(\.place.line).sorted() where line != lines.last {
        lines.append(line)
      }
      let listed = lines.prefix(Self.mostLines).map(String.init) + (lines.count > Self.mostLines ? ["..."] : [])
      first.message += "; likewise in \(group.count - 1) more place\(group.count == 2 ? "" : "s")"
      if !lines.isEmpty { first.message += ", on line\(lines.count == 1 ? "" : "s") \(listed.joined(separator: ", "))" }
      return first
    }
  }
}

extension InputDiagnostic {
  /// What repeats of one mistake have in common: all but the numbers, and for a wrong unit also all but the key.
  fileprivate var mistake: [String] {
    let isOfUnit = message.hasSuffix("has no unit") || message.contains("is not a unit of")
    let key = isOfUnit ? "" : place.path ?? ""
    return [place.source] + [key, message, suggestion ?? ""].map { $0.filter { !$0.isNumber && $0 != "." } }
  }
}

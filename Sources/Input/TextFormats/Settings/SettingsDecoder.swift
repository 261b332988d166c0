/// Decodes scenarios.
public enum SettingsDecoder {
  /// The group that a JSON text describes.
  /// - Throws: Every finding, in the order of the input; a repeated mistake is reported once, with its other lines.
  public static func decode<Group: SettingsGroup>(
    _: Group.Type, from text: JSONText
  ) throws(InputError) -> Group {
    let table = Group.settings
    let root = table.description
    var findings = SettingsFindings { member, siblings in
      KeySuggestion(siblings: siblings, allPaths: root.paths).phrase(for: member)
    }
    var group = Group()
    table.decode(text.root, into: &group, &findings, isRoot: true)
    guard findings.diagnostics.isEmpty else { throw InputError(inOrder(findings.diagnostics).mergingRepeats) }
    return group
  }

  /// By line and column; findings without a line (from options) last, else in the order found.
  private static func inOrder(_ diagnostics: [InputDiagnostic]) -> [InputDiagnostic] {
    let keyed = diagnostics.enumerated().map { (index, diagnostic) in
      (diagnostic.place.line ?? .max, diagnostic.place.column ?? 0, index, diagnostic)
    }
    return keyed.sorted { ($0.0, $0.1, $0.2) < ($1.0, $1.1, $1.2) }.map(\.3)
  }
}

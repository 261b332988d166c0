// The table of all keys for the documentation, in Markdown.

extension SettingsTable where Group: SettingsGroup {
  /// All keys as Markdown: one table a group, under a heading with the path of the group.
  /// - Parameter title: Heading of the outermost group.
  package func markdown(title: String) -> String {
    description.markdown(path: "", title: title, defaults: resolved(Group()))
  }
}

extension SettingsDescription {
  fileprivate func markdown(path: String, title: String, defaults: JSONValue) -> String {
    var text = "\(path.isEmpty ? "##" : "###") \(title)\n\n\(summary)\n\n"
    text += "| key | value | default | allowed | meaning |\n|---|---|---|---|---|\n"
    for key in keys {
      let standard: String
      if key.isRequired {
        standard = "required"
      } else if key.shape.innerGroup != nil, let value = defaults[key.name], !value.isPlain {
        standard = "see below"
      } else {
        standard = "`\(defaults[key.name]?.text() ?? "null")`"
      }
      let cells = ["`\(key.name)`", key.shape.phrase, standard, key.shape.allowed, key.summary]
      text += "| " + cells.map { $0.replacing("|", with: "\\|") }.joined(separator: " | ") + " |\n"
    }
    text += "\n"
    for key in keys {
      let innerPath = path.isEmpty ? key.name : "\(path).\(key.name)"
      let title = "`\(innerPath)\(key.shape.isList ? "[]" : "")`"
      if let (tag, kinds) = key.shape.innerKinds {
        for kind in kinds {
          text +=
            kind.shape.innerGroup?.markdown(
              path: innerPath, title: "\(title) with `\"\(tag)\": \"\(kind.name)\"`", defaults: kind.initial) ?? ""
        }
      }
      guard let group = key.shape.innerGroup else { continue }
      let inner = key.shape.innerDefaults(defaults[key.name] ?? .null)
      text += group.markdown(path: innerPath, title: title, defaults: inner)
    }
    return text
  }
}

extension SettingsShape {
  /// The defaults of the group inside an optional or a list.
  func innerDefaults(_ defaults: JSONValue) -> JSONValue {
    switch self {
    case .optional(let shape, let whenGiven): shape.innerDefaults(defaults == .null ? whenGiven : defaults)
    case .list(let shape, _, let item): shape.innerDefaults(item)
    case .countOrTable(_, let list?): list.innerDefaults(defaults)
    default: defaults
    }
  }

  fileprivate var isList: Bool {
    switch self {
    case .list, .countOrTable: true
    default: false
    }
  }
}

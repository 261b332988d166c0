extension SettingsPlaces {
  /// Where the value of a key stands: `cdn.edge.disk`, or `failures[0].at` for an item of a list, counted from 0.
  ///
  /// A key that was left out is placed at the object that could hold it.
  package subscript(key: String) -> InputPlace {
    var here = node
    var path = node.place.path
    for step in key.split(separator: ".") {
      let parts = step.split(separator: "[")
      path = JSONText.joined(path, String(step))
      var next = here[String(parts[0])]
      for part in parts.dropFirst() { next = next?.item(at: Int(part.dropLast()) ?? -1) }
      guard let next else {
        var place = here.place
        place.path = path
        return place
      }
      here = next
    }
    return here.place
  }

  /// Whether the value of a key comes from elsewhere than what it belongs to: from an option, and not from the file.
  package func isOverridden(_ key: String) -> Bool {
    let value = key.split(whereSeparator: ".[]".contains).reduce(node as JSONNode?) { $0?.child(String($1)) }
    return value.map { $0.place.source != node.place.source } ?? false
  }

  /// Whether the group has a key.
  package func has(_ key: String) -> Bool { node[key] != nil }

  /// A finding about the value of a key.
  package func finding(_ key: String, _ message: String, suggestion: String? = nil) -> InputDiagnostic {
    InputDiagnostic(place: self[key], message: message, suggestion: suggestion)
  }
}

package import ScenarioFiles

/// What tells the configurations of a comparison apart: the settings that they do not all have in common.
package struct VariedSettings: Sendable {
  /// Short names of the keys, as long as they need to be: `edge.disk` for `cdn.edge.disk`.
  package let keys: [String]
  /// For each configuration the value of each key; empty where it has none.
  package let values: [[String]]
  /// The same for labels, in which a group or a list has a short name.
  package let names: [[String]]
  /// The keys in full.
  package let paths: [String]

  package init(_ settings: [[ExperimentDesign.Setting]]) {
    var paths: [String] = []
    for (path, _) in settings.joined() where !paths.contains(path) { paths.append(path) }
    func value(_ settings: [(path: String, value: String)], _ path: String) -> String {
      settings.first { $0.path == path }?.value ?? ""
    }
    let varied = paths.filter { path in Set(settings.map { value($0, path) }).count > 1 }
    self.paths = varied
    if !varied.isEmpty { paths = varied }
    keys = paths.map { Self.short($0, among: paths) }
    let values = settings.map { settings in paths.map { value(settings, $0) } }
    let byKey = paths.indices.map { key in ValueNames.names(of: values.map { $0[key] }) }
    self.values = values
    names = values.indices.map { configuration in byKey.map { $0[configuration] } }
  }

  /// A configuration in a sentence: `edge.disk=20GB edge.policy=lru`.
  package func label(_ configuration: Int) -> String {
    zip(keys, names[configuration]).compactMap { key, value in
      value.isEmpty ? nil : key.isEmpty ? value : "\(key)=\(value)"
    }.joined(separator: " ")
  }

  /// A configuration beside others in a chart: values that speak for themselves stand alone, `20GB lru`, but
  /// `pipeline=10`.
  ///
  /// - Parameter shown: the keys that it has; all by default.
  package func brief(_ configuration: Int, keys shown: [Int]? = nil) -> String {
    let words = keys.map { $0.split(separator: ".").last.map(String.init) ?? "" }
    return zip(keys, names[configuration]).enumerated().compactMap { index, setting in
      let (key, value) = setting
      if value.isEmpty || shown?.contains(index) == false { return nil }
      let speaks = value.contains(where: \.isLetter) && !["true", "false", "null"].contains(value)
      if key.isEmpty || (speaks && words.filter { $0 == words[index] }.count == 1) { return value }
      return "\(words.filter { $0 == words[index] }.count == 1 ? words[index] : key)=\(value)"
    }.joined(separator: " ")
  }

  /// The last two words of a path; more where these are a number, or the same as another path's.
  private static func short(_ path: String, among paths: [String]) -> String {
    let words = path.split(separator: ".")
    // These come as columns beside the policy, where a table has little room.
    let isCure = path.hasPrefix("cdn.edge.session_keys.") || path == "cdn.edge.revalidate"
    let isClearAlone = isCure || path.hasPrefix("cdn.steering.max_")
    for count in stride(from: isClearAlone ? 1 : 2, to: words.count, by: 1) {
      let end = words.suffix(count)
      let others = paths.filter { $0 != path && $0.split(separator: ".").suffix(count) == end }
      if others.isEmpty, Int(end[end.startIndex]) == nil { return end.joined(separator: ".") }
    }
    return path
  }
}

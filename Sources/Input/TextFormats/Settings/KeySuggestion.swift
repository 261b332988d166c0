/// Finds the key that was meant by an unknown one, first among the keys of the same object.
struct KeySuggestion {
  let siblings: [String]
  /// The paths of all keys, without the numbers of list items.
  let allPaths: [String]

  private static let mostListed = 12

  func phrase(for member: JSONMember) -> String? {
    let key = member.key
    let near = NameSuggestion.closest(to: key, in: siblings).map { [$0] } ?? abbreviated(key.lowercased())
    if !near.isEmpty { return "did you mean \(near.prefix(3).map { "'\($0)'" }.joined(separator: " or "))?" }
    let object = (member.keyPlace.path ?? "").replacing(/\[[0-9]+\]/, with: "").split(separator: ".").dropLast()
    let elsewhere = paths(named: key)
    // A key is usually misplaced by being too high, one level too deep, or in the group beside its own.
    let nearby =
      elsewhere.first { $0.starts(with: object) }
      ?? elsewhere.first { $0.starts(with: object.dropLast()) && $0.count <= object.count + 1 }
    if let path = nearby { return "did you mean \(Self.words(path))?" }
    let listed = siblings.prefix(Self.mostListed) + (siblings.count > Self.mostListed ? ["..."] : [])
    let parts = [
      siblings.isEmpty ? nil : "known keys: \(listed.joined(separator: ", "))",
      elsewhere.first.map { "there is also \(Self.words($0))" },
    ].compactMap(\.self)
    return parts.isEmpty ? nil : parts.joined(separator: "; ")
  }

  /// The siblings of which a key is a short or a long form: `lat` or `lng`, `disk_size`, or `throughput`.
  private func abbreviated(_ key: String) -> [String] {
    guard (3...64).contains(key.count) else { return [] }
    let words = Set(key.split { "_- ".contains($0) })
    let tests: [(String) -> Bool] = [
      { $0.hasPrefix(key) },
      { words.isSubset(of: $0.split(separator: "_")) && !words.isEmpty || words.contains($0[...]) },
      { sibling in
        var rest = sibling[...]
        return key.count == 3 && key.first == sibling.first && !key.contains(where: "aeiou".contains)
          && key.allSatisfy { letter in
            rest = rest.drop { $0 != letter }
            return rest.popFirst() != nil
          }
      },
    ]
    return tests.map { siblings.filter($0) }.first { !$0.isEmpty } ?? []
  }

  /// The paths that end in this name, or in a misspelling of it; short names are too alike for that.
  private func paths(named key: String) -> [[Substring]] {
    let paths = allPaths.map { $0.split(separator: ".") }
    let names = paths.map { String($0.last ?? "") }
    let name = key.count < 5 ? key : NameSuggestion.closest(to: key, in: names)
    return zip(paths, names).filter { $1 == name }.map(\.0)
  }

  private static func words(_ path: [Substring]) -> String {
    "'\(path.joined(separator: "."))'" + (path.count > 1 ? "" : " at the top level")
  }
}

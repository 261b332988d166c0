import TextFormats

/// Finds the tokens that no list knows, from a sample of a log's requests.
///
/// A token belongs to one viewer, and does not change the response: two addresses that differ only in it have the same size.
/// Signatures in the path are found even if viewers share them, because a renewed one leads to the same objects.
package struct TokenLearning {
  private struct Request {
    var client: Int32
    var isHit: Bool
    var bytes: Int64
    var rangeStart: Int64
    var directories: [[UInt8]]
    /// The indices of the directories with a signature or its time.
    var signed: [Int]
    var parameters: [(name: String, text: [UInt8])] = []
  }

  private var requests: [Request] = []
  private var hasSessionSuffixes = false

  mutating func note(_ request: LoggedRequest, _ address: RequestAddress) {
    guard request.status == 200 || request.status == 206 else { return }
    let parts = address.path.split(separator: 0x2F)
    var noted = Request(
      client: request.client, isHit: request.cache == .hit, bytes: request.bytes, rangeStart: request.rangeStart,
      directories: parts.map(Array.init),
      signed: SignedLinks.signedDirectories(parts.dropLast(), at: request.begin / 1_000_000))
    CacheKeys.forEachParameter(in: address.query) { name, whole in
      noted.parameters.append((String(decoding: name, as: UTF8.self), Array(whole)))
    }
    if let file = parts.last, ViewerTokens.sessionSuffix(in: file) != nil { hasSessionSuffixes = true }
    requests.append(noted)
  }

  private func undecidedParameters(_ keys: CacheKeys) -> [String] {
    Array(Set(requests.flatMap { $0.parameters.map(\.name) }).sortedOutOfLine().filter(keys.isUndecided).prefix(32))
  }

  /// Directories, counted from 0, that look like a token in most requests, or that have a value for each client.
  private var suspectDirectories: [Int] {
    let some = requests.thinned(to: 400, runs: 400)
    // Where the look says nothing, only hits show that the cache may ignore a directory.
    let hasHits = some.count(where: \.isHit) * 10 > some.count
    return (0..<8).filter { index in
      let uses = some.filter { index < $0.directories.count - 1 }
      func most(_ test: (Slice<UnsafeRawBufferPointer>) -> Bool) -> Bool {
        uses.count { $0.directories[index].withUnsafeBytes { test($0[...]) } } * 2 > some.count
      }
      if most(ViewerTokens.looksLikeOne) { return true }
      let (values, clients) = (Set(uses.map { $0.directories[index] }).count, Set(uses.map(\.client)).count)
      return values >= 4 && values * 10 >= clients * 9 && most { hasHits || ViewerTokens.mayBeOne($0) }
    }
  }

  private func values(ofDirectory index: Int) -> [[UInt8]] {
    requests.filter { index < $0.directories.count - 1 }.map { $0.directories[index] }
  }

  /// Directories, counted from 0, whose random names are mostly signatures; other requests may have none.
  private var signedDirectories: [Int] {
    Set(requests.flatMap(\.signed)).sortedOutOfLine().filter { index in
      let random = values(ofDirectory: index).count { $0.withUnsafeBytes { ViewerTokens.looksLikeOne($0[...]) } }
      return requests.count { $0.signed.contains(index) } * 2 > random
    }
  }

  /// Whether a directory has encrypted tokens, and the directories after it name the title without them.
  private func hasOpaqueTokens(inDirectory index: Int, without parameters: [String]) -> Bool {
    let names = values(ofDirectory: index)
    guard Set(names).count >= 4,
      names.count(where: { $0.withUnsafeBytes { SignedLinks.isOpaque($0[...]) } }) * 2 > requests.count
    else { return false }
    let (same, other) = compare(without: [index], parameters, largerThan: 0)
    func folders(from first: Int) -> Int { Set(requests.map { $0.directories.dropLast().dropFirst(first) }).count }
    // Renewed tokens lead to the same files again; others each have a folder to themselves.
    return 4 * other <= same.count && (same.count >= 3 || 2 * folders(from: index + 1) > folders(from: 0))
  }

  /// Takes the signatures that viewers share out of paths, unless they also name the title.
  private func removeSignatures(from keys: inout CacheKeys, without parameters: [String]) {
    let known = keys.tokenDirectories.map { $0 - 1 }
    let signed = signedDirectories.filter { !known.contains($0) }
    let subsets =
      signed.indices.reversed().map { Array(signed[...$0]) } + signed.indices.dropFirst().map { Array(signed[$0...]) }
    var dropped =
      subsets.first { subset in
        let (same, other) = compare(without: known + subset, parameters, largerThan: 0)
        return 4 * other <= same.count
      } ?? []
    if known.isEmpty, signed.isEmpty {
      dropped = suspectDirectories.first { hasOpaqueTokens(inDirectory: $0, without: parameters) }.map { [$0] } ?? []
    }
    func lengths(_ index: Int) -> [Int] {
      signed.isEmpty
        ? values(ofDirectory: index).map(\.count)
        : requests.filter { $0.signed.contains(index) }.map { $0.directories[index].count }
    }
    keys.tokenDirectories += dropped.map { $0 + 1 }
    keys.tokenLengths.formUnion(dropped.flatMap(lengths))
  }

  /// Whether there is anything to decide, for which more requests are worth reading.
  package func hasQuestions(for keys: CacheKeys, includingPaths: Bool) -> Bool {
    !undecidedParameters(keys).isEmpty
      || includingPaths && keys.choice == nil && !(suspectDirectories + signedDirectories).isEmpty
  }

  /// - Parameter includingPaths: false once objects are known, whose keys must not change.
  @_optimize(none)
  package func apply(to keys: inout CacheKeys, includingPaths: Bool) {
    if hasSessionSuffixes { keys.hasSessionSuffixes = true }
    guard keys.choice == nil else { return }
    var (suspects, shortOnes) = ([String](), [String]())
    for name in undecidedParameters(keys) {
      let uses = requests.compactMap { request in
        request.parameters.first { $0.name == name }.map {
          (request.client, Array($0.text.dropFirst(name.isEmpty ? 0 : name.utf8.count + 1)))
        }
      }
      guard Self.belongToViewers(uses) else { continue }
      // Short values may be numbers of segments or names of tracks, so they need good evidence.
      if uses.count(where: { $0.1.count >= 6 }) * 2 > uses.count {
        suspects.append(name)
      } else {
        shortOnes.append(name)
      }
    }
    if !shortOnes.isEmpty {
      let (same, other) = compare(without: [], suspects + shortOnes, largerThan: 100_000)
      if same.count >= 3 && same.count > 4 * other { suspects += shortOnes }
    }
    if includingPaths {
      let directories = suspectDirectories.filter { index in
        Self.belongToViewers(
          requests.filter { index < $0.directories.count - 1 }.map { ($0.client, $0.directories[index]) })
      }
      // Titles have such names, too, so a directory is left out only on good evidence. Tokens stand before titles.
      let subsets =
        directories.indices.reversed().map { Array(directories[...$0]) } + directories.dropFirst().map { [$0] }
      let tokens = subsets.first { subset in
        let (same, other) = compare(without: subset, suspects, largerThan: 100_000)
        return same.count >= 3 && same.count > 4 * other
      }
      keys.tokenDirectories = (tokens ?? []).map { $0 + 1 }
      keys.tokenLengths = Set((tokens ?? []).flatMap { values(ofDirectory: $0).map(\.count) })
      removeSignatures(from: &keys, without: suspects)
    }
    let directories = keys.tokenDirectories.map { $0 - 1 }
    // All suspects but one are tried, too: the one may name the title.
    for kept in [nil] + suspects.map(Optional.some) {
      let tokens = suspects.filter { $0 != kept }
      let (same, other) = compare(without: directories, tokens, largerThan: 0)
      guard other <= same.count else { continue }
      for name in tokens { keys.drop(parameter: name) }
      return
    }
  }

  /// Whether values are times, or nearly all of them are used by one client only.
  private static func belongToViewers(_ uses: [(client: Int32, value: [UInt8])]) -> Bool {
    var owners: [[UInt8]: Int32] = [:]
    for use in uses { owners[use.value] = owners[use.value, default: use.client] == use.client ? use.client : -1 }
    return uses.count { owners[$0.value] != -1 || ViewerTokens.isTime($0.value) } * 10 >= uses.count * 8
  }

  /// Compares requests that would become one object: the different sizes on which pairs agree, and the pairs that disagree.
  private func compare(
    without directories: [Int], _ parameters: [String], largerThan least: Int64
  ) -> (same: Set<Int64>, other: Int) {
    var last: [[UInt8]: (bytes: Int64, removed: [UInt8])] = [:]
    var (same, other) = (Set<Int64>(), Set<Int64>())
    for request in requests where request.bytes > least {
      var (key, removed) = (Array("\(request.rangeStart)".utf8), [UInt8]())
      for (index, name) in request.directories.enumerated() {
        if directories.contains(index) { removed += name } else { key += [0x2F] + name }
      }
      for (name, text) in request.parameters {
        if parameters.contains(name) {
          removed += text
        } else if !ViewerTokens.isParameter(name) {
          key += [0x26] + text
        }
      }
      guard let before = last.updateValue((request.bytes, removed), forKey: key), before.removed != removed else {
        continue
      }
      // Sizes that include headers differ a little.
      if abs(before.bytes - request.bytes) <= 200 { same.insert(request.bytes) } else { other.insert(request.bytes) }
    }
    return (same, other.count)
  }
}

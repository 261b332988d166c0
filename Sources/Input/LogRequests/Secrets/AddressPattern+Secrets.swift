// Keeps tokens out of URL patterns, and out of the renditions that these find.

extension AddressPattern {
  /// Sizes that include headers differ by up to so many bytes.
  private static let headerBytes: Int64 = 200
  private static let comparedObjects = 100_000
  private static let leastEqualSizes = 3
  /// Aborted transfers make some sizes differ.
  private static let equalSizesPerOther = 4

  /// The same pattern with a field for each random part of its fixed text, so that it also matches a renewed token.
  ///
  /// A part of a name gets a field of its length, because `{}` could end at a hyphen inside the token.
  var withoutSecrets: AddressPattern {
    var result: [Part] = []
    for part in parts {
      guard case .text(let text) = part else {
        result.append(part)
        continue
      }
      var start = 0
      for secret in text.withUnsafeBytes(Self.randomParts) {
        let isDirectory = text[..<secret.lowerBound].last == 0x2F && text[secret.upperBound...].first == 0x2F
        let field: Part = isDirectory ? .anything : .bytes(secret.count)
        AddressLearning.append([.text(Array(text[start..<secret.lowerBound])), field], to: &result)
        start = secret.upperBound
      }
      AddressLearning.append([.text(Array(text[start...]))], to: &result)
    }
    return AddressPattern(parts: result)
  }

  /// The hyphens and underscores that join a part to a neighbouring field stay, so that the field ends there.
  private static func randomParts(of text: UnsafeRawBufferPointer) -> [Range<Int>] {
    RandomText.parts(of: text).filter { RandomText.isRandom($0, in: text) }.map { part in
      let joinsEarlier = part.lowerBound == 0 && RandomText.isConnector(text[0])
      let joinsLater = part.upperBound == text.count && RandomText.isConnector(text[text.count - 1])
      return part.lowerBound + (joinsEarlier ? 1 : 0)..<part.upperBound - (joinsLater ? 1 : 0)
    }
  }

  /// The same pattern, which ignores a random `{rendition}` that leaves the sizes alone, such as the token of a day.
  func ignoringTokens(asRenditionsOf objects: LoggedObjects) -> AddressPattern {
    var result = parts
    let fields = parts.indices.filter { parts[$0] == .rendition }.reversed()
    for (field, value) in zip(fields, [\Match.rendition, \Match.earlierRendition]) where isToken(value, in: objects) {
      result[field] = .anything
    }
    return AddressPattern(parts: result)
  }

  private func isToken(_ field: KeyPath<Match, Range<Int>?>, in objects: LoggedObjects) -> Bool {
    let compared = 0..<min(objects.count, Self.comparedObjects)
    let isRandom = stride(from: 0, to: compared.count, by: 1 + compared.count / 100).contains { object in
      let name = objects.names.name(object)
      guard let range = match(name)?[keyPath: field] else { return false }
      return name.withUnsafeBytes { RandomText.isRandom(range, in: $0) }
    }
    guard isRandom else { return false }
    var sizes: [UInt64: Int64] = [:]
    var equal = 0
    var other = 0
    for object in compared where objects.bytes[object] > 0 {
      let name = objects.names.name(object)
      guard let range = match(name)?[keyPath: field] else { continue }
      let rest = name.prefix(range.lowerBound) + name.dropFirst(range.upperBound)
      let key = NameTable.hash(of: rest, part: objects.starts[object])
      guard let earlier = sizes.updateValue(objects.bytes[object], forKey: key) else { continue }
      if abs(earlier - objects.bytes[object]) <= Self.headerBytes { equal += 1 } else { other += 1 }
    }
    return equal >= Self.leastEqualSizes && equal > Self.equalSizesPerOther * other
  }
}

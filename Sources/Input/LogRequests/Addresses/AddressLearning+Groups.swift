// Groups the learned tracks by the way in which they are written, and returns the patterns of the main groups.

import TextFormats

extension AddressLearning {
  private static let segmentBytes = 1e4...2e7

  /// The patterns that the addresses follow, most used first.
  func patterns() -> [AddressPattern] {
    func isCompound(_ track: [UInt8]) -> Bool { track.contains(Self.partMark) || track.contains(Self.timeMark) }
    // A ladder has a dozen rungs at most: where a number takes more values it is the segment's.
    let long = order.filter { segments(of: $0)?.objects.count ?? 0 > 12 }
    let compound = patterns(of: long.filter(isCompound))
    func isNew(_ track: [UInt8], to known: [AddressPattern]) -> Bool {
      !isCompound(track) && !known.contains { $0.match(track.map { $0 == Self.mark ? 0x31 : $0 }[...]) != nil }
    }
    // The first parts of all segments look like a track of their own.
    let main = compound + patterns(of: (long.isEmpty ? order : long).filter { isNew($0, to: compound) })
    return main + patterns(of: order.filter { isNew($0, to: main) && isClip($0) }).filter { !main.contains($0) }
  }

  /// Whether a short or rare track, such as a pre-roll, has segments of media, and is no set of renditions.
  private func isClip(_ track: [UInt8]) -> Bool {
    guard let segments = segments(of: track), let mark = track.firstIndex(of: Self.mark) else { return false }
    let isLastNumber = !track[mark...].prefix { $0 != UInt8(ascii: ".") }.contains(where: Self.isDigit)
    return FileEnding.isMedia(track[...]) && !track[mark...].contains(UInt8(ascii: "/"))
      && Self.segmentBytes ~= segments.bytes / Double(segments.objects.count)
      && (segments.objects.count >= 3 || isLastNumber && segments.objects[1] ?? segments.objects[2] != nil)
  }

  private func patterns(of chosen: [[UInt8]]) -> [AddressPattern] {
    var groups: [String: Group] = [:]
    var names: [String] = []
    for track in chosen {
      let (parts, separators) = Self.split(track)
      let file = parts[separators.count { $0 == UInt8(ascii: "/") }]
      guard Self.isMedia(file) else { continue }
      // Tracks of one way of writing: as many parts, and the same ending.
      let name = "\(separators) \(String(decoding: Self.ending(file), as: UTF8.self)) \(file.contains(Self.mark))"
      if groups[name] == nil { names.append(name) }
      groups[name, default: Group(separators: separators)].tracks.append(parts)
      groups[name]?.requests += segments(of: track)?.objects.count ?? 0
      groups[name]?.segments.append(segments(of: track) ?? Segments())
      if let part = switchedTo[track] { groups[name]?.switches.append(part) }
    }
    let found = names.compactMap { groups[$0] }.sortedOutOfLine { $0.requests > $1.requests }
    guard let most = found.first?.requests else { return [] }
    var patterns: [AddressPattern] = []
    for group in found where group.requests * 50 >= most {
      var own = Self.patterns(of: group)
      let hasRenditions = own.contains { $0.parts.contains(.rendition) }
      if own.isEmpty && group.tracks.count == 1 || !hasRenditions && Self.areRenditions(group.segments),
        let one = Self.pattern(ofOneStream: group.tracks, separators: group.separators)
      {
        own = [one]
      }
      for pattern in own where !patterns.contains(pattern) { patterns.append(pattern) }
    }
    return patterns
  }

  static func ending(_ file: [UInt8]) -> ArraySlice<UInt8> {
    file.lastIndex(of: UInt8(ascii: ".")).map { file[$0...] } ?? []
  }

  static func isMedia(_ file: [UInt8]) -> Bool { !FileEnding.others.contains(FileEnding(file[...])) }
}

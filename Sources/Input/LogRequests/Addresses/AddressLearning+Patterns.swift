// Finds the title and the rendition in tracks that are written in the same way.

internal import TextFormats

extension AddressLearning {
  /// Tracks that are written in the same way.
  struct Group {
    var separators: [UInt8]
    var tracks: [Track] = []
    var segments: [Segments] = []
    var requests = 0
    /// For each track that a player changed to, the directory that changed.
    var switches: [Int] = []

    func hasSwitches(in part: Int) -> Bool { switches.count { $0 == part } * 20 >= max(40, tracks.count) }

    /// The same tracks with several directories as one part.
    func joining(_ parts: ClosedRange<Int>) -> Group {
      var joined = self
      joined.switches = switches.filter { !parts.contains($0) }.map {
        $0 < parts.lowerBound ? $0 : $0 - parts.count + 1
      }
      joined.separators.removeSubrange(parts.lowerBound..<parts.upperBound)
      for (index, track) in tracks.enumerated() {
        joined.tracks[index].replaceSubrange(parts, with: [Array(track[parts].joined(separator: "/".utf8))])
      }
      return joined
    }
  }

  /// Patterns of tracks with as many parts: most often one.
  static func patterns(of written: Group) -> [AddressPattern] {
    let hasSwitches = written.hasSwitches(in: written.tracks[0].count - 2)
    let group = splittingRungSuffixes(written, hasSwitches: hasSwitches) ?? written
    let (tracks, count) = (group.tracks, group.tracks[0].count)
    let hasQuery = group.separators.contains(UInt8(ascii: "?"))
    func values(_ part: Int) -> Set<[UInt8]> { Set(tracks.map { $0[part] }) }
    let distinct = (0..<count).map { values($0).count }
    // The title is a directory where directories differ, else a part of the file's name. Where there are fewer titles than
    // rungs, only the names of the rungs tell which is which.
    let directories = (0..<count).filter { hasQuery ? !tracks[0][$0].contains(mark) : $0 < count - 1 }
    var isRungPart = (0..<count).map { part in
      directories.contains(part)
        && (distinct[part] <= 16 && values(part).allSatisfy(isRung) || values(part).allSatisfy(isRate))
    }
    if group.separators.count > written.separators.count {
      isRungPart[count - 2] = true
    } else if !hasQuery, let part = directories.last(where: group.hasSwitches),
      case let varying = directories.filter({ $0 != part && distinct[$0] > 1 }),
      varying.contains(where: { !isRungPart[$0] }), hasSwitches || !varying.contains(where: { isRungPart[$0] })
    {
      // Players change between the renditions of a title, whatever these are called.
      isRungPart[part] = true
    }
    let named = directories.filter { !isRungPart[$0] }
    let most = named.map { distinct[$0] }.max() ?? 1
    // A title that has a token of its own keeps its name.
    let candidates = named.filter { distinct[$0] == most }
    let readable = candidates.first { part in
      2 * tracks.count { $0[part].withUnsafeBytes { RandomText.isRandom($0.indices, in: $0) } } < tracks.count
    }
    let title = most > 1 ? readable ?? candidates.first : named.last { !tracks[0][$0].isEmpty }
    guard let title, hasQuery || directories.contains(where: { distinct[$0] > 1 }) else { return flat(tracks) }
    let span = EpisodeDirectories(tracks: tracks, isRung: isRungPart).span(around: title)
    if span.count > 1 && !hasQuery { return patterns(of: written.joining(span)) }
    // What differs between the tracks of a title.
    var varies = [Int](repeating: 0, count: count)
    var seen: [[UInt8]: Track] = [:]
    var titles: [[UInt8]: Set<Int>] = [:]
    for track in tracks {
      let stem = Self.stem(track[title])
      guard let first = seen[track[title]] else {
        seen[track[title]] = track
        continue
      }
      for part in 0..<count where part != title && masked(first[part], stem) != masked(track[part], stem) {
        titles[track[title], default: []].insert(part)
      }
    }
    for parts in titles.values { for part in parts { varies[part] += 1 } }
    let isRendition = (0..<count).map { $0 != title && (varies[$0] * 10 > titles.count || isRungPart[$0]) }
    // Seasons and episodes between title and rendition belong to the title.
    var last = title
    for part in (title + 1)..<max(count - 1, title + 1)
    where isRendition[part] && !isRungPart[part] && !hasQuery
      && (distinct[part] > 16 || values(part).allSatisfy(isEpisode))
    { last = part }
    var parts: [AddressPattern.Part] = []
    for part in 0..<count {
      if part > 0 && !(part > title && part <= last) { append([.text([group.separators[part - 1]])], to: &parts) }
      if part == title {
        append([.title], to: &parts)
        let endings = Set(tracks.map { Array($0[title].dropFirst(Self.stem($0[title]).count)) })
        if last == title, endings.count == 1, let ending = endings.first, !ending.isEmpty {  // determinism: one element
          append([.text(ending)], to: &parts)
        }
      } else if part > title && part <= last {
        continue
      } else {
        append(
          self.parts(of: tracks.map { masked($0[part], Self.stem($0[title])) }, isRendition: isRendition[part]),
          to: &parts)
      }
    }
    return [AddressPattern(parts: parts)]
  }

  /// Makes two parts of a last directory like `TITLE_720p.mp4`; nil where the directories are not written so.
  private static func splittingRungSuffixes(_ group: Group, hasSwitches: Bool) -> Group? {
    let part = group.tracks[0].count - 2
    guard part >= 0, group.separators.last == UInt8(ascii: "/"),
      let separator = group.tracks[0][part].last(where: { $0 == UInt8(ascii: "_") || $0 == UInt8(ascii: "-") })
    else { return nil }
    var split = group
    for (index, track) in group.tracks.enumerated() {
      guard let cut = track[part].lastIndex(of: separator), cut > 0 else { return nil }
      split.tracks[index].replaceSubrange(
        part...part, with: [Array(track[part][..<cut]), Array(track[part][(cut + 1)...])])
    }
    split.separators.insert(separator, at: part)
    let (titles, rungs) = (Set(split.tracks.map { $0[part] }), Set(split.tracks.map { stem($0[part + 1]) }))
    let isEarlierTitle = (0..<part).contains { earlier in
      Set(group.tracks.map { $0[earlier] }).count >= titles.count && titles.count > 1
    }
    guard titles.count > 1, rungs.count > 1, !isEarlierTitle, hasSwitches || rungs.allSatisfy(isRung) else {
      return nil
    }
    return split
  }

  /// Files of one directory: `TITLE_720p_00012.ts`; the title is what stands before the first of `_`, `-` or a point
  /// that leaves more than one value.
  private static func flat(_ tracks: [Track]) -> [AddressPattern] {
    let directory = Array(tracks[0].dropLast().joined(separator: [UInt8(ascii: "/")]))
    let files = tracks.compactMap(\.last)
    guard let file = files.first, let markAt = file.firstIndex(of: mark) else {
      return [AddressPattern(parts: [.text(directory + [UInt8(ascii: "/")]), .title, .text(Array(ending(files[0])))])]
    }
    let tail = fields(Array(file[(markAt + 1)...]))
    var before = Array(file[..<markAt])
    var separator: [UInt8] = []
    while let byte = before.last, isSeparator(byte) || byte == timeMark {
      separator.insert(byte, at: 0)
      before.removeLast()
    }
    let start: [AddressPattern.Part] = [.text(directory + [UInt8(ascii: "/")]), .title]
    // `TITLE-720p-12.ts`: as many separators in each name, and few values before the number.
    if let cut = before.lastIndex(where: isSeparator), !separator.isEmpty {
      let renditions = Set(
        files.compactMap { name -> [UInt8]? in
          guard let at = name.firstIndex(of: mark), at > separator.count else { return nil }
          let head = name[..<(at - separator.count)]
          return head.lastIndex(where: isSeparator).map { Array(head[($0 + 1)...]) }
        })
      if renditions.count <= 16 && files.count > renditions.count {
        return [
          AddressPattern(parts: start + [.text([before[cut]]), .rendition] + fields(separator) + [.segment] + tail)
        ]
      }
    }
    if separator.isEmpty { return [] }
    return [AddressPattern(parts: start + fields(separator) + [.segment] + tail)]
  }

  static func append(_ new: [AddressPattern.Part], to parts: inout [AddressPattern.Part]) {
    for part in new {
      if case .text(let text) = part, text.isEmpty { continue }
      if case .text(let text) = part, case .text(let before) = parts.last {
        parts[parts.count - 1] = .text(before + text)
      } else {
        parts.append(part)
      }
    }
  }

  /// Whether a directory names a rendition: `720p`, `v3`, `3000k`, `audio_ger`.
  private static func isRung(_ part: [UInt8]) -> Bool {
    let name = String(decoding: part, as: UTF8.self).lowercased()
    return MediaAddresses.isSound(name) || name.wholeMatch(of: /\d{3,4}[pi]\d*|\d+k(b(it|ps)?)?/) != nil
      || name.wholeMatch(of: /(video|v|q|rendition|stream|level)[-_]?\d{0,2}|[fu]?hd|sd|low|medium|high/) != nil
  }

  /// Whether a directory states a bit rate, which may differ from title to title: `QualityLevels(699000)`, `1399k`.
  private static func isRate(_ part: [UInt8]) -> Bool {
    let words = part.split(whereSeparator: isDigit).map { String(decoding: $0, as: UTF8.self).lowercased() }
    return part.contains(where: isDigit)
      && [["qualitylevels(", ")"], ["k"], ["kbps"], ["video="], ["video_"], ["audio="], ["audio_"]].contains(words)
      || part.starts(with: "audio".utf8)
  }

  /// `s01`, `season-2`, `e5`, `episode12`.
  private static func isEpisode(_ part: [UInt8]) -> Bool {
    let text = String(decoding: part, as: UTF8.self).lowercased()
    let digits = text.reversed().prefix(while: \.isNumber).count
    let word = text.dropLast(digits).filter(\.isLetter)
    return digits > 0 && ["s", "e", "ep", "season", "episode", "staffel", "folge"].contains(word)
  }

  /// The name before its first point: `film-006` of `film-006.ism`.
  private static func stem(_ part: [UInt8]) -> [UInt8] {
    Array(part.prefix { $0 != UInt8(ascii: ".") })
  }

  private static let titleMark: UInt8 = 1

  /// A part in which the title's name, where it repeats, is one byte.
  private static func masked(_ part: [UInt8], _ stem: [UInt8]) -> [UInt8] {
    if stem.count < 4 || part.count < stem.count { return part }
    for start in 0...(part.count - stem.count) where part[start..<(start + stem.count)].elementsEqual(stem) {
      return Array(part[..<start]) + [titleMark] + Array(part[(start + stem.count)...])
    }
    return part
  }

  private static func isSeparator(_ byte: UInt8) -> Bool {
    let lower = byte | 0x20
    return !(lower >= 0x61 && lower <= 0x7A || isDigit(byte) || byte <= timeMark)
  }

  /// What all values of a part have in common, with a field for what differs.
  static func parts(of values: [[UInt8]], isRendition: Bool) -> [AddressPattern.Part] {
    let first = values[0]
    var prefix = first.count
    var suffix = first.count
    for value in values where value != first {
      prefix = min(prefix, zip(value, first).prefix { $0 == $1 }.count)
      suffix = min(suffix, zip(value.reversed(), first.reversed()).prefix { $0 == $1 }.count)
    }
    if prefix == first.count { return fields(first) }
    // Back to whole words, unless a single digit stands directly before the segment's number.
    let isDigitAlone =
      prefix + suffix + 1 == first.count && isDigit(first[prefix]) && first.suffix(suffix).first == mark
    while !isDigitAlone && prefix > 0 && !isSeparator(first[prefix - 1]) && first[prefix - 1] > timeMark { prefix -= 1 }
    while suffix > 0 && !isSeparator(first[first.count - suffix]) && first[first.count - suffix] > timeMark {
      suffix -= 1
    }
    suffix = min(suffix, first.count - prefix)
    return fields(Array(first[..<prefix])) + [isRendition ? .rendition : .anything]
      + fields(Array(first.suffix(suffix)))
  }

  /// A text with marks as parts of a pattern.
  private static func fields(_ text: [UInt8]) -> [AddressPattern.Part] {
    var parts: [AddressPattern.Part] = []
    var literal: [UInt8] = []
    for byte in text {
      if byte > timeMark {
        literal.append(byte)
        continue
      }
      if !literal.isEmpty { parts.append(.text(literal)) }
      literal = []
      parts.append([.segment, .title, .part, .anything][Int(byte)])
    }
    return literal.isEmpty ? parts : parts + [.text(literal)]
  }
}

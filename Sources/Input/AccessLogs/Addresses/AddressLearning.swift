internal import TextFormats

/// Learns from a log how its addresses name titles, renditions and segments.
///
/// A player asks for one segment after another, so of two addresses that follow each other at one client the number
/// that differs is the segment's. What is left names a track. Of its parts, the one with the most values is the title;
/// parts that differ between the tracks of one title are the rendition.
struct AddressLearning {
  /// A track: its address in parts between slashes, the segment's number replaced by `mark`.
  typealias Track = [[UInt8]]
  static let mark: UInt8 = 0
  /// These stand for the number of a part, and for a time beside the segment's number.
  static let (partMark, timeMark): (UInt8, UInt8) = (2, 3)

  /// The objects of a track by their numbers, and the sum of their sizes.
  struct Segments {
    var objects: [Int64: Int32] = [:]
    var bytes = 0.0
  }

  /// Tracks that are kept: enough to learn from, whatever the size of the log.
  private static let mostTracks = 20_000
  /// The least ratio of the segment sizes of two rungs.
  private static let rungRatio = 1.3
  private static let segmentBytes = 1e4...2e7

  /// The objects of each track.
  private var tracks: [[UInt8]: Segments] = [:]
  /// The playlists like `stream_0.m3u8`, without their ending: ffmpeg appends the segment's number to that digit.
  private var playlists: Set<ArraySlice<UInt8>> = []
  private var order: [[UInt8]] = []
  private var recent: [Int32: [Int32]] = [:]
  private var requests = 0
  /// The track and segment number that each client asked for last.
  private var positions: [Int32: (track: [UInt8], number: Int64)] = [:]
  /// Tracks that a player changed to in the middle of a title, with the directory that changed.
  private var switchedTo: [[UInt8]: Int] = [:]

  /// Requests that are looked at.
  static let sample = 200_000

  /// Takes the next request of a client for an object.
  mutating func note(client: Int32, object: Int32, objects: LoggedObjects) {
    if requests >= Self.sample { return }
    requests += 1
    var last = recent[client] ?? []
    if last.contains(object) { return }
    let name = objects.names.name(Int(object))
    if name.count > AddressPattern.longestAddress || name.contains(where: { $0 <= Self.timeMark }) { return }
    if FileEnding.manifests.contains(FileEnding(name.withoutQuery)) {
      if case let stem = name.withoutQuery.dropLast(5), stem.last.map(Self.isDigit) == true { playlists.insert(stem) }
      return
    }
    let bytes = objects.bytes[Int(object)]
    if objects.starts[Int(object)] >= 0 {
      // A range of a file: the whole address names the track.
      add(Array(name), object, number: Int64(object), bytes: bytes)
    } else {
      // Sound and pictures of one position differ by one number too; the segment's stands behind it.
      let candidates = last.compactMap { track(name, objects.names.name(Int($0))) }
      let latest = candidates.max { ($0.firstIndex(of: Self.mark) ?? 0) < ($1.firstIndex(of: Self.mark) ?? 0) }
      if let latest {
        let number = Self.number(in: name, of: latest)
        add(latest, object, number: number ?? Int64(object), bytes: bytes)
        if let number { noteSwitch(client, to: latest, number: number) }
      } else {
        noteSwitch(to: Int(object), after: last, objects)
      }
      let (own, names) = (Array(name), last.map { objects.names.name(Int($0)) })
      for other in names.suffix(3) {
        guard let (track, value) = Self.compoundTrack(own, after: Array(other), isRecent: { names.contains($0[...]) })
        else { continue }
        add(track, object, number: value, bytes: bytes)
      }
    }
    last.append(object)
    if last.count > 6 { last.removeFirst() }
    recent[client] = last
  }

  private mutating func noteSwitch(_ client: Int32, to track: [UInt8], number: Int64) {
    // The first segment of a track is not known as one, so the number may have gone on by two.
    guard let before = positions.updateValue((track, number), forKey: client), before.track != track,
      (0...2).contains(number - before.number), number > 3
    else { return }
    let (old, new) = (Self.split(before.track).parts, Self.split(track).parts)
    if old.count == new.count && old.count > 2 && old.dropLast(2) == new.dropLast(2)
      && old[old.count - 2] != new[new.count - 2]
    {
      switchedTo[track] = new.count - 2
    }
  }

  /// Notes a segment that continues a recent one in a sibling directory, where the client has not fetched it.
  private mutating func noteSwitch(to object: Int, after recent: [Int32], _ objects: LoggedObjects) {
    func file(_ name: ArraySlice<UInt8>) -> ArraySlice<UInt8> { name[(name.lastIndex(of: 0x2F) ?? name.startIndex)...] }
    let name = objects.names.name(object)
    guard !recent.contains(where: { file(objects.names.name(Int($0))) == file(name) }) else { return }
    for before in recent.suffix(2).map(Int.init) {
      let other = objects.names.name(before)
      guard let marked = track(file(name), file(other)), let number = Self.number(in: file(name), of: marked),
        Self.number(in: file(other), of: marked) == number - 1
      else { continue }
      let (old, new) = (Self.split(Array(other)).parts.dropLast(), Self.split(Array(name)).parts.dropLast())
      let sizes = SIMD2(Double(objects.bytes[object]), Double(objects.bytes[before]))
      guard old.count == new.count, case let changed = new.indices.filter({ old[$0] != new[$0] }), changed.count == 1,
        sizes.max() > Self.rungRatio * sizes.min()
      else { continue }
      switchedTo[Array(name.dropLast(file(name).count)) + marked] = changed[0]
    }
  }

  private static func number(in name: ArraySlice<UInt8>, of track: [UInt8]) -> Int64? {
    name.dropFirst(track.firstIndex(of: mark) ?? 0).prefix(while: isDigit).withUnsafeBytes(DecimalText.whole)
  }

  /// The directories, the file name and the query parameters of a track, and what stands between them.
  private static func split(_ track: [UInt8]) -> (parts: Track, separators: [UInt8]) {
    let path = track[...].withoutQuery
    let directories = path.split(separator: UInt8(ascii: "/"), omittingEmptySubsequences: false)
    let query = track.dropFirst(path.count + 1).split(separator: UInt8(ascii: "&"))
    return (
      (directories + query).map(Array.init),
      directories.dropFirst().map { _ in UInt8(ascii: "/") } + query.indices.map { UInt8(ascii: $0 == 0 ? "?" : "&") }
    )
  }

  private mutating func add(_ track: [UInt8], _ object: Int32, number: Int64, bytes: Int64) {
    if tracks[track] == nil {
      if order.count >= Self.mostTracks { return }
      order.append(track)
    }
    if tracks[track, default: Segments()].objects.updateValue(object, forKey: number) == nil {
      tracks[track]?.bytes += Double(bytes)
    }
  }

  /// The address with the one number marked in which it differs from another; nil if they differ in anything else.
  private func track(_ name: ArraySlice<UInt8>, _ other: ArraySlice<UInt8>) -> [UInt8]? {
    let name = Array(name)
    let other = Array(other)
    var start = 0
    while start < name.count && start < other.count && name[start] == other[start] { start += 1 }
    let differs = start
    while start > 0 && Self.isDigit(name[start - 1]) { start -= 1 }
    if !playlists.isEmpty, start + 1 < name.count, Self.isDigit(name[start + 1]), playlists.contains(name[...start]) {
      guard differs > start else { return nil }
      start += 1
    }
    func end(_ bytes: [UInt8]) -> Int {
      var end = start
      while end < bytes.count && Self.isDigit(bytes[end]) { end += 1 }
      return end
    }
    let (stop, otherStop) = (end(name), end(other))
    if stop == start || otherStop == start || !name[stop...].elementsEqual(other[otherStop...]) { return nil }
    return Array(name[..<start]) + [Self.mark] + Array(name[stop...])
  }

  static func isDigit(_ byte: UInt8) -> Bool { byte &- 0x30 <= 9 }

  /// Tracks that are written in the same way.
  private struct Group {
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

  /// The patterns that the addresses follow, most used first.
  func patterns() -> [AddressPattern] {
    func isCompound(_ track: [UInt8]) -> Bool { track.contains(Self.partMark) || track.contains(Self.timeMark) }
    // A ladder has a dozen rungs at most: where a number takes more values it is the segment's.
    let long = order.filter { tracks[$0]?.objects.count ?? 0 > 12 }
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
    guard let segments = tracks[track], let mark = track.firstIndex(of: Self.mark) else { return false }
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
      groups[name]?.requests += tracks[track]?.objects.count ?? 0
      groups[name]?.segments.append(tracks[track] ?? Segments())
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

  private static func ending(_ file: [UInt8]) -> ArraySlice<UInt8> {
    file.lastIndex(of: UInt8(ascii: ".")).map { file[$0...] } ?? []
  }

  static func isMedia(_ file: [UInt8]) -> Bool { !FileEnding.others.contains(FileEnding(file[...])) }

  /// Patterns of tracks with as many parts: most often one.
  private static func patterns(of written: Group) -> [AddressPattern] {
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
    let title = most > 1 ? named.first { distinct[$0] == most } : named.last { !tracks[0][$0].isEmpty }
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

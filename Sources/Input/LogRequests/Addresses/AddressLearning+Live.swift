// The addresses of live streams: parts of segments, a time beside the number, and the renditions of a lone stream.

internal import TextFormats

extension AddressLearning {
  /// The tracks of two successive segments whose addresses also differ in a part number or in a time.
  ///
  /// - Parameter isRecent: whether the client has just requested an address.
  /// - Returns: the track, and a value that a true track has many of; `nil` if the addresses differ in another way.
  static func compoundTrack(
    _ name: UnsafeBufferPointer<UInt8>, after other: UnsafeBufferPointer<UInt8>, isRecent: ([UInt8]) -> Bool
  ) -> (track: [UInt8], value: Int64)? {
    var changes: [(at: Range<Int>, inOther: Range<Int>, from: Int64, to: Int64)] = []
    var (here, there) = (0, 0)
    while here < name.count, there < other.count {
      guard isDigit(name[here]), isDigit(other[there]) else {
        guard name[here] == other[there] else { return nil }
        (here, there) = (here + 1, there + 1)
        continue
      }
      let (new, old) = (digits(in: name, from: here), digits(in: other, from: there))
      if !new.elementsEqual(old) {
        guard changes.count < 2, let to = DecimalText.whole(new), let from = DecimalText.whole(old) else { return nil }
        changes.append((here..<here + new.count, there..<there + old.count, from, to))
      }
      (here, there) = (here + new.count, there + old.count)
    }
    guard here == name.count, there == other.count, changes.count == 2,
      let index = changes.firstIndex(where: { $0.to - 1 == $0.from }),
      !ArraySlice(name[changes[0].at.lowerBound...]).withoutQuery.contains(UInt8(ascii: "/"))
    else { return nil }
    let (segment, second) = (changes[index], changes[1 - index])
    // A small number that rises by one may be that of a rendition.
    let isTime = second.to > second.from && second.at.count >= 4 && segment.to > 16
    if !isTime {
      var before = Array(other)
      let digits = Array("\(second.from - 1)".utf8)
      before.replaceSubrange(
        second.inOther, with: Array(repeating: 0x30, count: max(0, second.at.count - digits.count)) + digits)
      // Two numbers that alternate may also be those of video and audio.
      let isNamed =
        name[..<second.at.lowerBound].last == UInt8(ascii: ".")
        || String(decoding: name, as: UTF8.self).lowercased().has("part")
      guard index == 0, second.to <= 1, (isNamed ? 1...60 : 2...11) ~= second.from - second.to, isRecent(before) else {
        return nil
      }
    }
    var track = Array(name)
    for change in changes.reversed() {
      var range = change.at
      if isTime, range == second.at, range.count == 6, range.lowerBound > segment.at.upperBound + 9 || index == 1,
        name[..<range.lowerBound].dropLast().suffix(8).count(where: isDigit) == 8
      {
        // The date of `20260314T200004` belongs to the time.
        range = range.lowerBound - 9..<range.upperBound
      }
      track.replaceSubrange(range, with: [range == segment.at ? mark : isTime ? timeMark : partMark])
    }
    return (track, isTime ? second.to : segment.to)
  }

  /// The digits from a position on.
  static func digits(in name: UnsafeBufferPointer<UInt8>, from start: Int) -> UnsafeRawBufferPointer {
    var end = start
    while end < name.count, isDigit(name[end]) { end += 1 }
    return UnsafeRawBufferPointer(start: name.baseAddress?.advanced(by: start), count: end - start)
  }

  /// Whether some tracks are the renditions of one stream: their sizes differ, and their segments appear together.
  static func areRenditions(_ tracks: [Segments]) -> Bool {
    guard 2...16 ~= tracks.count else { return false }
    let sizes = tracks.map { $0.bytes / Double($0.objects.count) }.sortedOutOfLine()
    // Several languages have one size.
    let distinct = sizes.dropFirst(max(0, min(sizes.count - 2, sizes.count { $0 < 1.1 * sizes[0] } - 1)))
    guard zip(distinct, distinct.dropFirst()).allSatisfy({ $1 > 1.1 * $0 }) else { return false }
    // Objects are numbered in the order of their first request.
    func keepsPace(_ one: Segments, _ two: Segments) -> Bool {
      let shared = one.objects.sortedOutOfLine { $0.key < $1.key }.compactMap { number, own in
        two.objects[number].map { SIMD2(own, $0) }
      }
      // Times of different timescales are not shared, but their segments appear in turns.
      if [one, two].allSatisfy({ $0.objects.keys.max() ?? 0 > 1_000 * $0.objects.count }) {
        let order = (one.objects.values.map { ($0, 0) } + two.objects.values.map { ($0, 1) }).sortedOutOfLine(by: <)
        if zip(order, order.dropFirst()).count(where: { $0.1 != $1.1 }) * 2 > max(16, order.count) { return true }
      }
      return shared.count >= 8
        && zip(shared, shared.dropFirst(5)).count { $0.max() < $1.min() } * 10 >= (shared.count - 5) * 8
    }
    return tracks.indices.count { one in tracks.indices.contains { $0 != one && keepsPace(tracks[one], tracks[$0]) } }
      * 2 > tracks.count
  }

  /// The pattern of one stream: its last constant directory is the title, and whatever varies is the rendition.
  static func pattern(ofOneStream tracks: [Track], separators: [UInt8]) -> AddressPattern? {
    let first = tracks[0]
    let varying =
      first.indices.first { part in first[part].contains(mark) || tracks.contains { $0[part] != first[part] } } ?? 0
    var parts: [AddressPattern.Part] = []
    for part in first.indices {
      if part > 0 { append([.text([separators[part - 1]])], to: &parts) }
      let isTitle = part == varying - 1 && !first[part].isEmpty
      append(isTitle ? [.title] : self.parts(of: tracks.map { $0[part] }, isRendition: true), to: &parts)
    }
    // A stream at the root of its server is named by the first word of its address.
    if !parts.contains(.title), case .text(let text) = parts[0], text.count > 2, let last = text.last {
      parts.replaceSubrange(0...0, with: [.text([text[0]]), .title, .text([last])])
    }
    return parts.contains(.title) && parts.contains(.segment) ? AddressPattern(parts: parts) : nil
  }
}

internal import Glibc
internal import TextFormats

/// The fields of the line that was cut last, by role.
package struct LineSlices {
  fileprivate let slots: UnsafeMutableBufferPointer<UnsafeRawBufferPointer>

  /// The bytes of a field; empty where the line does not have it, or has `-`.
  @inline(__always)
  package subscript(role: FieldRole) -> UnsafeRawBufferPointer { self[slot: Int(role.rawValue)] }

  @inline(__always)
  subscript(slot slot: Int) -> UnsafeRawBufferPointer {
    let bytes = slots[slot]
    return bytes.count == 1 && bytes[0] == UInt8(ascii: "-") ? UnsafeRawBufferPointer(start: nil, count: 0) : bytes
  }

  /// A field as it stands in the line.
  package func written(slot: Int) -> UnsafeRawBufferPointer { slots[slot] }

  fileprivate func clear() { slots.initialize(repeating: UnsafeRawBufferPointer(start: nil, count: 0)) }
}

/// Cuts lines of one format into their fields.
package final class LineCutter {
  /// Levels of nested JSON objects that are searched for fields.
  static let jsonDepth = 5

  /// A field with its end ready for the search; no array of its own, which would be counted for every field of a line.
  private struct Step: BitwiseCopyable {
    var slot: Int32
    /// Where its end stands in `texts`.
    var endAt: Int32
    var endCount: Int32
    /// The first byte of the end.
    var first: UInt8
    /// Whether it adds to the field before it.
    var continues: Bool
    /// Whether it may hold blanks at the end of a line.
    var isFreeText: Bool
    /// Whether the next occurrence of `first` ends it.
    var isSimple: Bool
    var isNumber: Bool
    var isWhole: Bool
    /// Whether it may have a fraction all the same, because its unit is larger than a byte.
    var isScaled: Bool
  }

  /// A key of a JSON object, which leads to a field or to further keys.
  private struct Key: BitwiseCopyable {
    /// Index of the key of the enclosing object, -1 at the top.
    var parent: Int32
    var nameAt: Int32
    var nameCount: Int32
    /// -1 for an object.
    var slot: Int32
  }

  package let slices: LineSlices
  let stampsEnd: Bool
  let dateOrder: DateOrder?
  let hasSerialDates: Bool
  /// See `LineFormat.awaitsCache`.
  let awaitsCache: Bool
  /// Whether the format has a fraction of the time or a tier.
  let hasRareFields: Bool
  /// The unit of the duration; `.endTime` or `.ignored` where it has none.
  let durationRole: FieldRole
  /// The bytes of the units that the names of the sizes state.
  let sizeUnits: (body: Double, withHeaders: Double, whole: Double)

  private let syntax: LineFormat.Syntax
  private let steps: UnsafeMutableBufferPointer<Step>
  private let keys: UnsafeMutableBufferPointer<Key>
  /// The start of a pattern, then the ends of its fields or the names of the keys.
  private let texts: UnsafeMutableBufferPointer<UInt8>
  private let startCount: Int
  private let allowsMore: Bool
  private let isPadded: Bool
  private let marks: DecimalMarks
  @exclusivity(unchecked) private var splitter: FieldSplitter
  @exclusivity(unchecked) private var scratch = LineScratch()

  /// - Parameter slotsBySource: whether fields are found by their index in the format, not by their role.
  package init(_ format: LineFormat, slotsBySource: Bool = false) {
    func stored<Item>(_ items: [Item]) -> UnsafeMutableBufferPointer<Item> {
      let buffer = UnsafeMutableBufferPointer<Item>.allocate(capacity: items.count)
      _ = buffer.initialize(fromContentsOf: items)
      return buffer
    }
    var (texts, steps, keys) = ([UInt8](), [Step](), [Key]())
    var delimiter: UInt8 = 0
    if case .pattern(let start) = format.syntax { texts = start }
    if case .delimited(let byte) = format.syntax { delimiter = byte }
    startCount = texts.count
    let awaitsCache = format.awaitsCache
    self.awaitsCache = awaitsCache
    var objects: [[String]: Int32] = [[]: -1]
    for (index, source) in format.sources.enumerated() {
      let role = index == format.undecidedBackend && source.role == .ignored && awaitsCache ? .backend : source.role
      let continues = role == .continuation
      let slot = continues ? steps.last?.slot ?? 0 : Int32(slotsBySource ? index : Int(role.rawValue))
      let isWhole = (FieldRole.sizes + [.wholeBytes, .rangeStart, .rangeEnd, .status]).contains(role)
      steps.append(
        Step(
          slot: slot, endAt: Int32(texts.count), endCount: Int32(source.end.count), first: source.end.first ?? 0,
          continues: continues && index > 0,
          isFreeText: [.agent, .cache, .time, .requestLine].contains(role) || slotsBySource && source.name.isEmpty
            || format.sources.dropLast().last?.end.contains(0x20) == false,
          isSimple: source.end.count == 1 && source.end != [0x22] && !continues && !format.isPadded,
          isNumber: isWhole || (FieldRole.durations + [.time]).contains(role), isWhole: isWhole,
          isScaled: isWhole && source.sizeUnit > 1))
      texts += source.end
      for depth in source.path.indices where slotsBySource || role != .ignored {
        let (path, isLeaf) = (Array(source.path[...depth]), depth == source.path.count - 1)
        if !isLeaf && objects[path] != nil { continue }
        if !isLeaf { objects[path] = Int32(keys.count) }
        keys.append(
          Key(
            parent: objects[path.dropLast()] ?? -1, nameAt: Int32(texts.count),
            nameCount: Int32(source.path[depth].utf8.count), slot: isLeaf ? slot : -1))
        texts += source.path[depth].utf8
      }
    }
    (self.texts, self.steps, self.keys) = (stored(texts), stored(steps), stored(keys))
    slices = LineSlices(slots: .allocate(capacity: max(FieldRole.allCases.count, slotsBySource ? steps.count : 0)))
    slices.clear()
    splitter = FieldSplitter(delimiter: delimiter)
    (syntax, allowsMore, isPadded, marks) = (format.syntax, format.allowsMore, format.isPadded, format.marks)
    (stampsEnd, dateOrder, hasSerialDates) = (format.stampsEnd, format.dateOrder, format.hasSerialDates)
    hasRareFields = format.has([.timeFraction, .isEdge, .isShield])
    durationRole = (FieldRole.durations + [.endTime]).first { format.has([$0]) } ?? .ignored
    func unit(_ role: FieldRole) -> Double { format.index(of: [role]).map { format.sources[$0].sizeUnit } ?? 1 }
    sizeUnits = (unit(.bytes), unit(.bytesWithHeaders), unit(.wholeBytes))
  }

  deinit {
    slices.slots.deallocate()
    steps.deallocate()
    keys.deallocate()
    texts.deallocate()
  }

  /// Finds the fields of a line; false if it is not of this format.
  ///
  /// - Complexity: O(bytes).
  package func cut(_ line: UnsafeRawBufferPointer) -> Bool {
    switch syntax {
    case .pattern: return cutPattern(line)
    case .delimited: return cutRow(line)
    case .labelled: return cutLabelled(line)
    case .json:
      slices.clear()
      scratch.reset(capacity: line.count)
      return cutObject(line, parent: -1)
    }
  }

  // MARK: Patterns

  @inline(__always)
  private func cutPattern(_ line: UnsafeRawBufferPointer) -> Bool {
    guard let base = line.baseAddress else { return false }
    let (slots, ends, isPadded) = (slices.slots, UnsafeBufferPointer(texts), isPadded)
    var position = startCount
    if position > 0 && !line.starts(with: ends[..<position]) { return false }
    var start = position
    for step in steps {
      // Most fields end in one byte, within the next sixteen.
      if step.isSimple, let end = LineCutter.nearIndex(of: step.first, in: line, from: position),
        end == position || line[end &- 1] != 0x2C
      {
        start = position
        slots[Int(step.slot)] = UnsafeRawBufferPointer(start: base + start, count: end &- start)
        position = end &+ 1
        continue
      }
      while isPadded && position < line.count && line[position] == 0x20 && step.first != 0x22 { position += 1 }
      if !step.continues { start = position }
      if step.endCount == 0 {
        var end = line.count
        while end > position && line[end - 1] == 0x20 { end -= 1 }
        let blank = step.isFreeText ? nil : line[position..<end].firstIndex(of: 0x20)
        // More fields than the format has: a longer format reads them.
        if let blank, !allowsMore, blank == position || line[blank - 1] != 0x2C { return false }
        slots[Int(step.slot)] = UnsafeRawBufferPointer(start: base + start, count: (blank ?? end) - start)
        return true
      }
      guard let end = LineCutter.find(step, ends, line, position) else { return false }
      slots[Int(step.slot)] = UnsafeRawBufferPointer(start: base + start, count: end &- start)
      position = end &+ Int(step.endCount)
    }
    return position == line.count || line[position] == 0x20 && (allowsMore || position + 1 == line.count)
  }

  /// Where the end of a field begins.
  @inline(__always)
  private static func find(
    _ step: Step, _ ends: UnsafeBufferPointer<UInt8>, _ line: UnsafeRawBufferPointer, _ start: Int
  ) -> Int? {
    var position = start
    while position < line.count {
      let found =
        step.first == 0x22 || step.isSimple
        ? farIndex(of: step.first, in: line, from: position) : index(of: step.first, in: line, from: position)
      guard let index = found else { return nil }
      // Apache writes a quote inside of a field as \", nginx as \x22: neither ends it.
      // A list of addresses or times goes on after a comma and a blank.
      let before = index > start ? line[index &- 1] : 0
      let isInside =
        before == 0x5C && step.first == 0x22 && escapes(line, start, index) || before == 0x2C && step.first == 0x20
      if !isInside && (step.endCount == 1 || matches(step, ends, line, index)) { return index }
      position = index + 1
    }
    return nil
  }

  /// The next place of a byte.
  @inline(__always)
  static func index(of byte: UInt8, in line: UnsafeRawBufferPointer, from start: Int) -> Int? {
    nearIndex(of: byte, in: line, from: start) ?? farIndex(of: byte, in: line, from: start)
  }

  /// The place of a byte among the next sixteen; nil also where fewer are left.
  ///
  /// This is faster than a call of the library: x - 1 borrows into the highest bit of a byte only where x is 0 (Mycroft),
  /// or above such a byte.
  @inline(__always)
  private static func nearIndex(of byte: UInt8, in line: UnsafeRawBufferPointer, from start: Int) -> Int? {
    guard start &+ 16 <= line.count, let base = line.baseAddress else { return nil }
    func matches(at position: Int) -> UInt64 {
      let word =
        UInt64(littleEndian: (base + position).loadUnaligned(as: UInt64.self)) ^ UInt64(byte) &* 0x0101_0101_0101_0101
      return (word &- 0x0101_0101_0101_0101) & ~word & 0x8080_8080_8080_8080
    }
    let first = matches(at: start)
    if first != 0 { return start &+ first.trailingZeroBitCount &>> 3 }
    let second = matches(at: start &+ 8)
    return second == 0 ? nil : start &+ 8 &+ second.trailingZeroBitCount &>> 3
  }

  @inline(__always)
  private static func farIndex(of byte: UInt8, in line: UnsafeRawBufferPointer, from start: Int) -> Int? {
    guard let base = line.baseAddress else { return nil }
    return memchr(base + start, Int32(byte), line.count &- start).map { UnsafeRawPointer($0) - base }
  }

  @inline(__always)
  private static func matches(
    _ step: Step, _ ends: UnsafeBufferPointer<UInt8>, _ line: UnsafeRawBufferPointer, _ index: Int
  ) -> Bool {
    let count = Int(step.endCount)
    if index + count > line.count { return false }
    for offset in 1..<count where line[index + offset] != ends[Int(step.endAt) + offset] { return false }
    return true
  }

  /// Whether an odd number of backslashes stands before a position.
  private static func escapes(_ line: UnsafeRawBufferPointer, _ start: Int, _ index: Int) -> Bool {
    var before = index
    while before > start && line[before - 1] == UInt8(ascii: "\\") { before -= 1 }
    return (index - before) % 2 == 1
  }

  // MARK: Tables and JSON

  private func cutRow(_ line: UnsafeRawBufferPointer) -> Bool {
    guard splitter.split(line) == nil else { return false }
    let cells = splitter.cells
    if cells.count > steps.count && !cells[steps.count...].allSatisfy(\.isEmpty) { return false }
    scratch.reset(capacity: line.count + 2 * steps.count)
    for (column, step) in steps.enumerated() {
      // A row that ends before a number was cut off.
      if column >= cells.count && step.isWhole { return false }
      let cell = column < cells.count ? cells[column] : UnsafeRawBufferPointer(start: nil, count: 0)
      slices.slots[Int(step.slot)] =
        step.isNumber ? plainNumber(cell, column, isWhole: step.isWhole && !step.isScaled) : cell
    }
    return true
  }

  /// A cell without thousands separators, and with a decimal point.
  @inline(__always)
  private func plainNumber(_ cell: UnsafeRawBufferPointer, _ column: Int, isWhole: Bool) -> UnsafeRawBufferPointer {
    guard let other = cell.first(where: { $0 &- 0x30 > 9 && ($0 != 0x2E || isWhole || !marks.isPlain) }),
      other == 0x2E || other == 0x2C || other == 0x20 || other == 0x27 || other >= 0x80,
      case .plain(let text) = marks.read(String(decoding: cell, as: UTF8.self), column: column, isWhole: isWhole)
    else { return cell }
    return scratch.add { free in
      free.copyBytes(from: text.utf8)
      return text.utf8.count
    }
  }

  private func cutLabelled(_ line: UnsafeRawBufferPointer) -> Bool {
    guard let base = line.baseAddress, let names = texts.baseAddress else { return false }
    slices.clear()
    var start = 0
    while start < line.count {
      var end = Self.index(of: 0x09, in: line, from: start) ?? line.count
      let next = end + 1
      defer { start = next }
      while start < end && line[start] == 0x20 { start += 1 }
      while start < end && line[end - 1] == 0x20 { end -= 1 }
      if start == end { continue }
      guard let colon = Self.index(of: 0x3A, in: line, from: start), colon < end else { return false }
      let key = keys.first {
        $0.nameCount == colon - start && memcmp(base + start, names + Int($0.nameAt), colon - start) == 0
      }
      guard let key else { continue }
      let quotes = end - colon > 2 && line[colon + 1] == 0x22 && line[end - 1] == 0x22 ? 1 : 0
      slices.slots[Int(key.slot)] = UnsafeRawBufferPointer(rebasing: line[(colon + 1 + quotes)..<(end - quotes)])
    }
    return true
  }

  private func cutObject(_ object: UnsafeRawBufferPointer, parent: Int32) -> Bool {
    var scanner = ObjectScanner(object)
    while let member = scanner.next() {
      for (index, key) in keys.enumerated() where key.nameCount == member.key.count && key.parent == parent {
        guard member.isObject == (key.slot < 0), let name = member.key.baseAddress, let base = texts.baseAddress,
          memcmp(name, base + Int(key.nameAt), member.key.count) == 0
        else { continue }
        if member.isObject {
          _ = cutObject(member.value, parent: Int32(index))
        } else {
          slices.slots[Int(key.slot)] =
            member.hasEscapes ? scratch.add { ObjectScanner.unescape(member.value, into: $0) } : member.value
        }
        break
      }
    }
    return scanner.isWhole
  }
}

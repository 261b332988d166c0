package import TextFormats

/// Times as logs write them, in microseconds since 1970.
///
/// Seconds since 1970 or parts of them (`1797015901.137`), and every date that `DateText` reads.
package struct LogTime {
  /// The last text and its value: many lines share a second.
  private var lastText: (UInt64, UInt64, UInt64, UInt64) = (0, 0, 0, 0)
  private var lastValue: Int64?
  /// The last date that could not be read for lack of the order of day and month.
  var ambiguousDate: String?

  /// The end of the year 9999.
  private static let latest: Int64 = 253_402_300_800_000_000

  package init() {}

  /// Reads a time; nil if it is none.
  @inline(__always)
  package mutating func read(_ text: UnsafeRawBufferPointer, order: DateOrder? = nil) -> Int64? {
    if text.count < 10 { return nil }
    if text[2] &- 0x30 <= 9 && text[4] &- 0x30 <= 9, let value = secondsAndThousandths(text) {
      return value < Self.latest ? value : nil
    }
    guard text.count == 26, order == nil else { return written(text, order) }
    let words = (
      text.loadUnaligned(as: UInt64.self), text.loadUnaligned(fromByteOffset: 8, as: UInt64.self),
      text.loadUnaligned(fromByteOffset: 16, as: UInt64.self), text.loadUnaligned(fromByteOffset: 18, as: UInt64.self)
    )
    if words != lastText || lastValue == nil { (lastText, lastValue) = (words, written(text, order)) }
    return lastValue
  }

  private mutating func written(_ text: UnsafeRawBufferPointer, _ order: DateOrder?) -> Int64? {
    let hasBrackets = text.first == UInt8(ascii: "[") && text.last == UInt8(ascii: "]")
    switch DateText.read(
      hasBrackets ? UnsafeRawBufferPointer(rebasing: text.dropFirst().dropLast()) : text, order: order)
    {
    case .time(let value): return value
    case .ambiguous: ambiguousDate = String(decoding: text, as: UTF8.self)
    case .invalid: break
    }
    return nil
  }

  /// Whether a date is written with day and month as numbers before the year.
  package static func dependsOnOrder(_ date: String) -> Bool {
    let parts = date.utf8.prefix(6).split { $0 == UInt8(ascii: "/") || $0 == UInt8(ascii: "-") }
    return parts.count >= 2 && parts.prefix(2).allSatisfy { $0.count <= 2 && $0.allSatisfy { $0 &- 0x30 <= 9 } }
  }

  /// Whether a time is a date and a time of day to which a zone could be added.
  package static func lacksZone(_ time: String) -> Bool {
    let bare = time.filter { $0 != "[" && $0 != "]" }
    let isCompact = bare.utf8.count == 14 && bare.hasPrefix("20") && bare.allSatisfy(\.isNumber)
    // Only a time without a zone changes with the zone that is appended.
    let reading = bare.withBytes { DateText.read($0, order: .dayFirst) }
    let order: DateOrder = reading == .invalid ? .monthFirst : .dayFirst
    let zoned = [" UTC", " UTC+1"].map { zone in (bare + zone).withBytes { DateText.read($0, order: order) } }
    return isCompact || bare.withBytes { serialDate($0) != nil } || zoned[0] != zoned[1]
  }

  /// Whether a text is a time in some order of day and month.
  static func isTime(_ text: UnsafeRawBufferPointer) -> Bool {
    var time = LogTime()
    return time.read(text) != nil || time.ambiguousDate != nil || text.count >= 10 && serialDate(text) != nil
  }

  /// Whether a text is a time between 2000 and 2100, with a time of day.
  package static func isRecent(_ text: UnsafeRawBufferPointer) -> Bool {
    var time = LogTime()
    guard let value = time.read(text) else { return time.ambiguousDate != nil && text.contains(0x3A) }
    return (946_684_800_000_000...4_102_444_800_000_000).contains(value)
      && (text.contains(0x3A) || number(text) != nil || text.contains(0x54))
  }

  /// Days since 30 December 1899 between 2000 and 2100, as a spreadsheet stores a time.
  package static func serialDate(_ text: UnsafeRawBufferPointer) -> Int64? {
    guard text.count == 5 || text.count > 5 && text[5] == UInt8(ascii: "."),
      let days = Double(String(decoding: text, as: UTF8.self)),
      (36526..<73051).contains(days)
    else { return nil }
    return Int64(((days - 25569) * 86_400_000).rounded()) * 1000
  }

  /// The last ten digits that were read as seconds, and their value in microseconds.
  private var lastSecond: (UInt64, UInt16, value: Int64) = (0, 0, 0)

  /// `1797015901.137`, as nginx writes `$msec`: many lines share the seconds.
  @inline(__always)
  private mutating func secondsAndThousandths(_ text: UnsafeRawBufferPointer) -> Int64? {
    guard text.count == 14, text[10] == UInt8(ascii: ".") else { return LogTime.number(text) }
    let (eight, two) = (
      text.loadUnaligned(as: UInt64.self), text.loadUnaligned(fromByteOffset: 8, as: UInt16.self)
    )
    if eight != lastSecond.0 || two != lastSecond.1 {
      guard let seconds = DecimalText.whole(UnsafeRawBufferPointer(rebasing: text[..<10])) else { return nil }
      lastSecond = (eight, two, seconds * 1_000_000)
    }
    let digits = (Int64(text[11]) - 0x30, Int64(text[12]) - 0x30, Int64(text[13]) - 0x30)
    guard 0...9 ~= digits.0, 0...9 ~= digits.1, 0...9 ~= digits.2 else { return nil }
    return lastSecond.value + digits.0 * 100_000 + digits.1 * 10_000 + digits.2 * 1000
  }

  /// Day and time of day from fields of their own.
  mutating func read(day: UnsafeRawBufferPointer, clock: UnsafeRawBufferPointer, order: DateOrder?) -> Int64? {
    // Many lines share a second.
    let isShort = day.count == 10 && clock.count == 8 && order == nil
    var words = lastText
    if isShort {
      words = (
        day.loadUnaligned(as: UInt64.self), day.loadUnaligned(fromByteOffset: 2, as: UInt64.self),
        clock.loadUnaligned(as: UInt64.self), 0
      )
      if words == lastText, let lastValue { return lastValue }
    }
    guard let day = written(day, order), let clock = DateText.readTimeOfDay(clock) else { return nil }
    if isShort { (lastText, lastValue) = (words, day + clock) }
    return day + clock
  }

  /// Seconds, or by their digits before the point milliseconds (13), microseconds (16) or nanoseconds (19).
  private static func number(_ text: UnsafeRawBufferPointer) -> Int64? {
    let whole = text.firstIndex(of: UInt8(ascii: ".")) ?? text.count
    if whole == 14, text[0] == UInt8(ascii: "2"), text[1] == UInt8(ascii: "0") { return compactDate(text) }
    if whole == 16 || whole == 19 {
      // The first 16 digits are microseconds in either case.
      guard text[16...].allSatisfy({ 0x30...0x39 ~= $0 || $0 == UInt8(ascii: ".") }) else { return nil }
      return DecimalText.whole(UnsafeRawBufferPointer(rebasing: text[..<16]))
    }
    return DecimalText.millionths(text).map { whole >= 13 ? $0 / 1000 : $0 }
  }

  /// `20261114200023`.
  private static func compactDate(_ text: UnsafeRawBufferPointer) -> Int64? {
    var iso = Array(text)
    for (index, separator) in zip([12, 10, 8, 6, 4], "::T--".utf8) { iso.insert(separator, at: index) }
    guard case .time(let value) = iso.withUnsafeBytes({ DateText.read($0) }) else { return nil }
    return value
  }
}

/// Durations as logs write them.
package enum LogDuration {
  package static func perSecond(_ unit: FieldRole) -> Double {
    unit == .seconds ? 1 : unit == .milliseconds ? 1e3 : unit == .microseconds ? 1e6 : 1e9
  }

  /// A duration in a unit, or with its own: `0.25`, `2.5e-1`, `250ms`; nil if it is none or longer than 100 days.
  @inline(__always)
  package static func microseconds(_ text: UnsafeRawBufferPointer, unit: FieldRole) -> Int64? {
    guard let millionths = DecimalText.millionths(text) else { return text.isEmpty ? nil : spelledOut(text, unit) }
    let value =
      switch unit {
      case .seconds: millionths
      case .milliseconds: millionths / 1000
      case .microseconds: millionths / 1_000_000
      default: millionths / 1_000_000_000
      }
    return value < 8_640_000_000_000 ? value : nil
  }

  @inline(never)
  private static func spelledOut(_ bytes: UnsafeRawBufferPointer, _ assumed: FieldRole) -> Int64? {
    let text = String(decoding: bytes.prefix(40), as: UTF8.self)
    let plain = text.contains("x") ? nil : Double(text.filter { $0 != " " }).map { $0 * 1e6 / perSecond(assumed) }
    guard let value = (plain ?? StatedUnit.seconds.amount(in: text).map { $0 * 1e6 })?.rounded() else { return nil }
    return (0..<8.64e12).contains(value) ? Int64(value) : nil
  }
}

/// Numbers as logs write them.
package enum DecimalText {
  /// A whole number that is not negative; nil if it is none or beyond 2^60.
  @inline(__always)
  static func whole(_ text: UnsafeRawBufferPointer) -> Int64? {
    if text.isEmpty || text.count > 18 { return nil }
    var value: Int64 = 0
    for byte in text {
      let digit = byte &- 0x30
      if digit > 9 { return nil }
      value = value &* 10 &+ Int64(digit)
    }
    return value
  }

  /// A count that may also be written `1200.0`, `1.2e3` or `+1200`; nil if it is none or beyond 2^48.
  @inline(__always)
  package static func count(_ text: UnsafeRawBufferPointer) -> Int64? {
    guard let value = whole(text) ?? (text.isEmpty ? nil : spelledOut(text)), value >= 0, value <= 1 << 48 else {
      return nil
    }
    return value
  }

  /// A size in bytes, which is rounded where it has a fraction; it may have a unit of its own, as in `1.5 MiB`.
  ///
  /// - Parameter unit: the bytes of the unit that the field's name states.
  @inline(__always)
  static func size(_ text: UnsafeRawBufferPointer, unit: Double) -> Int64? {
    (unit == 1 ? count(text) : nil) ?? (text.isEmpty ? nil : rounded(text, unit: unit))
  }

  /// Less than a byte is more likely a duration in the wrong place.
  @inline(never)
  private static func rounded(_ bytes: UnsafeRawBufferPointer, unit: Double) -> Int64? {
    let text = String(decoding: bytes.prefix(40), as: UTF8.self)
    return (Double(text).map { $0 * unit } ?? StatedUnit.bytes.amount(in: text)).flatMap {
      $0 == 0 || (1...0x1p48).contains($0) ? Int64($0.rounded()) : nil
    }
  }

  @inline(never)
  private static func spelledOut(_ text: UnsafeRawBufferPointer) -> Int64? {
    Double(String(decoding: text.prefix(40), as: UTF8.self)).flatMap { Int64(exactly: $0) }
  }

  /// A number in millionths; digits beyond the sixth after the point are dropped.
  @inline(__always)
  static func millionths(_ text: UnsafeRawBufferPointer) -> Int64? {
    var value: Int64 = 0
    var places = -1
    if text.isEmpty || text.count > 20 { return nil }
    for byte in text {
      let digit = byte &- 0x30
      if digit <= 9 {
        if places >= 6 { continue }
        if value > 900_000_000_000_000_000 { return nil }
        value = value &* 10 &+ Int64(digit)
        if places >= 0 { places += 1 }
      } else if byte == UInt8(ascii: ".") && places < 0 {
        places = 0
      } else {
        return nil
      }
    }
    for _ in max(places, 0)..<6 {
      let (product, overflow) = value.multipliedReportingOverflow(by: 10)
      if overflow { return nil }
      value = product
    }
    return value
  }
}

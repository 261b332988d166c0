/// Moments as logs write them, in microseconds since 1970.
///
/// Seconds since 1970 or parts of them (`1797015901.137`), `11/Dec/2026:20:05:01 +0100`, and ISO 8601 with `T` or a blank.
/// A time without zone counts as UTC.
struct LogTime {
  /// The last text and its value: many lines share a second.
  private var lastText: (UInt64, UInt64, UInt64, UInt64) = (0, 0, 0, 0)
  private var lastValue: Int64 = 0

  /// Reads a moment; nil if it is none.
  @inline(__always)
  mutating func read(_ text: UnsafeRawBufferPointer) -> Int64? {
    if text.count < 10 { return nil }
    if text[2] != UInt8(ascii: "/") && text[4] != UInt8(ascii: "-") { return secondsAndThousandths(text) }
    if text.count == 26 {
      let words = (
        text.loadUnaligned(as: UInt64.self), text.loadUnaligned(fromByteOffset: 8, as: UInt64.self),
        text.loadUnaligned(fromByteOffset: 16, as: UInt64.self), text.loadUnaligned(fromByteOffset: 18, as: UInt64.self)
      )
      if words == lastText { return lastValue }
      guard let value = LogTime.written(text) else { return nil }
      lastText = words
      lastValue = value
      return value
    }
    return LogTime.written(text)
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
  static func read(day: UnsafeRawBufferPointer, clock: UnsafeRawBufferPointer) -> Int64? {
    guard let day = date(day, 0), let clock = self.clock(clock, 0) else { return nil }
    return day + clock.value
  }

  /// Seconds, or by their digits before the point milliseconds (13), microseconds (16) or nanoseconds (19).
  private static func number(_ text: UnsafeRawBufferPointer) -> Int64? {
    let whole = text.firstIndex(of: UInt8(ascii: ".")) ?? text.count
    if whole == 16 || whole == 19 {
      // The first 16 digits are microseconds in either case.
      guard text[16...].allSatisfy({ 0x30...0x39 ~= $0 || $0 == UInt8(ascii: ".") }) else { return nil }
      return DecimalText.whole(UnsafeRawBufferPointer(rebasing: text[..<16]))
    }
    return DecimalText.millionths(text).map { whole >= 13 ? $0 / 1000 : $0 }
  }

  private static let months = [
    "jan", "feb", "mar", "apr", "may", "jun", "jul", "aug", "sep", "oct", "nov", "dec",
  ].map { Array($0.utf8) }

  private static func written(_ text: UnsafeRawBufferPointer) -> Int64? {
    var day: Int64?
    var next = 11
    if text[2] == UInt8(ascii: "/") {
      if text.count < 20 { return nil }
      let name = (3..<6).map { text[$0] | 0x20 }
      guard let month = months.firstIndex(of: name), let number = digits(text, 0, 2), let year = digits(text, 7, 4)
      else { return nil }
      day = days(year, month + 1, number)
      next = 12
    } else {
      day = date(text, 0).map { $0 / 86_400_000_000 }
    }
    guard let day, let clock = clock(text, next) else { return nil }
    var value = day * 86_400_000_000 + clock.value
    var rest = next + clock.length
    while rest < text.count && text[rest] == 0x20 { rest += 1 }
    if rest < text.count, text[rest] == UInt8(ascii: "+") || text[rest] == UInt8(ascii: "-") {
      let minutesAt = text.count > rest + 3 && text[rest + 3] == UInt8(ascii: ":") ? rest + 4 : rest + 3
      guard let hours = digits(text, rest + 1, 2), let minutes = digits(text, minutesAt, 2) else { return nil }
      let offset = Int64(hours * 60 + minutes) * 60_000_000
      value += text[rest] == UInt8(ascii: "+") ? -offset : offset
    }
    return value
  }

  private static func digits(_ text: UnsafeRawBufferPointer, _ start: Int, _ count: Int) -> Int? {
    if start < 0 || start + count > text.count { return nil }
    var value = 0
    for index in start..<(start + count) {
      let digit = text[index] &- 0x30
      if digit > 9 { return nil }
      value = value * 10 + Int(digit)
    }
    return value
  }

  private static func date(_ text: UnsafeRawBufferPointer, _ start: Int) -> Int64? {
    guard let year = digits(text, start, 4), let month = digits(text, start + 5, 2),
      let day = digits(text, start + 8, 2),
      (1...12).contains(month)
    else { return nil }
    return days(year, month, day) * 86_400_000_000
  }

  private static func clock(_ text: UnsafeRawBufferPointer, _ start: Int) -> (value: Int64, length: Int)? {
    guard let hour = digits(text, start, 2), let minute = digits(text, start + 3, 2),
      let second = digits(text, start + 6, 2), hour < 24, minute < 60, second < 61
    else { return nil }
    var value = Int64(hour * 3600 + minute * 60 + second) * 1_000_000
    var end = start + 8
    if end < text.count && text[end] == UInt8(ascii: ".") {
      end += 1
      var unit: Int64 = 100_000
      while end < text.count, text[end] &- 0x30 <= 9 {
        value += Int64(text[end] &- 0x30) * unit
        unit /= 10
        end += 1
      }
    }
    return (value, end - start)
  }

  /// Days since 1970 of a Gregorian date (Hinnant: chrono-compatible low-level date algorithms).
  private static func days(_ year: Int, _ month: Int, _ day: Int) -> Int64 {
    let shifted = month <= 2 ? year - 1 : year
    let era = shifted / 400
    let yearOfEra = shifted - era * 400
    let dayOfYear = (153 * (month + (month > 2 ? -3 : 9)) + 2) / 5 + day - 1
    return Int64(era * 146_097 + yearOfEra * 365 + yearOfEra / 4 - yearOfEra / 100 + dayOfYear - 719_468)
  }
}

/// Numbers as logs write them.
enum DecimalText {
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

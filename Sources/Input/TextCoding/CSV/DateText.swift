// Dates and times as logs and spreadsheets write them.

internal import Glibc

/// Which comes first in a date like `01/02/2026`.
package enum DateOrder: Sendable {
  case dayFirst
  case monthFirst

  /// The only order in which a text is a date; `nil` if both fit or neither does.
  package init?(shownBy text: UnsafeRawBufferPointer) {
    let (day, month) = (DateText.read(text, order: .dayFirst), DateText.read(text, order: .monthFirst))
    if (day == .invalid) == (month == .invalid) { return nil }
    self = day == .invalid ? .monthFirst : .dayFirst
  }
}

/// Parses dates with an optional time of day and zone.
///
/// Dates are `2026-12-11`, `2026/12/11`, `20261211T`, `11/Dec/2026`, `11 December 2026`, `Dec 11, 2026`, `11.12.2026`,
/// `11/12/2026` and `12/11/26`, optionally after a weekday. A time without a zone is UTC.
package struct DateText {
  /// What a text means.
  package enum Reading: Equatable, Sendable {
    /// Microseconds since 1970.
    case time(Int64)
    /// Day and month could be either way round.
    case ambiguous
    case invalid
  }

  private let text: UnsafeRawBufferPointer
  private var position = 0

  /// Reads a date.
  package static func read(_ text: UnsafeRawBufferPointer, order: DateOrder? = nil) -> Reading {
    var parser = DateText(text: text)
    let date = parser.date(order)
    guard case .time(let day) = date else { return date }
    if parser.position == text.count { return date }
    guard parser.skip("T") || parser.skip(":") || parser.skip("_") || parser.skipSeparators(),
      let time = parser.timeOfDay()
    else { return .invalid }
    return .time(day + time)
  }

  /// Reads a time of day with an optional zone, as microseconds after midnight UTC.
  package static func readTimeOfDay(_ text: UnsafeRawBufferPointer) -> Int64? {
    var parser = DateText(text: text)
    return parser.timeOfDay()
  }

  /// The error for a date that is `ambiguous`.
  package static func ambiguity(_ text: String, at place: InputPlace, option: String? = nil) -> InputError {
    InputError(
      place, "the date '\(text.shortened(to: 40))' is ambiguous: day and month could be either way round",
      suggestion: "write dates like 2026-01-31" + (option.map { ", or give the order with \($0)" } ?? ""))
  }

  /// A time as `2026-12-11T19:05:01.250Z`.
  package static func isoText(microseconds: Int64) -> String {
    let length: Int64 = 86_400_000_000
    let rest = (microseconds % length + length) % length
    // At noon, leap seconds that the system may count cannot change the date.
    var noon = time_t(microseconds / length - (microseconds % length < 0 ? 1 : 0)) * 86_400 + 43_200
    var date = tm()
    gmtime_r(&noon, &date)
    func digits(_ value: some BinaryInteger, _ count: Int = 2) -> String { String("000\(value)".suffix(count)) }
    return "\(date.tm_year + 1900)-\(digits(date.tm_mon + 1))-\(digits(date.tm_mday))T\(digits(rest / 3_600_000_000)):"
      + "\(digits(rest / 60_000_000 % 60)):\(digits(rest / 1_000_000 % 60)).\(digits(rest / 1000 % 1000, 3))Z"
  }

  // MARK: Dates

  private mutating func date(_ order: DateOrder?) -> Reading {
    var name = word()
    if name != 0 && Self.weekdays.contains(name) {
      _ = skipSeparators()
      name = word()
    }
    if name != 0 {
      guard let month = Self.months.firstIndex(of: name), skipSeparators(), let day = number(), skipSeparators(),
        let year = year()
      else { return .invalid }
      return Self.day(year, month + 1, day.value)
    }
    guard let first = number() else { return .invalid }
    if first.digits == 8 && next == UInt8(ascii: "T") {
      return Self.day(first.value / 10000, first.value / 100 % 100, first.value % 100)
    }
    let separator = next
    guard skip("-") || skip("/") || skip(".") || skip(" ") else { return .invalid }
    _ = skip(" ")
    if let month = monthName() {
      guard skip("-") || skip("/") || skipSeparators(), let year = year() else { return .invalid }
      return Self.day(year, month, first.value)
    }
    guard separator != 0x20, let second = number(), next == separator else { return .invalid }
    position += 1
    if first.digits == 4 { return number().map { Self.day(first.value, second.value, $0.value) } ?? .invalid }
    guard let year = year() else { return .invalid }
    let (dayFirst, monthFirst) = (Self.day(year, second.value, first.value), Self.day(year, first.value, second.value))
    // Dates with points have the day first wherever they are used.
    switch order ?? (separator == UInt8(ascii: ".") ? .dayFirst : nil) {
    case .dayFirst: return dayFirst
    case .monthFirst: return monthFirst
    case nil:
      return dayFirst == .invalid || dayFirst == monthFirst
        ? monthFirst : monthFirst == .invalid ? dayFirst : .ambiguous
    }
  }

  private mutating func monthName() -> Int? {
    let name = word()
    return name == 0 ? nil : Self.months.firstIndex(of: name).map { $0 + 1 } ?? 0
  }

  private mutating func year() -> Int? {
    guard let year = number(), year.digits == 2 || year.digits == 4 else { return nil }
    return year.digits == 4 ? year.value : year.value + (year.value < 69 ? 2000 : 1900)
  }

  private static func day(_ year: Int, _ month: Int, _ day: Int) -> Reading {
    guard (1...12).contains(month), day >= 1 else { return .invalid }
    func start(_ month: Int) -> Int { monthStarts.indices.contains(month) ? monthStarts[month] : firstDay(month) }
    let months = 12 * (year - 1970) + month - 1
    let number = start(months) + day - 1
    return number < start(months + 1) ? .time(Int64(number) * 86_400_000_000) : .invalid
  }

  /// Days since 1970 at the start of a month, which counts from January 1970.
  private static func firstDay(_ month: Int) -> Int {
    var date = tm()
    (date.tm_year, date.tm_mon, date.tm_mday) = (70, Int32(month), 1)
    return timegm(&date) / 86_400
  }

  /// `firstDay` of a hundred years, because `timegm` is too slow for every line of a log.
  private static let monthStarts = (0..<1200).map(firstDay)

  // MARK: Times of day

  private mutating func timeOfDay() -> Int64? {
    guard let first = number() else { return nil }
    var (hour, minute, second) = (first.value / 10000, first.value / 100 % 100, first.value % 100)
    if first.digits != 6 {
      guard first.digits <= 2, skip(":"), let minutes = number(), minutes.digits == 2 else { return nil }
      (hour, minute, second) = (first.value, minutes.value, skip(":") ? number()?.value ?? 99 : 0)
    }
    var fraction: Int64 = 0
    if skip(".") || skip(",") {
      var unit: Int64 = 100_000
      while next.isDigit {
        fraction += Int64(next - 0x30) * unit
        unit /= 10
        position += 1
      }
    }
    _ = skipSeparators()
    var name = word()
    if name == Self.key("am") || name == Self.key("pm") {
      guard hour <= 12 else { return nil }
      hour = hour % 12 + (name == Self.key("pm") ? 12 : 0)
      _ = skipSeparators()
      name = word()
    }
    guard hour < 24, minute < 60, second < 61, let offset = zoneMinutes(name) else { return nil }
    return Int64(hour * 3600 + (minute - offset) * 60 + second) * 1_000_000 + fraction
  }

  /// The offset from UTC that the rest of the text states.
  private mutating func zoneMinutes(_ name: UInt32) -> Int? {
    guard let hours = name == 0 ? 0 : Self.zones.first(where: { $0.name == name })?.hours else { return nil }
    if position == text.count { return hours * 60 }
    let sign = skip("+") ? 1 : skip("-") ? -1 : 0
    guard sign != 0, let first = number(), first.digits <= 4 else { return nil }
    var minutes = first.digits > 2 ? first.value / 100 * 60 + first.value % 100 : first.value * 60
    if skip(":") { minutes += number()?.value ?? 0 }
    // The name of the zone may follow its offset.
    return minutes < 24 * 60 && (position == text.count || next == 0x20 || next == 0x5B) ? sign * minutes : nil
  }

  // MARK: Tokens

  private var next: UInt8 { position < text.count ? text[position] : 0 }

  private mutating func skip(_ character: Unicode.Scalar) -> Bool {
    guard UInt32(next) == character.value else { return false }
    position += 1
    return true
  }

  /// Skips blanks, commas, the `@` of Kibana and the narrow no-break space that stands before AM and PM.
  private mutating func skipSeparators() -> Bool {
    let start = position
    while next == 0x20 || next == 0x2C || next == 0x40 || next >= 0x80 { position += 1 }
    return position > start
  }

  private mutating func number() -> (value: Int, digits: Int)? {
    var (value, digits) = (0, 0)
    while next.isDigit && digits < 9 {
      value = value &* 10 &+ Int(next &- 0x30)
      digits += 1
      position += 1
    }
    return digits == 0 ? nil : (value, digits)
  }

  /// The first three letters of the next word in lower case, as `key` packs them; 0 where no word stands.
  ///
  /// `CEST` and `CET` differ in these, as do all months and weekdays.
  private mutating func word() -> UInt32 {
    var (key, letters) = (UInt32(0), 0)
    while next.isLetter {
      if letters < 3 { key = key << 8 | UInt32(next | 0x20) }
      letters += 1
      position += 1
    }
    return key
  }

  private static func key(_ word: StaticString) -> UInt32 {
    word.withUTF8Buffer { $0.reduce(0) { $0 << 8 | UInt32($1) } }
  }

  private static let months = ["jan", "feb", "mar", "apr", "may", "jun", "jul", "aug", "sep", "oct", "nov", "dec"]
    .map(key)
  private static let weekdays = ["mon", "tue", "wed", "thu", "fri", "sat", "sun"].map(key)
  /// UTC, the zones of RFC 5322 and those of central Europe.
  private static let zones: [(name: UInt32, hours: Int)] = [
    (key("z"), 0), (key("utc"), 0), (key("gmt"), 0), (key("cet"), 1), (key("ces"), 2), (key("est"), -5),
    (key("edt"), -4), (key("cst"), -6), (key("cdt"), -5), (key("mst"), -7), (key("mdt"), -6), (key("pst"), -8),
    (key("pdt"), -7),
  ]
}

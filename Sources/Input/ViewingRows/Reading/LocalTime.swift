import Glibc

/// The time zone in which a fitted scenario gives its times of day.
package struct LocalTime: Sendable {
  package let name: String
  /// `nil` for a zone of the tz database.
  private let fixedSeconds: Int64?

  package static let utc = LocalTime(name: "UTC", fixedSeconds: 0)

  package init(name: String, fixedSeconds: Int64?) { (self.name, self.fixedSeconds) = (name, fixedSeconds) }

  /// The seconds by which the local time is ahead of UTC.
  package func offset(atUnixSeconds time: Int64) -> Int64 { fixedSeconds ?? offset(at: time) }

  package var isFixed: Bool { fixedSeconds != nil }

  /// The same for many times; it remembers each half hour, because the C library is slow.
  package func offsets() -> (Double) -> Double {
    if let fixedSeconds { return { _ in Double(fixedSeconds) } }
    var known: [Int64: Double] = [:]
    return { time in
      let slot = Int64(time / 1_800)
      if known[slot] == nil { known[slot] = Double(offset(at: slot * 1_800)) }
      return known[slot] ?? 0
    }
  }

  private func offset(at time: Int64) -> Int64 {
    let earlier = getenv("TZ").map { String(cString: $0) }
    defer {
      if let earlier { setenv("TZ", earlier, 1) } else { unsetenv("TZ") }
      tzset()
    }
    setenv("TZ", ":/usr/share/zoneinfo/\(name)", 1)
    tzset()
    var (time, local) = (time_t(time), tm())
    localtime_r(&time, &local)
    return Int64(local.tm_gmtoff)
  }
}

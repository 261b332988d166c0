import Glibc

extension LocalTime {
  /// Reads `UTC`, an offset such as `+02:00` or `-5`, or a name such as `Europe/Berlin`; `nil` for anything else.
  package init?(_ text: String) {
    if ["UTC", "Z"].contains(text.uppercased()) {
      self = .utc
    } else if let match = text.wholeMatch(of: /(?:UTC)?([+-])([0-9]{1,2})(?::?([0-5][0-9]))?/) {
      let hours: Int64 = Int64(match.2) ?? 0
      let minutes: Int64 = match.3.flatMap { Int64($0) } ?? 0
      let seconds = hours * 3_600 + minutes * 60
      guard seconds <= 14 * 3_600 else { return nil }
      self.init(name: "UTC\(text.trimmingPrefix("UTC"))", fixedSeconds: match.1 == "-" ? -seconds : seconds)
    } else {
      // The C library takes an unknown name for UTC without a word.
      guard text.wholeMatch(of: /[A-Za-z][A-Za-z0-9_+-]*(\/[A-Za-z0-9_+-]+)*/) != nil,
        let file = fopen("/usr/share/zoneinfo/\(text)", "r")
      else { return nil }
      defer { fclose(file) }
      guard fgetc(file) == Int32(UInt8(ascii: "T")) else { return nil }
      self.init(name: text, fixedSeconds: nil)
    }
  }
}

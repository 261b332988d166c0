/// What syslog and container runtimes put before the message of a line.
package enum LinePrefix: String, Sendable {
  /// RFC 3164, RFC 5424, the files of rsyslog and the journal, and Fastly's `classic` lines.
  case syslog = "a syslog header"
  /// `/var/log/pods`: time, stream and a flag.
  case kubernetes = "a Kubernetes (CRI) prefix"
  /// `web-1  | ` of Docker Compose, `[pod/name/container] ` of kubectl.
  case container = "a container name"
  /// `docker logs --timestamps`.
  case timestamp = "a time stamp"

  /// The prefix of a line and where its message begins.
  static func find(in line: UnsafeRawBufferPointer) -> (prefix: LinePrefix, end: Int)? {
    var words = Words(line: line)
    var first = words.next()
    // RFC 6587 puts the length of the message in front.
    if first.allSatisfy(isDigit), line[words.position...].first == UInt8(ascii: "<") { first = words.next() }
    if first.starts(with: "[pod/".utf8) { return (.container, words.position) }
    var hasPriority = false
    if first.first == UInt8(ascii: "<"), let close = first.prefix(5).firstIndex(of: UInt8(ascii: ">")) {
      (first, hasPriority) = (first[(close + 1)...], true)
      if first.elementsEqual("1".utf8) { return words.passStructuredHeader() ? (.syslog, words.position) : nil }
    }
    let afterFirst = words.position
    let isISO = first.count >= 19 && first[first.startIndex + 4] == 0x2D && first[first.startIndex + 10] == 0x54
    if !isISO {
      let second = words.next()
      if second.elementsEqual("|".utf8) && first.first.map(isDigit) == false { return (.container, words.position) }
      // `Dec 11 20:05:01`
      guard first.count == 3, (1...2).contains(second.count), second.allSatisfy(isDigit),
        words.next().count(where: { $0 == 0x3A }) == 2
      else { return hasPriority ? (.syslog, first.startIndex) : nil }
    }
    let (one, afterOne, two) = (words.next(), words.position, words.next())
    if (one.elementsEqual("stdout".utf8) || one.elementsEqual("stderr".utf8)) && two.count == 1 {
      return (.kubernetes, words.position)
    }
    // The tag ends in a colon; the host before it may be missing.
    func isTag(_ word: Slice<UnsafeRawBufferPointer>) -> Bool { word.last == 0x3A && word.dropLast().last != 0x3A }
    if isTag(one) { return (.syslog, afterOne) }
    if isTag(two) { return (.syslog, words.position) }
    return isISO ? (.timestamp, afterFirst) : nil
  }

  private static func isDigit(_ byte: UInt8) -> Bool { byte &- 0x30 <= 9 }

  private struct Words {
    let line: UnsafeRawBufferPointer
    var position = 0

    /// The next word; the blanks behind it are passed.
    mutating func next() -> Slice<UnsafeRawBufferPointer> {
      let word = line[position...].prefix { $0 != 0x20 }
      position = word.endIndex
      while position < line.count && line[position] == 0x20 { position += 1 }
      return word
    }

    /// Passes time, host, application, process, message id and structured data of RFC 5424.
    mutating func passStructuredHeader() -> Bool {
      for _ in 0..<5 { _ = next() }
      if line[position...].first != UInt8(ascii: "[") { return next().count == 1 }
      while position < line.count {
        let word = next()
        if word.last == UInt8(ascii: "]") && word.dropLast().last != UInt8(ascii: "\\") { return true }
      }
      return false
    }
  }
}

internal import TextFormats

/// The lines that a plug-in reads and writes.
enum PluginWire {
  enum Outcome { case hit, skip, store }

  /// A word, and seven numbers of 20 characters at most.
  private static let longestEvent = 8 + 7 * 21

  static func batch(_ events: [PluginCache.Event], clock: inout ElapsedClock) -> [UInt8] {
    let header = Array("batch \(events.count)\n".utf8)
    return [UInt8](unsafeUninitializedCapacity: header.count + events.count * longestEvent) { text, count in
      count = text.initialize(fromContentsOf: header)
      func append(_ number: UInt64, isNegative: Bool = false) {
        text[count] = UInt8(ascii: " ")
        text[count + 1] = UInt8(ascii: "-")
        count += isNegative ? 2 : 1
        var (rest, first) = (number, count)
        repeat {
          text[count] = UInt8(ascii: "0") &+ UInt8(truncatingIfNeeded: rest % 10)
          (rest, count) = (rest / 10, count + 1)
        } while rest > 0
        var last = count - 1
        while first < last {
          text.swapAt(first, last)
          (first, last) = (first + 1, last - 1)
        }
      }
      func append(signed number: Int32) { append(UInt64(number.magnitude), isNegative: number < 0) }
      for event in events {
        let (request, word): (_, StaticString) = (event.request, event.isSession ? "session" : "request")
        for index in 0..<word.utf8CodeUnitCount { text[count + index] = word.utf8Start[index] }
        count += word.utf8CodeUnitCount
        append(request.key)
        append(UInt64(request.bytes))
        append(UInt64(clock.advance(to: request.time)))
        append(signed: request.video.title)
        append(signed: request.video.rendition)
        append(signed: request.video.segment)
        append(signed: request.video.segments)
        text[count] = UInt8(ascii: "\n")
        count += 1
      }
    }
  }

  /// Reads the first line of a text, and appends the objects that it names.
  static func takeAnswer(from text: inout ArraySlice<UInt8>, victims: inout [UInt64]) throws(PolicyFailure) -> Outcome {
    let (outcome, length) = text.withUnsafeBytes { bytes -> (Outcome?, Int) in
      let end = bytes.firstIndex(of: UInt8(ascii: "\n")) ?? bytes.count
      var position = 0
      func nextWord() -> UnsafeRawBufferPointer {
        while position < end, bytes[position] <= UInt8(ascii: " ") { position += 1 }
        let start = position
        while position < end, bytes[position] > UInt8(ascii: " ") { position += 1 }
        return UnsafeRawBufferPointer(rebasing: bytes[start..<position])
      }
      let first = nextWord()
      func isFirst(_ word: StaticString) -> Bool { word.withUTF8Buffer { $0.elementsEqual(first) } }
      while case let word = nextWord(), !word.isEmpty {
        guard let victim = DecimalDigits.unsigned(word) else { return (nil, end) }
        victims.append(victim)
      }
      return (isFirst("hit") ? .hit : isFirst("store") ? .store : isFirst("skip") ? .skip : nil, end)
    }
    guard let outcome else { throw failure(text, expected: "hit, skip or store") }
    text = text.dropFirst(length + 1)
    return outcome
  }

  /// The failure that the first line of a text reports, or is.
  static func failure(_ text: ArraySlice<UInt8>, expected: String) -> PolicyFailure {
    let bytes = text.prefix(1_000).prefix { $0 != UInt8(ascii: "\n") }.map { $0 < 32 || $0 == 127 ? 32 : $0 }
    let line = String(decoding: bytes, as: UTF8.self)
    if line.hasPrefix("error") { return PolicyFailure("failed: \(line.dropFirst("error ".count))") }
    return PolicyFailure("answered '\(line.shortened(to: 60))' instead of \(expected); print to the standard error")
  }
}

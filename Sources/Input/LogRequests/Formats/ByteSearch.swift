internal import Glibc

// Searches by bytes. Those of the standard library go by characters, and are a hundred times slower.

extension UnsafeRawBufferPointer {
  /// Where a text first stands, at or after a position.
  func firstIndex(of text: String, from start: Int = 0) -> Int? {
    text.withBytes { wanted in
      guard let first = wanted.first, let base = baseAddress, let other = wanted.baseAddress else { return nil }
      var position = start
      while position + wanted.count <= count, let found = LineCutter.index(of: first, in: self, from: position) {
        if found + wanted.count <= count && memcmp(base + found, other, wanted.count) == 0 { return found }
        position = found + 1
      }
      return nil
    }
  }
}

extension [UInt8] {
  package func has(_ text: String) -> Bool { withUnsafeBytes { $0.firstIndex(of: text) != nil } }
}

extension String {
  package func withBytes<Result>(_ body: (UnsafeRawBufferPointer) -> Result) -> Result {
    var text = self
    return text.withUTF8 { body(UnsafeRawBufferPointer($0)) }
  }

  package func has(_ text: String) -> Bool { withBytes { $0.firstIndex(of: text) != nil } }

  /// The runs of ASCII letters, in lower case.
  package var asciiWords: [String] {
    utf8.split { ($0 | 0x20) &- 0x61 >= 26 }.map { String(decoding: $0.map { $0 | 0x20 }, as: UTF8.self) }
  }
}

extension [String] {
  package var distinctCount: Int { Set(self).count }

  /// Whether at least seven in ten pass a test, judged by some from all parts.
  package func mostly(_ test: (String) -> Bool) -> Bool {
    let size = Swift.min(count, 40)
    var failures = 0
    for index in 0..<size where !test(self[index * count / size]) {
      failures += 1
      if failures * 10 > size * 3 { return false }
    }
    return true
  }
}

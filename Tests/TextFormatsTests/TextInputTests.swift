import Foundation
import Testing
@testable import TextCoding
@testable import TextFormats

@Suite("The input layer") struct TextInputTests {
  private func lines(_ input: TextInput) throws -> [String] {
    var lines: [String] = []
    while let line = try input.nextLine() { lines.append(String(decoding: line, as: UTF8.self)) }
    return lines
  }

  private func lines(_ bytes: [UInt8]) throws -> [String] { try lines(TextInput(bytes: bytes, source: "t")) }

  private func compressed(_ text: String, _ command: String) throws -> [UInt8] {
    try withFile(Array(text.utf8)) { path in
      defer { unlink(path + ".out") }
      try #require(system("\(command) < '\(path)' > '\(path).out'") == 0, "\(command) failed")
      return try InputFile.bytes(path + ".out")
    }
  }

  private static let commands = ["gzip", "zstd -q", "zstd -q --long=30", "bzip2", "xz"]

  @Test("concatenated and padded frames are read, and a truncated one is refused", arguments: commands)
  func compression(command: String) throws {
    let expected = (0..<40_000).map { "line \($0)" }
    let frame = try compressed(expected.joined(separator: "\n") + "\n", command)
    let padding = [UInt8](repeating: 0, count: 512)
    #expect(try withFile(frame + frame + padding) { try lines(TextInput(path: $0)) } == expected + expected)
    #expect(failure { _ = try lines(frame.dropLast(9)) }.contains("the compressed data ends in the middle"))
    var read: [String] = []
    let raised = try warnings { read = try lines(frame + "plain text\n".utf8) }
    #expect(read == expected)
    #expect(raised == ["t byte \(frame.count): the bytes after the end of the compressed data are ignored"])
  }

  @Test("zstd data may begin with a skippable frame")
  func skippableFrame() throws {
    #expect(try lines([0x50, 0x2A, 0x4D, 0x18, 2, 0, 0, 0, 7, 7] + compressed("a\nb", "zstd -q")) == ["a", "b"])
  }

  @Test("a pipe that delivers its first byte alone loses nothing to detection and sampling")
  func pipe() throws {
    let expected = (0..<60_000).map { "line \($0)" }
    try withFile(try compressed(expected.joined(separator: "\n"), "gzip")) { path in
      let writer = try #require(popen("head -c 1 '\(path)'; sleep 0.1; tail -c +2 '\(path)'", "r"))
      defer { pclose(writer) }
      let input = try TextInput(path: "/dev/fd/\(fileno(writer))")
      #expect(try input.sample().text.starts(with: "line 0\n".utf8))
      #expect(try lines(input) == expected)
    }
  }

  @Test("UTF-8 is read without its byte order marks, wherever the chunks end", arguments: 0..<5)
  func byteOrderMarks(shift: Int) throws {
    let long = String(repeating: "x", count: (1 << 18) - shift)
    for (written, read) in [("\u{FEFF}", ""), ("😀", "😀"), ("\u{FF01}", "\u{FF01}")] {
      #expect(try lines(Array("\(long)\(written)a\nb".utf8)) == [long + read + "a", "b"])
    }
    #expect(try lines(Array("\u{FEFF}Łódź\n\u{FEFF}Москва".utf8)) == ["Łódź", "Москва"])
  }

  @Test(
    "a byte that is not UTF-8 text is refused with its line, unless a log keeps it",
    arguments: [[0xA3, 0xF3], [0], [0xE2, 0x82], [0xED, 0xA0, 0x80]] as [[UInt8]], [0, 2, 100_000])
  func strayBytes(stray: [UInt8], linesBefore: Int) throws {
    for ending in ["\n", "\r\n", "\r"] {
      let bytes = Array(String(repeating: "ü,1" + ending, count: linesBefore).utf8) + "site ".utf8 + stray
      let message = failure { _ = try lines(bytes) }
      #expect(message.hasPrefix("t:\(linesBefore + 1): the text is not UTF-8") && message.contains("iconv -f"))
      #expect(failure { _ = try TextInput(bytes: bytes, source: "t").remainingText() } == message)
      let log = TextInput(bytes: bytes, source: "t")
      _ = try log.sample()
      log.keepsStrayBytes = true
      for _ in 0..<linesBefore { _ = try log.nextLine() }
      #expect(try log.nextLine().map(Array.init) == Array("site ".utf8) + stray)
    }
  }

  @Test("UTF-16 is refused with the command that converts it, also as a log")
  func wideText() {
    for (bytes, name) in [
      (utf16("\u{FEFF}Москва"), "UTF-16"), (utf16("\u{FEFF}a,b", bigEndian: true), "UTF-16"),
      (utf16("a,b"), "UTF-16LE"),
      (utf16("a,b", bigEndian: true), "UTF-16BE"),
    ] {
      let log = TextInput(bytes: bytes, source: "t")
      log.keepsStrayBytes = true
      let message = failure { _ = try lines(log) }
      #expect(message.hasPrefix("t:1: the text is UTF-16") && message.contains("iconv -f \(name) -t UTF-8 't'"))
    }
  }

  @Test("LF, CRLF and CR end a line, also mixed and across chunks")
  func lineEndings() throws {
    #expect(try lines(Array("a\nb\r\nc\rd\r\r\ne\r".utf8)) == ["a", "b", "c", "d", "", "e"])
    let long = String(repeating: "x", count: (1 << 18) - 1)
    #expect(try lines(Array("\(long)\r\n\(long)\(long)\rb".utf8)) == [long, long + long, "b"])
  }

  @Test("other file formats are named with a command that converts them")
  func foreignFormats() {
    let zip = Array("PK\u{3}\u{4}".utf8) + repeatElement(0, count: 26)
    for (bytes, words) in [
      (Array("PAR1\u{15}\0".utf8), ["Parquet", "duckdb"]), (zip + "[Content_Types].xml".utf8, ["xlsx", "soffice"]),
      (zip + "edge.log".utf8, ["zip", "unzip"]), ([1, 0, 0, 0, 2, 0, 0, 0], ["binary data"]),
    ] {
      let message = failure { _ = try lines(bytes) }
      #expect(words.allSatisfy(message.contains), "\(message)")
    }
  }

  @Test("a line or a text over its limit is refused")
  func limits() throws {
    let bytes = Array("a\n".utf8) + [UInt8](repeating: 0x78, count: InputLimits.lineBytes + 100) + "\nb".utf8
    #expect(failure { _ = try lines(bytes) } == "t:2: the line is longer than 16 MiB")
    let input = TextInput(bytes: bytes, source: "t")
    input.truncatesLongLines = true
    #expect(try lines(input).map { $0.prefix(2) } == ["a", "xx", "b"])
    let small = TextInput(bytes: try compressed(String(repeating: " ", count: 3 << 20), "gzip"), source: "t")
    #expect(failure { _ = try small.remainingText(limit: 2 << 20) } == "t: the text is larger than 2 MiB")
    let stream = ByteStream(bytes: try compressed(String(repeating: " ", count: 1 << 20), "gzip"), source: "t")
    #expect(failure { _ = try stream.peekAll(limit: (1 << 20) - 1) }.hasPrefix("t: the text is larger than"))
    #expect(try stream.peekAll(limit: 1 << 20).count == 1 << 20)
  }

  @Test("JSON files may have a byte order mark, comments and trailing commas")
  func lenientJSON() throws {
    func read(_ bytes: [UInt8]) throws -> String { try withFile(bytes) { try JSONText(readingFile: $0).canonicalText } }
    let text = "\u{FEFF}// top\r{\"a\": [1,2/* two */,], /*/ * */ \"b\": \"//x\", \"c\": 3// three\n,}"
    #expect(try read(Array(text.utf8)) == #"{"a":[1,2],"b":"//x","c":3}"#)
    #expect(failure { _ = try read(utf16(text)) }.contains(":1: the text is UTF-16, not UTF-8"))
    #expect(failure { _ = try read(Array("{}\r\n/* x".utf8)) }.hasSuffix(":2:1: the comment is not closed"))
    #expect(failure { _ = try read(Array("[,]".utf8)) }.contains("a value is missing"))
  }

  @Test("control characters are made visible")
  func terminal() {
    #expect("a\u{1B}[2J\u{9B}\rü\n".safeForTerminal == "a\\u{1b}[2J\\u{9b}\\u{d}ü\n")
  }
}

import Foundation
import TestTiers
import Testing
import TextFormats

@Suite("Any text survives being written")
struct EscapingTests {
  @Test("every Unicode scalar comes back from JSON as it is printed, by two parsers", .long)
  func slowTierJson() throws {
    var random = TestRandom(state: 1)
    let controls = (UInt8.min...UInt8.max).map { Unicode.Scalar($0) }
    let scalars = (UInt32(0)...0x10FFFF).compactMap { Unicode.Scalar($0) }
    for start in stride(from: 0, to: scalars.count, by: 8192) {
      var part = Array(scalars[start...].prefix(8192))
      for control in controls { part.insert(control, at: Int.random(in: 0...part.count, using: &random)) }
      let text = "a" + String(String.UnicodeScalarView(part))
      let written = JSONValue.object([.init(text, [.text(text)])]).text(indented: Bool.random(using: &random))
      try #require(written.safeForTerminal.utf8.elementsEqual(written.utf8), "from \(start)")
      let own = try JSONText(parsing: written, source: "test").root.value
      guard case .object(let members) = own, case .array(let items) = members[0].value, case .text(let item) = items[0]
      else {
        throw CancellationError()
      }
      let other = try JSONDecoder().decode([String: [String]].self, from: Data(written.utf8))
      for read in [members[0].key, item, other.keys.first, other.values.joined().first] as [String?] {
        try #require(read?.utf8.elementsEqual(text.utf8) == true, "from \(start)")
      }
    }
  }

  @Test("JSON is recognised behind comments")
  func start() {
    func begins(_ text: String) -> Bool { JSONText.begins(Array(text.utf8), with: "{") }
    #expect(begins("// a\r\n /* [\n */ /**/ {") && !begins("/* { ") && !begins("/*/{") && !begins("a,{") && !begins(""))
  }
}

import Testing
import TextFormats

@testable import MediaContainers
@testable import MediaFormats

@Suite("XML from strangers")
struct XMLTests {
  private func parse(_ text: String) throws(InputError) -> XMLNode {
    try XMLParser.parse(Presentation.decoded(Array(text.utf8), source: "m.xml"), source: "m.xml")
  }

  private func refusal(_ text: String) -> String? {
    do {
      _ = try parse(text)
      return nil
    } catch { return error.description }
  }

  @Test("elements, attributes, text, references and CDATA are read")
  func reading() throws {
    let root = try parse(
      """
      \u{FEFF}<?xml version="1.0" encoding="UTF-8"?>
      <!-- a - b --><a:root xmlns:a="x" one='1 &lt; "2"' two="&#65;&#x42;
      c"><?go on?>t&amp;u<leaf/><b>x<![CDATA[<&>]]>y</b></a:root>
      <!-- end -->
      """)
    #expect(root.name == "root")
    #expect(root["one"] == "1 < \"2\"")
    #expect(root["two"] == "AB c")
    #expect(root.text == "t&u")
    #expect(root.children.map(\.name) == ["leaf", "b"])
    #expect(root.first("b")?.text == "x<&>y")
    #expect((root.children[0].line, root.children[0].column) == (3, 20))
  }

  @Test("columns count characters, not bytes")
  func columns() throws {
    let root = try parse("<a b=\"\u{E4}\u{1F600}\"><c/></a>")
    #expect(root.children[0].column == 11)
  }

  @Test(
    "what is not well-formed is refused with its line and column",
    arguments: [
      ("<a>\n<b></a>", "m.xml:2:6"), ("<a b=1/>", "m.xml:1:6"), ("<a b=\"1\" b=\"2\"/>", "m.xml:1:10"),
      ("<a>&nope;</a>", "m.xml:1:4"), ("<a>&#0;</a>", "m.xml:1:4"), ("<a/><b/>", "m.xml:1:5"), ("", "m.xml:1:1"),
      ("<a", "m.xml:1:1"), ("<a><!-- ", "m.xml:1:4"), ("<a>text", "m.xml:1:8"), ("<1/>", "m.xml:1:2"),
      ("<a b=\"<\"/>", "m.xml:1:7"), ("<a\u{1}/>", "m.xml:1:3"), ("\n\n<?xml version=\"1.0\"?>\n<a b=1/>", "m.xml:4:6"),
      ("<a b=\"1\"c=\"2\"/>", "m.xml:1:9"),
    ])
  func refusals(_ text: String, _ place: String) {
    #expect(refusal(text)?.hasPrefix(place + ":") == true, "\(refusal(text) ?? "accepted")")
  }

  @Test("bytes that are not UTF-8 are refused where they stand")
  func encoding() {
    for (declaration, line) in [("", 2), ("<?xml version=\"1.0\" encoding=\"Windows-1250\"?>", 1)] {
      let bytes = Array("\(declaration)<a>\n<m".utf8) + [0xE4] + Array("/></a>".utf8)
      let message = failure { try XMLParser.parse(bytes, source: "m.xml") }
      #expect(message.hasPrefix("m.xml:\(line): the text is not UTF-8") && message.contains("iconv"))
    }
  }

  @Test("every encoding gives the same text, also where the declaration was not converted with it")
  func encodings() throws {
    func document(_ name: String) -> String { "<?xml version=\"1.0\" encoding=\"\(name)\"?><a b=\"\u{E4}\"/>" }
    func wide(_ text: String, isBig: Bool) -> [UInt8] {
      text.utf16.flatMap { unit in
        (isBig ? [unit >> 8, unit] : [unit, unit >> 8]).map(UInt8.init(truncatingIfNeeded:))
      }
    }
    var documents = [document("ISO-8859-1").unicodeScalars.map { UInt8($0.value) }]
    for name in ["utf-8", "utf-16", "utf8", "ISO-8859-1", "ISO-8859-15"] {
      for text in [document(name), "\u{FEFF}" + document(name)] {
        documents += [Array(text.utf8), wide(text, isBig: true), wide(text, isBig: false)]
      }
    }
    for bytes in documents {
      #expect(Presentation.isManifest(head: bytes))
      #expect(try XMLParser.parse(Presentation.decoded(bytes, source: "m.xml"), source: "m.xml")["b"] == "\u{E4}")
    }
    #expect(!Presentation.isManifest(head: Array("\u{FEFF}{}".utf8)))
  }

  @Test("internal entities are expanded within a bound; external ones are refused")
  func entities() throws {
    #expect(try parse(#"<!DOCTYPE a [<!ENTITY e "x">]><a b="&e;">&e;&e;</a>"#).text == "xx")
    #expect(refusal(#"<!DOCTYPE a [<!ENTITY e SYSTEM "other.xml">]><a>&e;</a>"#)?.contains("external entity") == true)
    #expect(refusal(#"<!DOCTYPE a SYSTEM "other.dtd"><a b="&e;"/>"#)?.contains("external declarations") == true)
    let nested = (1...9).map { "<!ENTITY e\($0) \"\(String(repeating: "&e\($0 - 1);", count: 10))\">" }.joined()
    let head = "<!DOCTYPE a [<!ENTITY e0 \"\(String(repeating: "x", count: 100))\">\(nested)]>"
    #expect(refusal(head + "<a>&e9;</a>")?.contains("entities expand") == true)
    #expect(refusal(head + "<a b=\"&e9;\"/>")?.contains("amplification") == true)
  }

  @Test("nesting is bounded")
  func nesting() {
    let deep = String(repeating: "<a>", count: 100_000)
    #expect(refusal(deep)?.contains("nested deeper") == true)
  }
}

import Testing
import TextFormats

@Suite("Warnings that are alike") struct AlikeWarningsTests {
  @Test("those that differ in subject and figures are one, with a count")
  func merging() {
    var all = AlikeWarnings()
    for layer in ["a", "b", "c", "d", "e", "f", "b"].enumerated() {
      all.add("\(layer.element) has \(layer.offset) values", about: layer.element)
    }
    all.add("a is zero", about: "a")
    all.add(nil)
    #expect(all.texts == ["a has 0 values; likewise 5 more: b, c, d, ...", "a is zero"])
  }

  @Test("a table has one warning for its unused columns, and one for its rows of totals")
  func table() throws {
    let text = "name,colour,owner,nmae\nTotal,1\na,2\nTotal,3\nb,4\n"
    let said = try warnings {
      let table = try TableReader(TextInput(bytes: Array(text.utf8), source: "t"), columns: ["name"])
      _ = try table.header.find(["name"])
      while try table.next() != nil {}
    }
    try #require(said.count == 3, "\(said)")
    #expect(said[0].contains("'colour' is not used; likewise 1 more: 'owner'") && said[1].contains("'nmae'"))
    #expect(said[2].contains("is read as data; likewise 1 more: line 4"))
  }
}

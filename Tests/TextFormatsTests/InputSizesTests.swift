import Testing
import TextFormats

@Suite("Progress over several input files")
struct InputSizesTests {
  @Test("each file counts by its size, and a file that grows does not run into the next")
  func weights() throws {
    try withFile([UInt8](repeating: 0, count: 100)) { small in
      try withFile([UInt8](repeating: 0, count: 300)) { large in
        let sizes = InputSizes(paths: [small, large])
        #expect(sizes.total == 400)
        #expect(sizes.share(inFile: 0, read: 100) == 0.25)
        #expect(sizes.position(inFile: 0, read: 150) == 100)
        #expect(sizes.share(inFile: 1, read: 100) == 0.5)
      }
    }
  }

  @Test("one input of unknown size leaves the progress at zero")
  func unknownSize() throws {
    try withFile([1, 2, 3]) { file in
      let sizes = InputSizes(paths: [file, "/dev/null"])
      #expect(sizes.total == 0 && sizes.share(inFile: 0, read: 3) == 0)
    }
  }
}

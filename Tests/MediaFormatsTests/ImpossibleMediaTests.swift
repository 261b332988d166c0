import Testing

@testable import MediaContainers
@testable import MediaFormats

/// A copy of a small real file into which a fault is put at a named box.
private struct Faulty {
  var bytes: [UInt8]

  init(_ name: String) throws {
    let source = try MediaBytes(path: ReferenceFiles.folder + "crafted/" + name)
    bytes = source.copy(0..<source.count)
  }

  private func box(_ path: String) throws -> (index: Int, tree: BoxTree) {
    let tree = try MediaFile(MediaBytes(bytes)).tree
    let index = try #require(tree.records.indices.first { tree.path(of: $0) == path })
    return (index, tree)
  }

  mutating func overwrite(_ path: String, at offset: Int, with new: [UInt8]) throws {
    let (index, tree) = try box(path)
    let start = tree.records[index].offset + offset
    bytes.replaceSubrange(start..<start + new.count, with: new)
  }

  /// Puts a box at the end of another; with an empty path, at the end of the file.
  mutating func append(_ type: String, _ payload: [UInt8], to path: String) throws {
    let new = big(UInt32(8 + payload.count)) + Array(type.utf8) + payload
    guard !path.isEmpty else { return bytes += new }
    let (index, tree) = try box(path)
    bytes.insert(contentsOf: new, at: tree.records[index].range.upperBound)
    var outer = index
    while outer >= 0 {
      let record = tree.records[outer]
      bytes.replaceSubrange(record.offset..<record.offset + 4, with: big(UInt32(record.size + new.count)))
      outer = Int(record.parent)
    }
  }
}

private func big(_ value: UInt32) -> [UInt8] { (0..<4).map { UInt8(truncatingIfNeeded: value >> (24 - 8 * $0)) } }

@Suite("Media that cannot be")
struct ImpossibleMediaTests {
  private func fault(_ bytes: [UInt8]) -> MediaError? {
    #expect(throws: MediaError.self) { try MediaFile(MediaBytes(bytes)) }
  }

  @Test("a file in which no box tells of media is refused")
  func nothingToPlay() throws {
    #expect(fault([UInt8](repeating: 0, count: 64))?.fault == .notMedia)
    let whole = try Faulty("two_truns.mp4").bytes
    #expect(fault(Array(whole[..<32]))?.fault == .notMedia, "only an ftyp")
  }

  @Test("a track without its clock is refused")
  func noClock() throws {
    var file = try Faulty("stz2_16.mp4")
    try file.overwrite("moov/trak/mdia/mdhd", at: 4, with: Array("free".utf8))
    let error = fault(file.bytes)
    #expect(error?.fault == .missing)
    #expect(error?.path == "moov/trak/mdia")
  }

  @Test(
    "a count that the file cannot hold is refused at its box, in boxes that playback can do without too",
    arguments: [UInt32.max, 1 << 31, 100])
  func counts(_ count: UInt32) throws {
    var descriptions = try Faulty("stz2_16.mp4")
    try descriptions.overwrite("moov/trak/mdia/minf/stbl/stsd", at: 12, with: big(count))
    #expect(fault(descriptions.bytes)?.path == "moov/trak/mdia/minf/stbl/stsd")

    // Version and flags, then what comes before the count.
    let boxes: [(String, [UInt8])] = [
      ("senc", big(0)), ("senc", big(2)), ("saiz", big(0) + [0]), ("saiz", big(0) + [8]),
    ]
    for (type, start) in boxes {
      var file = try Faulty("two_truns.mp4")
      try file.append(type, start + big(count), to: "moof/traf")
      let error = fault(file.bytes)
      #expect(error?.fault == .count)
      #expect(error?.path == "moof/traf/" + type)
    }
    var points = try Faulty("two_truns.mp4")
    try points.append("mfra", big(24) + Array("tfra".utf8) + big(0) + big(1) + big(0) + big(count), to: "")
    #expect(fault(points.bytes)?.path == "mfra/tfra")
  }

  @Test("the same boxes with counts that are true are read")
  func possible() throws {
    var file = try Faulty("two_truns.mp4")
    try file.append("saiz", big(0) + [8] + big(2), to: "moof/traf")
    try file.append("senc", big(2) + big(1) + [0, 0], to: "moof/traf")
    #expect(try MediaFile(MediaBytes(file.bytes)).fragments.count == 2)
  }
}

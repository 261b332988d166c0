import Foundation
import TextFormats
import Testing

@testable import MediaContainers
@testable import MediaFormats

@Suite("Small real files")
struct SmallFileTests {
  static let names = [
    "crafted/headers_v1.mp4", "crafted/hier_sidx.mp4", "crafted/two_truns.mp4", "crafted/emsg_v0_v1.mp4",
    "crafted/stz2_16.mp4", "crafted/unknown_boxes.mp4", "files/av1_frag.mp4", "files/vp9.mp4", "files/hevc_hvc1.mp4",
    "files/flac.mp4", "files/mp3.mp4", "files/quicktime.mov",
  ]
  private static let folder = ReferenceFiles.folder

  @Test("indexes of indexes lead to the fragments, which ffmpeg 5.1 refuses to read")
  func hierarchicalIndex() throws {
    let file = try MediaFile(path: Self.folder + "crafted/hier_sidx.mp4")
    let entries = try SegmentIndex.entries(of: file.indexes[0], among: file.indexes)
    #expect(entries.map(\.range) == [872..<2423, 2475..<3385])
    #expect(entries.map(\.range.lowerBound) == file.fragments.map(\.offset))
    #expect(entries.map(\.time) == [0, 10000])
  }

  @Test("a file cut anywhere is refused or read in part, never more")
  func truncation() throws {
    let whole = try MediaBytes(path: Self.folder + "crafted/two_truns.mp4")
    let complete = try MediaFile(whole)
    for length in stride(from: 0, to: whole.count, by: 13) {
      guard let file = try? MediaFile(MediaBytes(whole.copy(0..<length))) else { continue }
      #expect(file.fragments.count <= complete.fragments.count)
      #expect(file.tracks.reduce(0) { $0 + $1.samples.count } <= 20)
      #expect(file.diagnostics.contains { $0.severity == .violation } || [32, 764].contains(length))
    }
    // Fragments before the cut stay usable.
    let cut = try MediaFile(MediaBytes(whole.copy(0..<whole.count - 700)))
    #expect(cut.tracks[0].samples.count >= 10)
  }

  @Test("samples in the middle of a table are the same as on the way there")
  func randomAccess() throws {
    for name in Self.names {
      let file = try MediaFile(path: Self.folder + name)
      for track in file.tracks {
        let all = Array(track.samples.samples)
        for row in all.indices {
          #expect(Array(track.samples.samples(in: row..<row + 1)) == [all[row]])
        }
        #expect(track.samples.bytes(in: 0..<all.count) == all.reduce(0) { $0 + Int64($1.size) })
      }
    }
  }
}

/// Samples as lines of CSV, only the first columns of them.
func sampleLines(_ rows: SampleRows, columns: Int = SampleRows.columns.count) -> [String] {
  var table = Table(SampleRows.columns)
  for row in rows {
    row.append(to: &table)
    table.endRow()
  }
  return table.rows.map { $0.prefix(columns).map(\.plainText).joined(separator: ",") }
}

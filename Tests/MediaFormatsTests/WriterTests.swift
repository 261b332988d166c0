import Foundation
@testable import MediaContainers
@testable import MediaFormats
import Testing

@Suite("Writing media")
struct WriterTests {
  private func samples(_ track: MediaTrack, _ file: MediaFile) -> [SampleToWrite] {
    track.samples.samples.map { sample in
      SampleToWrite(
        duration: sample.duration, compositionOffset: Int32(sample.compositionTime - sample.decodeTime),
        isSync: sample.isSync, payload: file.bytes.copy(Int(sample.offset)..<Int(sample.offset) + Int(sample.size)))
    }
  }

  /// A progressive file cut into fragments of so many samples.
  private func fragmented(_ path: String, every count: Int) throws -> (source: MediaFile, bytes: [UInt8]) {
    let source = try MediaFile(path: path)
    var bytes = try InitializationWriter.bytes(source.tracks.compactMap { TrackDescription($0, in: source) })
    var writer = FragmentWriter()
    let lists = source.tracks.map { samples($0, source) }
    var times = lists.map { _ in UInt64(0) }
    for start in stride(from: 0, to: lists.map(\.count).max() ?? 0, by: count) {
      var parts: [FragmentWriter.Part] = []
      for (index, track) in source.tracks.enumerated() where start < lists[index].count {
        let part = Array(lists[index][start..<min(start + count, lists[index].count)])
        parts.append(FragmentWriter.Part(trackID: track.id, decodeTime: times[index], samples: part))
        times[index] += part.reduce(0) { $0 + UInt64($1.duration) }
      }
      bytes += try writer.fragment(parts)
    }
    return (source, bytes)
  }

  @Test("fragments written from a progressive file hold the same samples and bytes", arguments: [1, 7, 1000])
  func fragments(every count: Int) throws {
    let (source, bytes) = try fragmented(ReferenceFiles.folder + "crafted/headers_v1.mp4", every: count)
    let file = try MediaFile(MediaBytes(bytes))
    #expect(file.diagnostics.isEmpty)
    for (track, copy) in zip(source.tracks, file.tracks) {
      #expect(copy.codec == track.codec)
      #expect(copy.timescale == track.timescale)
      let (old, new) = (samples(track, source), samples(copy, file))
      #expect(old.count == new.count)
      for (left, right) in zip(old, new) {
        #expect(left.payload == right.payload)
        #expect(
          (left.duration, left.compositionOffset, left.isSync) == (
            right.duration, right.compositionOffset, right.isSync
          ))
      }
    }
    let again = try fragmented(ReferenceFiles.folder + "crafted/headers_v1.mp4", every: count).bytes
    #expect(again == bytes)
  }

  @Test("ffprobe reads the fragments that were written", .enabled(if: FFprobe.isInstalled, "ffprobe is not installed"))
  func readable() throws {
    let (source, bytes) = try fragmented(ReferenceFiles.folder + "crafted/headers_v1.mp4", every: 5)
    let packets = try FFprobe.packets(bytes, entries: "stream_index,size")
    #expect(packets.count == source.tracks.reduce(0) { $0 + $1.samples.count })
    for (stream, track) in source.tracks.enumerated() {
      let sizes = packets.filter { $0.hasPrefix("\(stream),") }.compactMap { UInt32($0.dropFirst(2)) }
      #expect(sizes == track.samples.samples.map(\.size))
    }
  }

  @Test("negative composition offsets are written in the signed form")
  func negativeOffsets() throws {
    var writer = FragmentWriter()
    let entry = try FragmentedFixture.sampleEntry()
    let start = try InitializationWriter.bytes([
      TrackDescription(id: 1, kind: .video, timescale: 100, sampleEntry: entry)
    ])
    let list = [-3, 0, 5].map { SampleToWrite(duration: 10, compositionOffset: $0, isSync: $0 < 0, payload: [1, 2]) }
    let bytes = try writer.fragment([FragmentWriter.Part(trackID: 1, decodeTime: 1 << 33, samples: list)])
    let file = try MediaFile(MediaBytes(start + bytes))
    #expect(file.fragments[0].tracks[0].runs[0].version == 1)
    #expect(file.fragments[0].tracks[0].decodeTime == 1 << 33)
    #expect(file.tracks[0].samples.samples.map { $0.compositionTime - $0.decodeTime } == [-3, 0, 5])
    #expect(file.tracks[0].samples.samples.map(\.isSync) == [true, false, false])
  }
}

/// Pieces of the small fixtures.
enum FragmentedFixture {
  static func sampleEntry() throws -> [UInt8] {
    let file = try MediaFile(path: ReferenceFiles.folder + "crafted/headers_v1.mp4")
    return TrackDescription(file.tracks[0], in: file).map(\.sampleEntry) ?? []
  }
}

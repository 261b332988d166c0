package import TextFormats

/// The samples of a file, one row a sample, track after track; rows are made on demand.
package struct SampleRows: Sequence, Sendable {
  /// Column names.
  package static let columns = [
    "track", "index", "dts", "cts", "duration", "size", "sync", "offset", "desc_index", "moof_number",
  ]
  private let file: MediaFile

  /// Rows of a file that was read.
  package init(_ file: MediaFile) { self.file = file }

  /// Walks the rows.
  package func makeIterator() -> Iterator { Iterator(file.tracks) }

  /// A sample with its place.
  package struct Row: Sendable {
    /// ID of the track.
    let track: UInt32
    /// Number of the sample in its track, from 0.
    let index: Int
    /// The sample.
    let sample: MediaSample

    /// Appends the fields of the row to a table of these columns.
    package func append(to table: inout Table) {
      table.append(track)
      table.append(index)
      table.append(sample.decodeTime)
      table.append(sample.compositionTime)
      table.append(sample.duration)
      table.append(sample.size)
      table.append(sample.isSync ? 1 : 0)
      table.append(sample.offset)
      table.append(sample.origin.description)
      table.append(sample.origin.fragment)
    }
  }

  /// Walks the samples of one track after the other.
  package struct Iterator: IteratorProtocol {
    private var tracks: ArraySlice<MediaTrack>
    private var cursor: SampleCursor?
    private var index = 0

    fileprivate init(_ tracks: [MediaTrack]) {
      self.tracks = tracks[...]
      cursor = tracks.first?.samples.samples
    }

    /// The next row.
    package mutating func next() -> Row? {
      while let track = tracks.first {
        if let sample = cursor?.next() {
          defer { index += 1 }
          return Row(track: track.id, index: index, sample: sample)
        }
        tracks = tracks.dropFirst()
        cursor = tracks.first?.samples.samples
        index = 0
      }
      return nil
    }
  }
}

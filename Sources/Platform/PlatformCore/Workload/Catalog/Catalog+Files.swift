import CDNModel
package import PlayerModel
import SimEngine

// The files of a title are its video representations, codec by codec, and then its audio tracks. An audio object holds the
// audio of the video segment with the same number.
extension Catalog {
  /// The files that a title has.
  func files(ofTitle title: Int) -> [Int] {
    let encode = encode(ofTitle: title)
    let video = (0..<representationCount).filter {
      $0 % renditionCount < encode.renditionCount && isEncoded(title: title, codec: $0 / renditionCount)
    }
    return video + encode.trackShares.indices.compactMap { audioFile(ofTitle: title, track: $0).map { Int($0) } }
  }

  /// A title as a player sees it: in one codec, up to the quality that its device shows.
  ///
  /// Sizes include the audio. The view borrows the catalog's storage.
  @inline(always)
  package func view(title number: Int, codec: Int, qualities: Int, audioTrack: Int = 0) -> TitleView {
    let title = titles[number]
    let table = tables[Int(title.encode)]
    return TitleView(
      ladder: table.ladder.scaled(
        by: title.complexity * codecRates[codec], qualities: qualities, segmentDuration: title.segmentDuration),
      segmentDuration: title.segmentDuration, segmentCount: Int(title.segments),
      sizes: SegmentSizes(
        bits: table.video + codec * renditionCount, rows: table.rows, columns: qualities, stride: representationCount,
        firstRow: Int(title.patternStart), scale: title.sizeScale, common: table.audio + audioTrack * table.rows,
        stretch: title.stretch))
  }

  // MARK: - Sizes

  /// The bytes of one segment of one file.
  @inline(always)
  func bytes(title number: Int, representation: Int, segment: Int) -> Int64 {
    let title = titles[number]
    let bits = tables[Int(title.encode)].bits(
      file: representation, position: Int(title.patternStart) + segment, scale: title.sizeScale)
    return max(1, Int64(nearest: bits * (title.stretch / 8)))
  }

  @inline(always)
  func bytes(of key: SegmentKey) -> Int64 {
    bytes(title: key.title, representation: key.representation, segment: key.segment)
  }

  /// The bytes of so many segments from a key on; the sum of `bytes(of:)` but for rounding.
  @inline(always)
  func bytes(from key: SegmentKey, count: Int) -> Int64 {
    let title = titles[key.title]
    let bits = tables[Int(title.encode)].bits(
      file: key.representation, position: Int(title.patternStart) + key.segment, count: count, scale: title.sizeScale)
    return max(Int64(count), Int64(nearest: bits * (title.stretch / 8)))
  }

  /// The bytes of a whole file.
  ///
  /// A short pattern repeats its rounding errors, so its segments are added up. In a long one they cancel to a few bytes.
  func fileBytes(title: Int, representation: Int) -> Int64 {
    let first = SegmentKey(title: title, representation: representation, segment: 0)
    let count = segments(ofTitle: title)
    let rows = tables[Int(titles[title].encode)].rows
    guard rows <= 16 else { return bytes(from: first, count: count) }
    var total: Int64 = 0
    let (rounds, rest) = count.quotientAndRemainder(dividingBy: rows)
    for row in 0..<min(rows, count) {
      let repeats = row < rest ? rounds + 1 : rounds
      total += bytes(of: first.advanced(by: row)) * Int64(repeats)
    }
    return total
  }

  /// The bytes of all files of a title at the origin.
  package func originBytes(ofTitle title: Int) -> Int64 {
    files(ofTitle: title).reduce(0) { $0 + fileBytes(title: title, representation: $1) }
  }

  // MARK: - Loading ahead

  // The tables are larger than the processor's cache. Loops start the loads of a whole batch before they read any.

  /// Whether the running sums of the sizes are worth loading ahead; those of one encode on demand stay in the cache.
  @inline(__always) var hasManySizeTables: Bool { encodes.count > 2 }

  /// A row may end in the next cache line, where the following row begins.
  @inline(always)
  func prefetch(title: Int) {
    titles.prefetch(title)
    titles.prefetch(title + 1)
  }

  @inline(always)
  func preload(title: Int) {
    titles.preload(title)
    titles.preload(title + 1)
  }

  @inline(always)
  func preloadSize(of key: SegmentKey) {
    preload(title: key.title)
    let title = titles[key.title]
    tables[Int(title.encode)].preload(file: key.representation, position: Int(title.patternStart) + key.segment)
  }

  /// For segments that are read one by one; each has its size in another cache line.
  @inline(always)
  func preloadEachSize(from key: SegmentKey, count: Int) {
    let title = titles[key.title]
    let (table, first) = (tables[Int(title.encode)], Int(title.patternStart) + key.segment)
    for position in stride(from: first, to: first + count, by: 1) {
      table.preload(file: key.representation, position: position)
    }
  }

  @inline(always)
  func preloadSizes(from key: SegmentKey, count: Int) {
    let title = titles[key.title]
    tables[Int(title.encode)].preload(
      file: key.representation, position: Int(title.patternStart) + key.segment, count: count)
  }

  // MARK: - Audio

  @inline(always)
  func isAudio(_ key: SegmentKey) -> Bool { key.representation >= representationCount && key.title < firstLiveTitle }

  /// The track that a viewer plays, whose language is given by random bits.
  @inline(always)
  func audioTrack(ofTitle title: Int, language bits: @autoclosure () -> UInt64) -> Int {
    guard fileCount > representationCount + 1, !tables[Int(titles[title].encode)].isMuxed else { return 0 }
    var draw = Double(bits() >> 11) * 0x1p-53
    var language = 0
    while language + 1 < languageShares.count, draw >= languageShares[language] {
      draw -= languageShares[language]
      language += 1
    }
    return encode(ofTitle: title).trackOfLanguage[language]
  }

  /// The file of a track; `nil` if the video segments hold it.
  @inline(always)
  func audioFile(ofTitle title: Int, track: Int) -> UInt8? {
    let table = tables + Int(titles[title].encode)
    let isInVideo = table.pointee.isMuxed || Int(table.pointee.trackInVideo) == track
    return isInVideo ? nil : UInt8(truncatingIfNeeded: representationCount + track)
  }

  /// The real requests that one for an audio object stands for, as a mean over the plays; 0 without separate audio.
  package var requestsPerAudioObject: Double {
    var requests = 0.0
    var objects = 0.0
    for title in 0..<firstLiveTitle where !encode(ofTitle: title).table.isMuxed {
      let weight = max(1e-30, popularity.weights[title]) * Double(segments(ofTitle: title))
      requests += weight * encode(ofTitle: title).audioPerVideo
      objects += weight
    }
    return objects > 0 ? requests / objects : 0
  }

  // MARK: - The whole catalog

  /// The mean sizes of a video segment over all representations at complexity 1, and of its audio.
  var meanBytes: (video: Double, audio: Double) {
    var sums = (video: 0.0, audio: 0.0)
    var videoFiles = 0
    for encode in encodes.dropLast() {
      let files = (0..<representationCount).filter { $0 % renditionCount < encode.renditionCount }
      videoFiles += files.count
      sums.video += files.reduce(0) { $0 + encode.table.mean(ofColumn: $1) }
      let track = encode.trackShares.indices.first { $0 != Int(encode.table.trackInVideo) } ?? 0
      sums.audio += encode.table.mean(ofColumn: representationCount + track)
    }
    return (sums.video / Double(videoFiles) / 8, sums.audio / Double(encodes.count - 1) / 8)
  }

  /// The length of a played segment in seconds: the plays' media time over their segments.
  package var meanSegmentSeconds: Double {
    let first = segmentDuration(ofTitle: 0)
    guard (0..<regularCount).contains(where: { segmentDuration(ofTitle: $0) != first }) else { return first.seconds }
    var sums = (seconds: 0.0, segments: 0.0)
    for title in 0..<regularCount {
      let played = max(1e-30, popularity.weights[title]) * Double(segments(ofTitle: title))
      sums.seconds += played * segmentDuration(ofTitle: title).seconds
      sums.segments += played
    }
    return sums.seconds / sums.segments
  }

  package var meanSegmentBytes: Double { max(1, meanBytes.video + meanBytes.audio) }

  /// The segments of all video files of some titles.
  func countSegments(of titles: Range<Int>) -> Int {
    titles.reduce(0) { sum, title in
      let codecs = codecRates.indices.count { isEncoded(title: title, codec: $0) }
      return sum + segments(ofTitle: title) * renditionCount(ofTitle: title) * codecs
    }
  }

  /// The highest nominal video bit rate of any title, in kbit/s.
  package var topBitrateKbps: Double {
    let rates = (0..<titleCount).lazy.flatMap { title in
      self.codecRates.indices.map {
        self.view(title: title, codec: $0, qualities: self.renditionCount(ofTitle: title)).ladder
      }
    }
    return rates.map { $0.bitrateKbps($0.top) }.max() ?? 0
  }

  /// Equal for titles with the same encode and codecs.
  func fileSet(ofTitle title: Int) -> Int {
    codecRates.indices.reduce(Int(titles[title].encode)) { $0 << 1 | (isEncoded(title: title, codec: $1) ? 1 : 0) }
  }
}

extension SegmentKey {
  /// The same segment in another file of the title.
  @inline(always)
  func inFile(_ file: UInt8) -> SegmentKey { SegmentKey(rawValue: rawValue & ~(0x3F << 24) | UInt64(file) << 24) }
}

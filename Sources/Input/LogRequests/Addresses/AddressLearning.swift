internal import TextFormats

/// Learns from a log how its addresses name titles, renditions and segments.
///
/// A player asks for one segment after another, so of two addresses that follow each other at one client the number
/// that differs is the segment's. What is left names a track. Of its parts, the one with the most values is the title;
/// parts that differ between the tracks of one title are the rendition.
struct AddressLearning {
  /// A track: its address in parts between slashes, the segment's number replaced by `mark`.
  typealias Track = [[UInt8]]
  static let mark: UInt8 = 0
  /// These stand for the number of a part, and for a time beside the segment's number.
  static let (partMark, timeMark): (UInt8, UInt8) = (2, 3)

  /// The objects of a track by their numbers, and the sum of their sizes.
  struct Segments {
    var objects: [Int64: Int32] = [:]
    var bytes = 0.0
  }

  private struct Client {
    /// The objects that it asked for last.
    var recent: [Int32] = []
    /// The track and number of its last segment.
    var position: (track: [UInt8], number: Int64)?
  }

  /// Tracks that are kept: enough to learn from, whatever the size of the log.
  private static let mostTracks = 20_000
  /// The least ratio of the segment sizes of two rungs.
  private static let rungRatio = 1.3

  /// The tracks in the order of their first request, their numbers in that order, and their objects.
  private(set) var order: [[UInt8]] = []
  private var numbers = NameTable(keepsNames: false)
  private var segments: [Segments] = []
  /// The playlists like `stream_0.m3u8`, without their ending: ffmpeg appends the segment's number to that digit.
  private var playlists: Set<ArraySlice<UInt8>> = []
  private var clients: [Client] = []
  private let objects: LoggedObjects
  /// Tracks that a player changed to in the middle of a title, with the directory that changed.
  private(set) var switchedTo: [[UInt8]: Int] = [:]

  /// Requests that are looked at.
  static let sample = 200_000

  init(_ objects: LoggedObjects) { self.objects = objects }

  /// The objects of a track.
  func segments(of track: [UInt8]) -> Segments? {
    numbers.find(hash: NameTable.hash(of: track[...])).map { segments[Int($0)] }
  }

  /// Takes the next request of a client for an object.
  mutating func note(client: Int, object: Int32) {
    while clients.count <= client { clients.append(Client()) }
    if clients[client].recent.contains(object) { return }
    let name = objects.names.name(Int(object))
    if name.count > AddressPattern.longestAddress || name.contains(where: { $0 <= Self.timeMark }) { return }
    if FileEnding.manifests.contains(FileEnding(name.withoutQuery)) {
      if case let stem = name.withoutQuery.dropLast(5), stem.last.map(Self.isDigit) == true { playlists.insert(stem) }
      return
    }
    var last = exchange(&clients[client].recent, with: [])
    let bytes = objects.bytes[Int(object)]
    if objects.starts[Int(object)] >= 0 {
      // A range of a file: the whole address names the track.
      add(Array(name), object, number: Int64(object), bytes: bytes)
    } else {
      // Sound and pictures of one position differ by one number too; the segment's stands behind it.
      let candidates = last.compactMap { track(name, objects.names.name(Int($0))) }
      let latest = candidates.max { ($0.firstIndex(of: Self.mark) ?? 0) < ($1.firstIndex(of: Self.mark) ?? 0) }
      if let latest {
        let number = Self.number(in: name, of: latest)
        add(latest, object, number: number ?? Int64(object), bytes: bytes)
        if let number { noteSwitch(client, to: latest, number: number) }
      } else {
        noteSwitch(to: Int(object), after: last)
      }
      func isRecent(_ address: [UInt8]) -> Bool { last.contains { objects.names.name(Int($0)) == address[...] } }
      for before in last.suffix(3) {
        let other = objects.names.name(Int(before))
        let found = name.withUnsafeBufferPointer { name in
          other.withUnsafeBufferPointer { Self.compoundTrack(name, after: $0, isRecent: isRecent) }
        }
        guard let (track, value) = found else { continue }
        add(track, object, number: value, bytes: bytes)
      }
    }
    last.append(object)
    if last.count > 6 { last.removeFirst() }
    clients[client].recent = last
  }

  private mutating func noteSwitch(_ client: Int, to track: [UInt8], number: Int64) {
    // The first segment of a track is not known as one, so the number may have gone on by two.
    guard let before = exchange(&clients[client].position, with: (track, number)), before.track != track,
      (0...2).contains(number - before.number), number > 3
    else { return }
    let (old, new) = (Self.ranges(before.track).parts, Self.ranges(track).parts)
    func isSame(_ part: Int) -> Bool { before.track[old[part]] == track[new[part]] }
    if old.count == new.count, old.count > 2, !isSame(new.count - 2), (0..<new.count - 2).allSatisfy(isSame) {
      switchedTo[track] = new.count - 2
    }
  }

  /// Notes a segment that continues a recent one in a sibling directory, where the client has not fetched it.
  private mutating func noteSwitch(to object: Int, after recent: [Int32]) {
    func file(_ name: ArraySlice<UInt8>) -> ArraySlice<UInt8> { name[(name.lastIndex(of: 0x2F) ?? name.startIndex)...] }
    let name = objects.names.name(object)
    guard !recent.contains(where: { file(objects.names.name(Int($0))) == file(name) }) else { return }
    for before in recent.suffix(2).map(Int.init) {
      let other = objects.names.name(before)
      guard let marked = track(file(name), file(other)), let number = Self.number(in: file(name), of: marked),
        Self.number(in: file(other), of: marked) == number - 1
      else { continue }
      let (old, new) = (Self.split(Array(other)).parts.dropLast(), Self.split(Array(name)).parts.dropLast())
      let sizes = SIMD2(Double(objects.bytes[object]), Double(objects.bytes[before]))
      guard old.count == new.count, case let changed = new.indices.filter({ old[$0] != new[$0] }), changed.count == 1,
        sizes.max() > Self.rungRatio * sizes.min()
      else { continue }
      switchedTo[Array(name.dropLast(file(name).count)) + marked] = changed[0]
    }
  }

  private static func number(in name: ArraySlice<UInt8>, of track: [UInt8]) -> Int64? {
    name.dropFirst(track.firstIndex(of: mark) ?? 0).prefix(while: isDigit).withUnsafeBytes(DecimalText.whole)
  }

  /// The directories, the file name and the query parameters of a track, and what stands between them.
  static func split(_ track: [UInt8]) -> (parts: Track, separators: [UInt8]) {
    let (parts, directories) = ranges(track)
    let separators = parts.indices.dropFirst().map {
      UInt8(ascii: $0 < directories ? "/" : $0 == directories ? "?" : "&")
    }
    return (parts.map { Array(track[$0]) }, separators)
  }

  /// Where these parts are, and how many of them belong to the path; an empty parameter is left out.
  private static func ranges(_ track: [UInt8]) -> (parts: [Range<Int>], directories: Int) {
    var (parts, directories, start) = ([Range<Int>](), Int?.none, 0)
    parts.reserveCapacity(8)
    for end in 0...track.count {
      let isLast = end == track.count
      let endsPath = directories == nil && (isLast || track[end] == UInt8(ascii: "?"))
      guard isLast || endsPath || track[end] == UInt8(ascii: directories == nil ? "/" : "&") else { continue }
      if directories == nil || start < end { parts.append(start..<end) }
      if endsPath { directories = parts.count }
      start = end + 1
    }
    return (parts, directories ?? parts.count)
  }

  private mutating func add(_ track: [UInt8], _ object: Int32, number: Int64, bytes: Int64) {
    let hash = NameTable.hash(of: track[...])
    guard order.count < Self.mostTracks || numbers.find(hash: hash) != nil else { return }
    let place = Int(track.withUnsafeBytes { numbers.number(hash: hash, name: $0) })
    if place == order.count {
      order.append(track)
      segments.append(Segments())
    }
    if segments[place].objects.updateValue(object, forKey: number) == nil { segments[place].bytes += Double(bytes) }
  }

  /// The address with the one number marked in which it differs from another; nil if they differ in anything else.
  private func track(_ name: ArraySlice<UInt8>, _ other: ArraySlice<UInt8>) -> [UInt8]? {
    name.withUnsafeBufferPointer { name in other.withUnsafeBufferPointer { track(name, $0) } }
  }

  private func track(_ name: UnsafeBufferPointer<UInt8>, _ other: UnsafeBufferPointer<UInt8>) -> [UInt8]? {
    var start = 0
    while start < name.count && start < other.count && name[start] == other[start] { start += 1 }
    let differs = start
    while start > 0 && Self.isDigit(name[start - 1]) { start -= 1 }
    if !playlists.isEmpty, start + 1 < name.count, Self.isDigit(name[start + 1]),
      playlists.contains(ArraySlice(name[...start]))
    {
      guard differs > start else { return nil }
      start += 1
    }
    let stop = start + Self.digits(in: name, from: start).count
    let otherStop = start + Self.digits(in: other, from: start).count
    guard stop > start, otherStop > start, name.count - stop == other.count - otherStop,
      (0..<name.count - stop).allSatisfy({ name[stop + $0] == other[otherStop + $0] })
    else { return nil }
    var track = Array(name)
    track.replaceSubrange(start..<stop, with: CollectionOfOne(Self.mark))
    return track
  }

  static func isDigit(_ byte: UInt8) -> Bool { byte &- 0x30 <= 9 }
}

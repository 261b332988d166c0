internal import TextFormats

/// What kind of thing an object is.
package enum MediaKind: UInt8, Sendable, BitwiseCopyable {
  /// A segment with pictures.
  case video
  /// A segment with sound alone.
  case audio
  /// Initialisation segment.
  case initialisation
  /// Manifest or playlist.
  case manifest
  /// Subtitles, pictures, pages.
  case other
}

/// Titles, renditions and segments of the objects of a log.
package struct MediaAddresses: Sendable {
  /// What an object is.
  package struct Entry: Sendable, BitwiseCopyable {
    /// Number in `titles`, -1 where it has none.
    package var title: Int32 = -1
    /// Number in `renditions`, -1 where it has none.
    package var rendition: Int32 = -1
    /// Position in the title, in segments, from 0 or 1 as the platform counts; -1 where it has none.
    package var segment: Int32 = -1
    /// What it is.
    package var kind = MediaKind.other
  }

  /// What each object is, by its number.
  package private(set) var entries: [Entry]
  /// Names of the titles, in order of appearance.
  package private(set) var titles: [String] = []
  /// Names of the renditions, in order of appearance.
  package private(set) var renditions: [String] = []
  /// The same as the log has them, even if they are secret.
  private var loggedRenditions: [String] = []
  /// The parts of the path that name each rendition, before any are merged.
  private var renditionParts: [[String]] = []
  /// The objects that are parts of a segment.
  private(set) var parts: [Int] = []
  /// The pattern that each object matches.
  private(set) var patternNumbers: [Int16]
  /// The titles whose segments differ in length, and those whose numbers or times began again.
  private(set) var unevenTitles: Set<Int32> = []
  private(set) var restartedTitles: Set<Int32> = []
  /// Patterns that the addresses follow.
  package let patterns: [AddressPattern]
  /// What the names of titles and renditions have as digests; `nil` if they are as the log has them.
  let secrets: SecretParts?

  /// The patterns as they may be shown; those that the user gave may contain a token.
  package var patternTexts: [String] { patterns.map(\.withoutSecrets.text) }

  /// Reads addresses by patterns: given ones, or learned with `AddressLearner`.
  ///
  /// - Parameter formats: a number for each pattern. A title in two formats becomes two titles, as it is for a cache.
  /// - Complexity: O(objects log objects).
  init(objects: LoggedObjects, patterns: [AddressPattern], formats: [Int], masksSecrets: Bool) {
    self.patterns = patterns
    patternNumbers = Array(repeating: 0, count: objects.count)
    let objects = objects.named(withHost: patterns.contains(where: \.hasHost), withQuery: true)
    secrets =
      masksSecrets
      ? SecretParts(count: objects.count) { Self.withoutSegmentNumber(objects.names.name($0), patterns) } : nil
    entries = [Entry](repeating: Entry(), count: objects.count)
    var titleNumbers = NameTable(keepsNames: false)
    var titleNames: [String] = []
    var renditionNumbers = NameTable(keepsNames: false)
    var numbers = [Int64](repeating: -1, count: objects.count)
    var folders = TitleFolders()
    var isSound: [Bool] = []
    var shownParts: [[String]] = []
    for object in 0..<objects.count {
      let name = objects.names.name(object)
      entries[object].kind = Self.kind(name)
      if entries[object].kind == .manifest || entries[object].kind == .other { continue }
      for (number, pattern) in patterns.enumerated() {
        guard let match = pattern.match(name), let title = match.title else { continue }
        let isWhole = objects.starts[object] < 0
        if match.segment == nil && isWhole && entries[object].kind == .initialisation { break }
        name.withUnsafeBytes { bytes in
          let text = UnsafeRawBufferPointer(rebasing: bytes[title])
          let hash = NameTable.hash(text) ^ NameTable.mix(Int64(formats[number]), 0)
          entries[object].title = titleNumbers.number(hash: hash, name: text)
          if titleNames.count < titleNumbers.count { titleNames.append(shown(title, of: name)) }
          folders.add(UnsafeRawBufferPointer(rebasing: bytes[..<title.upperBound]), entries[object].title)
          if let rendition = match.rendition {
            let text = UnsafeRawBufferPointer(rebasing: bytes[rendition])
            let earlier = UnsafeRawBufferPointer(rebasing: bytes[match.earlierRendition ?? 0..<0])
            let hash = NameTable.hash(text, seed: NameTable.hash(earlier))
            entries[object].rendition = renditionNumbers.number(hash: hash, name: text)
            if isSound.count < renditionNumbers.count {
              let words = [earlier, text].filter { !$0.isEmpty }.map { NameTable.text(of: ArraySlice($0)) }
              isSound.append(words.contains(where: Self.isSound))
              renditionParts.append(words)
              shownParts.append([match.earlierRendition, rendition].compactMap { $0.map { shown($0, of: name) } })
            }
          }
        }
        numbers[object] = match.segment ?? -1
        patternNumbers[object] = Int16(clamping: number)
        if pattern.parts.contains(.part) { parts.append(object) }
        break
      }
      let entry = entries[object]
      if entry.title < 0 || numbers[object] < 0 && objects.starts[object] < 0 {
        if entry.kind != .initialisation { entries[object].kind = entry.title < 0 ? .other : .initialisation }
        continue
      }
      if entry.kind != .initialisation {
        let isAudio =
          FileEnding.sounds.contains(FileEnding(name.withoutQuery)) || Self.isSmoothSound(name)
          || entry.rendition >= 0 && isSound[Int(entry.rendition)]
        entries[object].kind = isAudio ? .audio : .video
      }
    }
    for object in 0..<objects.count where entries[object].title < 0 {
      entries[object].title = folders.title(of: objects.names.name(object))
      // What belongs to a title and has no segment is its beginning.
      let isMedia = Self.kind(objects.names.name(object)) == .video
      if entries[object].title >= 0 && isMedia { entries[object].kind = .initialisation }
    }
    var uses: [String: Int] = [:]
    for name in titleNames {
      titles.append(uses[name].map { "\(name) (format \($0 + 1))" } ?? name)
      uses[name, default: 0] += 1
    }
    renditions = Self.names(ofParts: shownParts)
    loggedRenditions = Self.names(ofParts: renditionParts)
    numberSegments(numbers, objects, formats: formats)
  }

  /// A range of an address as it is written and printed.
  func shown(_ range: Range<Int>, of address: ArraySlice<UInt8>) -> String {
    secrets?.masked(Self.withoutSegmentNumber(address, patterns), in: range)
      ?? NameTable.text(of: address.prefix(range.upperBound).suffix(range.count))
  }

  /// An address with points in place of its segment's number; a long media time would make the file's name look random.
  private static func withoutSegmentNumber(_ address: ArraySlice<UInt8>, _ patterns: [AddressPattern])
    -> ArraySlice<UInt8>
  {
    guard let offset = patterns.lazy.compactMap({ $0.match(address) }).first?.segmentStart else { return address }
    var result = Array(address)
    for index in result[offset...].prefix(while: AddressLearning.isDigit).indices { result[index] = UInt8(ascii: ".") }
    return result[...]
  }

  /// The last part of each rendition if that tells them apart, and otherwise all its parts.
  private static func names(ofParts renditions: [[String]]) -> [String] {
    let lastParts = renditions.compactMap(\.last)
    return Set(lastParts).count == renditions.count ? lastParts : renditions.map { $0.joined(separator: "-") }
  }

  /// Makes one rendition of copies, and of those that are the same rung under another name in each title.
  mutating func mergeRenditions(_ objects: LoggedObjects) {
    merge(into: RungMerging.originals(entries, bytes: objects.bytes, names: renditionParts))
    var found = loggedRenditions.map { RungMerging.Rendition(name: $0, titles: [], meanBytes: 0) }
    var counts = [Double](repeating: 0, count: found.count)
    for (object, entry) in entries.enumerated() where entry.kind == .video && entry.rendition >= 0 && entry.segment >= 0
    {
      let index = Int(entry.rendition)
      found[index].titles.insert(entry.title)
      counts[index] += 1
      found[index].meanBytes += (Double(objects.bytes[object]) - found[index].meanBytes) / counts[index]
    }
    merge(into: RungMerging.representatives(of: found))
  }

  /// - Parameter representatives: for each rendition the one that stands for it.
  private mutating func merge(into representatives: [Int]) {
    let kept = renditions.indices.filter { representatives[$0] == $0 }
    var numbers = [Int32](repeating: 0, count: renditions.count)
    for (number, index) in kept.enumerated() { numbers[index] = Int32(number) }
    for object in entries.indices where entries[object].rendition >= 0 {
      entries[object].rendition = numbers[representatives[Int(entries[object].rendition)]]
    }
    renditions = kept.map { renditions[$0] }
    loggedRenditions = kept.map { loggedRenditions[$0] }
  }

  /// Whether an address is that of a Smooth Streaming audio fragment, whose rendition may be a bare bit rate.
  private static func isSmoothSound(_ name: ArraySlice<UInt8>) -> Bool {
    name.indices.contains { name[$0] == UInt8(ascii: "(") && name[$0...].starts(with: "(audio".utf8) }
  }

  /// Whether an object is the manifest that a player asks for first: the one nearest to the title's own name.
  ///
  /// Playlists of renditions are asked for again whenever the quality changes.
  func masterManifests(_ objects: LoggedObjects) -> [Bool] {
    var shortest = [Int](repeating: .max, count: titles.count)
    let manifests = entries.indices.filter { entries[$0].kind == .manifest && entries[$0].title >= 0 }
    func depth(_ object: Int) -> Int { objects.names.name(object).withoutQuery.count { $0 == UInt8(ascii: "/") } }
    for object in manifests {
      shortest[Int(entries[object].title)] = min(shortest[Int(entries[object].title)], depth(object))
    }
    var isMaster = [Bool](repeating: false, count: entries.count)
    for object in manifests { isMaster[object] = depth(object) == shortest[Int(entries[object].title)] }
    return isMaster
  }

  fileprivate static func kind(_ name: ArraySlice<UInt8>) -> MediaKind {
    let path = name.withoutQuery
    let file = path.lastIndex(of: UInt8(ascii: "/")).map { path[($0 + 1)...] } ?? path
    let ending = FileEnding(file)
    if FileEnding.manifests.contains(ending) || isWord(file.prefix { $0 != UInt8(ascii: "(") }, manifest) {
      return .manifest
    }
    if FileEnding.others.contains(ending) { return .other }
    // `init.mp4`, `video-init.mp4`
    for start in file.indices where file[start] | 0x20 == 0x69 && isWord(file[start...].prefix(4), initial) {
      if start == file.startIndex || [0x2D, 0x5F].contains(file[start - 1]) { return .initialisation }
    }
    return .video
  }

  private static let (manifest, initial) = (Array("manifest".utf8), Array("init".utf8))

  /// Whether some bytes are a word, in large or small letters.
  private static func isWord(_ bytes: ArraySlice<UInt8>, _ word: [UInt8]) -> Bool {
    bytes.count == word.count && zip(bytes, word).allSatisfy { $0 == $1 || $0 | 0x20 == $1 && $0 &- 0x41 < 26 }
  }

  /// Whether a rendition is sound by its name: `audio_ger`, `a1`.
  static func isSound(_ rendition: String) -> Bool {
    let name = rendition.lowercased()
    return name.has("audio") || name.has("sound")
      || name.wholeMatch(of: /a(ud)?\d*|(aac|e?ac-?3|mp4a)([^a-z].*)?/) != nil
  }

  /// Turns what stands for the segment into its position: media times by their rank, ranges by their place in the file.
  private mutating func numberSegments(_ numbers: [Int64], _ objects: LoggedObjects, formats: [Int]) {
    func groups(_ objects: [Int], by key: (Int) -> Int) -> [[Int]] {
      Dictionary(grouping: objects, by: key).values.sortedOutOfLine { ($1.count, $0[0]) < ($0.count, $1[0]) }
    }
    // What nobody was ever sent anything of may not exist: it has no position.
    let segments = entries.indices.filter {
      entries[$0].title >= 0 && (numbers[$0] >= 0 || objects.starts[$0] >= 0) && objects.bytes[$0] > 0
    }
    var timelines = [[SegmentTimeline]](repeating: [], count: titles.count)
    var counted: [Int] = []
    for rendition in groups(segments, by: { Int(patternNumbers[$0]) << 32 + Int(entries[$0].rendition) }) {
      let files = groups(rendition) { Int(entries[$0].title) }
      guard rendition.allSatisfy({ numbers[$0] >= 0 }) else {
        for file in files {
          numberByPlace(file.sortedOutOfLine { objects.starts[$0] < objects.starts[$1] }[...], objects)
        }
        continue
      }
      let tracks = SegmentTimeline.readingClocks(files.map { file in file.map { ($0, numbers[$0]) } })
      let steps = tracks.flatMap(SegmentTimeline.steps).sortedOutOfLine()
      let hasTimes = !steps.isEmpty && steps[steps.count / 10] >= (steps.count < 20 ? 1_000 : 20)
      for (file, track) in zip(files, tracks) {
        let title = Int(entries[file[0]].title)
        if hasTimes || file.contains(where: { numbers[$0] >= SegmentTimeline.largeNumber }) {
          let step = steps.isEmpty ? timelines[title].first?.step ?? 1 : steps[steps.count / 2]
          let earlier = timelines[title].count
          SegmentTimeline.add(track, usualStep: step, to: &timelines[title])
          if timelines[title].count > earlier + 1 { restartedTitles.insert(Int32(title)) }
        } else {
          for object in file { entries[object].segment = Int32(numbers[object]) }
          counted += file
        }
      }
    }
    for (title, own) in timelines.enumerated() {
      for timeline in own where timeline.number({ entries[$0].segment = $1 }) { unevenTitles.insert(Int32(title)) }
    }
    // One format may count from 1, and another from 0.
    guard entries.contains(where: { $0.segment == 0 }) else { return }
    for format in groups(counted, by: { formats[Int(patternNumbers[$0])] }) where format.allSatisfy({ numbers[$0] > 0 })
    {
      for object in format { entries[object].segment -= 1 }
    }
  }

  /// Ranges of one file: neighbours follow each other, gaps are as many segments as fit into them.
  private mutating func numberByPlace(_ track: ArraySlice<Int>, _ objects: LoggedObjects) {
    let owners = track.filter { objects.starts[$0] > 0 }
    // The part at 0 is the initialisation segment, or the first segment where it is as large as others.
    let sizes = owners.map { objects.bytes[$0] }.sortedOutOfLine()
    let usual = sizes.isEmpty ? 0 : Double(sizes[sizes.count / 2])
    var next: Int64 = 0
    var segment: Int32 = 0
    for object in track {
      let size = objects.bytes[object]
      if objects.starts[object] == 0 && Double(size) < max(0.1 * usual, 4096) {
        entries[object].kind = .initialisation
        entries[object].segment = -1
        next = size
        continue
      }
      let gap = Double(objects.starts[object] - next)
      if gap > 0.5 * usual { segment = min(1 << 30, segment + Int32(min(1e6, (gap / max(usual, 1)).rounded()))) }
      // A size that includes headers reaches a little into the next part.
      if gap < -2048 && segment > 0 { segment -= 1 }
      entries[object].segment = segment
      segment += 1
      next = max(next, objects.starts[object] + size)
    }
  }

  /// Gives parts of files with pictures the positions of the sound that players asked for with them.
  ///
  /// The size of sound hardly varies, so its place in the file tells the position; that of pictures does not.
  mutating func align(_ requests: [ViewingLog.Request]) {
    var sound: [Int32: (title: Int32, segment: Int32, at: Int64)] = [:]
    var isAligned = [Bool](repeating: false, count: entries.count)
    for request in requests {
      let object = Int(request.object)
      let entry = entries[object]
      if entry.kind == .audio {
        sound[request.client] = (entry.title, entry.segment, request.begin)
      } else if entry.kind == .video, !isAligned[object], let partner = sound[request.client],
        partner.title == entry.title, request.begin - partner.at < 2_000_000
      {
        entries[object].segment = partner.segment
        isAligned[object] = true
      }
    }
  }

  /// Marks a rendition as sound: players ask for it together with every other one.
  mutating func setAudio(rendition: Int32) {
    for object in entries.indices where entries[object].rendition == rendition && entries[object].kind == .video {
      entries[object].kind = .audio
    }
  }
}

/// Finds the title of addresses that no pattern covers, such as manifests: they begin as the title's segments do.
private struct TitleFolders {
  private var starts = NameTable(keepsNames: false)
  private var titles: [Int32] = []

  /// Notes the address of a title up to the end of its name.
  mutating func add(_ start: UnsafeRawBufferPointer, _ title: Int32) {
    if Int(starts.number(hash: NameTable.hash(start), name: start)) == titles.count { titles.append(title) }
  }

  /// The title whose name an address begins with, -1 for none.
  mutating func title(of address: ArraySlice<UInt8>) -> Int32 {
    address.withUnsafeBytes { bytes in
      for end in bytes.indices.reversed() where [0x2F, 0x2E, 0x2D, 0x5F].contains(bytes[end]) {
        let start = UnsafeRawBufferPointer(rebasing: bytes[..<end])
        if let number = starts.find(hash: NameTable.hash(start)) { return titles[Int(number)] }
      }
      return -1
    }
  }
}

extension LoggedObjects {
  /// Whether an object has the ending of a file that a browser can play.
  package func isPlayableFile(_ object: Int) -> Bool {
    [".mp4", ".m4v", ".mov", ".webm", ".mkv"].map(FileEnding.init).contains(FileEnding(names.name(object).withoutQuery))
  }

  /// By object: whether its name is not that of a manifest, a picture or a page.
  package var mayBeMedia: [Bool] {
    (0..<count).map { ![.manifest, .other].contains(MediaAddresses.kind(names.name($0))) }
  }
}

extension MediaAddresses {
  /// Adds the entry of an object that has the address of another.
  mutating func addVersion(of object: Int) {
    entries.append(entries[object])
    patternNumbers.append(patternNumbers[object])
    if entries[object].kind == .video { restartedTitles.insert(entries[object].title) }
  }

  /// Makes the objects of some titles unknown.
  mutating func forget(titles: Set<Int>) {
    for index in entries.indices where titles.contains(Int(entries[index].title)) { entries[index] = Entry() }
  }
}

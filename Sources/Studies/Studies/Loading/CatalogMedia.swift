import MediaFormats
import Platform
import PlayerModel
import Reporting
import Scenarios
import SimEngine
import TextFormats

/// Reads the manifests of a catalog: those of `catalog.manifest`, then those that the table of titles names.
struct CatalogMedia {
  private(set) var paths: [String] = []
  private var encodes: [SegmentPattern] = []
  private var sharedCount = 1
  private let settings: CatalogSettings
  private let document: JSONText
  /// Titles of one packager have the same notes, which are shown once.
  private var notes: Set<String> = []

  /// Also lists the packaged titles, and fills in the lengths that were left to them.
  init(_ catalog: inout CatalogSettings, in document: JSONText, beside path: String) throws {
    settings = catalog
    self.document = document
    let arePackaged = catalog.listed.isEmpty && catalog.lengths.isEmpty
    if !catalog.listed.isEmpty, catalog.listed.allSatisfy({ !$0.manifest.isEmpty }) {
      if catalog.manifest != CatalogSettings().manifest || !catalog.manifests.isEmpty {
        InputWarnings.post(place(of: "manifest"), "has no effect, because every title of the table names its own")
      }
    } else if catalog.hasManifest {
      for name in catalog.manifests.isEmpty ? [catalog.manifest] : catalog.manifests {
        try add(ScenarioFile.path(of: name, beside: path), isWholeTitle: arePackaged, askedForBy: place(of: "manifest"))
      }
      sharedCount = encodes.count
    } else {
      paths = ["catalog.rungs"]
      let sizes = catalog.rungsBitsPerSecond.map { [$0 * 4 / 8] }
      encodes = [SegmentPattern(segmentDuration: .seconds(4), videoBytes: sizes, audioBytes: [0])]
    }
    if arePackaged {
      catalog.listed = catalog.popularity.weights(ranks: catalog.titles).enumerated().map { number, weight in
        ListedTitle(name: "\(number)", weight: weight, encode: number % sharedCount)
      }
    }
    var numbers: [String: Int] = [:]
    for (index, title) in catalog.listed.enumerated() {
      if let cell = title.manifestPlace, numbers[title.manifest] == nil {
        numbers[title.manifest] = encodes.count
        try add(ScenarioFile.path(of: title.manifest, beside: cell.source), isWholeTitle: true, askedForBy: cell)
      }
      guard let encode = title.encode ?? numbers[title.manifest] else { continue }
      catalog.listed[index].encode = encode
      if title.lengthS == 0 { catalog.listed[index].lengthS = encodes[encode].length.seconds }
    }
    try checkAudio()
  }

  /// The first encode, with the others.
  var pattern: SegmentPattern {
    var first = encodes[0]
    first.others = Array(encodes.dropFirst())
    first.sharedEncodes = sharedCount
    return first
  }

  /// The most audio files that a title may have.
  var audioFiles: Int {
    let isSeparate = settings.audio.bitsPerSecond != nil || encodes.contains { $0.separateAudio != nil }
    return isSeparate ? max(1, settings.audio.languages.count) : 0
  }

  func place(of key: String) -> InputPlace {
    document.place(of: "catalog.\(key)") ?? InputPlace(source: document.source, path: "catalog.\(key)")
  }

  func warnOfUnusedSettings(in scenario: Scenario) {
    if settings.hasScenes, !encodes.contains(where: \.isShortSample) {
      InputWarnings.post(place(of: "scenes"), "has no effect, because all media last ten minutes or more")
    }
    if audioFiles == 0, settings.audio != AudioSettings() {
      InputWarnings.post(place(of: "audio"), "has no effect, because the media have no separate audio; 'rate' adds it")
    }
    if settings.titles < sharedCount {
      InputWarnings.post(
        place(of: "titles"), "only the first \(settings.titles) of \(sharedCount) manifests have a title")
    }
    let devices = scenario.viewers.devices
    for codec in settings.codecs where !devices.isEmpty && !devices.contains(where: { $0.codecs.contains(codec.name) })
    {
      InputWarnings.post(place(of: "codecs"), "nobody plays the codec '\(codec.name)', because no device lists it")
    }
  }

  private mutating func add(_ path: String, isWholeTitle: Bool, askedForBy place: InputPlace) throws {
    let pattern = try ScenarioFile.reading(askedForBy: place) { try read(path, isWholeTitle: isWholeTitle) }
    if let first = encodes.first {
      guard first.videoBytes.count == pattern.videoBytes.count else {
        throw InputError(
          place,
          "all titles need the same number of video rungs, but \(paths[0]) has \(first.videoBytes.count) and \(path) has "
            + "\(pattern.videoBytes.count)", suggestion: "their bit rates, heights and segment lengths may differ")
      }
      if let message = pattern.objection(toRungs: []), settings.rungs.isEmpty {
        throw InputError(InputPlace(source: path), message)
      }
    }
    encodes.append(pattern)
    paths.append(path)
  }

  private mutating func read(_ path: String, isWholeTitle: Bool) throws -> SegmentPattern {
    let text = try InputFile.text(path)
    guard Presentation.isManifest(head: text) else {
      return try SegmentPattern(title: PlayTitle(text: text, path: path))
    }
    let ladder = try MediaLadder(text: text, manifest: path, languages: settings.audio.languages.map(\.name))
    let own = [ladder.isMeasured ? nil : ladder.sizeNote, P1203Session.codecNote(for: ladder)].compactMap(\.self)
    for note in own + ladder.notes where notes.insert(note).inserted {
      InputWarnings.post(InputPlace(source: path), note)
    }
    return try SegmentPattern(ladder: ladder, source: path, keepsOrder: true, isWholeTitle: isWholeTitle)
  }

  private func checkAudio() throws(InputError) {
    let known: [String] = Set(encodes.flatMap { $0.separateAudio?.languages ?? [] }).sorted()
    for (index, language) in settings.audio.languages.enumerated()
    where known.count > 1 && !known.contains(language.name) {
      throw InputError(
        place(of: "audio.languages[\(index)].name"), "no title has audio in '\(language.name)'",
        suggestion: "the manifests have \(known.joined(separator: ", "))")
    }
  }
}

// MARK: - Folders

extension CatalogMedia {
  /// Also ends a cycle of links.
  private static let deepestFolder = 4

  /// Replaces the folders in `catalog.manifest` by the manifests in them; returns the length of the list, 0 for a single file.
  static func expandFolders(in document: inout JSONText, beside path: String) throws -> Int {
    guard let node = document.root["catalog"]?["manifest"] else { return 0 }
    func expanded(_ item: JSONNode) throws -> [JSONNode]? {
      guard case .text(let name) = item.content, !name.isEmpty, name != "none",
        OutputDirectory.isFolder(ScenarioFile.path(of: name, beside: path))
      else { return nil }
      let found = try manifests(in: name, beside: path, depth: 0)
      guard !found.isEmpty else {
        throw InputError(
          item.place, "the folder '\(name)' has no manifest",
          suggestion: "put each title's .mpd or .m3u8 into a subfolder")
      }
      return found.map { JSONNode(.text($0), at: item.place) }
    }
    var list = try expanded(node)
    if case .array(let items) = node.content { list = try items.flatMap { try expanded($0) ?? [$0] } }
    guard let list else { return 0 }
    document.root.replace(["catalog", "manifest"], with: JSONNode(.array(list), at: node.place))
    return list.count
  }

  /// The manifests in and below a folder, by name.
  ///
  /// A title is often packaged in several formats, so each folder contributes only one.
  private static func manifests(in folder: String, beside path: String, depth: Int) throws -> [String] {
    func located(_ name: String) -> String { ScenarioFile.path(of: name, beside: path) }
    let entries = OutputDirectory.files(at: located(folder)).map { folder + (folder.hasSuffix("/") ? "" : "/") + $0 }
    func files(_ endings: String...) -> [String] {
      entries.filter { endings.contains(where: $0.lowercased().hasSuffix) && !OutputDirectory.isFolder(located($0)) }
    }
    var found = files(".mpd")
    if found.isEmpty {
      found = try files(".m3u8").filter {
        try InputFile.text(located($0)).firstRange(of: "#EXT-X-STREAM-INF".utf8) != nil
      }
    }
    if found.isEmpty { found = files(".ismc", "/manifest") }
    guard depth < deepestFolder else { return found }
    return try found
      + entries.filter { OutputDirectory.isFolder(located($0)) }.flatMap {
        try manifests(in: $0, beside: path, depth: depth + 1)
      }
  }
}

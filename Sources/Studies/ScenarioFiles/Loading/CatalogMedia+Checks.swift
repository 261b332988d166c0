import MediaFormats
import Platform
import PlayerModel
import Scenarios
import TextFormats

// What a scenario asks of its media, and they cannot give.
extension CatalogMedia {
  /// Checks `catalog.rungs`, `catalog.heights` and the codecs against the ladder of every title.
  func checkLadders(of catalog: CatalogSettings) throws(InputError) {
    let isUniform = titles.allSatisfy { $0.rungCount == titles[0].rungCount }
    func differing(_ key: String, _ title: MeasuredTitle) -> String {
      "\(title.path) has \(title.rungCount); the titles differ in their ladders, so remove 'catalog.\(key)' "
        + "(--set 'catalog.\(key)=[]')"
    }
    for title in titles {
      if let message = title.pattern.objection(toRungs: catalog.rungsBitsPerSecond) {
        guard !catalog.rungs.isEmpty else { throw InputError(InputPlace(source: title.path), message) }
        throw InputError(
          place(of: "rungs"), message,
          suggestion: !isUniform
            ? differing("rungs", title)
            : "\(title.path) has \(title.rungCount); for another ladder, set 'catalog.manifest' to a title file "
              + "like scenarios/media/seven-rungs.json (docs/scenarios.md)")
      }
    }
    for title in titles {
      if let message = title.pattern.objection(toHeights: catalog.heights) {
        throw InputError(
          place(of: "heights"), message,
          suggestion: isUniform ? "\(title.path) has \(title.rungCount) video renditions" : differing("heights", title))
      }
    }
    let files = max(1, catalog.codecs.count) * mostRungs + audioFiles
    if files > SegmentPattern.mostRepresentations {
      let longest = titles.first { $0.rungCount == mostRungs } ?? titles[0]
      throw InputError(
        place(of: catalog.codecs.isEmpty ? "manifest" : "codecs"),
        "\(max(1, catalog.codecs.count)) codecs of \(mostRungs) renditions" + (audioFiles > 0 ? " and the audio" : "")
          + " are \(files) files per title, more than \(SegmentPattern.mostRepresentations)",
        suggestion: isUniform ? nil : "\(longest.path) has the longest ladder")
    }
  }

  /// Whether the file's `catalog.heights` describe a ladder that the command line has replaced.
  func areOutdated(heights: [Int]) -> Bool {
    func isOverridden(_ key: String) -> Bool { document.override(within: "catalog.\(key)") != nil }
    let hasOtherMedia = isOverridden("manifest") || isOverridden("titles") && !settings.titleTable.isEmpty
    guard !heights.isEmpty, !isOverridden("heights"), hasOtherMedia || isOverridden("rungs") else { return false }
    let haveOwnLadders = hasOtherMedia && settings.rungs.isEmpty && titles.allSatisfy(\.hasHeights)
    return haveOwnLadders || titles.contains { $0.rungCount != heights.count }
  }

  /// Reports each language once, with the titles that lack it.
  ///
  /// - Throws: `InputError` if the titles have several languages, but none has one that is asked for.
  func checkLanguages() throws(InputError) {
    let known = Set(titles.flatMap { $0.pattern.languages.map(\.description) }).sorted().joined(separator: ", ")
    guard !known.isEmpty else { return }
    let areMultilingual = titles.map(\.pattern).areMultilingual
    for (index, language) in settings.audio.languages.enumerated() {
      let lacking = titles.filter { !$0.pattern.foundLanguages.contains(language.name) }
      let place = place(of: "audio.languages[\(index)].name")
      if lacking.count == titles.count {
        let message = "no title has audio in '\(language.name)'"
        if areMultilingual { throw InputError(place, message, suggestion: "the manifests have \(known)") }
        if audioFiles > 0 { InputWarnings.post(place, "\(message), so a copy of the track in \(known) stands for it") }
      } else if !lacking.isEmpty {
        InputWarnings.post(
          place, "no audio in '\(language.name)' in \(names(of: lacking)); its viewers get the default track there")
      }
    }
  }

  /// Shows each kind of note once, for the first title that has it.
  func reportNotes() {
    var kinds: [String] = []
    var members: [String: (note: String, path: String, paths: Set<String>)] = [:]
    for title in titles {
      for note in title.notes {
        // Titles of one packager differ only in the names and numbers.
        let reason = note.hasPrefix("left out") ? note.split(separator: ": ").last ?? "" : note.prefix { $0 != "(" }
        let kind = titles.count == 1 ? note : reason.filter(\.isLetter)
        if members[kind] == nil { kinds.append(kind) }
        members[kind, default: (note, title.path, [])].paths.insert(title.path)
      }
    }
    for (note, path, paths) in kinds.compactMap({ members[$0] }) {
      let others = paths.count == 2 ? "1 other title" : "\(paths.count - 1) other titles"
      InputWarnings.post(InputPlace(source: path), note + (paths.count > 1 ? "; likewise in \(others)" : ""))
    }
  }

  func warnOfUnusedSettings(in scenario: Scenario) {
    if settings.hasScenes, !titles.contains(where: \.pattern.isShortSample) {
      InputWarnings.post(place(of: "scenes"), "has no effect, because all media last ten minutes or more")
    }
    if let limit = settings.maxBitsPerSecond {
      let tooHigh = titles.filter {
        ($0.pattern.nominalRates(rungs: settings.rungsBitsPerSecond)[0] * settings.rateFactor).rounded() > Double(limit)
      }
      if !tooHigh.isEmpty {
        InputWarnings.post(place(of: "max_rate"), "is below the lowest rung of \(names(of: tooHigh)), which stays")
      } else if titles.allSatisfy({ $0.pattern.keptRungs(in: settings) == $0.rungCount }) {
        InputWarnings.post(place(of: "max_rate"), "has no effect, because no rung is higher")
      }
    }
    if audioFiles == 0, settings.audio != AudioSettings() {
      InputWarnings.post(place(of: "audio"), "has no effect, because the media have no separate audio; 'rate' adds it")
    } else if settings.audio.channels != AudioSettings().channels, settings.audio.bitsPerSecond != nil {
      InputWarnings.post(place(of: "audio.channels"), "has no effect, because 'rate' gives the size of the audio")
    }
    if settings.titles < sharedCount {
      InputWarnings.post(
        place(of: "titles"), "only the first \(settings.titles) of \(sharedCount) manifests have a title")
    }
    let devices = scenario.viewers.devices
    for codec in settings.codecs where !devices.isEmpty && !devices.contains(where: { $0.plays(codec.name) }) {
      InputWarnings.post(place(of: "codecs"), "nobody plays the codec '\(codec.name)', because no device lists it")
    }
    let unknown = titles.filter { !$0.hasHeights }
    if scenario.catalog.heights.isEmpty, !unknown.isEmpty,
      let index = devices.firstIndex(where: { $0.height < DeviceSettings().height })
    {
      let key = "viewers.devices[\(index)].height"
      let place = document.place(of: key) ?? InputPlace(source: document.source, path: key)
      if unknown.count < titles.count {
        InputWarnings.post(place, "has no effect on \(names(of: unknown)), whose rungs have no heights")
      } else {
        InputWarnings.post(
          place, "has no effect, because the rungs have no heights", suggestion: "give them in 'catalog.heights'")
      }
    }
  }

  private func names(of some: [MeasuredTitle]) -> String {
    some.count == 1 ? some[0].path : "\(some.count) of \(titles.count) titles, such as \(some[0].path)"
  }
}

import TextFormats

/// What an AdaptationSet says about its content: type, role, and the properties that decide whether players choose it.
struct DASHDescriptors {
  /// Lists the sets whose segments fit those of this one (DASH-IF IOP 4.3 section 3.8).
  private static let switching = "urn:mpeg:dash:adaptation-set-switching:2016"
  /// Marks a set for fast forward, as an essential or a supplemental property (section 3.2.9).
  private static let trickMode = "http://dashif.org/guidelines/trickmode"
  /// Prefixes of the essential properties that do not affect a player's choice: colour spaces and query parameters.
  private static let harmless = ["urn:mpeg:mpegB:cicp:", "urn:mpeg:dash:urlparam:", switching]

  private let set: XMLNode
  private let componentTypes: [String]
  private let setExclusion: String?
  private let isSetEncrypted: Bool

  init(_ set: XMLNode) {
    self.set = set
    componentTypes = set.all("ContentComponent").compactMap { $0["contentType"] }
    setExclusion = Self.exclusion(of: set)
    isSetEncrypted = Self.declaresSegmentEncryption(set)
  }

  /// A track for the set, without representations.
  func track(_ kind: MediaKind) throws(InputError) -> PresentationTrack {
    var track = PresentationTrack(kind: kind)
    track.language = set["lang"] ?? set.all("ContentComponent").compactMap { $0["lang"] }.first ?? ""
    track.name = set["id"] ?? ""
    track.place = set.place
    track.unknownProperties = Self.unknownProperties(set)
    track.selectionPriority = try set.unsigned("selectionPriority") ?? 1
    track.switchesTo = set.all("SupplementalProperty").filter { $0["schemeIdUri"] == Self.switching }
      .flatMap { ($0["value"] ?? "").split(separator: ",").map { String($0.trimmed) } }
    track.role = role(of: kind)
    return track
  }

  private func role(of kind: MediaKind) -> PresentationTrack.Role {
    let roles = set.all("Role").compactMap { $0["value"] }
    // In the TV-Anytime scheme, 1 is audio for the visually impaired and 2 for the hard of hearing.
    let isAccessibility = set.all("Accessibility").contains {
      ["description", "sign", "enhanced-audio-intelligibility"].contains($0["value"])
        || ["1", "2"].contains($0["value"]) && kind == .audio
    }
    if isAccessibility { return .other("accessibility") }
    // A description is often marked as main or alternate, too.
    if let special = roles.first(where: ["description", "commentary"].contains) { return .other(special) }
    return roles.contains("main") ? .main : roles.first.map { .other($0) } ?? .none
  }

  /// The audio channels of a Representation; `nil` if no known scheme gives them.
  func channels(of node: XMLNode) -> Int? {
    (node.all("AudioChannelConfiguration") + set.all("AudioChannelConfiguration")).lazy.compactMap {
      Self.channels(scheme: $0["schemeIdUri"] ?? "", value: String(($0["value"] ?? "").trimmed))
    }.first
  }

  private static func channels(scheme: String, value: String) -> Int? {
    if scheme.contains("dolby") {
      // E-AC-3 has a bit for each location of a speaker, and some locations are pairs (ETSI TS 102 366, chanmap).
      guard value.count == 4, let mask = UInt16(value, radix: 16) else { return nil }
      return mask.nonzeroBitCount + (mask & 0x0674).nonzeroBitCount
    }
    guard let number = Int(value), number > 0 else { return nil }
    guard scheme.hasSuffix("cicp:ChannelConfiguration") else { return number }
    // The layouts 1 to 20 of ISO/IEC 23091-3.
    let counts = [1, 2, 3, 4, 5, 6, 8, 2, 3, 4, 7, 8, 24, 8, 12, 10, 12, 14, 12, 14]
    return number <= counts.count ? counts[number - 1] : nil
  }

  /// What a Representation holds.
  func content(of node: XMLNode) -> (kind: MediaKind, isImage: Bool) {
    let codecs = node["codecs"] ?? set["codecs"] ?? ""
    let component = componentTypes.contains("video") ? "video" : componentTypes.first
    for case let type? in [set["contentType"], node["mimeType"], set["mimeType"], component] {
      if type.hasPrefix("video") { return (.video, false) }
      if type.hasPrefix("audio") { return (.audio, false) }
      if type.hasPrefix("image") { return (.metadata, true) }
      if type.hasPrefix("text") || type.contains("ttml") { return (.subtitles, false) }
    }
    if CodecNames.isText(codecs) { return (.subtitles, false) }
    if node["width"] ?? set["width"] != nil { return (.video, false) }
    return (CodecNames.isSound(codecs) ? .audio : .metadata, false)
  }

  /// Whether the segments of a Representation are encrypted as a whole.
  func hasEncryptedSegments(_ node: XMLNode) -> Bool { isSetEncrypted || Self.declaresSegmentEncryption(node) }

  private static func declaresSegmentEncryption(_ node: XMLNode) -> Bool {
    node.all("ContentProtection").contains { $0["schemeIdUri"]?.hasPrefix("urn:mpeg:dash:sea:") == true }
  }

  /// Why a Representation is not for regular playback; `nil` if it is.
  func exclusion(of node: XMLNode) -> String? {
    if let reason = setExclusion ?? Self.exclusion(of: node) { return reason }
    return node["dependencyId"] == nil ? nil : "an enhancement layer of another Representation"
  }

  private static func exclusion(of node: XMLNode) -> String? {
    let isMarked = node.children.contains { $0["schemeIdUri"] == trickMode }
    let isFast = node["codingDependency"] == "false" && node["maxPlayoutRate"].flatMap { Double($0) } ?? 1 > 1
    if isMarked || isFast { return "trick play" }
    return unknownProperties(node).first.map { "players would have to know the EssentialProperty \($0)" }
  }

  /// Schemes of the essential properties that change how an element is to be played.
  ///
  /// A player that does not know one ignores its parent (ISO/IEC 23009-1 section 5.8.4.8).
  private static func unknownProperties(_ node: XMLNode) -> [String] {
    node.all("EssentialProperty").map { $0["schemeIdUri"] ?? "" }.filter { scheme in
      !harmless.contains { scheme.hasPrefix($0) }
    }
  }
}

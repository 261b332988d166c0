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

  init(_ set: XMLNode) {
    self.set = set
    componentTypes = set.all("ContentComponent").compactMap { $0["contentType"] }
    setExclusion = Self.exclusion(of: set)
  }

  /// A track for the set, without representations.
  func track(_ kind: MediaKind) throws(InputError) -> PresentationTrack {
    var track = PresentationTrack(kind: kind)
    track.language = set["lang"] ?? ""
    track.name = set["id"] ?? ""
    track.place = set.place
    track.unknownProperties = Self.unknownProperties(set)
    track.selectionPriority = try set.unsigned("selectionPriority") ?? 1
    track.switchesTo = set.all("SupplementalProperty").filter { $0["schemeIdUri"] == Self.switching }
      .flatMap { ($0["value"] ?? "").split(separator: ",").map { String($0.trimmed) } }
    let roles = set.all("Role").compactMap { $0["value"] }
    // An audio description is often marked as main, too; value 1 of the TV-Anytime scheme means the same.
    let isAccessibility = set.all("Accessibility").contains {
      ["description", "sign"].contains($0["value"]) || $0["value"] == "1" && kind == .audio
    }
    track.role =
      isAccessibility
      ? .other("accessibility") : roles.contains("main") ? .main : roles.first.map { .other($0) } ?? .none
    return track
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

import TextFormats

/// Reads DASH manifests (ISO/IEC 23009-1) into a `Presentation`.
///
/// Segment information is inherited from Period to AdaptationSet to Representation, attribute by attribute.
struct DASHManifest {
  private var presentation = Presentation(format: .dash)
  private var budget = SegmentBudget()
  /// Counts segment entries before their period cuts them.
  private var entries = SegmentBudget()

  static func parse(_ root: XMLNode) throws(InputError) -> Presentation {
    var manifest = DASHManifest()
    try manifest.read(root)
    return manifest.presentation
  }

  private mutating func read(_ root: XMLNode) throws(InputError) {
    presentation.isLive = root["type"] == "dynamic"
    presentation.duration = try Self.duration(root, "mediaPresentationDuration")
    // Hints only: a manifest is not refused for them.
    func hint(_ name: String) -> RationalTime? {
      root[name].flatMap(DASHDuration.parse).flatMap { $0 > .zero ? $0 : nil }
    }
    presentation.timeShiftDepth = hint("timeShiftBufferDepth")
    presentation.longestSegment = hint("maxSubsegmentDuration") ?? hint("maxSegmentDuration")
    presentation.liveHints = LiveHints(mpd: root)
    let base = Self.base(root, "")
    var start: RationalTime? = .zero
    let periods = root.all("Period")
    guard !periods.isEmpty else { throw root.error("there is no Period") }
    let starts = try periods.map { (period) throws(InputError) in try Self.duration(period, "start") }
    for (index, period) in periods.enumerated() {
      let name = "Period \(period["id"] ?? "\(index + 1)")"
      if let declared = starts[index] { start = declared }
      guard let begin = start else {
        guard presentation.isLive else {
          throw period.error("neither @start nor the duration of the Period before it is known")
        }
        presentation.omissions.add(name, because: "announced, but not started")
        continue
      }
      var length = try Self.duration(period, "duration")
      if length == nil, index + 1 < periods.count, let next = starts[index + 1] { length = next.subtracting(begin) }
      if length == nil, index == periods.count - 1, let total = presentation.duration {
        // An excerpt of a live stream keeps its start time, and its duration counts from there.
        length = (total <= begin ? total.plus(starts[0] ?? .zero) : total).minus(begin)
      }
      if let length, length < .zero { throw period.error("the Period ends before it starts") }
      if period.first("AdaptationSet") == nil {
        let isRemote = period["xlink:href"] != nil || period.first("ImportedMPD") != nil
        presentation.omissions.add(name, because: isRemote ? "its content is in another document" : "no AdaptationSet")
        length = length ?? .zero
      } else if length == .zero {
        presentation.omissions.add(name, because: "no duration")
      } else {
        try readPeriod(period, base: Self.base(period, base), window: PeriodWindow(start: begin, duration: length))
      }
      start = length.map { begin.plus($0) }
    }
    guard !presentation.tracks.isEmpty else {
      throw periods[0].error("no Period has a Representation to play" + presentation.omissions.explanation)
    }
    if presentation.duration == nil, !presentation.isLive { presentation.duration = start }
  }

  private mutating func readPeriod(_ period: XMLNode, base: String, window: PeriodWindow) throws(InputError) {
    let inherited = DASHSegmentInformation().inside(period)
    for (position, set) in period.all("AdaptationSet").enumerated() {
      let label = "AdaptationSet \(set["id"] ?? "\(position + 1)")"
      let (nodes, setBase, information) = (set.all("Representation"), Self.base(set, base), inherited.inside(set))
      if nodes.isEmpty { presentation.omissions.add(label, because: "no Representation") }
      let descriptors = DASHDescriptors(set)
      // Early packagers put audio and video into one set.
      var tracks: [PresentationTrack] = []
      for node in nodes {
        let (content, own) = (descriptors.content(of: node), information.inside(node))
        try entries.spend(own.entryCount, at: node.place)
        var representation: Representation
        do {
          representation = try DASHRepresentation(
            node: node, set: set, information: own, base: Self.base(node, setBase), window: window,
            liveWindow: presentation.isLive ? presentation.liveWindow : nil
          ).read()
        } catch {
          guard content.kind == .subtitles || content.isImage else { throw error }
          presentation.omissions.add(label, because: "unreadable: \(error)")
          continue
        }
        try budget.spend(representation.segments.count, at: node.place)
        representation.exclusion = content.isImage ? "thumbnails" : descriptors.exclusion(of: node)
        representation.hasEncryptedSegments = descriptors.hasEncryptedSegments(node)
        representation.isImage = content.isImage
        representation.channels = descriptors.channels(of: node)
        let row = tracks.firstIndex { $0.kind == content.kind } ?? tracks.count
        if row == tracks.count {
          tracks.append(try descriptors.track(content.kind))
          tracks[row].periodStart = window.start
        }
        tracks[row].representations.append(representation)
      }
      presentation.tracks += tracks
    }
  }

  private static func duration(_ node: XMLNode, _ attribute: String) throws(InputError) -> RationalTime? {
    guard let text = node[attribute] else { return nil }
    guard let duration = DASHDuration.parse(text) else {
      throw node.error("@\(attribute) = \"\(text.prefix(40))\" is not a duration", suggestion: "for example PT12.5S")
    }
    return duration
  }

  private static func base(_ node: XMLNode, _ outer: String) -> String {
    guard let base = node.first("BaseURL") else { return outer }
    return RelativeReference.resolve(base.text.trimmed, against: outer)
  }
}

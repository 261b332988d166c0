internal import TextFormats

// Collects and words the report.
extension LogReport {
  private var key: String {
    (keyParts.kept + [ranges?.text].compactMap(\.self)).joined(separator: ", ")
      + (keyParts.dropped.isEmpty ? "" : "; without " + keyParts.dropped.joined(separator: ", "))
  }

  mutating func add(
    _ input: TextInput, _ reading: LineReading, sample: RequestSample, requests: Int, objects: LoggedObjects,
    keys: CacheKeys
  ) {
    keyParts = Self.describe(keys)
    let transport = [
      input.stream.compression?.rawValue, reading.lines.wrapping.text.map { "behind \($0)" },
    ].compactMap { $0 }
    // W3C logs are in UTC by definition.
    if uses.isEmpty, reading.formats[0].name.hasPrefix("w3c") { lacksTimeZone = false }
    var isNew = false
    for format in reading.formats {
      if let index = uses.firstIndex(where: {
        $0.format.name == format.name && $0.format.fieldTexts == format.fieldTexts
      }) {
        if uses[index].paths.last != input.source { uses[index].paths.append(input.source) }
        uses[index].transport += transport.filter { !uses[index].transport.contains($0) }
      } else {
        uses.append(Use(format: format, transport: transport, paths: [input.source]))
        isNew = true
        for finding in format.findings where reading.options.readsViewers || [.bytes, .cache].contains(finding.role) {
          guard let doubt = finding.doubt else { continue }
          InputWarnings.post(InputPlace(source: input.source), doubt.message, suggestion: doubt.suggestion)
        }
      }
    }
    // Hundreds of rotated files would all get the same warnings.
    guard isNew else { return }
    let checks = RequestChecks(source: input.source, format: reading.formats[0], sample: sample, objects: objects)
    checks.run(requests: requests, keys: keys)
    if checks.lacksRanges { lacksRanges = true }
  }

  /// Keeps the first three requests as they were parsed.
  mutating func addExample(
    _ request: LoggedRequest, _ interpreter: LineInterpreter, _ slices: LineSlices, secrets: SecretParts
  ) {
    func text(_ bytes: UnsafeRawBufferPointer) -> String { String(decoding: bytes, as: UTF8.self).shortened(to: 120) }
    guard examples.count < 3 else { return }
    let time = slices[.time].isEmpty ? text(slices[.date]) + " " + text(slices[.clock]) : text(slices[.time])
    if LogTime.lacksZone(time) { lacksTimeZone = true }
    let client = [.forwardedFor, .client, .clientWithPort].map { slices[$0] }.first { !$0.isEmpty }
    let url = secrets.masked(interpreter.address.whole[...])
    let parts: [String?] = [
      DateText.isoText(microseconds: request.begin), client.map { SecretParts.masked(text($0)) },
      url.shortened(to: 240), "status \(request.status)", "\(request.bytes) bytes",
      request.rangeStart < 0 ? nil : "range \(request.rangeStart)-\(request.rangeEnd < 0 ? "" : "\(request.rangeEnd)")",
      request.duration < 0 ? nil : "\(NumberText.shortest(Double(request.duration) / 1e6)) s",
      request.cache == .unknown ? nil : "\(request.cache)",
    ]
    let example = parts.compactMap { $0 }.joined(separator: "  ")
    if !examples.contains(example) { examples.append(example) }
  }

  private static func describe(_ keys: CacheKeys) -> (kept: [String], dropped: [String]) {
    func names(_ parameters: [CacheKeys.Parameter]) -> [String] {
      parameters.prefix(8).map { "?\($0.shownName.shortened(to: 30))\($0.isGuess ? " (guess)" : "")" }
        + (parameters.count > 8 ? ["..."] : [])
    }
    let kept =
      (keys.hosts.count > 1 ? ["host (\(keys.hosts.count) different)"] : []) + ["path"]
      + names(keys.parameters.filter(\.isKept))
    let directories = keys.tokenDirectories.map { "directory \($0)\(keys.choice == nil ? " (guess)" : "")" }
    let dropped =
      names(keys.parameters.filter { !$0.isKept })
      + (directories.isEmpty && keys.hasPathTokens ? ["a token in the path"] : directories)
    return (kept, dropped)
  }

  // MARK: Text

  private func title(_ use: Use) -> String {
    let files =
      use.paths.prefix(3).joined(separator: ", ") + (use.paths.count > 3 ? " and \(use.paths.count - 3) more" : "")
    return ([use.format.name.shortened(to: 100)] + use.transport).joined(separator: ", ") + ": " + files
  }

  private var allNotes: [String] {
    let notes = notes + (shieldLines > 0 ? ["\(shieldLines) lines of a shield are left out"] : [])
    guard let first = emptyFiles.first else { return notes }
    return notes + [
      "\(first)\(emptyFiles.count > 1 ? " and \(emptyFiles.count - 1) more files have" : " has") no requests"
    ]
  }

  /// The short form: a line a format, with every guess marked.
  package var summary: [String] {
    uses.map { use in
      let fields = use.format.fieldTexts.filter { $0.isGuess || ["duration", "bytes", "cache"].contains($0.name) }.map {
        "\($0.name)=\($0.reference)" + ($0.name == "duration" || $0.name == "time" ? " (\($0.unit))" : "")
          + ($0.isGuess ? "?" : "")
      }
      let hasGuess = use.format.fieldTexts.contains(where: \.isGuess)
      return "read as \(title(use)); " + fields.joined(separator: ", ")
        + (hasGuess ? " (? marks a guess; see simrun logs)" : "")
    } + (key == "path" ? [] : ["cache key: \(key)"]) + allNotes
  }

  /// The long form, as pairs of a label and a line.
  package var details: [(label: String, text: String)] {
    var lines: [(label: String, text: String)] = []
    for use in uses {
      lines.append(("format", title(use)))
      let fields = use.format.fieldTexts
      let width = fields.map(\.place.count).max() ?? 0
      for (index, field) in fields.enumerated() {
        let note = [field.unit, field.isGuess ? "guess" : ""].filter { !$0.isEmpty }.joined(separator: "; ")
        let place = note.isEmpty ? field.place : field.place.padded(to: width + 2) + note
        lines.append((index == 0 ? "fields" : "", field.name.padded(to: 13) + place))
      }
      let unused = use.format.sources.filter { $0.role == .ignored }.map(\.place)
      if !unused.isEmpty { lines.append(("not used", unused.joined(separator: ", ").shortened(to: 600))) }
      for (index, finding) in use.format.findings.enumerated() {
        lines.append((index == 0 ? "evidence" : "", finding.role.label.name.padded(to: 13) + finding.evidence))
      }
    }
    lines += examples.enumerated().map { ($0 == 0 ? "requests" : "", $1) }
    return lines + [("cache key", key)] + allNotes.map { ("note", $0) }
  }
}

extension FieldSource {
  /// For messages: `column 5 ($status)`, `request.uri`.
  var place: String {
    let shown = name.shortened(to: 50)
    return column == 0 ? shown : name.isEmpty ? "column \(column)" : "column \(column) (\(shown))"
  }
}

extension LineFormat {
  struct FieldText: Equatable {
    var name: String
    var unit: String
    var place: String
    var reference: String
    var isGuess: Bool
  }

  /// The fields that are used.
  var fieldTexts: [FieldText] {
    let hasDuration = has(FieldRole.durations)
    return sources.filter { $0.role != .ignored && $0.role != .continuation }
      .filter { $0.role != .bytesWithHeaders || !has([.bytes]) }.map { source in
        var text = FieldText(
          name: source.role.label.name, unit: source.role.label.unit, place: source.place,
          reference: source.reference.shortened(to: 50), isGuess: source.isGuess)
        if FieldRole.sizes.contains(source.role), source.sizeUnit > 1 {
          text.unit += ", in units of \(Int(source.sizeUnit))"
        }
        guard source.role == .time || source.role == .clock else { return text }
        let order = dateOrder.map { $0 == .dayFirst ? ", day first" : ", month first" } ?? ""
        text.unit =
          (stampsEnd ? "end of the response" : "start of the request") + order + (hasSerialDates ? ", in days" : "")
        if isStampGuessed && hasDuration { text.isGuess = true }
        return text
      }
  }
}

extension String {
  /// With blanks up to a width, and at least one.
  package func padded(to width: Int) -> String { self + String(repeating: " ", count: max(1, width - count)) }
}

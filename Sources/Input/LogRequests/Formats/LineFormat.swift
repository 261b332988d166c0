package import TextFormats

/// One field of a format: where it stands and what it is used for.
package struct FieldSource: Sendable {
  package var role: FieldRole
  /// The variable, header or key; empty where the field has no name.
  package var name = ""
  /// The keys that lead to it in JSON.
  package var path: [String] = []
  /// The text after it in a pattern; empty at the end of the line.
  package var end: [UInt8] = []
  /// 1-based position in the line as `--columns` counts it; 0 where it has none.
  package var column = 0
  /// Whether role or unit were inferred from the values.
  package var isGuess = false
  /// Whether the format or the user states the role, so that no test changes it.
  package var isDeclared = false
  /// Whether it is named as a list of forwarded addresses, used or not.
  package var isProxyHeader = false
  /// Whether a duration may have another unit than its role says.
  package var isUnitAssumed = false
  /// Whether its role could not be guessed, because the first lines have no value for it.
  package var wasEmpty = false

  package init(_ role: FieldRole, name: String = "", end: [UInt8] = [], column: Int = 0) {
    self.role = role
    self.name = name
    self.end = end
    self.column = column
  }

  package init(_ role: FieldRole, path: [String]) {
    self.init(role, name: path.joined(separator: "."))
    self.path = path
  }

  /// What `--columns` calls it.
  package var reference: String { column > 0 ? "\(column)" : name }
}

/// How the lines of a log are written: one value a format, read by one engine (`LineCutter`).
package struct LineFormat: Sendable {
  package enum Syntax: Sendable, Equatable {
    /// A text, then fields that each end in a text of their own.
    case pattern(start: [UInt8])
    /// A row of a table.
    case delimited(UInt8)
    case json
    /// LTSV: `label:value` between tabs, in any order.
    case labelled
  }

  /// What `FieldTest` showed for one role.
  package struct Finding: Sendable {
    package var role: FieldRole
    /// For `simrun logs`.
    package var evidence: String
    /// Why the reading may be wrong, and the option that decides.
    package var doubt: (message: String, suggestion: String)?

    package init(role: FieldRole, evidence: String) {
      self.role = role
      self.evidence = evidence
    }
  }

  /// What it is called.
  package var name: String
  /// Whether the time is that of the end of the answer, so that the duration lies before it.
  package var stampsEnd: Bool

  package var syntax: Syntax
  package var sources: [FieldSource]
  package var isStampGuessed = false
  /// Whether further fields may follow those of the pattern.
  package var allowsMore = false
  /// Whether fields are padded with blanks.
  package var isPadded = false
  package var dateOrder: DateOrder?
  /// Whether times are days since 1900, as a spreadsheet stores them.
  package var hasSerialDates = false
  package var marks = DecimalMarks()
  /// The line that names the columns, which is no request wherever it stands.
  package var header: [UInt8]?
  /// Lines at the beginning that are titles or the header.
  package var headerLines = 0
  /// Whether fields without a known name got their roles by their values.
  package var hasGuessedRoles = false
  /// Roles that the user has given or ruled out.
  package var settledRoles: [FieldRole] = []
  /// What `FieldTest` has found, and in how many requests.
  package var findings: [Finding] = []
  package var testedRequests = 0
  /// HAProxy's field for the server, where the first lines do not show whether there is a cache.
  package var undecidedBackend: Int?

  package init(name: String, syntax: Syntax, sources: [FieldSource], stampsEnd: Bool) {
    self.name = name
    self.syntax = syntax
    self.sources = sources
    self.stampsEnd = stampsEnd
  }

  package func index(of roles: [FieldRole]) -> Int? {
    roles.lazy.compactMap { role in sources.firstIndex { $0.role == role } }.first
  }

  package func has(_ roles: [FieldRole]) -> Bool { index(of: roles) != nil }

  package mutating func ignore(_ roles: [FieldRole]) {
    for index in sources.indices where roles.contains(sources[index].role) { sources[index].role = .ignored }
  }

  /// Whether a request to a server is a miss only if some line of the logs turns out to be a hit.
  var awaitsCache: Bool { undecidedBackend != nil && !has([.cache]) }

  /// What is missing for a log of requests, nil if nothing is.
  package var missing: String? {
    if !has(FieldRole.addresses) { return "it has no URL field" }
    if !has([.time]) && !(has([.date]) && has([.clock])) { return "it has no time" }
    return nil
  }

  /// For each line that has this format the texts of all fields; an absent value is empty.
  package func rows(in lines: [[UInt8]]) -> [[String]] { rows(in: lines[...]) }

  /// The same for a part of the lines.
  package func rows(in lines: ArraySlice<[UInt8]>) -> [[String]] {
    let cutter = LineCutter(self, slotsBySource: true)
    return lines.compactMap { line in
      line.withUnsafeBytes { line in
        cutter.cut(line) ? sources.indices.map { String(decoding: cutter.slices[slot: $0], as: UTF8.self) } : nil
      }
    }
  }

  /// Reads the texts of a field as counts of bytes; a table may have thousands separators.
  package func sizeReader(field: Int) -> (UnsafeRawBufferPointer) -> Int64? {
    let unit = sources[field].sizeUnit
    return { text in
      guard case .delimited = syntax, !text.isEmpty, DecimalText.whole(text) == nil,
        case .plain(let plain) = marks.read(String(decoding: text, as: UTF8.self), column: field, isWhole: unit == 1)
      else { return DecimalText.size(text, unit: unit) }
      return plain.withBytes { DecimalText.size($0, unit: unit) }
    }
  }

  /// For each field its values in some rows, without the absent ones.
  package func values(in rows: [[String]]) -> [[String]] {
    sources.indices.map { index in rows.map { $0[index] }.filter { !$0.isEmpty } }
  }
}

extension FieldSource {
  /// The bytes of the unit that its name states.
  package var sizeUnit: Double { name.isEmpty ? 1 : StatedUnit.heading(name, of: .byteSize)?.unit.size ?? 1 }
}

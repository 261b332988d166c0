import TextFormats

/// A session of a table (`viewers.sessions`, `viewers.like`): who came when, and for what.
public struct ListedSession: Sendable, Equatable {
  /// What a viewer does besides watching, at a media time in seconds.
  public enum Action: Sendable, Equatable {
    /// Playing stops for so many seconds.
    case pause(at: Double, seconds: Double)
    /// Playing goes on from another media time.
    case seek(at: Double, to: Double)

    /// The media time at which it happens.
    public var atS: Double {
      switch self {
      case .pause(let at, _), .seek(let at, _): at
      }
    }
  }

  /// When it began, in seconds after the start of the run.
  public var arrivedS: Double
  /// Number of the site.
  public var site: Int
  /// Number of the title; `nil` where only the arrival is known, and the rest is as in other sessions of the table.
  public var title: Int?
  /// Where in the title it began, in seconds.
  public var fromS = 0.0
  /// How much was watched, in seconds.
  public var watchS = 1.0
  /// Rate of the viewer's access, in Mbit/s; `nil` where it is not known.
  public var accessMbps: Double?
  /// The highest rung that the player asked for, counted from 0; `nil` where it is not known.
  public var topRung: Int?
  /// The rung that the player asked for first, counted from 0; `nil` where the rule chooses it.
  public var firstRung: Int?
  /// Pauses and jumps, in their order.
  public var actions: [Action] = []

  /// An arrival at a site of somebody of whom nothing else is known.
  public init(arrivedS: Double, site: Int) {
    self.arrivedS = arrivedS
    self.site = site
  }

  /// Reads `arrived_s,site,title,from_s,watch_s` and, where they are there, `access_mbps`, `top_rung`, `first_rung`
  /// and `actions`, and puts the sessions into the order of arrival.
  ///
  /// - Parameters:
  ///   - sites: names of the sites, by number.
  ///   - titles: names of the titles, by number.
  /// - Throws: `InputError` with line and column.
  public static func table(
    _ bytes: [UInt8], source: String, sites: [String], titles: [String]
  ) throws -> [ListedSession] {
    let required = ["arrived_s", "site", "title", "from_s", "watch_s"]
    let reader = try TableReader(TextInput(bytes: bytes, source: source), columns: required)
    let (columns, more) = try reader.header.find(
      required, optional: ["access_mbps", "top_rung", "first_rung", "actions"])
    let siteNumbers = Dictionary(uniqueKeysWithValues: zip(sites, sites.indices))
    let titleNumbers = Dictionary(uniqueKeysWithValues: zip(titles, titles.indices))
    var sessions: [ListedSession] = []
    while let row = try reader.next() {
      guard let site = siteNumbers[row[columns[1]]] else { throw unknown("site", row, columns[1], among: sites) }
      var session = ListedSession(arrivedS: try row.double(columns[0], in: 0...1e9), site: site)
      if !row[columns[2]].isEmpty {
        guard let title = titleNumbers[row[columns[2]]] else { throw unknown("title", row, columns[2], among: titles) }
        session.title = title
        session.fromS = try row.double(columns[3], in: 0...1e6)
        session.watchS = try row.double(columns[4], in: 0...1e6)
        if let column = more[0], !row[column].isEmpty { session.accessMbps = try row.double(column, in: 0.001...1e6) }
        if let column = more[1], !row[column].isEmpty { session.topRung = Int(try row.double(column, in: 0...100)) }
        if let column = more[2], !row[column].isEmpty { session.firstRung = Int(try row.double(column, in: 0...100)) }
        if let column = more[3] { session.actions = try actions(row, column) }
      }
      sessions.append(session)
    }
    guard sessions.contains(where: { $0.title != nil }) else {
      throw InputError(InputPlace(source: source), "the table has no session with a title")
    }
    let order = sessions.indices.sorted { (sessions[$0].arrivedS, $0) < (sessions[$1].arrivedS, $1) }
    return order.map { sessions[$0] }
  }

  static func unknown(_ kind: String, _ row: CSVRow, _ column: Int, among names: [String]) -> InputError {
    InputError(
      row.place(column), "the table of \(kind)s has no '\(row[column].shortened(to: 200))'",
      suggestion: NameSuggestion.phrase(for: row[column], in: names))
  }

  /// Reads `pause@120:30;seek@300:900`.
  private static func actions(_ row: CSVRow, _ column: Int) throws -> [Action] {
    try row[column].split(separator: ";").map { text in
      let parts = text.split(separator: "@", maxSplits: 1)
      let values = parts.last?.split(separator: ":").map { Double($0) } ?? []
      if parts.count == 2, values.count == 2, let at = values[0], let value = values[1], at >= 0, value >= 0,
        at < 1e6, value < 1e6
      {
        if parts[0] == "pause" { return .pause(at: at, seconds: value) }
        if parts[0] == "seek" { return .seek(at: at, to: value) }
      }
      throw InputError(
        row.place(column), "'\(String(text))' is not a viewer action",
        suggestion: "pause@120:30 pauses at 120 s for 30 s, seek@300:900 seeks from 300 s to 900 s")
    }
  }

  /// The parts of the title that were watched one after the other, in seconds.
  package var stretches: [ClosedRange<Double>] {
    var stretches: [ClosedRange<Double>] = []
    var position = fromS
    var left = watchS
    for case .seek(let at, let target) in actions where left > 0 {
      let played = min(left, max(0, at - position))
      stretches.append(position...(position + played))
      left -= played
      position = target
    }
    if left > 0 || stretches.isEmpty { stretches.append(position...(position + max(0, left))) }
    return stretches
  }

  /// The same viewing of another title, in proportion to the lengths of both.
  package func moved(to title: Int, scale: Double) -> ListedSession {
    var session = self
    session.title = title
    session.fromS *= scale
    session.watchS *= scale
    session.actions = actions.map { action in
      switch action {
      case .pause(let at, let seconds): .pause(at: at * scale, seconds: seconds)
      case .seek(let at, let target): .seek(at: at * scale, to: target * scale)
      }
    }
    return session
  }
}

internal import AccessLogs
internal import TextFormats

/// Finds the time, the id and the size of a trace by their values, where its header does not name them.
///
/// Columns are counted from 1.
struct TraceColumnSearch {
  /// What the first rows say to the claim that an id has one size.
  enum Evidence {
    case contradicted, untested, confirmed
  }

  private struct Reading {
    let id: Int
    let size: Int?
    let evidence: Evidence
    let objects: Int
    let bytes: Double
  }

  /// Fewer repeated requests test nothing.
  private static let leastRepeats = 5
  /// So many different sizes do not follow from a class of objects, such as their type.
  private static let manySizes = 20
  /// Readings whose objects and bytes differ by less than this factor are interchangeable.
  private static let tolerance = 1.1
  private static let mostCandidates = 32

  /// Names that are certainly none of the three.
  private static let otherNames =
    ["op", "optype", "operation", "ttl", "hit", "keysize", "keylen", "keylength", "clientid"]
    + "\(FieldNames.views) \(FieldNames.viewers)".split(separator: " ").map(String.init)
    + FieldNames.names(of: .client, .method, .host, .status, .cache, .agent, .site, .range, .rangeStart, .rangeEnd)
    .filter { !["addr", "request"].contains($0) }

  private let header: TableHeader
  private let keys: [String]
  private let cells: [[String]]
  private let marks: DecimalMarks
  /// Those whose heading or first value has the unit of a size, counted from 0.
  private let columnsWithUnits: [Int]

  init(_ table: TableReader) {
    let rows = table.layout.rows
    header = table.header
    keys = header.names.map(TableLayout.key)
    cells = (0..<max(keys.count, rows.first?.count ?? 0)).map { column in
      rows.map { column < $0.count ? $0[column] : "" }
    }
    marks = table.layout.marks
    columnsWithUnits = keys.indices.filter { column in
      let heading = StatedUnit.heading(table.header.names[column], of: .byteSize)?.unit
      // Only units above the byte count, because `server_b` ends in one too.
      return (heading ?? table.layout.unit(ofValuesIn: column, of: .byteSize))?.size ?? 1 > 1
    }
  }

  func evidence(id: Int, size: Int) -> Evidence {
    var last: [String: String] = [:]
    let repeats = zip(cells[id - 1], cells[size - 1]).compactMap { id, size in
      last.updateValue(size, forKey: id).map { $0 == size }
    }
    guard repeats.count >= Self.leastRepeats, distinct(size) > 1 else { return .untested }
    return repeats.count { !$0 } * 5 <= repeats.count ? .confirmed : .contradicted
  }

  /// Fills in the roles that have no column.
  ///
  /// - Throws: `InputError` with a `--columns` line for each reading, unless the values leave exactly one.
  func complete(time named: Int?, id: Int?, size: Int?, needs: TraceLayout.Needs) throws(InputError) -> TraceColumns {
    var free = Array(
      (1...keys.count).filter { ![named, id, size].contains($0) && !Self.otherNames.contains(keys[$0 - 1]) }
        .prefix(Self.mostCandidates))
    let times = named.map { [$0] } ?? self.times(among: free)
    let time = times.first
    free.removeAll { $0 == time }
    func option(_ time: String?, _ id: Int?, _ size: Int?) -> String {
      let size = size.map(String.init) ?? (needs.sizes ? "N" : nil)
      let pairs = [time.map { "time=\($0)" }, "id=\(id.map(String.init) ?? "N")", size.map { "size=\($0)" }]
      return "--columns " + pairs.compactMap(\.self).joined(separator: ",")
    }
    func missing(_ role: String, _ option: String, because reason: String = "") -> InputError {
      InputError(
        header.place, "no column is named as the \(role)\(reason)",
        suggestion: "say where it is: \(option); time and size may be left out")
    }
    let ids = id.map { [$0] } ?? preferring(free.filter(mayBeID)) { distinct($0) > 1 }
    let sizes: [Int?] = size != nil || !needs.sizes ? [size] : self.sizes(among: free)
    let all = ids.flatMap { id in sizes.filter { $0 != id }.map { reading(id: id, size: $0) } }
    let found =
      if let id, let size { all + rivals(ofID: id, size: size, among: free) } else {
        best(of: all, guessesID: id == nil, guessesSize: size == nil && needs.sizes)
      }
    let timeText = time.map(String.init)
    guard let first = found.first else {
      let tried = all.filter { $0.evidence == .contradicted }.max { $0.objects < $1.objects }
      throw missing(
        id == nil && !sizes.isEmpty ? "id" : "size", option(timeText, id, size),
        because: tried.map { ", and one \(name($0.id)) has several values of \(name($0.size ?? 1))" } ?? "")
    }
    if let other = found.first(where: { Self.differ($0, first) }) {
      throw InputError(
        header.place, "the first \(cells[0].count) rows have \(text(of: first)), or \(text(of: other))",
        suggestion: [first, other].map { option(timeText, $0.id, $0.size) }.joined(separator: " or "))
    }
    // Unused numbers may be times that are out of order.
    let mayHaveTime = free.contains { $0 != first.id && $0 != first.size && seconds($0) != nil }
    if needs.times && times.count != 1 || time == nil && mayHaveTime {
      let choices = times.isEmpty ? ["N"] : times.prefix(2).map(String.init)
      throw missing("time", choices.map { option($0, first.id, first.size) }.joined(separator: " or "))
    }
    return TraceColumns(time: time, id: first.id, size: first.size)
  }

  // MARK: - Readings

  private func reading(id: Int, size: Int?) -> Reading {
    Reading(
      id: id, size: size, evidence: size.map { evidence(id: id, size: $0) } ?? .untested, objects: distinct(id),
      bytes: size.flatMap(numbers)?.reduce(0, +) ?? 0)
  }

  private func best(of all: [Reading], guessesID: Bool, guessesSize: Bool) -> [Reading] {
    let hasParts = keys.contains(where: (TraceLayout.renditionNames + TraceLayout.segmentNames).contains)
    let possible = all.filter { reading in
      guard reading.evidence == .untested else { return reading.evidence == .confirmed }
      // A title with renditions or segments is several objects, and their numbers repeat in every title.
      if guessesID, hasParts, keys.contains(where: TraceLayout.titleNames.contains) { return false }
      // An id that never repeats does not become the object's because the others have failed.
      if guessesID, all.contains(where: { $0.evidence == .contradicted && isNamedAsContent($0.id) }) { return false }
      return !guessesSize || keys.count <= 3 || reading.size.map(isNamedAsSize) == true
    }
    let confirmed = preferring(possible) {
      $0.evidence == .confirmed && (isNamedAsContent($0.id) || distinct($0.size ?? 1) >= Self.manySizes)
    }
    let most = confirmed.map(\.objects).max()
    return preferring(confirmed) { isNamedAsContent($0.id) && $0.objects == most }
  }

  /// A column called `id` or `name` may be that of the row or of the user.
  private func rivals(ofID id: Int, size: Int, among free: [Int]) -> [Reading] {
    guard ["id", "name"].contains(keys[id - 1]), isIndex(id) || evidence(id: id, size: size) == .contradicted else {
      return []
    }
    return free.filter(isNamedAsContent).map { reading(id: $0, size: size) }.filter { $0.evidence == .confirmed }
  }

  private static func differ(_ one: Reading, _ two: Reading) -> Bool {
    Double(max(one.objects, two.objects)) > tolerance * Double(min(one.objects, two.objects))
      || max(one.bytes, two.bytes) > tolerance * min(one.bytes, two.bytes)
  }

  private func text(of reading: Reading) -> String {
    "\(reading.objects) objects in \(name(reading.id))"
      + (reading.size.map { " with \(NumberText.shortest(reading.bytes)) bytes in \(name($0))" } ?? "")
  }

  // MARK: - Columns

  /// The columns that never decrease; the first rows of a busy cache may all have one time.
  private func times(among free: [Int]) -> [Int] {
    let rising = free.filter { column in
      guard let values = seconds(column), !isNamedAsContent(column), !isNamedAsSize(column) else { return false }
      return zip(values, values.dropFirst()).allSatisfy { $0 <= $1 } && (column == 1 || distinct(column) > 1)
    }
    return preferring(preferring(rising) { FieldNames.names(of: .time).contains(keys[$0 - 1]) }) { !isIndex($0) }
  }

  private func sizes(among free: [Int]) -> [Int] {
    let durations = FieldNames.names(of: .seconds, .milliseconds, .microseconds, .nanoseconds)
    let others = durations + TraceLayout.renditionNames + TraceLayout.segmentNames
    let whole = free.filter { column in
      numbers(column)?.allSatisfy { $0 == $0.rounded() || hasSizeUnit(column) } == true
        && !keys[column - 1].hasSuffix("id")
        && !isNamedAsContent(column) && !others.contains(keys[column - 1])
    }
    return preferring(whole, isNamedAsSize)
  }

  private func mayBeID(_ column: Int) -> Bool {
    cells[column - 1].count(where: \.isEmpty) * 10 <= cells[column - 1].count && !isNamedAsSize(column)
      && !FieldNames.names(of: .seconds, .milliseconds, .microseconds, .nanoseconds).contains(keys[column - 1])
      && numbers(column)?.contains { $0 != $0.rounded() } != true
  }

  private func isNamedAsContent(_ column: Int) -> Bool {
    (TraceLayout.titleNames + FieldNames.names(of: .url)).contains(keys[column - 1])
  }

  private func isNamedAsSize(_ column: Int) -> Bool {
    ["size", "bytes"].contains(where: keys[column - 1].hasSuffix) || hasSizeUnit(column)
  }

  private func hasSizeUnit(_ column: Int) -> Bool { columnsWithUnits.contains(column - 1) }

  private func isIndex(_ column: Int) -> Bool {
    numbers(column).map { zip($0, $0.dropFirst()).allSatisfy { $1 == $0 + 1 } } ?? false
  }

  private func name(_ column: Int) -> String { "'\(header.names[column - 1].shortened(to: 30))'" }
  private func distinct(_ column: Int) -> Int { Set(cells[column - 1]).count }

  /// `nil` unless nine in ten cells are numbers.
  private func numbers(_ column: Int) -> [Double]? {
    let values = cells[column - 1].compactMap { cell -> Double? in
      guard case .plain(let plain) = marks.read(cell, column: column - 1, isWhole: true) else { return nil }
      return (Double(plain) ?? StatedUnit.bytes.amount(in: plain)).flatMap { $0.isFinite ? $0 : nil }
    }
    return values.count * 10 >= cells[column - 1].count * 9 ? values : nil
  }

  /// `nil` unless nine in ten cells are numbers or dates.
  private func seconds(_ column: Int) -> [Double]? {
    let texts = cells[column - 1].map { Array($0.utf8) }
    let order = texts.lazy.compactMap { $0.withUnsafeBytes(DateOrder.init) }.first ?? .dayFirst
    let dates = texts.compactMap { text -> Double? in
      guard case .time(let time) = text.withUnsafeBytes({ DateText.read($0, order: order) }) else { return nil }
      return Double(time) / 1e6
    }
    return numbers(column) ?? (dates.count * 10 >= texts.count * 9 ? dates : nil)
  }

  /// The items that pass a test, or all if none does.
  private func preferring<Item>(_ items: [Item], _ isBetter: (Item) -> Bool) -> [Item] {
    items.contains(where: isBetter) ? items.filter(isBetter) : items
  }
}

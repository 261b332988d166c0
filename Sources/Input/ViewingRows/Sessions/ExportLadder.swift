import SimEngine
import TextFormats

/// The bit rate ladder of an export, and each title's factor on it.
package struct ExportLadder {
  package private(set) var kbps: [Double]
  /// By title: its bit rates relative to the ladder's.
  package private(set) var rates: [Double]
  /// Whether the ladder comes from the rows.
  package private(set) var isMeasured = false
  /// Draws a rung as often as it was watched.
  private(set) var rungs = AliasTable(weights: [1])
  /// By title: the first estimate of `rates`, by which sessions are assigned to rungs.
  private var scales: [Double]

  package init(_ record: ExportRecord) {
    kbps = record.options.kbps.map { [$0] } ?? [400, 900, 1_750, 3_000, 5_800]
    rates = record.titleNames.map { _ in 1 }
    scales = rates
    guard record.has(.bitrate), let found = Self.scales(record) else { return }
    scales = found
    isMeasured = true
    // In eighths of an octave.
    var histogram = [(seconds: Double, kilobits: Double)](repeating: (0, 0), count: 1 << 11)
    record.forEachBitrate { row, recorded in
      let scaled = (recorded / found[Int(row.title)]).rounded(.up)
      histogram[Int(Float(scaled).bitPattern >> 20)].seconds += row.weight
      histogram[Int(Float(scaled).bitPattern >> 20)].kilobits += row.weight * scaled
    }
    kbps = Self.ladder(histogram.filter { $0.seconds > 0 })
    // Live viewers share the ladder, so it has to reach their mean bit rate.
    var live = SIMD2<Double>()
    record.forEachLiveView { _, _, watchS, kbps in live += kbps.map { SIMD2($0, 1) * watchS.rounded() } ?? .zero }
    if case let mean = (live.x / live.y).rounded(), mean < 0.97 * kbps[0] || mean > 1.03 * kbps[kbps.count - 1] {
      kbps = (kbps + [mean]).sortedOutOfLine()
    }
    fitRates(record)
  }

  /// The rung that is nearest to the bit rate of a row, by ratio; `nil` if the row has none.
  func rung(of row: ExportRow) -> Int? {
    guard let scaled = row.kbps.map({ $0 / scales[Int(row.title)] }) else { return nil }
    return kbps.indices.dropLast().first { scaled * scaled < kbps[$0] * kbps[$0 + 1] } ?? kbps.count - 1
  }

  /// Separates per-title encoding from the choice of rungs; `nil` if no row has a bit rate.
  ///
  /// A title's highest bit rate is its top rung if it has so many rows that one of them very likely reached that rung.
  private static func scales(_ record: ExportRecord) -> [Double]? {
    var titles = record.titleNames.map { _ in (rows: 0, highest: 0.0) }
    record.forEachBitrate { row, kbps in
      titles[Int(row.title)].rows += 1
      titles[Int(row.title)].highest = max(titles[Int(row.title)].highest, kbps)
    }
    guard titles.contains(where: { $0.rows > 0 }) else { return nil }
    let frequent = titles.filter { $0.rows >= 10 }
    guard !frequent.isEmpty else { return titles.map { _ in 1 } }
    var belowTop = 0
    record.forEachBitrate { row, kbps in
      if case let title = titles[Int(row.title)], title.rows >= 10, kbps < 0.85 * title.highest { belowTop += 1 }
    }
    let chance = max(1e-9, Double(belowTop) / Double(frequent.reduce(0) { $0 + $1.rows }))
    let enoughRows = DeterministicMath.log(0.01) / DeterministicMath.log(chance)
    let typical = frequent.map(\.highest).sortedOutOfLine()[frequent.count / 2]
    return titles.map { Double($0.rows) >= enoughRows ? min(10, max(0.1, $0.highest / typical)) : 1 }
  }

  /// Takes the most watched bit rate with those within 40 % of it as a rung, and so on with the rest.
  private static func ladder(_ rates: [(seconds: Double, kilobits: Double)]) -> [Double] {
    let total = rates.reduce(0) { $0 + $1.seconds }
    var rest = rates
    var ladder: [Double] = []
    while ladder.count < 10, let most = rest.max(by: { $0.seconds < $1.seconds }) {
      let centre = most.kilobits / most.seconds
      let near = centre / 1.4...centre * 1.4
      let rung = rest.filter { near ~= $0.kilobits / $0.seconds }
      rest.removeAll { near ~= $0.kilobits / $0.seconds }
      let seconds = rung.reduce(0) { $0 + $1.seconds }
      if ladder.isEmpty || seconds >= 0.005 * total {
        ladder.append((rung.reduce(0) { $0 + $1.kilobits } / seconds).rounded())
      }
    }
    return ladder.sortedOutOfLine()
  }

  /// Scales each title so that its sessions, played at their rungs, have the recorded bytes.
  private mutating func fitRates(_ record: ExportRecord) {
    var kilobits = rates.map { _ in (recorded: 0.0, atRungs: 0.0) }
    var plays = kbps.map { _ in 0.0 }
    record.forEachBitrate { row, recorded in
      let rung = rung(of: row) ?? 0
      plays[rung] += row.plays
      kilobits[Int(row.title)].recorded += row.weight * recorded
      kilobits[Int(row.title)].atRungs += row.weight * kbps[rung]
    }
    rungs = AliasTable(weights: plays)
    for (number, sums) in kilobits.enumerated() where sums.atRungs > 0 {
      rates[number] = min(20, max(0.01, (sums.recorded / sums.atRungs * 1_000).rounded() / 1_000))
    }
  }
}

extension ExportRecord {
  fileprivate func forEachBitrate(_ body: (ExportRow, _ kbps: Double) -> Void) {
    forEach { row in
      if let kbps = row.kbps { body(row, kbps) }
    }
  }
}

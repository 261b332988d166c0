package import Findings
import Platform
package import Reporting
package import Runs
package import ScenarioFiles
import Scenarios
import SimEngine
package import TextFormats
import ViewingData

/// How well a record predicts itself: the hit ratio of its second part, and what extending its first part gives instead.
///
/// A run that goes beyond its record rests on the same extension, so it may be off by as much.
package struct RecordBackTest: Sendable, Equatable {
  package static let (fileName, label) = ("back_test.csv", "Back-test")

  package let configuration: String
  let knownDays: Double
  let predictedDays: Double
  /// Byte hit ratios of the edge.
  let recorded: Double
  let predicted: Double

  private static let weekS = 7 * 86_400.0
  /// In points of the hit ratio.
  private static let toleratedError = 3.0

  /// The whole weeks of the first half, and the length of the record; `nil` unless a run extends two weeks or more.
  static func periods(of scenario: Scenario) -> (knownS: Double, lengthS: Double)? {
    guard let period = RecordedPeriod(scenario), period.isExtended, period.lengthS >= 2 * weekS,
      scenario.cdn.edge.ownsSites
    else { return nil }
    let lengthS = min(period.lengthS, 52 * weekS)
    return ((lengthS / weekS / 2).rounded(.down) * weekS, lengthS)
  }

  /// Makes two cache runs without events, unless they are stored; `nil` where `periods` is, or where a part has no sessions.
  ///
  /// - Throws: `Interrupted`, `BrokenInvariants`.
  package init?(_ file: ScenarioFile, configuration: String, on scheduler: RunScheduler) throws {
    if let store = scheduler.store, store.hasReusedTables(of: configuration),
      store.directory.areUnchanged([Self.fileName]),
      let stored = OpenedFiles.ignoring({ try? Self(storedIn: ResultFolder(store.directory.path)) }),
      stored.configuration == configuration
    {
      self = stored
      return
    }
    guard let (knownS, lengthS) = Self.periods(of: file.scenario), let recording = file.scenario.viewers.recording,
      recording.count(before: knownS) > 0
    else { return nil }
    let whole = file.changed {
      $0.start = $0.recordStart
      $0.viewers.record.skipDays = 0
      $0.viewers.earlier = .zero
      $0.cdn.history = .zero
      $0 = $0.cacheRun(measuring: .seconds(lengthS - knownS), after: .seconds(knownS), events: .none)
    }
    // The later sessions are removed, because the extension also draws on the totals of its table.
    let known = try recording.changed(before: knownS)
    let extended = whole.changed {
      $0.viewers.recording = known
      $0.viewers.record.length = Int64(knownS * 1e9)
    }
    let ratios = try [("whole", whole), ("extended", extended)].flatMap { name, part in
      try scheduler.values("back-test of the \(name) record", of: file) {
        let run = Replication(try scheduler.results(of: part, title: "back-test"), hasSeries: false)
        return [run.value(Metrics.edge.byteHitRatio) ?? .nan]
      }
    }
    guard ratios.allSatisfy(\.isFinite) else { return nil }
    self.configuration = configuration
    knownDays = knownS / 86_400
    predictedDays = (lengthS - knownS) / 86_400
    recorded = ratios[0]
    predicted = ratios[1]
  }

  package init?(storedIn folder: ResultFolder) throws {
    guard let row = try folder.records(Self.fileName).first, let known = row.number("known_days"),
      let later = row.number("predicted_days"), let recorded = row.number("recorded_byte_hit_ratio"),
      let predicted = row.number("predicted_byte_hit_ratio")
    else { return nil }
    configuration = row["configuration"]
    knownDays = known
    predictedDays = later
    self.recorded = recorded
    self.predicted = predicted
  }

  package static let schema = TableSchema(
    "back_test", "the hit ratio of the recording's second part, and what its first part predicts",
    notes: "It is written if a run extends a recording of two weeks or more.", fields: columns.flatMap(\.fields))

  private static var columns: [RecordColumn<RecordBackTest>] {
    [
      .text("configuration", "The design that was tested.") { $0.configuration },
      .number("known_days", "The length of the first part.") { $0.knownDays },
      .number("predicted_days", "The length of the second part.") { $0.predictedDays },
      .number("recorded_byte_hit_ratio", "The byte hit ratio with the recorded demand.") { $0.recorded },
      .number("predicted_byte_hit_ratio", "The one with the extension of the first part.") { $0.predicted },
      .number("error_points", "Predicted minus recorded.", unit: "percentage points") { $0.error },
    ]
  }

  package func write(to folder: OutputDirectory) throws {
    try folder.write(Table([self], Self.columns), to: Self.fileName)
  }

  /// In points.
  package var error: Double { 100 * (predicted - recorded) }
  private var errorText: String { "\(DisplayNumber.fixed(abs(error), decimals: 1)) points" }

  package var fact: Fact {
    let days = [knownDays, predictedDays].map { DisplayNumber.amount($0, "d") }
    return Fact(
      Self.label,
      "the byte hit ratio is \(errorText) too \(error > 0 ? "high" : "low") when the recording's first "
        + "\(days[0]) predict its next \(days[1])")
  }

  package var warnings: [RunWarning] {
    guard abs(error) > Self.toleratedError else { return [] }
    let text =
      "the recording predicts its own hit ratio poorly, so this forecast may be off by \(errorText) or more "
      + "(fit more weeks)"
    return [RunWarning("unsteady-record", text)]
  }
}

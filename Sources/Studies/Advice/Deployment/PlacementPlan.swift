import AccessLogs
import Findings
import Platform
package import Reporting
import Runs
package import ScenarioFiles
import Scenarios
import SimEngine
import TextFormats
import ViewingData

/// placement.csv: the files that each site adds, keeps and removes in the coming night.
package struct PlacementPlan {
  package static let (fileName, option) = ("placement.csv", "placement-plan")
  static let label = "Placement"

  /// `nil` for a large platform whose plan was not requested.
  private var night: ComingNight?
  /// The column `night`; empty unless the demand is recorded.
  private var date = ""
  /// What the summary says about the plan of a record.
  private var remarks: [String] = []

  /// When the record began, in seconds since 1970, if its paths were signed; fits up to 0.11 kept those signatures.
  private var signingTime: Int64?

  /// Beyond about so many files, the plan is made only on request; one of generated titles is only an example.
  private static let mostFiles = (listed: 300_000.0, generated: 50_000.0)

  package static func exists(for file: ScenarioFile) -> Bool {
    file.scenario.hasPlacementPlan && ViewerSample.expectedSessions(file.scenario) > 0
  }

  /// `nil` unless the scenario places titles once a day.
  ///
  /// - Throws: `Interrupted`.
  package init?(_ file: ScenarioFile, isRequested: Bool, previous: PreviousPlan?) throws {
    let scenario = file.scenario
    guard Self.exists(for: file) else { return nil }
    let catalog = file.catalog
    let files = Double(catalog.titleCount * catalog.encode(ofTitle: 0).meanRates.count)
    let share = Double(scenario.cdn.edge.typicalDiskBytes) / catalog.meanSegmentBytes / Double(catalog.segmentCount)
    let limit = scenario.catalog.listed.isEmpty ? Self.mostFiles.generated : Self.mostFiles.listed
    let isWanted = isRequested || previous != nil
    guard isWanted || files * min(1, share) * Double(scenario.simulatedEdgeSites) <= limit else { return }
    let date = Self.night(after: scenario)
    self.date = date ?? ""
    if scenario.cdn.edge.signedLinks?.contains(SignedLinks.path) == true {
      signingTime = (scenario.viewers.record.day ?? 0) / 1_000_000
    }
    night = try ComingNight(
      after: scenario, pattern: file.pattern, identity: RunIdentity(seed: UInt64(scenario.seed)),
      disks: { sites in date.map { previous?.files(at: sites, before: $0) ?? sites.map { _ in [] } } },
      keepsGoing: { !Interruption.requested })
    try Interruption.check()
    guard let night, date != nil else { return }
    let filesBySite = night.siteNames.indices.map(night.files)
    previous?.warnAboutRenamedFiles(in: filesBySite)
    describe(Array(filesBySite.joined()))
  }

  /// Names the midnight nearest to the end of the record, so that the hour of a nightly job does not matter.
  private static func night(after scenario: Scenario) -> String? {
    guard let record = RecordedPeriod(scenario) else { return nil }
    guard let day = scenario.viewers.record.day else {
      let totals = record.recording.totals
      return "record-" + SHA256.hexadecimal(of: "\(totals.lastS) \(totals.byTitle)").prefix(12)
    }
    let seconds = scenario.recordStart.seconds + record.lengthS + 43_200
    return String(DateText.isoText(microseconds: day + Int64(seconds * 1e6)).prefix(10))
  }

  /// Whether a program that copies or deletes a file stays inside its folder.
  private static func isSafe(_ file: ComingNight.File) -> Bool {
    let path = Array(file.path.unicodeScalars)
    return !zip(path, path.dropFirst()).contains { $0 == "." && $1 == "." }
      && !path.contains { $0.properties.generalCategory == .control || $0 == "\u{FFFD}" }
  }

  private func hasSignature(_ file: ComingNight.File) -> Bool {
    guard let signingTime else { return false }
    return Array("\(file.title)/\(file.path)".utf8).withUnsafeBytes {
      SignedLinks.isSigned(path: $0[...], at: signingTime)
    }
  }

  private mutating func describe(_ all: [ComingNight.File]) {
    let files = all.filter { !hasSignature($0) }
    let safe = files.filter(Self.isSafe)
    let added = DisplayNumber.amount(safe.reduce(0) { $0 + ($1.action == .add ? Double($1.bytes) : 0) }, "bytes")
    let start = safe.allSatisfy { $0.action == .add } ? "empty disks" : "those of the night before"
    remarks = ["it adds \(added) to \(start)"]
    if case let unsafe = files.count - safe.count, unsafe > 0 {
      remarks.append("left out for '..' or control characters in the path: \(unsafe)")
    }
    if files.count < all.count {
      remarks.append("left out for a signature in the path: \(all.count - files.count) (repeat simrun fit)")
    }
    let wanted = safe.filter { $0.action != .remove }
    let unknown = wanted.count(where: \.path.isEmpty)
    if unknown > 0 { remarks.append("no path could be derived for \(unknown) of \(wanted.count)") }
    let secret = wanted.count { SecretParts.hasDigest($0.path) }
    if secret > 0 {
      remarks.append("\(secret) of \(wanted.count) paths look random, and need simrun fit --public-paths")
    }
    if unknown + secret < wanted.count { remarks.append("only for content without tokens or other access control") }
  }

  package var fact: Fact {
    Fact(
      Self.label,
      night == nil
        ? "--\(Self.option) lists each site's files for the coming night"
        : (["\(Self.fileName) lists each site's files for the coming night"] + remarks).joined(separator: "; "))
  }

  package func write(to folder: OutputDirectory) throws {
    guard let night else { return }
    let empty = Table(fields: TableSchema.placement.fields)
    let output = try folder.file(Self.fileName)
    var writer = TableWriter(empty.columns, as: .csv, to: output)
    for (site, name) in night.siteNames.enumerated() {
      var rows = empty
      for file in night.files(ofSite: site) where Self.isSafe(file) && !hasSignature(file) {
        rows.append(name)
        rows.append(file.title)
        rows.append(file.rendition)
        rows.append(file.bytes)
        rows.append(file.action.rawValue)
        rows.append(Int64(file.server))
        rows.append(SecretParts.hasDigest(file.path) ? "" : file.path)
        rows.append(date)
        rows.endRow()
      }
      try writer.rows(of: rows, after: [])
    }
    try writer.end()
    try output.commit()
  }
}

import Platform
package import Reporting
package import ScenarioFiles
import Scenarios
package import TextFormats

/// The placement.csv that an earlier command has left in the output folder, which says what the real disks hold.
package struct PreviousPlan {
  private(set) var night = ""
  private let path: String
  private let checksum: String
  private var filesBySite: [String: [ComingNight.File]] = [:]

  /// `nil` without such a file, or if no scenario places files for recorded demand.
  package init?(in folder: OutputDirectory, for files: [ScenarioFile]) throws {
    path = folder.path(of: PlacementPlan.fileName)
    guard files.contains(where: { $0.scenario.viewers.recording != nil && PlacementPlan.exists(for: $0) }),
      let opened = OpenedFile(at: path)
    else { return nil }
    checksum = opened.checksum
    try OpenedFiles.ignoring { try read() }
  }

  private mutating func read() throws {
    let names = ["site", "title", "rendition", "bytes", "action", "server"]
    let reader = try TableReader(TextInput(path: path), columns: names)
    let (columns, more) = try reader.header.find(names, optional: ["path", "night"], others: .ignore)
    while let row = try reader.next() {
      guard let action = ComingNight.Action(rawValue: row[columns[4]]) else {
        throw InputError(
          row.place(columns[4]), "the action of the previous plan is not add, keep or remove",
          suggestion: "delete this file to plan for empty disks")
      }
      var file = ComingNight.File()
      file.title = row[columns[1]]
      file.rendition = row[columns[2]]
      file.bytes = Int64(try row.double(columns[3], in: 0...1e18))
      file.action = action
      file.server = Int(try row.integer(columns[5]))
      file.path = more[0].map { row[$0] } ?? ""
      night = more[1].map { row[$0] } ?? ""
      filesBySite[row[columns[0]], default: []].append(file)
    }
  }

  /// The entry of run.json.
  package var json: JSONValue { ["path": .text(path), "night": .text(night), "checksum": .text(checksum)] }

  /// What each site holds before a night: what this plan leaves, or what it started from if it is for the same night.
  func files(at sites: [String], before night: String) -> [[ComingNight.File]] {
    let absent: ComingNight.Action = night == self.night ? .add : .remove
    // A single site is named after its log, whose name may have a date.
    let names = sites.count == 1 && filesBySite.count == 1 ? filesBySite.keys.sorted() : sites
    return names.map { filesBySite[$0, default: []].filter { $0.action != absent } }
  }
}

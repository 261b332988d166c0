import Arguments
import Commands
import Reporting
import Studies

/// `simrun report DIR`: the page of a results folder, made again from its files.
enum ReportVerb {
  static let verb = Verb(
    "report", "Regenerate the report page of a results folder.",
    discussion: """
      Reads run.json, summary.csv, timeseries.csv and cdn.csv of a run and writes report.html and charts/*.svg beside \
      them. The curves of further folders are drawn over those of the first. Nothing is simulated.
      """,
    operands: [
      Operand("DIR", "A results folder, and others to overlay.", count: 1...6, completion: .folder)
    ],
    options: [],
    examples: [
      Example("simrun report reports/peak", "Regenerate the page, for example after an upgrade."),
      Example("simrun report reports/new reports/peak", "Overlay two runs."),
    ])

  @Sendable static func run(_ invocation: Invocation) throws -> ExitStatus {
    let folders = try invocation.operands("DIR").map { try ResultFolder($0) }
    let directory = try OutputDirectory(folders[0].path)
    try RunReport(folders[0], below: Array(folders.dropFirst())).write(to: directory)
    print(directory.path(of: "report.html"))
    return .success
  }
}

import Foundation
import Reporting
import Testing
import TextFormats

@Suite("Readers never mix two sets of results")
struct ResultFolderTests {
  @Test("a table of a folder whose results have been replaced is refused")
  func replaced() throws {
    let path = FileManager.default.temporaryDirectory.appendingPathComponent("simrun-\(UUID().uuidString)").path
    defer { try? FileManager.default.removeItem(atPath: path) }
    func write(_ value: Int) throws {
      try OutputDirectory(path).store(.run, last: "run.json") { folder in
        try folder.write(
          "scenario,configuration,replication,component,entity,metric,unit,value\ns,base,0,cdn,all,hits,,\(value)\n",
          to: "summary.csv")
        try folder.write("scenario,configuration,replication,hits\ns,base,0,\(value)\n", to: "cdn.csv")
      }
    }
    try write(1)
    let folder = try ResultFolder(path)
    #expect(try folder.table("cdn.csv")?.rows == [["s", "base", "0", "1"]])
    try write(2)
    #expect(throws: FileError.self) { try folder.table("cdn.csv") }
  }
}

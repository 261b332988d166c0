import Testing

@testable import AccessLogs
@testable import LogRequests

@Suite("CMCD in access logs")
struct CMCDVersionTests {
  @Test("both versions give the same numbers", arguments: ["br=3000,mtp=9000", "br=(128;a 3000;v),mtp=(9000),v=2"])
  func versions(_ header: String) {
    var (sessions, report) = (NameTable(keepsNames: false), PlayerReport())
    Array(header.utf8).withUnsafeBytes { CMCDReader.read(header: $0, &sessions, &report) }
    #expect(report.rateKbps == 3000 && report.throughputKbps == 9000)
  }
}

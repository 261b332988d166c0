import Foundation
import Testing

@Suite("the columns and sent bytes of a trace")
struct TraceColumnTests {
  private func replay(_ lines: [String], _ options: String = "--size 1GB") throws -> (
    row: [String: String], errors: String
  ) {
    let scratch = try Scratch()
    _ = try scratch.write(lines.joined(separator: "\n") + "\n", to: "t")
    let result = try scratch.shell("simrun cache t --policy lru -j 1 \(options) > out.csv")
    return (result.status == 0 ? try scratch.rows("out.csv")[0] : [:], result.errors.unwrapped)
  }

  /// 400 requests at time `T` of 7 users `U` for 40 objects `O` of size `S`; `I` numbers the rows, and `X` is noise.
  private func trace(_ header: String, _ cells: String) -> [String] {
    [header]
      + (0..<400).map { row in
        let object = row * 13 % 40
        let values: [Character: String] = [
          "T": "\(row / 2)", "U": "\(row % 7)", "O": "o\(object)", "S": "\(5_000 + 10 * object)", "I": "\(row)",
          "X": "\(row * 37 % 101)",
        ]
        return cells.map { values[$0] ?? "\($0)" }.joined(separator: ",")
      }
  }

  @Test(
    "columns without known names are found by their values",
    arguments: [
      ("timestamp,user_id,video_id,size", "TUOS"), ("time,who,what,size", "TUOS"), ("a,b,c,d", "XSTO"),
      ("time,request_no,blob,blob_bytes", "TIOS"), ("time,key,wait,octets", "TOXS"), ("key,size", "OS"),
    ])
  func found(header: String, cells: String) throws {
    let (row, errors) = try replay(trace(header, cells))
    #expect(row["n_miss"] == "40" && row["req_bytes"] == "2078000", "\(errors)")
  }

  @Test(
    "an id that the sizes contradict, and a choice between two, are refused with the options",
    arguments: [
      ("time,who,size", "TUS", "one 'who' has several values of 'size'"), ("time,user_id,size", "TU9", "id=N"),
      ("time,video_id,segment,size", "TUX9", "id=N"), ("time,key,wait", "TOX", "size=N"),
      ("time,who,what,size", "TUO9", "--columns time=1,id=2,size=4 or --columns time=1,id=3,size=4"),
      ("id,time,video_id,size", "ITOS", "or 40 objects in 'video_id'"),
    ])
  func refused(header: String, cells: String, words: String) throws {
    let (row, errors) = try replay(trace(header, cells))
    #expect(row.isEmpty && errors.contains(words), "\(errors)")
  }

  @Test(
    "sizes that are ignored need no column", arguments: [("time,key", "TO"), ("", "TO"), ("ts,user,movie_id", "TUO")])
  func ignoredSizes(header: String, cells: String) throws {
    let (row, errors) = try replay(trace(header, cells), "--size 100 --ignore-object-size")
    #expect(row["n_miss"] == "40", "\(errors)")
    #expect(try replay(trace(header, cells)).row.isEmpty)
  }

  @Test("a request has the bytes that were sent, and its object keeps its size", arguments: [true, false])
  func sentBytes(isLog: Bool) throws {
    let answers = [("GET", 200, 30_000), ("GET", 200, 90_000), ("GET", 304, 0), ("HEAD", 200, 0), ("GET", 499, 500)]
    let lines = answers.enumerated().map { second, answer in
      isLog
        ? "10.0.0.1 - - [02/Mar/2026:20:00:0\(second) +0000] \"\(answer.0) /a.ts HTTP/1.1\" \(answer.1) \(answer.2)"
        : "\(second),a,90000,\(answer.2)"
    }
    let (row, errors) = try replay((isLog ? [] : ["time,id,size,bytes_sent"]) + lines)
    #expect([row["n_req"], row["req_bytes"], row["miss_bytes"]] == ["5", "120500", "90000"], "\(errors)")
  }
}

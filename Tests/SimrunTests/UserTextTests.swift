import Foundation
import Testing

@Suite("Users' files and names in commands and tables")
struct UserTextTests {
  private func run(_ script: String, files: KeyValuePairs<String, String> = [:]) throws -> Tool.Result {
    let scratch = try Scratch.withQuickTiny()
    for (name, text) in files { _ = try scratch.write(text, to: name) }
    return try scratch.shell("set -e\n" + script)
  }

  @Test("an error of the protocol is printed as it is, and a stored value stays text")
  func replies() throws {
    let steps = ["SET {t}a =1+1", "GET {t}a"].map { "0_before,src,,\($0),\n" }.joined() + "0_before,dst,,GET {t}a,\n"
    let result = try run(
      "simrun cluster script s.csv", files: ["s.csv": "step,node,prefix_commands,command,reply\n" + steps])
    #expect(
      result.output.contains(",'=1+1\n") && result.output.contains(",-MOVED "), "\(result.output) \(result.errors)")
  }

  @Test("the commands that export and sweep plan print run in a shell")
  func commands() throws {
    let result = try run(
      """
      simrun export tiny.json --set cdn.edge.sites=s.csv --site 0 --site 1 -o '{site}.csv' | grep 'simrun cache' > a.sh
      sh -e a.sh | grep -c byte_miss_ratio
      simrun sweep plan tiny.json --vary seed=1,2 -o "it's here" 2>&1 | sed -n 's/.*with: simrun sweep collect/ls/p' | sh
      """, files: ["s.csv": "name\nNew York\nCoeur d'Alene $(exit 1)\n"])
    #expect(result.output == "2\ndesign.txt\nunvaried.txt\n", "\(result.output) \(result.errors)")
  }

  @Test(
    "export warns of the compressions that libCacheSim cannot read", arguments: ["a.bin.gz", "a.csv.zst", "a.bin.zst"])
  func compression(name: String) throws {
    #expect(
      try run("simrun export tiny.json -o \(name)").errors.contains("libCacheSim cannot") == (name != "a.bin.zst"))
  }

  @Test("names that differ only in letter case get a warning")
  func letterCase() throws {
    let result = try run(
      "simrun validate tiny.json --set cdn.edge.sites=s.csv --set cdn.regional.disk=9GB",
      files: ["s.csv": "name,regional\nrome,south\nmilan,South\n"])
    #expect(
      result.status == 0 && result.errors.contains("s.csv:3") && result.errors.contains("'South' and 'south'"),
      "\(result.errors)")
  }

  @Test("titles and throughput traces in JSON may begin with comments")
  func comments() throws {
    let result = try run(
      """
      for name in ladder net; do { printf '/* from\\n\\n\\n\\n*/ // March\\n'; cat $name.json; } > noted-$name.json; done
      simrun play --title ladder.json --network net.json | cut -d, -f3- > a
      simrun play --title noted-ladder.json --network noted-net.json | cut -d, -f3- | cmp - a; wc -l < a
      """, files: ["net.json": #"[{"duration_ms": 1000, "bandwidth_kbps": 9000, "latency_ms": 20}]"#])
    #expect(result.output == "2\n", "\(result.output) \(result.errors)")
  }

  @Test("a table of segment sizes is refused at the row that passes the limit")
  func longTitle() throws {
    let table = "q0_300kbps,q1_600kbps\n" + String(repeating: "1000,2000\n", count: 110_001) + "wrong,wrong\n"
    let result = try run("simrun play --title t.csv --network n.txt", files: ["t.csv": table, "n.txt": "0 5\n9 5\n"])
    #expect(
      result.status == 65 && result.errors.contains("t.csv:110002: the segments are more than 110000"),
      "\(result.errors)")
  }

  @Test("the length of a key is not silently taken for the size")
  func traceSizes() throws {
    let rows = (0..<200).map { "\($0),k\($0 % 23),\("k\($0 % 23)".count),\(5000 + $0 % 23 * 100),get\n" }.joined()
    let bare = try run("simrun cache t.csv --size 1GB", files: ["t.csv": rows])
    #expect(
      bare.errors.contains("column 4 looks more like the size") && bare.errors.contains("size=4"), "\(bare.errors)")
    let named = try run(
      "simrun cache t.csv --size 1GB", files: ["t.csv": "op_time,block_id,block_id_size,io_size,op\n" + rows])
    #expect(named.errors.contains("size=4;") && !named.errors.contains("warning"), "\(named.errors)")
  }

  @Test("a site name with control characters gives a scenario that is valid")
  func siteName() throws {
    let log = RandomLayout.requests.map {
      #"{"msec":\#($0.begin),"remote_addr":"10.0.0.\#($0.viewer)","uri":"\#($0.path)","bytes":\#($0.bytes),"pop":"\u001b[1m"}"#
    }
    let result = try run(
      "simrun fit a.log -o f/e.json > /dev/null; simrun validate f/e.json > /dev/null; cut -d, -f1 f/sites.csv",
      files: ["a.log": log.joined(separator: "\n")])
    #expect(result.output == "name\n\\u{1b}[1m\n", "\(result.errors)")
  }
}

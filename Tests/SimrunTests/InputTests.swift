import Foundation
import Testing

@Suite("Input as people have it") struct InputTests {
  private let smoke = "simrun run \(Tool.path("scenarios/smoke.json")) -j 1 -q --no-html --set warmup=0s --until 2min"
  private let log = Tool.path("Tests/Fixtures/logs/muc1.log.gz")

  /// Runs a script that must succeed, in a folder with some files.
  private func run(_ script: String, files: KeyValuePairs<String, String> = [:]) throws -> Tool.Result {
    let folder = try Scratch()
    for (name, text) in files { _ = try folder.write(text, to: name) }
    let result = try Tool.shell(
      "set -e\nPATH=\(Tool.executable.deletingLastPathComponent().path):$PATH\n" + script, in: folder.path)
    #expect(result.status == 0, "\(result.errors)")
    return result
  }

  @Test("logs shows format, fields, requests, pattern, ladder and skipped lines")
  func logs() throws {
    let output = try run("simrun logs \(log)").output.split(separator: " ").joined(separator: " ")
    for part in [
      "format columns, gzip", "duration column 6 seconds; guess", "status 200", "ladder 360p",
      "addresses /vod/{title}/{rendition}/seg-{segment}.m4s", "242 lines skipped, from programs",
    ] { #expect(output.contains(part), "\(part): \(output)") }
  }

  @Test("a log gives the same through a pipe, newest first, and in rotated parts with an empty one")
  func pipes() throws {
    let result = try run(
      """
      figures() { simrun cache "$@" --size 10% -j 1 | cut -d, -f2,7-10 | xargs; }
      gzip -cd \(log) > a; head -n 900 a > b; tail -n +901 a > c; : > d
      figures a; xz < a | figures /dev/stdin; tac a | figures -; figures d c b
      """)
    let lines = result.output.split(separator: "\n")
    #expect(lines.count == 4 && Set(lines).count == 1 && lines[0].contains("measured"), "\(lines)")
    #expect(result.errors.contains("the newest line comes first") && result.errors.contains("d has no requests"))
  }

  @Test("implausible sessions and ladders are warned of, with the option that corrects them")
  func implausible() throws {
    let result = try run(
      """
      gzip -cd \(log) > a
      awk '{ $2 = "10.0." int(NR / 250) "." NR % 250; print }' a | simrun logs - --url '/vod/{title}/{rendition}/seg-{segment}.m4s'
      awk '{ sub(/p\\/seg/, "p" NR % 40 "/seg"); print }' a | simrun logs - --url '/vod/{title}/{rendition}/seg-{segment}.m4s'
      """)
    #expect(result.errors.contains("only one or two segments") && result.errors.contains("--columns client="))
    #expect(result.errors.contains("rungs, so {rendition}"), "\(result.errors)")
  }

  @Test("a spreadsheet's table of sites gives the run of the plain one, also from a pipe")
  func sites() throws {
    let result = try run(
      """
      \(smoke) -o a --set cdn.edge.sites=$PWD/a.csv
      cat b.csv | \(smoke) -o b --set cdn.edge.sites=/dev/stdin
      cmp a/summary.csv b/summary.csv
      """,
      files: [
        "a.csv": "name,share,disk\nMünchen,1.5,4.5GB\nlyon,2,\n",
        "b.csv": "\u{FEFF}Our sites\r\nDisk;Name;Share;Owner\r\n4,5GB;München;1,5;x\r\n;lyon;2\r\n;;;\r\n",
      ])
    #expect(result.errors.contains("the column 'Owner' is not used"))
  }

  @Test("a table in another encoding and a log in UTF-16 are refused with their line")
  func otherEncodings() throws {
    let result = try run(
      """
      printf 'name,share\\nlyon,1\\n\\243\\363d\\237,2\\n' > s.csv
      \(smoke) -o o --set cdn.edge.sites=$PWD/s.csv || echo $?
      gzip -cd \(log) | head -n 50 | iconv -t UTF-16 | gzip > wide.log
      for command in logs 'cache --size 1GB' 'fit -o f/s.json'; do simrun $command wide.log || echo $?; done
      """)
    #expect(result.output == "65\n65\n65\n65\n" && result.errors.contains("s.csv:3: the text is not UTF-8"))
    #expect(result.errors.ranges(of: "wide.log:1: the text is UTF-16, not UTF-8").count == 3)
  }

  @Test("titles of a log that differ only in stray bytes stay apart, in tables that can be read")
  func strayBytes() throws {
    let result = try run(
      """
      gzip -cd \(log) | LC_ALL=C sed -E '/witness-081/ { 1~2 s/witness-081/\\xe8/; s/witness-081/\\xe9\\x00/ }' > a
      simrun fit a -o f/e.json > /dev/null; simrun validate f/e.json > /dev/null; grep -o '^[^,]*%[^,]*' f/titles.csv | sort
      """)
    #expect(result.output == "series-wild-%E8\nseries-wild-%E9%00\n")
  }

  @Test("names stay text: no formula in a table, no escape on the terminal, no number in SQLite")
  func names() throws {
    let result = try run(
      """
      gzip -cd \(log) | sed 's/series-wild-witness-081/=1+1/; s#/healthz#/\\x1b[2J#' > a
      simrun fit a -o f/e.json; simrun validate f/e.json; grep -c "^'=1+1," f/titles.csv
      \(smoke) -o o --sqlite --set cdn.edge.sites=$PWD/s.csv --set output.session_sample=1
      python3 -c "import sqlite3; print(sqlite3.connect('o/results.sqlite').execute('select distinct site from session').fetchall())"
      """, files: ["s.csv": "name\n007\n12\n"])
    #expect(result.output.contains("\n1\n") && result.output.contains("('007',)") && result.output.contains("('12',)"))
    #expect(!(result.output + result.errors).contains("\u{1B}"))
  }

  @Test("a design keeps a value of several lines, and may have CRLF")
  func design() throws {
    let result = try run(
      """
      simrun sweep plan \(Tool.path("scenarios/smoke.json")) --vary cdn.edge.disk=2GB,4GB --replications 1 -o s \
      --set warmup=0s --until 10s --set "catalog.lengths=$(cat text)" > /dev/null
      sed -i 's/$/\\r/' s/design.txt; wc -l < s/design.txt
      simrun run --from s/design.txt --line 2; grep '"mean"' s/runs/2/run.json
      """, files: ["text": "[ // it's one \\n line\n{\"share\": 1, \"mean\": \"21min\"},\n]"])
    #expect(result.output.hasPrefix("2\n") && result.output.contains("21min"), "\(result.output)")
  }

  @Test("a scenario may have comments and trailing commas, and a huge one is refused")
  func scenario() throws {
    let result = try run(
      """
      ln -s \(Tool.path("scenarios/media")) media
      sed '1s#{#{ /* a note */#; $s#}#,} // the end#' \(Tool.path("scenarios/smoke.json")) > a.json; simrun validate a.json
      truncate -s 5G b.json; ! simrun validate b.json
      """)
    #expect(result.errors.contains("b.json: the text is larger than 16 MiB"))
  }

  @Test("the database of another program is refused and left as it was")
  func otherDatabase() throws {
    let result = try run(
      """
      mkdir o; python3 -c "import sqlite3; sqlite3.connect('o/results.sqlite').executescript('create table a(x); pragma user_version=1')"
      cp o/results.sqlite before; \(smoke) -o o --sqlite || cmp before o/results.sqlite
      """)
    #expect(result.errors.contains("the database of another program"))
  }
}

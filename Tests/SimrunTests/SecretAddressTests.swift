import Foundation
import SimEngine
import TestTiers
import Testing

@Suite("No token of a log reaches a file or the terminal")
struct SecretAddressTests {
  private enum Sharing: CaseIterable { case viewer, title, day, everybody }

  private let scratch: Scratch

  private static let fit = "simrun fit edge.log --disk edge=5GB -j 1"
  private static let plan = "-j 1 --days 2 --no-html --set cdn.edge.policy=hot-title-placement"
  private static let places = [
    "/TOKEN/vod/TITLE/RUNG/seg-NUMBER.m4s", "/vod/TOKEN/TITLE/RUNG/seg-NUMBER.m4s",
    "/vod/TITLE/TOKEN/RUNG/seg-NUMBER.m4s",
    "/vod/TITLE/RUNG/TOKEN/seg-NUMBER.m4s", "/vod/TITLE-TOKEN/RUNG/seg-NUMBER.m4s",
    "/vod/TITLE/RUNG_TOKEN/seg-NUMBER.m4s",
    "/vod/TITLE/RUNG/TOKEN-seg-NUMBER.m4s", "/vod/TITLE/RUNG/seg-NUMBER-TOKEN.m4s",
    "/vod/TITLE/RUNG/seg-NUMBER.TOKEN.m4s",
    "/k=TOKEN/TITLE/RUNG/seg-NUMBER.m4s", "/vod/TOKEN_TITLE_RUNG_NUMBER.ts", "/vod/TITLE/RUNG/seg-NUMBER.m4s?k=TOKEN",
    "/vod/TITLE/RUNG/seg-NUMBER.m4s?token=TOKEN&lang=en", "/vod/TITLE/RUNG/seg-NUMBER.m4s?TOKEN",
    "/vod/TITLE/RUNG/seg-NUMBER.m4s?TOKEN=1", "/get?title=TITLE&k=TOKEN&rung=RUNG&n=NUMBER",
  ]
  private static let digits = "0123456789"
  private static let lower = "abcdefghijklmnopqrstuvwxyz"

  init() throws { scratch = try Scratch() }

  @discardableResult
  private func shell(_ script: String) throws -> String {
    let result = try scratch.shell("set -e; exec 2>&1\n" + script)
    #expect(result.status == 0, "\(result.output)")
    return result.output
  }

  private static func token(ofKind kind: Int, length: Int, inQuery: Bool, _ stream: inout RandomStream) -> String {
    func draw(_ count: Int, of alphabet: String) -> String {
      let characters = Array(alphabet)
      return String((0..<count).map { _ in characters[stream.below(characters.count)] })
    }
    let hexadecimal = digits + "abcdef"
    let letters = digits + lower + lower.uppercased()
    switch kind {
    case 0: return draw(length, of: hexadecimal)
    case 1: return draw(length, of: hexadecimal).uppercased()
    case 2: return [8, 4, 4, 4, 12].map { draw($0, of: hexadecimal) }.joined(separator: "-")
    case 3: return draw(2 * length, of: letters)
    case 4: return draw(2 * length, of: letters + "-_")
    case 5: return draw(2 * length, of: lower.uppercased() + "234567")
    default:
      let base64 = draw(2 * length, of: letters + "+/")
      return inQuery ? base64 + "==" : base64.replacing("/", with: "%2F").replacing("+", with: "%2B")
    }
  }

  /// Writes three days of twelve titles with two rungs, and lines that are skipped; returns the tokens.
  @discardableResult
  private func writeLog(_ place: String, sharing: Sharing, token: () -> String) throws -> [String] {
    var tokens: [Int: String] = [:]
    var stored: Set<String> = []
    var lines = ""
    for session in 0..<90 {
      let title = session * session * 7_919 % 1_009 % 12
      let rung = session % 5 % 2
      let start = 1_772_409_600 + session * 2_850
      let owner = [Sharing.viewer: session, .title: title, .day: session / 31][sharing] ?? 0
      let own = tokens[owner] ?? token()
      tokens[owner] = own
      func url(_ segment: Int) -> String {
        place.replacing("TITLE", with: "show\(title)").replacing("RUNG", with: ["360p", "720p"][rung])
          .replacing("NUMBER", with: "\(segment)").replacing("TOKEN", with: own)
      }
      for segment in 0..<14 {
        let bytes = (1 + rung) * (400_000 + 1_000 * ((89 * segment + 37 * title) % 200))
        let answer = stored.insert(url(segment)).inserted ? "MISS" : "HIT"
        lines +=
          "\(start + 4 * segment).000 10.0.0.\(session) \"GET \(url(segment)) HTTP/1.1\" 200 \(bytes) \(answer)\n"
      }
      guard session % 30 == 7 else { continue }
      let time = start + 60
      lines += "\(time).000 10.0.0.\(session) \"GET /\(own)/poster.jpg HTTP/1.1\" 200 9000 MISS\n"
      lines += "\(time).000 10.0.0.\(session) \"POST \(url(0)) HTTP/1.1\" 200 0 -\n"
      lines += "\(url(0)) was cut\n"
    }
    _ = try scratch.write(lines, to: "edge.log")
    return Array(tokens.values)
  }

  /// Runs the three commands on a log whose tokens are drawn from a seed.
  private func check(seed: Int) throws {
    var stream = RandomStream(StreamKey(seed: UInt64(seed), replication: 0, entity: "log", purpose: "tokens"))
    let place = Self.places[seed % Self.places.count]
    let sharing = Sharing.allCases[seed / Self.places.count % Sharing.allCases.count]
    let kind = stream.below(7)
    let length = [8, 8, 9, 12, 16, 32, 64][stream.below(7)]
    let tokens = try writeLog(place, sharing: sharing) {
      Self.token(ofKind: kind, length: length, inQuery: place.contains("?"), &stream)
    }
    _ = try scratch.write(tokens.joined(separator: "\n") + "\n", to: "tokens")
    // A log may be refused, and then the message is checked.
    try shell(
      """
      mkdir out
      \(Self.fit) -o out/m/s.json > out/fit 2>&1 || test $? = 65
      simrun logs edge.log > out/logs 2>&1
      simrun cache edge.log --size 50MB --policy lru,video-aware -j 1 --plot out/c.svg > out/cache 2>&1 || test $? = 65
      """)
    #expect(try shell("grep -c 'seg-\\|show\\|id~' out/logs") != "0\n")
    #expect(try shell("grep -rFf tokens out | cut -c 1-300").isEmpty, "\(place), shared by \(sharing)")
  }

  @Test("tokens of many lengths and alphabets, at a few places", arguments: [16, 33, 52])
  func someTokens(seed: Int) throws { try check(seed: seed) }

  @Test("tokens at every place, shared by a viewer, a title, a day or everybody", .long, arguments: 0..<64)
  func slowTierAllTokens(seed: Int) throws { try check(seed: seed) }

  @Test("the token of a day is no rendition, and the printed pattern gives the same fit")
  func dailyToken() throws {
    var stream = RandomStream(StreamKey(seed: 1, replication: 0, entity: "log", purpose: "tokens"))
    try writeLog(Self.places[0], sharing: .day) { Self.token(ofKind: 0, length: 32, inQuery: false, &stream) }
    let pattern = "/{}/vod/{title}/{rendition}/seg-{segment}.m4s"
    #expect(try shell("\(Self.fit) -o a/s.json").contains("addresses   \(pattern)\n"))
    #expect(try shell("cat a/s.json").contains(#"["360p", "720p"]"#))
    try shell("\(Self.fit) --url '\(pattern)' -o b/s.json; cmp a/titles.csv b/titles.csv; cmp a/s.json b/s.json")
  }

  @Test("--public-paths changes no figure, and a plan without its paths names the option")
  func publicPaths() throws {
    var stream = RandomStream(StreamKey(seed: 2, replication: 0, entity: "log", purpose: "tokens"))
    let ids = try writeLog("/vod/TOKEN/RUNG/seg-NUMBER.m4s", sharing: .title) {
      Self.token(ofKind: 2, length: 0, inQuery: false, &stream)
    }
    let masked = try shell("\(Self.fit) -o a/s.json > said; simrun a/s.json \(Self.plan) -o ra").unwrapped
    let open = try shell("\(Self.fit) --public-paths -o b/s.json > said; simrun b/s.json \(Self.plan) -o rb").unwrapped
    #expect(masked.contains("need simrun fit --public-paths") && !open.contains("--public-paths"))
    #expect(try scratch.rows("ra/summary.csv") == scratch.rows("rb/summary.csv"))
    let hidden = try scratch.rows("ra/placement.csv")
    #expect(!hidden.isEmpty && hidden.allSatisfy { $0["path"] == "" && $0["title"]?.hasPrefix("id~") == true })
    let shown = try scratch.rows("rb/placement.csv")
    #expect(shown.count == hidden.count)
    #expect(shown.allSatisfy { ids.contains($0["title"] ?? "") && $0["path"]?.contains($0["title"] ?? "") == true })
  }
}

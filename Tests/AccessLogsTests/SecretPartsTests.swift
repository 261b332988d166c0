import Testing

@testable import AccessLogs
@testable import LogRequests

@Suite("What looks random in an address is secret")
struct SecretPartsTests {
  @Test(
    "names stay",
    arguments: [
      "bbb_30fps", "bbb_30fps_1920x1080_8000k", "Big_Buck_Bunny_1080p", "The-Matrix-Reloaded-2003", "S01E02_The_Pilot",
      "show_s01e02_720p", "QualityLevels", "seg-100-f1-v1-a1", "chunk-stream0-00001", "Caf%C3%A9%20Society%202016",
      #"\xC3\xA9tudiants_de_paris"#, "donaudampfschifffahrt", "McQueen", "iOS",
      "BigBuckBunny_320x180", "Dr_Strangelove_1964",
    ])
  func names(name: String) {
    #expect(SecretParts.masked("/vod/\(name)/index.m3u8") == "/vod/\(name)/index.m3u8")
  }

  @Test(
    "a random part becomes the start of its SHA-256",
    arguments: [
      ("/3fa9c2d4/a.ts", "/id~70cdacf019d9/a.ts"),
      ("/a.ts?t=Qx7K/p2Zr+T4mW9b==&lang=en", "/a.ts?t=id~8c0fb916d995==&lang=en"),
      ("/v/0b2d8f1e-7c44-4a10-9e31-5d6f7a8b9c0d.mp4", "/v/id~de35dd8eafe2.mp4"),
    ])
  func digests(address: String, masked: String) {
    #expect(SecretParts.masked(address) == masked)
    #expect(SecretParts.hasDigest(masked) && !SecretParts.hasDigest(address))
  }

  @Test("if most values at a position look random, all are secret")
  func positions() {
    let addresses = ["3fa9c2d4", "c2d43fa9", "12345678"].map { Array("/vod/\($0)/film/1.ts".utf8)[...] }
    let secrets = SecretParts(count: addresses.count) { addresses[$0] }
    #expect(secrets.masked(addresses[2]).wholeMatch(of: #//vod/id~[0-9a-f]{12}/film/1\.ts/#) != nil)
    let numbers = SecretParts(count: 1) { _ in addresses[2] }
    #expect(numbers.masked(addresses[2]) == "/vod/12345678/film/1.ts")
  }

  @Test("under one in 1,000 tokens of 16 Base64 characters looks like a name")
  func shortestTokens() {
    let alphabet = Array("ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-_".utf8)
    var state: UInt64 = 1
    let missed = (0..<20_000).count { _ in
      let token = (0..<16).map { _ in
        state = state &* 6_364_136_223_846_793_005 &+ 1_442_695_040_888_963_407
        return alphabet[Int(state >> 58)]
      }
      return !token.withUnsafeBytes { RandomText.isRandom($0.indices, in: $0) }
    }
    #expect(missed < 20)
  }

  @Test(
    "a pattern without its secrets can be read again, and finds the same fields",
    arguments: [
      ("/TOKEN/{title}/{rendition}/seg-{segment}.m4s", "/{}/{title}/{rendition}/seg-{segment}.m4s"),
      ("/v/{title}/TOKEN-{segment}-{rendition}.ts", "/v/{title}/{36}-{segment}-{rendition}.ts"),
      ("/v/{title}/{rendition}/{segment}-TOKEN.ts", "/v/{title}/{rendition}/{segment}-{36}.ts"),
      ("/s?t={title}&k=TOKEN&r={rendition}&n={segment}", "/s?t={title}&k={36}&r={rendition}&n={segment}"),
    ])
  func patterns(written: String, shown: String) throws {
    let text = written.replacing("TOKEN", with: "0b2d8f1e-7144-4010-9e31-5d6f7a8b9c0d")
    let pattern = try AddressPattern(text)
    #expect(pattern.withoutSecrets.text == shown)
    let address = text.replacing("{title}", with: "film").replacing("{rendition}", with: "720p")
      .replacing("{segment}", with: "12")
    let match = try #require(pattern.match(Array(address.utf8)[...]))
    #expect(try AddressPattern(shown).match(Array(address.utf8)[...]) == match && match.segment == 12)
  }
}

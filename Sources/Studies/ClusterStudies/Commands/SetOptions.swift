import ClusterModel

/// The options of `SET key value [NX | XX] [GET] [EX s | PX ms | EXAT s | PXAT ms | KEEPTTL]`, as Redis 7.0 reads them.
package struct SetOptions {
  package static let names = ["NX", "XX", "GET", "KEEPTTL", "EX", "PX", "EXAT", "PXAT"]
  /// Unix time in milliseconds at which the simulated clock starts, for EXAT and PXAT: 2025-01-01T00:00:00Z.
  static let epochMs: Int64 = 1_735_689_600_000

  /// Whether the key must exist (XX) or must not (NX); `nil` for either.
  private(set) var mustExist: Bool?
  private(set) var returnsOld = false
  private(set) var keepsExpiry = false
  /// Simulated time after which the key is gone.
  private(set) var expiresAtMs: Int64?

  /// Reads the words after the value.
  /// - Throws: `CommandError` with the reply of a node.
  init(_ words: [String], nowMs: Int64) throws(CommandError) {
    var rest = words[...]
    var expiry: (unit: String, number: String)?
    while let word = rest.popFirst()?.uppercased() {
      switch word {
      case "NX" where mustExist != true, "XX" where mustExist != false: mustExist = word == "XX"
      case "GET": returnsOld = true
      case "KEEPTTL" where expiry == nil: keepsExpiry = true
      case "EX", "PX", "EXAT", "PXAT":
        guard !keepsExpiry, expiry?.unit ?? word == word, let number = rest.popFirst() else { fallthrough }
        expiry = (word, number)
      default: throw CommandError("ERR syntax error")
      }
    }
    guard let (unit, text) = expiry else { return }
    guard let number = Int64(text), String(number) == text else {
      throw CommandError("ERR value is not an integer or out of range")
    }
    let unixMs =
      Int128(number) * (unit.hasPrefix("EX") ? 1000 : 1) + Int128(unit.hasSuffix("AT") ? 0 : Self.epochMs + nowMs)
    guard number > 0, let end = Int64(exactly: unixMs) else {
      throw CommandError("ERR invalid expire time in 'set' command")
    }
    expiresAtMs = end - Self.epochMs
  }
}

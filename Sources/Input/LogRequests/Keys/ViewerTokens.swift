internal import TextFormats

/// The signatures, expiry times and session numbers that CDNs and players put into addresses, by their spelling.
package enum ViewerTokens {
  /// Query parameters that may grant access, as `TableLayout.key` spells them.
  private static let credentials: Set<String> = [
    "token", "auth", "authkey", "jwt", "sig", "sign", "signature", "hmac", "expires", "expire", "expiry", "exp",
    "policy", "keypairid", "keyname", "urlprefix", "hdnts", "hdnea", "hdntl", "gda", "tokenpath", "md5", "session",
    "sessionid", "sid", "nimblesessionid", "wmsauthsign", "awssessionid", "verify", "validfrom", "validto", "nva",
    "nvb",
  ]

  static func isParameter(_ name: String) -> Bool { isCredential(name) || isPlayerParameter(name) }

  static func isCredential(_ name: String) -> Bool {
    let key = TableLayout.key(name)
    return credentials.contains(key) || key.hasSuffix("token")
      || ["xamz", "xgoog", "wowzatoken"].contains(where: key.hasPrefix)
  }

  /// Whether players add a parameter for reporting or reloading, so that it grants no access.
  static func isPlayerParameter(_ name: String) -> Bool {
    let key = TableLayout.key(name)
    return name == "_" || ["cmcd", "hlsmsn", "hlspart", "hlsskip"].contains(key) || key.hasPrefix("utm")
  }

  /// The slash that ends a token which begins at a position of a path: `hdntl=exp=...~acl=/*~hmac=...`, `token=...`.
  static func endOfDirectory(at start: Int, in path: UnsafeRawBufferPointer) -> Int? {
    guard let slash = LineCutter.index(of: 0x2F, in: path, from: start),
      let equals = path[start..<slash].prefix(24).firstIndex(of: UInt8(ascii: "=")), (3...17).contains(equals - start)
    else { return nil }
    let name = path[start..<equals]
    guard directories.contains(where: { $0.elementsEqual(name) }) else { return nil }
    // Akamai's tokens end in their signature, and may hold slashes before it.
    let signature = path.firstIndex(of: "hmac=", from: start) ?? start
    return LineCutter.index(of: 0x2F, in: path, from: signature)
  }

  private static let directories = [
    "hdntl", "hdnts", "hdnea", "exp", "token", "__token__", "bcdn_token", "edge-cache-token", "expires", "auth", "sig",
    "session",
  ].map { Array($0.utf8) }

  /// Where a file name has Wowza's `_w123456789` or a servlet's `;jsessionid=...`.
  static func sessionSuffix(in file: Slice<UnsafeRawBufferPointer>) -> Range<Int>? {
    let (bytes, end) = (file.base, file.endIndex)
    if let semicolon = (file.startIndex..<end).first(where: { bytes[$0] == UInt8(ascii: ";") }),
      file[semicolon...].starts(with: ";jsessionid=".utf8)
    {
      return semicolon..<end
    }
    for start in (file.startIndex..<end).dropLast()
    where bytes[start] == UInt8(ascii: "_") && bytes[start + 1] == UInt8(ascii: "w") {
      let digits = file[(start + 2)...].prefix { $0 &- 0x30 <= 9 }
      // Four digits are the width of a picture.
      if digits.count >= 5 { return start..<digits.endIndex }
    }
    return nil
  }

  /// A shorter text does not show whether it is random.
  static let leastRandomLength = 16

  /// Whether a text is a time since 1970 in seconds or milliseconds, or is long and mixes letters and digits at random.
  package static func looksLikeOne(_ text: Slice<UnsafeRawBufferPointer>) -> Bool {
    if isTime(text) { return true }
    func kind(_ byte: UInt8) -> Int { byte &- 0x30 <= 9 ? 0 : byte &- 0x41 < 26 ? 1 : 2 }
    return text.count >= leastRandomLength
      && zip(text, text.dropFirst()).count { kind($0) != kind($1) } * 4 >= text.count
  }

  /// Whether a text has a run of six letters and digits that is no word: `3fa9c2d41b`, `u-829381`.
  static func mayBeOne(_ text: Slice<UnsafeRawBufferPointer>) -> Bool {
    text.split { $0 &- 0x30 > 9 && ($0 | 0x20) &- 0x61 >= 26 }.contains { run in
      run.count >= 6 && run.dropFirst().contains { $0 < 0x61 }
    }
  }

  static func isTime(_ text: some Collection<UInt8>) -> Bool {
    (text.count == 10 || text.count == 13) && text.first == 0x31 && text.allSatisfy { $0 &- 0x30 <= 9 }
  }
}

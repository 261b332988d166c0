/// The ending of a file's name, in small letters: eight bytes in a word, so that comparing one is a single step.
package struct FileEnding: Hashable {
  private let word: UInt64

  /// The bytes from the last point on; nothing where there is none, or where they are more than eight.
  init(_ file: ArraySlice<UInt8>) {
    var word: UInt64 = 0
    var count = 0
    for byte in file.reversed() {
      count += 1
      if count > 8 { break }
      word = word << 8 | UInt64(byte &- 0x41 < 26 ? byte | 0x20 : byte)
      if byte == UInt8(ascii: ".") {
        self.word = word
        return
      }
    }
    self.word = 0
  }

  init(_ text: String) { self.init(Array(text.utf8)[...]) }

  /// Whether an address is that of a segment by its ending.
  package static func isMedia(_ address: ArraySlice<UInt8>) -> Bool {
    let ending = FileEnding(address.withoutQuery)
    return segments.contains(ending) || sounds.contains(ending)
  }

  private static let segments = Set(
    [".ts", ".m4s", ".mp4", ".m4v", ".cmfv", ".webm", ".dash", ".ismv"].map(FileEnding.init))
  static let manifests: Set<FileEnding> = [".mpd", ".m3u8", ".f4m"].reduce(into: []) { $0.insert(FileEnding($1)) }
  static let sounds: Set<FileEnding> = [
    ".aac", ".m4a", ".mp3", ".ac3", ".ec3", ".opus", ".weba", ".cmfa", ".isma", ".eac3",
  ].reduce(into: []) {
    $0.insert(FileEnding($1))
  }
  /// What belongs to a title and is neither pictures nor sound.
  static let others: Set<FileEnding> = [
    ".vtt", ".srt", ".ttml", ".jpg", ".jpeg", ".png", ".webp", ".gif", ".svg", ".ico", ".css", ".js", ".html", ".json",
    ".mpd", ".m3u8", ".xml", ".txt", ".woff2", ".cmft", ".cmfm", ".webvtt", ".dfxp", ".key", ".f4m",
  ].reduce(into: []) { $0.insert(FileEnding($1)) }
}

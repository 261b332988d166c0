import TextFormats

/// A rendition that a log shows for a title: an item of the column `paths` of titles.csv.
///
/// Items end with a semicolon, and are percent-encoded: `/vod/a/360p/seg-;;/vod/a/2350k/seg-|2350k;?;`.
package struct ListedFile: Sendable, Equatable {
  /// The decoded prefix of the paths of its segments; empty if they have none to themselves.
  package let path: String
  /// Its name, if that is not the one in `catalog.rendition_names`.
  package let rendition: String?

  /// The items of a cell; `nil` for a rendition that was not seen.
  static func list(_ cell: String) -> [ListedFile?] {
    cell.utf8.split(separator: UInt8(ascii: ";"), omittingEmptySubsequences: false).map { item in
      let parts = item.split(separator: UInt8(ascii: "|")).map {
        PercentEncoding.decoded(String(decoding: $0, as: UTF8.self))
      }
      return parts.first.map { ListedFile(path: $0 == "?" ? "" : $0, rendition: parts.dropFirst().first) }
    }
  }

  /// The item for parts of a logged URL, in which nginx and Apache write unusual bytes as `\xC3`.
  package static func item(path: String?, rendition: String?) -> String {
    [path ?? "?", rendition].compactMap {
      $0?.replacing("\\x", with: "%").replacing(";", with: "%3B").replacing("|", with: "%7C")
    }.joined(separator: "|") + ";"
  }
}

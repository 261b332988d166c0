import AccessLogs
import FitMeasures
import Scenarios

extension FittedCatalog {
  /// The column `paths` of titles.csv.
  func paths(in log: ViewingLog.Content) -> [String] {
    let names = ladder.map(\.name) + (audio?.languages.map(\.name) ?? [])
    var items = titles.indices.map { Array(repeating: ";", count: $0 < seenCount ? names.count : 0) }
    for path in log.renditionPaths {
      let position =
        path.entry.kind == .audio
        ? audio?.language(of: path.entry).map { ladder.count + $0 }
        : ladder.firstIndex { $0.rendition == max(0, path.entry.rendition) }
      guard let position else { continue }
      // A ladder's name may have a second part of the URL in front, which makes it unique.
      let ownName = path.name.flatMap { ("-" + names[position]).hasSuffix("-" + $0) ? nil : $0 }
      items[Int(path.entry.title)][position] = ListedFile.item(path: path.prefix, rendition: ownName)
    }
    return items.map { $0.joined() }
  }
}

import CDNModel
import Scenarios

/// What a table of titles says about the files of a catalog.
struct ListedFiles {
  let titles: [ListedTitle]
  let catalog: Catalog

  /// The place of a file among the names of the video renditions and then the audio languages.
  func position(of file: SegmentKey) -> Int {
    guard catalog.isAudio(file) else { return file.representation % catalog.renditionCount }
    let tracks = catalog.encode(ofTitle: file.title).trackOfLanguage
    return catalog.renditionCount + (tracks.firstIndex(of: file.representation - catalog.representationCount) ?? 0)
  }

  subscript(file: SegmentKey) -> ListedFile? {
    file.title < titles.count ? titles[file.title].files.dropFirst(position(of: file)).first.flatMap(\.self) : nil
  }

  /// False for a rendition that the log of its title does not show.
  func mayExist(_ file: SegmentKey) -> Bool {
    guard file.title < titles.count, !titles[file.title].files.isEmpty else { return true }
    // The last item ends with a separator. A ladder that has been changed since the fit has other renditions.
    let isFittedLadder = titles[file.title].files.count - 1 >= catalog.renditionCount
    return !isFittedLadder || self[file] != nil
  }
}

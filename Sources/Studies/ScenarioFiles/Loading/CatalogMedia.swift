import Glibc
import Platform
import Scenarios
import SimEngine
import TextFormats

/// Reads the manifests of a catalog: those of `catalog.manifest`, then those that the table of titles names.
struct CatalogMedia {
  /// One for each encode.
  private(set) var titles: [MeasuredTitle] = []
  /// How many of them `catalog.manifest` names.
  private(set) var sharedCount = 1
  let settings: CatalogSettings
  let document: JSONText
  private let inputs: InputCache
  /// The error of each manifest that cannot be read, so that all are reported at once.
  private var failures: [any Error] = []

  private static let mostListedFailures = 50

  /// Also lists the packaged titles, and fills in the lengths that were left to them.
  init(_ catalog: inout CatalogSettings, in document: JSONText, beside path: String, inputs: InputCache) throws {
    settings = catalog
    self.document = document
    self.inputs = inputs
    let arePackaged = catalog.listed.isEmpty && catalog.lengths.isEmpty && !catalog.manifests.isEmpty
    if !catalog.listed.isEmpty, catalog.listed.allSatisfy({ !$0.manifest.isEmpty }) {
      if catalog.manifest != CatalogSettings().manifest || !catalog.manifests.isEmpty {
        InputWarnings.post(place(of: "manifest"), "has no effect, because every title of the table names its own")
      }
    } else if catalog.hasManifest {
      try checkDefaultManifest(beside: path)
      for name in catalog.manifests.isEmpty ? [catalog.manifest] : catalog.manifests {
        try add(ScenarioFile.path(of: name, beside: path), isWholeTitle: arePackaged, askedForBy: place(of: "manifest"))
      }
      try throwFailures()
      sharedCount = titles.count
    } else {
      let sizes = catalog.rungsBitsPerSecond.map { [$0 * 4 / 8] }
      let pattern = SegmentPattern(segmentDuration: .seconds(4), videoBytes: sizes, audioBytes: [0])
      titles = [MeasuredTitle(path: "catalog.rungs", pattern: pattern)]
    }
    if arePackaged {
      catalog.listed = catalog.popularity.weights(ranks: catalog.titles).enumerated().map { number, weight in
        ListedTitle(name: "\(number)", weight: weight, encode: number % sharedCount)
      }
    }
    var numbers: [String: Int] = [:]
    for (index, title) in catalog.listed.enumerated() {
      if let cell = title.manifestPlace, numbers[title.manifest] == nil {
        numbers[title.manifest] = titles.count
        try add(ScenarioFile.path(of: title.manifest, beside: cell.source), isWholeTitle: true, askedForBy: cell)
      }
      guard failures.isEmpty, let encode = title.encode ?? numbers[title.manifest] else { continue }
      catalog.listed[index].encode = encode
      if title.lengthS == 0 { catalog.listed[index].lengthS = titles[encode].pattern.length.seconds }
    }
    try throwFailures()
  }

  /// The first encode, with the others.
  var pattern: SegmentPattern {
    var first = titles[0].pattern
    first.others = titles.dropFirst().map(\.pattern)
    first.sharedEncodes = sharedCount
    return first
  }

  /// The rungs of the longest ladder.
  var mostRungs: Int { titles.reduce(0) { max($0, $1.rungCount) } }

  /// The most audio files that a title may have.
  var audioFiles: Int {
    let isSeparate = settings.audio.bitsPerSecond != nil || titles.contains { $0.pattern.separateAudio != nil }
    return isSeparate ? max(1, settings.audio.languages.count) : 0
  }

  func place(of key: String) -> InputPlace {
    document.place(of: "catalog.\(key)") ?? InputPlace(source: document.source, path: "catalog.\(key)")
  }

  /// The default manifest exists only beside the examples.
  private func checkDefaultManifest(beside path: String) throws {
    let file = ScenarioFile.path(of: settings.manifest, beside: path)
    guard document.place(of: "catalog.manifest") == nil, access(file, F_OK) != 0 else { return }
    let ladder = settings.rungs.isEmpty ? " and 'rungs' for constant bit rates" : " to use 'rungs' alone"
    throw FileError(
      .find, path: file,
      reason: "it is the default of catalog.manifest, which \(document.source) leaves out "
        + "(add \"manifest\": \"none\"\(ladder), or name your own manifest)")
  }

  private mutating func add(_ path: String, isWholeTitle: Bool, askedForBy place: InputPlace) throws {
    let audio = settings.audio
    let name = [path, "\(isWholeTitle)", "\(audio.channels)"] + audio.languages.map(\.name).sorted()
    do {
      let title = try ScenarioFile.reading(askedForBy: place) {
        try inputs.value(of: name) { try MeasuredTitle(reading: path, audio: audio, isWholeTitle: isWholeTitle) }
      }
      titles.append(title)
    } catch let error where error is InputError || error is FileError {
      failures.append(error)
    }
  }

  /// Throws the error of one broken manifest as it is, and those of several as one list.
  private func throwFailures() throws {
    guard let first = failures.first else { return }
    guard failures.count > 1 else { throw first }
    var diagnostics = failures.prefix(Self.mostListedFailures).flatMap { failure -> [InputDiagnostic] in
      guard let file = failure as? FileError else { return (failure as? InputError)?.diagnostics ?? [] }
      return [InputDiagnostic(place: InputPlace(source: file.path), message: file.reason)]
    }
    if case let more = failures.count - Self.mostListedFailures, more > 0 {
      diagnostics.append(
        InputDiagnostic(place: place(of: "manifest"), message: "\(more) more manifests cannot be read"))
    }
    throw InputError(diagnostics)
  }
}

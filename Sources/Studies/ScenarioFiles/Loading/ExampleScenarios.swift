import Glibc
import Reporting
import Scenarios
import TextFormats

/// The scenarios that come with simrun.
package struct ExampleScenarios {
  /// `nil` if they are not installed; only the starters are available then.
  package let installedFolder: String?
  /// Where an installation has them.
  package let expectedFolder: String
  private var folder: String { installedFolder ?? expectedFolder }
  /// The examples that are no scenarios, but input for `simrun fit`.
  package static let export = (name: "views", file: "views.csv.gz")
  package static let log = (name: "log", file: "edge.log.xz")
  /// The example for `simrun quant`; its files are in a folder of that name, and are copied without it.
  package static let models = (name: "quant", files: ["cnn.onnx", "cnn_imbalanced.onnx", "digits.csv"])

  /// The folder of a file if it has the name of one in which the examples keep their media.
  static func mediaFolder(of path: String) -> Substring? {
    path.split(separator: "/").dropLast().last.flatMap { ["clip", "media"].contains($0) ? $0 : nil }
  }

  /// Finds the examples of an installation, a Python package or a checkout from the path of its executable.
  package init(near executable: String) {
    let folders = executable.indices.filter { executable[$0] == "/" }.reversed().map { String(executable[..<$0]) }
    let installed = folders.dropFirst().prefix(1).flatMap { ["\($0)/share/simrun/scenarios", "\($0)/scenarios"] }
    let checkouts = folders.filter { access("\($0)/Package.swift", F_OK) == 0 }.map { "\($0)/scenarios" }
    installedFolder = (installed + checkouts).first { access("\($0)/peak.json", F_OK) == 0 }
    expectedFolder = installed.first ?? "scenarios"
  }

  /// Their names: the starters, and then the others in alphabetical order.
  package var names: [String] {
    let starters = StarterScenario.all.map(\.name)
    guard installedFolder != nil else { return starters }
    let files = OutputDirectory.files(at: folder).filter { $0.hasSuffix(".json") }
    return starters
      + files.map { String($0.dropLast(".json".count)) }.filter { !starters.contains($0) }
      + [Self.export.name, Self.log.name, Self.models.name]
  }

  /// What an example is about.
  package func description(of name: String) throws -> String {
    if let starter = StarterScenario.all.first(where: { $0.name == name }) { return starter.description }
    return switch name {
    case Self.export.name: "A made-up export of player analytics for 'simrun fit': two weeks in two countries."
    case Self.log.name: "A made-up access log of an nginx for 'simrun fit': two weeks with expiry and CMCD."
    case Self.models.name: "Two small ONNX classifiers and synthetic digits for 'simrun quant', and the learned models."
    default: try read(name)["description"]?.plainText ?? ""
    }
  }

  /// Copies an example and the files that it needs into a folder; files that are already there unchanged are kept.
  ///
  /// A scenario of a platform names the JSON Schema, which is written beside it, so that editors complete its keys.
  /// - Returns: the files that were written.
  /// - Throws: `FileError`, before anything is written, if a different file has the name of one of them.
  package func copy(_ name: String, to target: String, version: String) throws -> [String] {
    var contents = try files(of: name).map { (file: $0, bytes: try content(of: $0)) }
    if let last = contents.last, last.file == "\(name).json", try isOfPlatform(name) {
      // Its name keeps it out of `*.json`, and apart from the schemas of other versions.
      let schema = ".simrun-\(version).schema.json"
      let text = String(decoding: last.bytes, as: UTF8.self)
        .replacing(#/(?m)^\{\n/#, with: "{\n  \"$schema\": \"./\(schema)\",\n", maxReplacements: 1)
      contents[contents.count - 1].bytes = Array(text.utf8)
      if access("\(target)/\(schema)", F_OK) != 0 {
        contents.insert((schema, Array(Scenario.settings.schema(title: "simrun scenario").text().utf8)), at: 0)
      }
    }
    let missing = try contents.filter { file, bytes in
      var status = stat()
      let path = "\(target)/\(file)"
      guard lstat(path, &status) == 0 else { return true }
      let isFile = stat(path, &status) == 0 && status.st_mode & S_IFMT == S_IFREG
      if isFile, status.st_size == bytes.count, try InputFile.bytes(path) == bytes { return false }
      throw FileError(.write, path: file, reason: "it exists and differs from the example; nothing was written")
    }
    for (file, bytes) in missing {
      if let slash = file.lastIndex(of: "/") { try OutputDirectory.make("\(target)/\(file[..<slash])") }
      let copy = try AtomicFile("\(target)/\(file)")
      try copy.write(bytes)
      try copy.commit()
    }
    return missing.map(\.file)
  }

  private func isOfPlatform(_ name: String) throws -> Bool {
    try StarterScenario.all.contains { $0.name == name } || read(name)["kind"] != "cluster"
  }

  private func content(of file: String) throws -> [UInt8] {
    if let starter = StarterScenario.all.first(where: { file == "\($0.name).json" }) { return Array(starter.text.utf8) }
    let subfolder = Self.models.files.contains(file) ? "\(Self.models.name)/" : ""
    return try InputFile.bytes("\(folder)/\(subfolder)\(file)")
  }

  private func read(_ name: String) throws -> JSONValue {
    try JSONText(readingFile: "\(folder)/\(name).json").root.value
  }

  /// The files that a scenario names, each with the rest of its subfolder, and then the scenario itself.
  private func files(of name: String) throws -> [String] {
    if name == Self.export.name { return [Self.export.file, "mux-\(Self.export.file)"] }
    if name == Self.log.name { return [Self.log.file] }
    if name == Self.models.name { return Self.models.files + ["learned/abr.onnx", "learned/popularity.onnx"] }
    if StarterScenario.all.contains(where: { $0.name == name }) { return ["\(name).json"] }
    let scenario = try read(name)
    let usesDefaultMedia = scenario["kind"] != "cluster" && scenario["catalog"]?["manifest"] == nil
    // A file may also be a parameter, as in `neural:model=learned/abr.onnx`.
    let words = (Self.texts(in: scenario) + (usesDefaultMedia ? [CatalogSettings().manifest] : []))
      .flatMap { $0.split { $0 == "=" || $0 == "," } }
    let needed = OutputDirectory.files(at: folder).flatMap { entry -> [String] in
      guard OutputDirectory.isFolder("\(folder)/\(entry)") else { return words.contains(entry[...]) ? [entry] : [] }
      let isNamed = words.contains { $0.hasPrefix("\(entry)/") }
      return isNamed ? OutputDirectory.files(at: "\(folder)/\(entry)").map { "\(entry)/\($0)" } : []
    }
    return needed + ["\(name).json"]
  }

  private static func texts(in value: JSONValue) -> [String] {
    switch value {
    case .text(let text): [text]
    case .array(let items): items.flatMap(texts)
    case .object(let members): members.flatMap { texts(in: $0.value) }
    default: []
    }
  }
}

import Foundation

extension Scratch {
  /// A folder with a copy of the stored files of both releases; `3715dc6/tiny.json` and its ladder are at the top too.
  static func withReleases() throws -> Scratch {
    let scratch = try Scratch()
    _ = try scratch.shell(
      "cp -R '\(Tool.path("Tests/Fixtures/releases"))/.' . && cp 3715dc6/tiny.json 3715dc6/ladder.json .")
    return scratch
  }

  /// The same, where the tiny.json at the top has no history, which would take most of the time of its runs.
  static func withQuickTiny() throws -> Scratch {
    let scratch = try withReleases()
    _ = try scratch.shell(#"sed -i 's/"cdn": { /&"history": "0s", /' tiny.json"#)
    return scratch
  }

  /// Runs a shell script in the folder, with `simrun` on the path.
  func shell(_ script: String) throws -> Tool.Result {
    try Tool.shell("PATH='\(Tool.executable.deletingLastPathComponent().path)':$PATH\n\(script)", in: path)
  }
}

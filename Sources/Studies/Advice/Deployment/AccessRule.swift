package import Reporting
import ScenarioFiles
import Scenarios
package import TextFormats

/// The rule for server files: they are written only if the scenario states `"signed_links": "none"`.
///
/// A hit skips the origin's access checks, so a cache that keeps a copy for longer serves requests that were refused before.
/// Revalidation does so too: nginx ignores `private` in a 304, and renews the copy of a title that is no longer public.
/// No log shows that content is public, because cookies, headers and opaque tokens can carry the credentials.
package enum AccessRule {
  private static let key = "cdn.edge.signed_links"
  private static let statement = #""signed_links": "none""#
  private static let condition = "the content stays public or the cache checks access itself"

  /// Whether a scenario has the statement; a varied value is none.
  static func isMet(by file: ScenarioFile) -> Bool {
    file.scenario.cdn.edge.signedLinks == nil && !file.varied.contains { key.hasPrefix($0.path) }
  }

  /// How the line `Configure` ends without the statement.
  static func remedy(for file: ScenarioFile?) -> String {
    let parts = (file?.scenario.cdn.edge.signedLinks ?? []).joined(separator: ", ").shortened(to: 60)
    return "only if \(condition), put \(statement) into cdn.edge to get the files"
      + (parts.isEmpty ? "" : " (today's links are signed: \(parts))")
  }

  /// The caution for stored advice that names server files although its scenario lacks the statement.
  ///
  /// - Parameter scenario: as run.json has it.
  package static func caution(about stored: [Fact], scenario: JSONValue?) -> [Fact] {
    guard scenario?["cdn"]?["edge"]?["signed_links"] != .text("none"),
      stored.contains(where: { $0.text.contains(".conf") })
    else { return [] }
    let text =
      "these server files can make a cache serve requests that the origin refuses; use them only if \(condition)"
    return [Fact("Caution", text)]
  }
}

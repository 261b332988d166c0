internal import Synchronization
internal import TextFormats

/// The programs that are cache policies in this process, by name.
///
/// Only the command line adds to them. A scenario can refer to one as `plugin:NAME`, and so can never start a program.
package enum PolicyPlugins {
  package struct Program: Sendable {
    /// The command, which is searched on the path, and its arguments.
    let arguments: [String]
    /// For how many seconds it may neither read nor answer.
    let timeout: Double

    package init(arguments: [String], timeout: Double) { (self.arguments, self.timeout) = (arguments, timeout) }
  }

  package static let prefix = "plugin:"
  private static let programs = Mutex<[String: Program]>([:])

  package static func add(_ program: Program, as name: String) { programs.withLock { $0[name] = program } }

  package static var names: [String] { programs.withLock { $0.keys.sortedOutOfLine() } }

  /// Reads `plugin:NAME`; `nil` for any other policy.
  package static func choice(_ text: String) throws(PolicyFailure) -> PolicyChoice? {
    guard text.hasPrefix(prefix) else { return nil }
    let name = String(text.dropFirst(prefix.count))
    guard let program = programs.withLock({ $0[name] }) else {
      let known = names.isEmpty ? "" : " (known: \(names.joined(separator: ", ")))"
      throw PolicyFailure(
        "there is no plug-in '\(name.shortened(to: 60))'\(known); only the option --plugin [NAME=]FILE defines one")
    }
    let entry = PolicyEntry(plugin: program, named: text)
    return PolicyChoice(entry: entry, arguments: PolicyArguments(defaultsOf: entry.description))
  }
}

/// The first failure of a plug-in among the caches of one configuration, after which they all stop asking theirs.
package final class PluginFailure: Sendable {
  private let first = Mutex<PolicyFailure?>(nil)

  package init() {}

  package var value: PolicyFailure? { first.withLock { $0 } }

  func note(_ failure: PolicyFailure) { first.withLock { $0 = $0 ?? failure } }
}

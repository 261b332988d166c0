import Synchronization

/// Something that a reader must know before trusting results; run.json has a list of them.
package struct RunWarning: Hashable, Sendable {
  /// The kind of warning, such as `cold-cache`; docs/reference/output-files.md lists the codes.
  package var code: String
  /// The configuration that it concerns; `nil` for all.
  package var configuration: String?
  /// A phrase without a final full stop.
  package var text: String

  package init(_ code: String, configuration: String? = nil, _ text: String) {
    self.code = code
    self.configuration = configuration
    self.text = text
  }

  /// The entry of run.json.
  package var json: JSONValue {
    ["code": .text(code), "configuration": configuration.map { .text($0) } ?? .null, "text": .text(text)]
  }

  /// Reads a list of entries; `nil` if the value is not a list.
  package static func list(_ value: JSONValue?) -> [RunWarning]? {
    guard case .array(let entries)? = value else { return nil }
    return entries.compactMap { entry in
      guard case .text(let code)? = entry["code"], case .text(let text)? = entry["text"] else { return nil }
      guard case .text(let configuration)? = entry["configuration"] else { return RunWarning(code, text) }
      return RunWarning(code, configuration: configuration, text)
    }
  }
}

/// The warnings that a command raises on any thread; each is shown at once, and stored with the results.
///
/// Until it is opened they are dropped, so a library never prints.
package enum WarningLog {
  private struct State {
    let show: @Sendable (RunWarning) -> Void
    var all: [RunWarning] = []
    var seen: Set<RunWarning> = []
  }

  private static let state = Mutex<State?>(nil)

  package static func open(showing show: @escaping @Sendable (RunWarning) -> Void) {
    state.withLock { $0 = State(show: show) }
  }

  /// Raises a warning, unless the same one has been raised before.
  package static func post(_ warning: RunWarning) {
    state.withLock { state in
      guard state?.seen.insert(warning).inserted == true else { return }
      state?.all.append(warning)
      state?.show(warning)
    }
  }

  package static var all: [RunWarning] { state.withLock { $0?.all ?? [] } }
}

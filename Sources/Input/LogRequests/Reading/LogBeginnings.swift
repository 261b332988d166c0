package import TextFormats

/// Recognises a log that was read before, by its first requests.
///
/// Whoever gives `edge.log*` easily gives a log beside its packed copy, and all of its requests would count twice.
package struct LogBeginnings: Sendable {
  private struct Request: Equatable {
    let begin: Int64
    let bytes: Int64
    let client: Int32
    let object: Int32
  }

  private var logs: [(path: String, requests: [Request])] = []
  private var current: [Request] = []

  /// No logs yet.
  package init() {}

  /// Notes a request of the log that is being read.
  package mutating func note(_ request: LoggedRequest) {
    guard current.count < 100 else { return }
    current.append(Request(begin: request.begin, bytes: request.bytes, client: request.client, object: request.object))
  }

  /// Ends a log.
  ///
  /// - Throws: `InputError` if it begins like an earlier one.
  package mutating func end(_ path: String) throws(InputError) {
    defer { current = [] }
    guard !current.isEmpty else { return }
    if let other = logs.first(where: { zip($0.requests, current).allSatisfy { $0 == $1 } }) {
      throw InputError(
        InputPlace(source: path), "it begins with the same requests as \(other.path)", suggestion: "give each log once")
    }
    logs.append((path, current))
  }
}

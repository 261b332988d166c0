import Synchronization
package import ViewingData

extension ViewerSettings {
  /// The table of sessions: the one that was read from a file, or the rows of `listed`.
  package var recording: SessionRecording? {
    get { loadedRecording ?? listedRecording.recording(of: listed) }
    set { loadedRecording = newValue }
  }

  /// Replaces the table of sessions by a nominal audience that follows the curves.
  package mutating func removeRecording() {
    listed = []
    loadedRecording = nil
    memberships = 1
    sessionsPerDay = 1
  }

  /// The classes of `access`, and one more for each rate of the table of sessions that has no class within 10 %.
  ///
  /// An added class has the line, the loss and the round trip of the nearest one.
  package var accessClasses: [AccessSettings] {
    var classes = access
    // The limits keep the number of classes within a byte.
    for rate in recording?.totals.accessMbps.map({ min(1e10, max(1e4, $0 * 1e6)) }) ?? [] {
      func distance(_ other: AccessSettings) -> Double {
        max(Double(other.bitsPerSecond) / rate, rate / Double(other.bitsPerSecond))
      }
      guard !classes.contains(where: { $0.hasOneRate && distance($0) <= 1.1 }) else { continue }
      var added = access.min { distance($0) < distance($1) } ?? AccessSettings()
      added.share = 0
      added.bitsPerSecond = Int64(rate)
      added.rateCV = 0
      added.recorded = []
      classes.append(added)
    }
    return classes
  }
}

extension AccessSettings {
  /// Whether all lines of the class have the same mean rate.
  package var hasOneRate: Bool { rateCV == 0 && recorded.isEmpty }
}

/// Converts `ViewerSettings.listed` when it is first used, so that a client can change its rows one by one.
final class ListedRecording: Sendable, Equatable {
  private let known = Mutex<SessionRecording?>(nil)

  func recording(of sessions: [ListedSession]) -> SessionRecording? {
    guard sessions.contains(where: { $0.title != nil }) else { return nil }
    return known.withLock { known in
      if known == nil { known = try? ListedSession.recording(of: sessions) }
      return known
    }
  }

  /// It is derived from `listed`, which is compared itself.
  static func == (left: ListedRecording, right: ListedRecording) -> Bool { true }
}

import Synchronization

/// Keeps the latest results of a pure function, so that the runs of a study compute each of them once.
package final class RecentValues<Key: Equatable & Sendable, Value: Sendable>: Sendable {
  private final class Entry: Sendable {
    let key: Key
    let size: Double
    let value = Mutex<Value?>(nil)

    init(_ key: Key, size: Double) {
      self.key = key
      self.size = size
    }
  }

  /// The least recently used first.
  private let entries = Mutex<[Entry]>([])
  private let maxCount: Int
  private let maxSize: Double

  /// - Parameter maxSize: the limit on the sizes of all values but the latest, in any unit.
  package init(maxCount: Int, maxSize: Double = .infinity) {
    self.maxCount = maxCount
    self.maxSize = maxSize
  }

  /// The value of a key; the first thread that needs it computes it, and others wait.
  package func value(for key: Key, size: Double = 0, compute: () -> Value) -> Value {
    let entry = entries.withLock { entries in
      let entry = entries.lastIndex { $0.key == key }.map { entries.remove(at: $0) } ?? Entry(key, size: size)
      while entries.count >= maxCount || entries.reduce(0, { $0 + $1.size }) > maxSize { entries.removeFirst() }
      entries.append(entry)
      return entry
    }
    return entry.value.withLock { known in
      let value = known ?? compute()
      known = value
      return value
    }
  }
}

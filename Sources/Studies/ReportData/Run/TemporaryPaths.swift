import Glibc
import Synchronization

/// Files that are removed if a signal ends the process; a signal handler may read the list.
package enum TemporaryPaths {
  private typealias Slot = Atomic<UnsafeMutablePointer<CChar>?>
  private static var capacity: Int { 64 }

  /// Whoever takes a path out of its slot owns it.
  nonisolated(unsafe) private static let slots: UnsafeMutablePointer<Slot> = {
    let slots = UnsafeMutablePointer<Slot>.allocate(capacity: capacity)
    for index in 0..<capacity { (slots + index).initialize(to: Slot(nil)) }
    return slots
  }()

  /// Allocates the list.
  static func prepare() { _ = slots }

  /// Lists a file and returns its slot; `nil` if the list is full, and the file then stays as after `kill -9`.
  package static func add(_ path: String) -> Int? {
    let copy = strdup(path)
    for index in 0..<capacity
    where slots[index].compareExchange(expected: nil, desired: copy, ordering: .acquiringAndReleasing).exchanged {
      return index
    }
    free(copy)
    return nil
  }

  /// Takes a file off the list.
  package static func forget(_ slot: Int?) {
    if let slot { free(slots[slot].exchange(nil, ordering: .acquiringAndReleasing)) }
  }

  /// Removes the listed files, without allocating.
  static func removeAll() {
    var index = 0
    while index < capacity {
      if let path = slots[index].exchange(nil, ordering: .acquiringAndReleasing) { unlink(path) }
      index += 1
    }
  }
}

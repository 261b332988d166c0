import CDNModel

/// What a site would have to take back; one a thread at a time, so that it stays in the processor's cache.
final class ViewerScratch: @unchecked Sendable {
  let viewers = KeptValues<Viewer>()
  let stretches = KeptValues<StretchCourse>()
  let content = ContentTrial()
}

/// Copies of values that are about to change, with where they came from.
struct KeptValues<Value: BitwiseCopyable>: ~Copyable {
  private struct Storage {
    var values = UnsafeMutablePointer<Value>.allocate(capacity: 0)
    var places = UnsafeMutablePointer<UnsafeMutablePointer<Value>>.allocate(capacity: 0)
    var capacity = 0
    var count = 0

    func deallocate() {
      values.deallocate()
      places.deallocate()
    }
  }

  private let storage = UnsafeMutablePointer<Storage>.allocate(capacity: 1)

  init() { storage.initialize(to: Storage()) }

  deinit {
    storage.pointee.deallocate()
    storage.deallocate()
  }

  /// Forgets all copies, and has room for as many.
  func restart(capacity: Int) {
    storage.pointee.count = 0
    guard capacity > storage.pointee.capacity else { return }
    let room = capacity + capacity / 4
    storage.pointee.deallocate()
    storage.pointee = Storage(values: .allocate(capacity: room), places: .allocate(capacity: room), capacity: room)
  }

  /// Keeps a value, which has to stay in its place until it is put back or forgotten.
  @inline(__always)
  func keep(_ place: UnsafeMutablePointer<Value>) {
    let count = storage.pointee.count
    precondition(count < storage.pointee.capacity, "nothing is kept twice")
    (storage.pointee.values + count).initialize(from: place, count: 1)
    (storage.pointee.places + count).initialize(to: place)
    storage.pointee.count = count &+ 1
  }

  /// Makes all values what they were.
  func putBack() {
    for index in 0..<storage.pointee.count { storage.pointee.places[index].pointee = storage.pointee.values[index] }
  }
}

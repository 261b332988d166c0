/// A large value on the heap, so that copying it copies one reference.
@usableFromInline
struct CopyOnWrite<Value: Equatable & Sendable>: Equatable, @unchecked Sendable {
  @usableFromInline
  final class Storage {
    @usableFromInline @exclusivity(unchecked) var value: Value

    init(_ value: Value) { self.value = value }
  }

  @usableFromInline var storage: Storage

  init(_ value: Value) { storage = Storage(value) }

  @inlinable var value: Value {
    _read { yield storage.value }
    _modify {
      makeUnique()
      yield &storage.value
    }
  }

  @usableFromInline
  mutating func makeUnique() {
    if !isKnownUniquelyReferenced(&storage) { storage = Storage(storage.value) }
  }

  @usableFromInline
  static func == (left: Self, right: Self) -> Bool {
    left.storage === right.storage || left.storage.value == right.storage.value
  }
}

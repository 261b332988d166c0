/// Room for one value of several possible types, which is changed in place.
///
/// An enum with payloads would do, but Swift copies a payload out and back for every mutation, and unpacks its tag from
/// spare bits. In a player's per-segment path that costs more than the arithmetic.
struct InlineState<let words: Int, Kind: BitwiseCopyable & Sendable>: BitwiseCopyable, Sendable {
  /// The value, with its kind in the last byte.
  private var storage = InlineArray<words, UInt64>(repeating: 0)

  init<Value: BitwiseCopyable>(_ kind: Kind, _ value: Value) {
    precondition(MemoryLayout<Kind>.size == 1 && MemoryLayout<Value>.size < words * 8, "the value has no room")
    withUnsafeMutableBytes(of: &storage) { bytes in
      bytes.storeBytes(of: value, as: Value.self)
      bytes.storeBytes(of: kind, toByteOffset: words * 8 - 1, as: Kind.self)
    }
  }

  @inline(__always)
  var kind: Kind {
    unsafeBitCast(UInt8(truncatingIfNeeded: storage[words - 1].littleEndian >> 56), to: Kind.self)
  }

  /// The value, which has to be of the type that its kind stands for.
  @inline(always)
  func value<Value: BitwiseCopyable>(_: Value.Type = Value.self) -> Value {
    storage.span.bytes.unsafeLoad(fromUncheckedByteOffset: 0, as: Value.self)
  }

  /// Changes the value in place.
  @inline(always)
  mutating func update<Value: BitwiseCopyable, Result>(_: Value.Type, _ body: (inout Value) -> Result) -> Result {
    withUnsafeMutablePointer(to: &storage) { pointer in
      body(&UnsafeMutableRawPointer(pointer).assumingMemoryBound(to: Value.self).pointee)
    }
  }
}

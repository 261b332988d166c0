// `slot.asInt` is `Int(slot)`, with the same trap on overflow.
//
// The compiler expands the standard initialiser for all widths and signs at each call, and then needs about 20 ms to
// optimise that away. A property is optimised once for each type, so optimised files with many conversions use these.

extension BinaryInteger {
  @inlinable @inline(__always)
  package var asInt: Int { Int(self) }

  @inlinable @inline(__always)
  package var asInt32: Int32 { Int32(self) }

  @inlinable @inline(__always)
  package var asInt64: Int64 { Int64(self) }

  @inlinable @inline(__always)
  package var asUInt32: UInt32 { UInt32(self) }

  @inlinable @inline(__always)
  package var asUInt64: UInt64 { UInt64(self) }
}

/// Numbers for names in order of first appearance, and the names.
///
/// Names are told apart by 64 bits of hash: among 100 million names the chance that any two share a number is 1 in 3700.
/// The hash has no seed, so that equal logs give equal numbers.
package struct NameTable: Sendable {
  /// Hash by slot, 0 for an empty one, and the number of its name.
  private var slots = [(hash: UInt64, number: Int32)](repeating: (0, 0), count: 1 << 10)
  private var bytes: [UInt8] = []
  private var ends: [Int] = []
  private let keepsNames: Bool
  /// Number of names.
  package private(set) var count = 0

  init(keepsNames: Bool) { self.keepsNames = keepsNames }

  /// The number of a name that stands in the text of a log.
  @inline(__always)
  mutating func number(hash: UInt64, name: @autoclosure () -> UnsafeRawBufferPointer) -> Int32 {
    let hash = hash == 0 ? 1 : hash
    let mask = slots.count - 1
    var slot = Int(truncatingIfNeeded: hash >> 20) & mask
    while slots[slot].hash != 0 {
      if slots[slot].hash == hash { return slots[slot].number }
      slot = (slot + 1) & mask
    }
    return add(hash, slot, name())
  }

  /// Reads where the search for a name begins, so that it is at hand later.
  @inline(__always)
  func touch(hash: UInt64) -> UInt64 { slots[Int(truncatingIfNeeded: hash >> 20) & (slots.count - 1)].hash }

  /// The number of a name that may be missing.
  func find(hash: UInt64) -> Int32? {
    let hash = hash == 0 ? 1 : hash
    var slot = Int(truncatingIfNeeded: hash >> 20) & (slots.count - 1)
    while slots[slot].hash != 0 {
      if slots[slot].hash == hash { return slots[slot].number }
      slot = (slot + 1) & (slots.count - 1)
    }
    return nil
  }

  @inline(never)
  private mutating func add(_ hash: UInt64, _ slot: Int, _ name: UnsafeRawBufferPointer) -> Int32 {
    let number = Int32(count)
    slots[slot] = (hash, number)
    count += 1
    if keepsNames {
      bytes.append(contentsOf: name)
      ends.append(bytes.count)
    }
    if count > slots.count / 2 {
      var larger = [(hash: UInt64, number: Int32)](repeating: (0, 0), count: 2 * slots.count)
      let mask = larger.count - 1
      for entry in slots where entry.hash != 0 {
        var place = Int(truncatingIfNeeded: entry.hash >> 20) & mask
        while larger[place].hash != 0 { place = (place + 1) & mask }
        larger[place] = entry
      }
      slots = larger
    }
    return number
  }

  /// Adds a name that cannot be looked up, and that may be there already.
  mutating func appendUnlisted(_ name: [UInt8]) {
    bytes += name
    ends.append(bytes.count)
    count += 1
  }

  /// Whether any name has a byte.
  func contains(_ byte: UInt8) -> Bool { bytes.withUnsafeBytes { LineCutter.index(of: byte, in: $0, from: 0) != nil } }

  /// The bytes of a name.
  package func name(_ number: Int) -> ArraySlice<UInt8> { bytes[(number == 0 ? 0 : ends[number - 1])..<ends[number]] }

  /// A name as text.
  package func text(_ number: Int) -> String { Self.text(of: name(number)) }

  /// Logged bytes as text: percent-encoded unless they are UTF-8 without NUL, so that names stay distinct.
  package static func text(of bytes: ArraySlice<UInt8>) -> String {
    if !bytes.contains(0), let text = String(validating: bytes, as: UTF8.self) { return text }
    return bytes.map { byte in
      (1..<0x80).contains(byte)
        ? String(Unicode.Scalar(byte)) : byte == 0 ? "%00" : "%" + String(byte, radix: 16, uppercase: true)
    }.joined()
  }

  /// A hash of some bytes, 8 at a time, each folded by a product of 128 bits (Wang Yi: wyhash, 2019).
  package static func hash(_ bytes: UnsafeRawBufferPointer, seed: UInt64 = 0) -> UInt64 {
    var state = seed ^ 0xA076_1D64_78BD_642F
    var position = 0
    while position &+ 8 <= bytes.count {
      state = fold(
        state ^ UInt64(littleEndian: bytes.loadUnaligned(fromByteOffset: position, as: UInt64.self)),
        0xE703_7ED1_A0B4_28DB)
      position &+= 8
    }
    var rest: UInt64 = 0
    if position > 0 {
      // The last bytes in one load, the earliest highest.
      let word = UInt64(bigEndian: bytes.loadUnaligned(fromByteOffset: bytes.count &- 8, as: UInt64.self))
      rest = word & (1 &<< UInt64(truncatingIfNeeded: 8 &* (bytes.count &- position)) &- 1)
      position = bytes.count
    }
    while position < bytes.count {
      rest = (rest << 8) ^ UInt64(bytes[position])
      position += 1
    }
    return fold(state ^ rest, 0x8EBC_6AF0_9C88_C6E3 ^ UInt64(truncatingIfNeeded: bytes.count))
  }

  @inline(__always)
  private static func fold(_ left: UInt64, _ right: UInt64) -> UInt64 {
    let product = left.multipliedFullWidth(by: right)
    return product.high ^ product.low
  }
}

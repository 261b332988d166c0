/// Numbers names from 0, in the order of their first appearance.
struct NameNumbers {
  private var numbers: [UInt64: Int32] = [:]

  mutating func number(_ name: UInt64) -> Int32 {
    if let known = numbers[name] { return known }
    numbers[name] = Int32(numbers.count)
    return Int32(numbers.count - 1)
  }
}

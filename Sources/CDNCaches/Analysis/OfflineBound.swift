/// The most bytes that any cache of a size can hit, if it stores objects only when they are requested.
///
/// A hit needs its object to stay from one request to the next. If parts of objects may stay, the best choice of such
/// intervals is a bound for objects of any size: the flow-based offline optimum, FOO (Berger, Beckmann and Harchol-Balter,
/// Practical Bounds on Optimal Caching with Variable Object Sizes, SIGMETRICS 2018). Their PFOO-L relaxes it further, by
/// limiting only the mean occupancy, because FOO is slow to solve for object hits. For byte hits it is not: all bytes are
/// worth the same, so it is optimal to take each interval when it ends, with the space that became free last before it
/// began. The result is never looser than PFOO-L.
///
/// Only hits in the measured period count, so the cache may enter it with any objects that were requested before.
///
/// - Complexity: O(log n) amortised for a request, and 12 bytes.
package struct OfflineBound: Sendable {
  /// The space that is unused from each request on; place 0 is the start of the measured period.
  private var free: [Int64]
  /// For each place an earlier one, with no free space in between.
  private var earlier: [Int32] = [0]

  package init(capacity: Int64) { free = [capacity] }

  /// Takes the next measured request; returns its bytes that hit.
  ///
  /// - Parameter previous: the number of the object's last request, where the measured ones count from 1 and all earlier
  ///   ones are 0; `nil` for its first.
  package mutating func request(bytes: Int64, previous: Int32?) -> Int64 {
    var hit: Int64 = 0
    if var place = previous.map(Int.init) {
      while hit < bytes {
        place = latestFreePlace(through: place)
        guard free[place] > 0 else { break }
        let taken = min(free[place], bytes - hit)
        (free[place], hit) = (free[place] - taken, hit + taken)
      }
    }
    earlier.append(Int32(free.count - 1))
    free.append(hit)
    return hit
  }

  /// Returns 0 if no place has free space.
  private mutating func latestFreePlace(through last: Int) -> Int {
    var found = last
    while found > 0, free[found] == 0 { found = Int(earlier[found]) }
    var place = last
    while place > found {
      let next = Int(earlier[place])
      earlier[place] = Int32(found)
      place = next
    }
    return found
  }
}

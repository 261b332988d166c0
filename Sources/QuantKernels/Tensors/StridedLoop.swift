/// Nested loops over a shape that visit two more arrays at strides of their own, the innermost loop left to the caller.
///
/// Neighbouring axes that lie in one stretch in both arrays become one, so most loops are long.
struct StridedLoop {
  /// Extents of the merged axes; never empty.
  private(set) var extents: [Int] = []
  private var first: [Int] = []
  private var second: [Int] = []

  /// A loop over a shape; steps are the distances of neighbours along each axis, 0 where an element is repeated.
  init(_ shape: [Int], _ first: [Int], _ second: [Int]? = nil) {
    let second = second ?? first
    for axis in shape.indices where shape[axis] != 1 {
      let extent = shape[axis]
      if let last = extents.indices.last, self.first[last] == first[axis] * extent,
        self.second[last] == second[axis] * extent
      {
        extents[last] *= extent
        self.first[last] = first[axis]
        self.second[last] = second[axis]
      } else {
        extents.append(extent)
        self.first.append(first[axis])
        self.second.append(second[axis])
      }
    }
    if extents.isEmpty { (extents, self.first, self.second) = ([1], [0], [0]) }
  }

  /// Elements of an innermost loop.
  var length: Int { extents[extents.count - 1] }
  /// Distances of neighbours in an innermost loop.
  var steps: (first: Int, second: Int) { (first[first.count - 1], second[second.count - 1]) }

  /// Calls `body` for every innermost loop with its first position in the shape and in the two arrays.
  @inline(__always)
  func forEachRun(_ body: (_ index: Int, _ first: Int, _ second: Int) -> Void) {
    guard !extents.contains(0) else { return }
    let outer = extents.count - 1
    let length = length
    var position = [Int](repeating: 0, count: outer)
    var (index, i, j) = (0, 0, 0)
    while true {
      body(index, i, j)
      index += length
      var axis = outer - 1
      while axis >= 0 {
        position[axis] += 1
        i += first[axis]
        j += second[axis]
        if position[axis] < extents[axis] { break }
        i -= first[axis] * extents[axis]
        j -= second[axis] * extents[axis]
        position[axis] = 0
        axis -= 1
      }
      if axis < 0 { return }
    }
  }

  /// Distances of neighbours in a row-major array of a shape, aligned with `rank` trailing axes; 0 along axes of extent 1,
  /// which broadcasting repeats.
  static func steps(_ shape: [Int], rank: Int? = nil) -> [Int] {
    let rank = rank ?? shape.count
    var steps = [Int](repeating: 0, count: rank)
    var step = 1
    for axis in shape.indices.reversed() {
      steps[axis + rank - shape.count] = shape[axis] == 1 ? 0 : step
      step *= shape[axis]
    }
    return steps
  }
}

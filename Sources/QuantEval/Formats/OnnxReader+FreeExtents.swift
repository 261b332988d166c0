extension OnnxReader {
  /// Which extents stay free: those that leave every step and constant as it is when they double, and one that some constants
  /// follow.
  ///
  /// Doubling keeps them multiples of what strides and scales divide them by.
  static func freeExtents(
    _ graph: OnnxGraph, _ network: Network, _ inputs: OnnxInputs, read: (ModelSettings) throws -> Network,
    settings: ModelSettings
  ) -> FreeExtents {
    var free = FreeExtents()
    free.batch = inputs.batchName ?? free.batch
    var groups: [[FreeExtents.Bound]] = []
    for bound in inputs.bound {
      if let known = groups.firstIndex(where: { !bound.name.isEmpty && $0[0].name == bound.name }) {
        groups[known].append(bound)
      } else {
        groups.append([bound])
      }
    }
    guard !groups.isEmpty else { return free }
    func shapes(_ network: Network) -> [String: [Int]] {
      (try? NetworkCheck.shapes(of: network, batch: network.fixedBatch ?? 1, source: network.name)) ?? [:]
    }
    let (steps, own) = (OnnxWriter.steps(network), shapes(network))
    for group in groups {
      func larger(_ extent: Int) -> (network: Network, constants: [OnnxConstant])? {
        var larger = settings
        larger.dataShapes = [:]
        larger.shapes = inputs.extents
        for bound in group { larger.shapes[bound.input]?[bound.axis] = extent }
        guard let network = try? read(larger) else { return nil }
        let other = OnnxWriter.steps(network)
        return other.nodes == steps.nodes ? (network, other.constants) : nil
      }
      let value = group[0].value
      guard group.allSatisfy({ $0.value == value }), let (other, constants) = larger(2 * value),
        var following = FollowingConstants(steps.constants, constants, bound: group[0], other: 2 * value),
        following.isEmpty || free.following == nil
      else {
        free.fixed += group
        continue
      }
      if !following.isEmpty {
        // Tables of positions mostly end at a power of two.
        for extent in [512, 1024, 2048, 4096] where extent > 2 * value {
          guard let longer = larger(extent), following.reach(extent, longer.constants) else { break }
        }
        following.otherNames = free.names
        free.following = following
      }
      for bound in group { free.names[bound.input, default: [:]][bound.axis] = bound.name }
      let others = shapes(other)
      for output in network.outputNames {
        let symbols = graph.outputs.first { $0.name == output }?.symbols ?? []
        for (axis, (one, two)) in zip(own[output] ?? [], others[output] ?? []).enumerated() where one != two {
          let follows = one == group[0].value && two == 2 * one
          let symbol = symbols.indices.contains(axis) ? symbols[axis] : nil
          free.names[output, default: [:]][axis] = symbol ?? (follows ? group[0].name : "")
        }
      }
    }
    return free
  }
}

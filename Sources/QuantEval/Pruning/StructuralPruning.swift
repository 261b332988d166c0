// Filters really removed: the network becomes smaller, not only emptier.

/// A plan of structural pruning: what goes, told before it is done.
package struct PruningPlan: Sendable {
  /// What happens to one layer.
  package struct Row: Sendable {
    /// Name of the layer.
    package let layer: String
    /// Output channels before.
    package let channels: Int
    /// The layer's filters that go.
    package let removal: FilterPruning.Removal
    /// Output channels that stay.
    package var kept: Int { channels - removal.filters.count }
    /// Scalars of weight and bias before.
    package let parameters: Int
    /// Scalars that stay.
    package let keptParameters: Int
  }

  /// The layers in execution order.
  package let rows: [Row]
  /// The smaller network.
  package let network: Network

  /// Removes the share `rate` of the channels of every group of layers that must go together, those first whose filters
  /// have the smallest scores, each relative to the mean of its layer.
  ///
  /// At least one channel of a group stays. The input, the output, and channels that pass operations which mix them are
  /// left alone.
  package init(_ network: Network, _ criterion: FilterCriterion, rate: Double) throws {
    let groups = ChannelGroups(network)
    var scores: [Int: Double] = [:]
    var order: [Int] = []
    var sets: [Set<Int>] = []
    for index in network.quantizableNodes {
      guard network.nodes[index].operation.isConvolution else { continue }
      let roots = groups.roots(network.nodes[index].output)
      let own = FilterRanking.scores(network.weight(of: index), criterion)
      let mean = own.reduce(0, +) / Double(max(1, own.count))
      for (root, score) in zip(roots, own) where groups.isFree(root) {
        if scores[root] == nil { order.append(root) }
        scores[root, default: 0] += mean > 0 ? score / mean : 0
      }
      let members = Set(roots.filter { groups.isFree($0) })
      if let known = sets.firstIndex(where: { !$0.isDisjoint(with: members) }) {
        sets[known].formUnion(members)
      } else if !members.isEmpty {
        sets.append(members)
      }
    }
    var removed: [Int] = []
    for set in sets {
      let members = FilterRanking.members(of: set, in: order)
      // determinism: members is an array here.
      let ranking = FilterRanking.ascending(scores: members.map { scores[$0] ?? 0 })
      let count = min(members.count - 1, Int(Double(members.count) * rate))
      removed += ranking.prefix(count).map { members[$0] }
    }
    try self.init(network, groups, removed: removed)
  }

  /// Removes the channels that no layer reads any more because all weights that would multiply them are zero.
  ///
  /// Their own value does not matter then, so the function stays the same. At least one channel of a layer stays.
  package init(removingUnreadFrom network: Network) throws {
    let groups = ChannelGroups(network)
    var (seen, read) = (Set<Int>(), Set<Int>())
    for (index, node) in network.nodes.enumerated() {
      let roots = groups.roots(node.inputs[0])
      guard node.operation.isQuantizable else { continue }
      let isDepthwise = Self.isDepthwise(network, index)
      // Axis 1 of a sequence is protected, and is not what a dense layer multiplies.
      for (channel, root) in roots.enumerated() where groups.isFree(root) {
        seen.insert(root)
        if !isDepthwise, FilterPruning.isRead(network, index, channel: channel) { read.insert(root) }
      }
    }
    var removed = seen.subtracting(read).filter { groups.isFree($0) }
    for index in network.quantizableNodes {
      let own = groups.roots(network.nodes[index].output)
      if let first = own.first, own.allSatisfy({ removed.contains($0) }) { removed.remove(first) }
    }
    try self.init(network, groups, removed: removed.sorted())
  }

  /// - Parameter removed: Classes of channels in the order in which they go.
  private init(_ network: Network, _ groups: ChannelGroups, removed: [Int]) throws {
    let places = Dictionary(uniqueKeysWithValues: zip(removed, removed.indices))
    func kept(_ tensor: String) -> [Bool] { groups.roots(tensor).map { places[$0] == nil } }
    var rows: [Row] = []
    var parameters = network.parameters
    for (index, node) in network.nodes.enumerated() {
      let keptChannels = kept(node.output)
      if node.operation.own is ChannelNormalization {
        for name in node.parameters {
          guard let tensor = parameters[name] else { continue }
          let values = zip(tensor.values, keptChannels).compactMap { $1 ? $0 : nil }
          parameters[name] = Tensor(shape: [values.count], values: values)
        }
      }
      guard node.operation.isQuantizable, let weightName = node.weight else { continue }
      let weight = network.weight(of: index)
      let order = FilterRanking.ascending(places: groups.roots(node.output).map { places[$0] ?? removed.count })
      let filters = Array(order.prefix(keptChannels.count { !$0 }))
      // Behind a sequence the channels are its steps, not the filters; none of them goes.
      let keptFilters = filters.isEmpty ? [Bool](repeating: true, count: weight.shape[0]) : keptChannels
      let smaller = FilterPruning.cut(
        weight, keptFilters, kept(node.inputs[0]), isDepthwise: Self.isDepthwise(network, index))
      parameters[weightName] = smaller
      var (before, after) = (weight.count, smaller.count)
      if let biasName = node.bias, let bias = parameters[biasName] {
        let values = zip(bias.values, keptFilters).compactMap { $1 ? $0 : nil }
        parameters[biasName] = Tensor(shape: [values.count], values: values)
        before += bias.count
        after += values.count
      }
      rows.append(
        Row(
          layer: node.name, channels: weight.shape[0],
          removal: FilterPruning.Removal(node: index, filters: filters), parameters: before, keptParameters: after))
    }
    var nodes = network.nodes
    for index in nodes.indices where Self.isDepthwise(network, index) {
      guard let own = nodes[index].operation.as(Convolution.self), let name = nodes[index].weight else { continue }
      nodes[index].operation = .convolution(own.window, group: parameters[name]?.shape[0] ?? 1)
    }
    self.rows = rows
    var smaller = try Network(
      name: network.name, inputName: network.inputName, inputShape: network.inputShape, fixedBatch: network.fixedBatch,
      outputName: network.outputName, outputNames: network.outputNames, nodes: nodes, parameters: parameters,
      source: network.name)
    smaller.freeExtents = network.freeExtents
    self.network = smaller
  }

  private static func isDepthwise(_ network: Network, _ index: Int) -> Bool {
    guard let group = network.nodes[index].operation.as(Convolution.self)?.group, group > 1 else { return false }
    let shape = network.weight(of: index).shape
    return shape[1] == 1 && shape[0] == group
  }
}

// Which combinations of values a study tries: all of them, or fewer that still tell what matters.

import SimEngine
package import TextFormats

/// How combinations are chosen.
package enum ExperimentDesign: Sendable, Equatable {
  /// Every combination.
  case grid
  /// The first value of every key, then each other value alone: what one change does, for the price of a sum.
  case oneAtATime
  /// So many points, each key spread evenly over its range: McKay, Beckman and Conover, "A Comparison of Three Methods
  /// for Selecting Values of Input Variables in the Analysis of Output from a Computer Code" (1979).
  case latinHypercube(points: Int, seed: UInt64)

  /// A key of the scenario and the values that it may have; one text `A..B` is a range.
  package typealias Variation = (path: String, values: [String])
  /// A key and its value.
  package typealias Setting = (path: String, value: String)

  /// Whether points are drawn, so that a key may have a range.
  package var drawsPoints: Bool {
    if case .latinHypercube = self { true } else { false }
  }

  /// Name of the configuration that settings make, for example `cdn.edge.disk=4TB player.abr=bola`.
  ///
  /// A setting without a key is the name of a scenario file.
  package static func name(_ settings: [Setting]) -> String {
    settings.map { $0.path.isEmpty ? $0.value : "\($0.path)=\($0.value)" }.joined(separator: " ")
  }

  /// The combinations, in the order in which they are run.
  ///
  /// - Throws: `InputError` for a key or a value that is there twice, and for ranges where no points are drawn.
  package func combinations(of variations: [Variation]) throws(InputError) -> [[Setting]] {
    for (index, variation) in variations.enumerated() {
      if variations[..<index].contains(where: { $0.path == variation.path }) {
        throw InputError(
          Self.place(variation), "'\(variation.path)' is already varied", suggestion: "give all values in one list")
      }
      var seen: Set<String> = []
      if let value = variation.values.indices.first(where: { !seen.insert(variation.values[$0]).inserted }) {
        throw InputError(Self.place(variation), "the value '\(variation.values[value])' appears twice")
      }
    }
    try checkSize(of: variations, replications: 1)
    if case .latinHypercube(let points, let seed) = self { return try hypercube(variations, points, seed) }
    for variation in variations {
      if try Self.range(of: variation) != nil {
        throw InputError(
          Self.place(variation), "a range is not allowed here",
          suggestion: "list values, or sample the range: simrun sweep plan --design latin-hypercube")
      }
    }
    guard self == .oneAtATime else {
      var combinations: [[Setting]] = [[]]
      for variation in variations {
        combinations = combinations.flatMap { combination in
          variation.values.map { combination + [(variation.path, $0)] }
        }
      }
      return combinations
    }
    let first = variations.map { Setting($0.path, $0.values[0]) }
    var combinations = [first]
    for (index, variation) in variations.enumerated() {
      for value in variation.values.dropFirst() {
        var combination = first
        combination[index].value = value
        combinations.append(combination)
      }
    }
    return combinations
  }

  /// One point in each of `points` equal parts of every key, the parts put together at random; points that come to the
  /// same values are one.
  private func hypercube(_ variations: [Variation], _ points: Int, _ seed: UInt64) throws(InputError) -> [[Setting]] {
    var combinations = [[Setting]](repeating: [], count: points)
    for variation in variations {
      var stream = RandomStream(
        StreamKey(seed: seed, replication: 0, entity: variation.path, purpose: "latin-hypercube"))
      var parts = Array(0..<points)
      stream.shuffle(&parts)
      let range = try Self.range(of: variation)
      for point in 0..<points {
        let share = (Double(parts[point]) + stream.uniform()) / Double(points)
        let value =
          range?.value(at: share, digits: 3) ?? variation.values[Int(share * Double(variation.values.count))]
        combinations[point].append((variation.path, value))
      }
    }
    var names: Set<String> = []
    return combinations.filter { names.insert(Self.name($0)).inserted }
  }

  /// The range that a variation gives; `nil` where it lists values.
  private static func range(of variation: Variation) throws(InputError) -> ValueRange? {
    guard variation.values.count == 1, let ends = variation.values[0].wholeMatch(of: /(-?[0-9].*)\.\.(-?[0-9].*)/)
    else { return nil }
    do throws(QuantityError) { return try ValueRange(from: String(ends.1), to: String(ends.2)) } catch {
      throw InputError([error.diagnostic(at: Self.place(variation))])
    }
  }

  private static func place(_ variation: Variation) -> InputPlace {
    InputPlace(source: "--vary \(variation.path)=\(variation.values.joined(separator: ","))", path: variation.path)
  }
}

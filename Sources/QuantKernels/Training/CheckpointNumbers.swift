package import TextFormats

/// The lists of numbers in a training checkpoint, whose length is that of the weights.
package enum CheckpointNumbers {
  package static func numbers(_ values: [Float]) -> JSONValue { .array(values.map { .number(Double($0)) }) }

  package static func floats(_ node: JSONNode?, at place: InputPlace, _ what: String) throws(InputError) -> [Float] {
    try floats(node, at: place, what) { Float($0) }
  }

  private static func floats<Number>(
    _ node: JSONNode?, at place: InputPlace, _ what: String, asDoubles convert: (Double) -> Number
  ) throws(InputError) -> [Number] {
    guard case .array(let items)? = node?.content else {
      throw InputError(node?.place ?? place, "\(what) is not a list")
    }
    var numbers: [Number] = []
    for item in items {
      guard case .number(let number) = item.content else {
        throw InputError(item.place, "expected a number, found \(item.kindPhrase)")
      }
      numbers.append(convert(number.double))
    }
    return numbers
  }

  /// The numbers of a list in full precision.
  package static func doubles(_ node: JSONNode?, at place: InputPlace, _ what: String) throws(InputError) -> [Double] {
    try floats(node, at: place, what) { $0 }
  }
}

// Where the models, the digits and the expected results lie.

import ReferenceData
import TextFormats

@testable import QuantEval
@testable import QuantKernels

/// Networks, digits and what real tools made of them.
enum ReferenceFiles {
  static let fixtures = Reference.repository + "Tests/Fixtures/quant/"

  static func model(_ name: String) throws -> Network { try OnnxReader.network(file: fixtures + name + ".onnx") }

  static func digits(_ split: String, for network: Network) throws -> DataRows {
    try DataRows(
      csv: fixtures + "digits.csv",
      DataRows.Columns(features: ("p0", "p63"), label: "label", scale: 1.0 / 16, split: split),
      rowShape: network.inputShape)
  }

  static func expected(_ name: String) throws -> JSONNode {
    try JSONText(readingFile: Reference.path("quant/expected/" + name)).root
  }

  static func array(_ name: String) throws -> NumpyArray {
    try NumpyArray.read(Reference.path("quant/expected/") + name)
  }
}

extension JSONNode {
  /// The number that stands here.
  var double: Double? {
    if case .number(let number) = content { return number.double }
    return nil
  }

  var text: String? {
    if case .text(let text) = content { return text }
    return nil
  }

  var items: [JSONNode] {
    if case .array(let items) = content { return items }
    return []
  }

  var members: [JSONMember] {
    if case .object(let members) = content { return members }
    return []
  }

  /// A number below a key.
  func double(_ key: String) -> Double? { self[key]?.double }

  /// The numbers of an array below a key.
  func doubles(_ key: String) -> [Double] { self[key]?.items.compactMap(\.double) ?? [] }
}

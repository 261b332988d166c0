// Rows of data for a network: inputs and labels from NumPy arrays or CSV, checked against the model.

package import TextFormats

/// Inputs, and labels where there are some.
public struct DataRows: Sendable {
  /// One row of the model's input shape an index on axis 0.
  public var inputs: Tensor
  /// The class of each row; empty where none are known.
  public var labels: [Int]

  /// Rows with labels.
  public init(inputs: Tensor, labels: [Int] = []) {
    self.inputs = inputs
    self.labels = labels
  }

  /// Number of rows.
  public var count: Int { inputs.shape.first ?? 0 }

  /// The rows at the given indices.
  public func rows(_ indices: [Int]) -> DataRows {
    DataRows(inputs: inputs.rows(indices), labels: labels.isEmpty ? [] : indices.map { labels[$0] })
  }

  /// Every fifth row apart from the others: rows to score a network on that is trained on the rest.
  package var parted: (training: DataRows, test: DataRows) {
    let all = Array(0..<count)
    return (rows(all.filter { $0 % 5 != 4 }), rows(all.filter { $0 % 5 == 4 }))
  }

  /// How the columns of a CSV are read.
  public struct Columns: Sendable {
    /// First and last feature column by name; all between them are features too.
    var features: (first: String, last: String)
    /// The column of the class.
    var label: String?
    /// What every feature is multiplied by.
    var scale: Double
    /// Which rows: those with this value in the column `split`; all where `nil`.
    var split: String?
    /// Rows with this value in the column `split` are left out.
    package var excludedSplit: String?

    /// A reading of columns.
    public init(features: (first: String, last: String), label: String?, scale: Double, split: String?) {
      self.features = features
      self.label = label
      self.scale = scale
      self.split = split
    }
  }

  /// Reads rows from CSV.
  /// - Throws: `FileError`, or `InputError` for a missing column, a field that is no number, or no row of the split.
  public init(csv path: String, _ columns: Columns, rowShape: [Int]) throws {
    let reader = try TableReader(TextInput(path: path), columns: [columns.features.first, columns.features.last])
    let header = reader.header.names
    func column(_ name: String) throws(InputError) -> Int {
      if let index = reader.header.column(name) { return index }
      throw InputError(
        reader.header.place, "the column '\(name)' is missing",
        suggestion: NameSuggestion.phrase(for: name, in: header))
    }
    let (first, last) = (try column(columns.features.first), try column(columns.features.last))
    let split = (columns.split ?? columns.excludedSplit) == nil ? nil : try column("split")
    var label: Int?
    if let name = columns.label { label = try column(name) }
    let width = rowShape.reduce(1, *)
    guard abs(last - first) + 1 == width else {
      throw InputError(
        reader.header.place,
        "the columns \(columns.features.first) to \(columns.features.last) are \(abs(last - first) + 1), the model's input "
          + "\(rowShape) has \(width)")
    }
    var values: [Float] = []
    var labels: [Int] = []
    var count = 0
    while let row = try reader.next() {
      if let value = split.map({ row[$0].lowercased() }) {
        guard value == (columns.split?.lowercased() ?? value), value != columns.excludedSplit?.lowercased() else {
          continue
        }
      }
      for index in stride(from: first, through: last, by: first <= last ? 1 : -1) {
        let value = try row.double(index)
        let scaled = Float(value * columns.scale)
        guard scaled.isFinite else {
          throw InputError(InputPlace(source: path), "row \(count + 1) has \(value) in the column '\(header[index])'")
        }
        values.append(scaled)
      }
      if let label { labels.append(Int(try row.integer(label))) }
      count += 1
    }
    guard count > 0 else {
      let wanted = columns.split.map { "'\($0)'" } ?? columns.excludedSplit.map { "another value than '\($0)'" }
      throw InputError(
        InputPlace(source: path), wanted.map { "no row has \($0) in the column split" } ?? "it has no rows")
    }
    self.init(inputs: Tensor(shape: [count] + rowShape, values: values), labels: labels)
  }

  /// Takes the rows of an array: of the model's shape, or flat.
  /// - Throws: `InputError` if the array is empty, its rows have another shape than the model's input, or a number is not
  ///   finite.
  package init(
    _ array: NumpyArray, rowShape: [Int], layout: Layout = .model, source: String
  ) throws(InputError) {
    let place = InputPlace(source: source)
    let own = Array(array.shape.dropFirst())
    if layout == .channelsLast, own.count == 3 {
      let turned = Rearrangement.transpose(array.tensor, [0, 3, 1, 2])
      guard Array(turned.shape.dropFirst()) == rowShape else {
        throw InputError(place, "with the channels in front its rows are \(turned.shape.dropFirst()), not \(rowShape)")
      }
      self.init(inputs: turned)
      return
    }
    // Axes of extent 1 may come and go; anything else in another order is another image.
    guard own.count == 1 || own.filter({ $0 != 1 }) == rowShape.filter({ $0 != 1 }) else {
      let isTurned = own.count == 3 && rowShape == [own[2], own[0], own[1]]
      throw InputError(
        place, "its rows have the shape \(own), the model's input is \(rowShape)",
        suggestion: isTurned ? "its channels come last: --layout channels-last" : nil)
    }
    let width = rowShape.reduce(1, *)
    let values = array.tensor.values
    guard let count = array.shape.first, count > 0, values.count == count * width else {
      throw InputError(place, "an array of shape \(array.shape) is not a set of rows of the model's input \(rowShape)")
    }
    if let index = values.firstIndex(where: { !$0.isFinite }) {
      throw InputError(place, "element \(index) is \(values[index])")
    }
    self.init(inputs: Tensor(shape: [count] + rowShape, values: values))
  }

  /// Adds the classes from an array.
  /// - Throws: `InputError` if there is not one whole number a row.
  package mutating func setLabels(_ array: NumpyArray, source: String) throws(InputError) {
    let place = InputPlace(source: source)
    let values = array.values
    guard values.count == count else { throw InputError(place, "\(values.count) labels for \(count) rows") }
    labels = []
    for (index, value) in values.enumerated() {
      guard let label = Int(exactly: value) else { throw InputError(place, "label \(index) is \(value)") }
      labels.append(label)
    }
  }

  /// - Throws: `InputError` if a label is no class of a model with so many outputs.
  package func checkLabels(classes: Int, source: String) throws(InputError) {
    guard let index = labels.firstIndex(where: { !(0..<classes).contains($0) }) else { return }
    throw InputError(
      InputPlace(source: source),
      "the label of row \(index) is \(labels[index]), the model has the classes 0 to \(classes - 1)")
  }

  /// The number of rows whose largest score is that of their label.
  package func correct(in scores: Tensor) -> Int { zip(scores.rowMaxima, labels).count { $0 == $1 } }
}

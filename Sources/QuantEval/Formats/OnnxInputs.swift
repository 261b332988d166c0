internal import TextFormats

/// The inputs of a model with all their extents, and how rows of data hold them.
struct OnnxInputs {
  /// The tensor that holds rows.
  private(set) var name = ""
  /// Shape of a row.
  private(set) var rowShape: [Int] = []
  /// The batch that the model insists on, if it does.
  private(set) var fixedBatch: Int?
  /// The inputs where they are not the rows themselves.
  private(set) var parts: [(name: String, part: InputPart)] = []
  /// Inputs that were fixed to a number.
  private(set) var constants: [(name: String, value: Float)] = []

  /// The name that the file gives the batch.
  private(set) var batchName: String?
  /// Extents by input; `nil` is the batch.
  private(set) var extents: [String: [Int?]] = [:]
  /// Extents that the file leaves free and that have a value here.
  private(set) var bound: [FreeExtents.Bound] = []

  private struct Declared {
    let value: OnnxValue
    var extents: [Int?]
    var batchAxis: Int?
  }

  /// Works out extents from what the file declares and what the user says.
  /// - Throws: `InputError` naming every extent that is still open.
  init(_ values: [OnnxValue], settings: ModelSettings, source: String) throws(InputError) {
    func place(_ name: String) -> InputPlace { InputPlace(source: source, path: "input '\(name)'") }
    let names = values.map(\.name)
    let open = values.filter { settings.values[$0.name] == nil }
    if let expected = settings.originalInputs {
      try ModelPair.checkNames("input", expected, open.map(\.name), source: source)
    }
    for name in Array(settings.shapes.keys).sorted() + settings.values.keys.sorted()
    where !names.contains(name) && !(name.isEmpty && open.count == 1) {
      throw InputError(
        InputPlace(source: source),
        name.isEmpty ? "it has \(open.count) inputs: say which" : "it has no input '\(name)'",
        suggestion: NameSuggestion.phrase(for: name, in: names) ?? names.prefix(8).joined(separator: ", "))
    }
    constants = values.compactMap { value in settings.values[value.name].map { (value.name, $0) } }
    guard !open.isEmpty else { throw InputError(InputPlace(source: source, path: "model/graph"), "it has no inputs") }
    var inputs: [Declared] = []
    for value in open {
      guard OnnxTensor.ElementType(rawValue: value.elementType) != nil else {
        throw InputError(place(value.name), "its element type \(value.elementType) is not supported")
      }
      let wanted = settings.shapes[value.name] ?? (open.count == 1 ? settings.shapes[""] : nil)
      let extents = try Self.extents(value, wanted, place(value.name))
      inputs.append(Declared(value: value, extents: extents))
    }
    let first = inputs[0]
    let symbol = first.extents.first == .some(nil) ? first.value.symbols.first ?? nil : nil
    var missing: [String] = []
    for index in inputs.indices {
      let (extents, named) = (inputs[index].extents, inputs[index].value.symbols)
      let symbols = extents.indices.map { named.indices.contains($0) ? named[$0] : nil }
      let free = extents.indices.filter { extents[$0] == nil }
      let isFirstFree = first.extents.first == .some(nil)
      inputs[index].batchAxis =
        free.first { $0 == 0 } ?? free.first { symbol != nil && symbols[$0] == symbol }
        ?? (free.count == 1 && isFirstFree && index > 0 ? free[0] : nil)
      let data = settings.dataShapes[open[index].name] ?? (open.count == 1 ? settings.dataShapes[""] : nil)
      for axis in free where axis != inputs[index].batchAxis {
        if let data, data.count == extents.count {
          inputs[index].extents[axis] = data[axis]
          continue
        }
        missing.append("axis \(axis)\(symbols[axis].map { " ('\($0)')" } ?? "") of '\(open[index].name)'")
      }
    }
    guard missing.isEmpty else {
      if open.count > 1, !settings.dataShapes.isEmpty,
        let absent = open.first(where: { settings.dataShapes[$0.name] == nil })
      {
        throw InputError(
          place(absent.name), "the data have no array of this name",
          suggestion: "a .npz with \(open.map(\.name).joined(separator: ", "))")
      }
      let examples = inputs.map { input in
        let extents = input.extents.enumerated().map { axis, extent in
          extent.map(String.init) ?? (axis == input.batchAxis ? "N" : input.extents.count > 3 ? "224" : "128")
        }
        // determinism: extents are in the order of the axes.
        return (open.count == 1 ? "" : "\(input.value.name)=") + extents.joined(separator: "x")
      }
      throw InputError(
        place(first.value.name), "extents are free that the data do not fix: \(missing.joined(separator: ", "))",
        suggestion: ArgumentLine.text(["--shape", examples.joined(separator: ",")]))
    }
    try arrange(inputs, place)
    for input in inputs { note(input) }
  }

  /// Keeps what was free in the file.
  private mutating func note(_ input: Declared) {
    let (name, symbols) = (input.value.name, input.value.symbols)
    extents[name] = input.extents
    if let axis = input.batchAxis, symbols.indices.contains(axis), let symbol = symbols[axis], !symbol.isEmpty {
      batchName = batchName ?? symbol
    }
    for (axis, declared) in (input.value.extents ?? []).enumerated() where declared ?? 0 <= 0 {
      guard let value = input.extents[axis] else { continue }
      bound.append(FreeExtents.Bound(input: name, axis: axis, name: symbols[axis] ?? "", value: value))
    }
  }

  /// Extents as declared, those that the user says in the place of free ones.
  private static func extents(_ value: OnnxValue, _ wanted: [Int?]?, _ place: InputPlace) throws(InputError) -> [Int?] {
    guard let declared = value.extents else {
      guard let wanted else {
        throw InputError(
          place, "its shape is not declared", suggestion: ArgumentLine.text(["--shape", "\(value.name)=Nx3x224x224"]))
      }
      return wanted
    }
    var extents: [Int?] = []
    for extent in declared {
      guard extent ?? 1 < 1 << 31 else { throw InputError(place, "an extent of \(extent ?? 0) makes no sense") }
      // Some exporters write free extents as -1 or 0.
      extents.append(extent.flatMap { $0 > 0 ? Int($0) : nil })
    }
    guard var wanted else { return extents }
    // The batch may be left out.
    if wanted.count == extents.count - 1 { wanted.insert(extents[0], at: 0) }
    guard wanted.count == extents.count, zip(wanted, extents).allSatisfy({ $0 == nil || $1 == nil || $0 == $1 }) else {
      throw InputError(
        place,
        "it is declared as \(extents.map { $0.map(String.init) ?? "?" }.joined(separator: "x")), --shape says "
          + wanted.map { $0.map(String.init) ?? "N" }.joined(separator: "x"))
    }
    return zip(wanted, extents).map { $0 ?? $1 }
  }

  /// One input with the batch in front is the rows themselves; all else are parts of rows.
  private mutating func arrange(_ inputs: [Declared], _ place: (String) -> InputPlace) throws(InputError) {
    let hasFreeBatch = inputs.contains { $0.batchAxis != nil }
    let first = inputs[0]
    let isPlain =
      inputs.count == 1 && first.value.elementType == 1 && !first.extents.isEmpty
      && (first.batchAxis == 0 || !hasFreeBatch)
    if isPlain {
      name = first.value.name
      rowShape = first.extents.dropFirst().compactMap { $0 }
      fixedBatch = hasFreeBatch ? nil : first.extents[0]
      guard fixedBatch ?? 1 <= 1 << 16 else {
        throw InputError(place(name), "a batch of \(fixedBatch ?? 0) rows is not supported")
      }
    } else {
      name = "rows"
      while inputs.contains(where: { $0.value.name == name }) { name += "'" }
      fixedBatch = hasFreeBatch ? nil : 1
      var offset = 0
      for input in inputs {
        var row = input.extents
        if let axis = input.batchAxis { row.remove(at: axis) }
        let shape = row.compactMap { $0 }
        guard let count = try? Shapes.limited(shape).reduce(1, *) else {
          throw InputError(place(input.value.name), "the shape \(shape) makes no sense")
        }
        let part = InputPart(
          offset: offset, rowShape: shape, batchAxis: input.batchAxis, elementType: input.value.elementType)
        parts.append((input.value.name, part))
        offset += count
      }
      rowShape = inputs.count == 1 ? parts[0].part.rowShape : [offset]
    }
    guard (try? Shapes.limited([fixedBatch ?? 2] + rowShape)) != nil else {
      throw InputError(place(first.value.name), "the shape \(rowShape) makes no sense")
    }
  }
}

internal import TextFormats

extension MediaFile {
  /// Reads a file or a part of one.
  ///
  /// - Parameters:
  ///   - bytes: the file; offsets are always counted from its start.
  ///   - range: the part to read, all of it by default.
  ///   - initialization: the initialisation segment of a media segment; its tracks and defaults are used.
  /// - Throws: `MediaError` where reading cannot go on.
  package init(
    _ bytes: MediaBytes, range: Range<Int>? = nil, initialization: MediaFile? = nil
  ) throws(MediaError) {
    func fieldTypes(of tree: BoxTree) -> FieldTypeLookup {
      { tree.fieldType(of: $0, in: bytes) }
    }
    func readMovie(_ tree: BoxTree, root: Int, log: inout DiagnosticLog) throws(MediaError) -> (
      MediaMovie, [MediaTrack]
    ) {
      var reader = MovieReader(source: bytes, tree: tree, root: root, log: log)
      let header = try reader.read()
      log = reader.log
      return header
    }
    try self.init(bytes, range: range, initialization: initialization, fieldTypes: fieldTypes, readMovie: readMovie)
  }

  /// Maps and reads a file, with the errors of an input.
  ///
  /// - Throws: `FileError`, or `InputError` with byte offset and box path; in strict mode it lists all violations.
  public init(path: String, initialization: MediaFile? = nil, mode: Mode = .lenient) throws {
    let bytes = try MediaBytes(path: path)
    do {
      try self.init(bytes, initialization: initialization)
    } catch {
      throw error.inputError(source: path)
    }
    let violations = diagnostics.filter { $0.severity == .violation }
    if mode == .strict, !violations.isEmpty {
      throw InputError(
        violations.map {
          InputDiagnostic(
            place: InputPlace(source: path, byteOffset: UInt64(max(0, $0.offset)), path: $0.path), message: $0.message)
        })
    }
  }
}

extension SampleRows {
  /// Rows of a file on disk.
  ///
  /// - Throws: `FileError`, or `InputError` with byte offset and box path.
  package init(path: String, initialization: String? = nil) throws {
    let first = try initialization.map { try MediaFile(path: $0) }
    self.init(try MediaFile(path: path, initialization: first))
  }
}

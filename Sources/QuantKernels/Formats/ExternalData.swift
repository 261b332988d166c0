// Weights in files beside the model: what exporters write by default today, and must above 2 GB.

internal import Glibc
internal import TextFormats

/// Where the elements of a tensor lie.
package struct ExternalData {
  /// Path relative to the model.
  var location = ""
  /// First byte.
  var offset = 0
  /// Bytes; all that the shape needs where it is not said.
  var length: Int?

  /// Reads one entry `key`, `value` of external_data.
  mutating func add(_ message: WireReader) throws(InputError) {
    var reader = message
    var (key, value) = ("", "")
    var place = 0
    while let field = try reader.next() {
      if field.number == 1 { key = try reader.text(field) }
      if field.number == 2 { value = try reader.text(field) }
      place = field.offset
    }
    switch key {
    case "location": location = value
    case "offset", "length":
      guard let number = Int(value), number >= 0 else { throw reader.error("'\(value)' is no \(key)", at: place) }
      if key == "offset" { offset = number } else { length = number }
    default: break
    }
  }

  /// The bytes of a tensor.
  /// - Parameters:
  ///   - count: Bytes that its shape needs.
  ///   - source: The model's path.
  /// - Throws: `InputError` naming the tensor and the file, when that is missing or too short.
  func bytes(_ count: Int, source: String, tensor: String) throws(InputError) -> [UInt8] {
    let place = InputPlace(source: source, path: "tensor '\(tensor)'")
    let isInside = !location.isEmpty && !location.hasPrefix("/") && !location.split(separator: "/").contains("..")
    guard isInside else {
      throw InputError(place, "its data are in '\(location)', which is outside the model's folder")
    }
    guard length ?? count == count else {
      throw InputError(place, "it has \(length ?? 0) bytes in '\(location)', its shape needs \(count)")
    }
    let folder = source.lastIndex(of: "/").map { source[...$0] } ?? ""
    let file = Self.resolved(folder + location)
    if let file, !Self.belongs(file, toModel: source, in: String(folder)) {
      throw InputError(
        place, "its data are in '\(location)', a link that leads out of the model's folder",
        suggestion: "copy the file into the folder")
    }
    let descriptor = file.map { open($0, O_RDONLY | O_CLOEXEC | O_NOFOLLOW | O_NONBLOCK) } ?? -1
    guard descriptor >= 0 else {
      throw InputError(
        place, "its data should be in '\(folder)\(location)': \(String(cString: strerror(errno)))",
        suggestion: "keep the files of a model together")
    }
    defer { close(descriptor) }
    OpenedFiles.note(descriptor, path: folder + location)
    var status = stat()
    guard fstat(descriptor, &status) == 0, status.st_mode & S_IFMT == S_IFREG else {
      throw InputError(place, "its data should be in '\(location)', which is not a regular file")
    }
    guard Int(status.st_size) - count >= offset else {
      throw InputError(
        place,
        "its data are bytes \(offset) to \(Int128(offset) + Int128(count)) of '\(location)', which has only \(status.st_size)",
        suggestion: "the file is cut off")
    }
    var done = 0
    let bytes = [UInt8](unsafeUninitializedCapacity: count) { buffer, filled in
      while done < count, let base = buffer.baseAddress {
        let read = pread(descriptor, base + done, count - done, off_t(offset + done))
        if read <= 0 { break }
        done += read
      }
      filled = done
    }
    guard done == count else { throw InputError(place, "'\(location)' cannot be read") }
    return bytes
  }

  /// The size of the distinct files at locations that have been read.
  package static func totalSize(of locations: [String], source: String) -> Int {
    let folder = source.lastIndex(of: "/").map { source[...$0] } ?? ""
    // determinism: a sum of integers does not depend on the order.
    return Set(locations.compactMap { resolved(folder + $0) }).reduce(0) { sum, file in
      var status = stat()
      return stat(file, &status) == 0 ? sum + Int(status.st_size) : sum
    }
  }

  /// Whether a resolved path lies below the model's folder, or right beside the file that the model is a link to.
  ///
  /// The second is the layout of a Hugging Face cache, where the model and its data are both links into `blobs`.
  private static func belongs(_ file: String, toModel source: String, in folder: String) -> Bool {
    let parts = file.split(separator: "/")
    if let root = resolved(folder + "."), parts.starts(with: root.split(separator: "/")) { return true }
    return resolved(source)?.split(separator: "/").dropLast() == parts.dropLast()
  }

  /// A path without links; `nil` with `errno` set if there is no such file.
  private static func resolved(_ path: String) -> String? {
    guard let result = realpath(path, nil) else { return nil }
    defer { free(result) }
    return String(cString: result)
  }
}

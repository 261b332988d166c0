internal import Glibc
internal import TextFormats

/// Blocks of consecutive lines from all parts of a log.
///
/// The blocks are long enough to hold successive requests of a viewer and repeated requests for an object.
enum LogSample {
  private static let blockBytes = 4 << 20
  private static let mostBlocks = 6

  /// Reads a file a second time; of a pipe, takes as many bytes from its beginning.
  ///
  /// - Parameter header: the `#Fields` line of a W3C log; the sample ends where the columns change.
  static func lines(of log: LogLines, header: [UInt8]?) throws -> [[UInt8]] {
    func changesColumns(_ line: some Collection<UInt8>) -> Bool {
      line.first == UInt8(ascii: "#") && line.starts(with: "#Fields:".utf8) && header?.elementsEqual(line) == false
    }
    guard let again = reopened(log.input) else {
      return Array(try log.sample(bytes: mostBlocks * blockBytes).prefix { !changesColumns($0) })
    }
    let lines = LogLines(again, wrapping: log.wrapping)
    var blocks: [[[UInt8]]] = []
    // Every `step`th block is kept, and the step doubles whenever there are too many.
    var (bytes, step) = (0, 1)
    // The reading proper reports any damage.
    while let line = try? lines.next(), !changesColumns(line) {
      let block = bytes / blockBytes
      bytes += line.count + 1
      if block & (step - 1) != 0 { continue }
      if block / step >= blocks.count {
        if blocks.count == mostBlocks {
          blocks = stride(from: 0, to: mostBlocks, by: 2).map { blocks[$0] }
          step *= 2
        }
        blocks.append([])
      }
      blocks[blocks.count - 1].append(Array(line))
    }
    return Array(blocks.joined())
  }

  private static func reopened(_ input: TextInput) -> TextInput? {
    var status = stat()
    guard input.source != "-", stat(input.source, &status) == 0, status.st_mode & S_IFMT == S_IFREG,
      input.stream.fileBytes > 0, status.st_size >= input.stream.fileBytes
    else { return nil }
    let again = try? TextInput(path: input.source)
    // A sample finds out whether it is a printed table.
    return (try? again?.sample(bytes: 1 << 15)) == nil ? nil : again
  }
}

extension Array {
  /// At most so many elements, in runs of neighbours that are spread evenly.
  func thinned(to limit: Int, runs: Int) -> [Element] {
    count <= limit ? self : (0..<runs).flatMap { self[($0 * count / runs)...].prefix(limit / runs) }
  }
}

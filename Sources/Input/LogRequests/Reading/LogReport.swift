/// How logs were read: formats, fields, units, cache keys and every guess.
package struct LogReport: Sendable {
  /// A format and where it was met.
  package struct Use: Sendable {
    package var format: LineFormat
    /// Compression, encoding and wrapping, where they are not the plain ones.
    package var transport: [String]
    package var paths: [String]

    package init(format: LineFormat, transport: [String], paths: [String]) {
      self.format = format
      self.transport = transport
      self.paths = paths
    }
  }

  package var uses: [Use] = []
  package var emptyFiles: [String] = []
  /// Lines that a shield wrote, whose requests the edge has logged too.
  package var shieldLines = 0
  /// Further facts, such as the order of the lines.
  package var notes: [String] = []
  /// Whether most responses are parts of files, and the log does not say which.
  package var lacksRanges = false
  /// Whether some times are dates without a zone, which were read as UTC.
  package var lacksTimeZone = false
  package var examples: [String] = []
  /// `nil` for a log without byte ranges.
  package var ranges: RangeCaching?
  package var keyParts = (kept: ["path"], dropped: [String]())

  package init() {}
}

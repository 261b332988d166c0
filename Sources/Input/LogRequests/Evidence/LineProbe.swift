/// Reads samples of a log's lines without numbering their objects.
package final class LineProbe {
  private let reading: LineReading
  private var interpreter = LineInterpreter()
  private var request = LoggedRequest()

  package init(_ reading: LineReading) { self.reading = reading }

  /// Calls `body` with each request that did not fail, and with the interpreter that has just read it.
  @inline(never)
  package func forEachAnswer(in lines: [[UInt8]], _ body: (LoggedRequest, borrowing LineInterpreter) -> Void) {
    for line in lines {
      line.withUnsafeBytes {
        guard reading.request(in: $0, by: &interpreter, into: &request) == nil, request.status < 400 else { return }
        body(request, interpreter)
      }
    }
  }

  /// The evidence for tokens in at most so many of some lines.
  package func study(_ lines: [[UInt8]], thinnedTo limit: Int, runs: Int) -> TokenLearning {
    var learning = TokenLearning()
    forEachAnswer(in: lines.thinned(to: limit, runs: runs)) { learning.note($0, $1.address) }
    return learning
  }
}

internal import Glibc
internal import SimEngine
internal import Synchronization
internal import TextFormats

/// A child process that answers lines of text with lines of text, over two pipes.
final class PluginProcess {
  private let name: String
  /// Our ends of its standard input and output.
  private let input: Int32
  private let output: Int32
  private var child: pid_t?
  private let timeout: Double

  /// Bytes that an answer may have: a cache can hardly evict more in one batch.
  private static let longestAnswer = 256 << 20
  /// The plug-ins that have had to be killed at the end; their other processes are not waited for.
  private static let overdue = Mutex<Set<String>>([])

  init(_ program: PolicyPlugins.Program, named name: String) throws(PolicyFailure) {
    let started = try PluginSpawn.start(program.arguments)
    self.name = name
    child = started.child
    ProcessTime.childStarted(started.child)
    input = started.input
    output = started.output
    timeout = program.timeout
  }

  /// Ends the program's input, and gives it time to finish.
  deinit {
    close(input)
    defer { close(output) }
    guard child != nil else { return }
    if let status = end(within: Self.overdue.withLock { $0.contains(name) } ? 0 : timeout) {
      if status != 0 { warn("ended \(Self.words(status)) after its last request") }
    } else {
      Self.overdue.withLock { _ = $0.insert(name) }
      warn("did not exit within \(timeoutText) of its last request, and was killed")
    }
  }

  private func warn(_ text: String) { WarningLog.post(RunWarning("plugin-exit", "\(name) \(text)")) }

  private var timeoutText: String { "\(NumberText.shortest(timeout)) s (--plugin-timeout)" }

  /// Sends a text, and returns the answer once it has so many lines.
  ///
  /// The answer ends early with a line that starts with `error`, and may have too many lines.
  func exchange(_ text: [UInt8], lines: Int) throws(PolicyFailure) -> [UInt8] {
    var (sent, answer, seen, lastLine) = (0, [UInt8](), 0, 0)
    var buffer = [UInt8](repeating: 0, count: lines > 1 ? 65_536 : 256)
    while sent < text.count || seen < lines {
      var states = [
        pollfd(fd: output, events: Int16(POLLIN), revents: 0),
        pollfd(fd: sent < text.count ? input : -1, events: Int16(POLLOUT), revents: 0),
      ]
      let ready = poll(&states, 2, Int32(min(timeout * 1_000, 2e9)))
      if ready < 0 { continue }
      guard ready > 0 else {
        _ = end(within: 0)
        throw PolicyFailure("did not answer within \(timeoutText)")
      }
      guard states[0].revents != 0 else {
        sent += send(text[sent...])
        continue
      }
      let count = read(output, &buffer, buffer.count)
      if count < 0, errno == EINTR || errno == EAGAIN { continue }
      guard count > 0 else {
        throw PolicyFailure(
          "ended before it had answered, \(end(within: 1).map(Self.words) ?? "by closing its output")")
      }
      let start = answer.count
      answer += buffer[..<count]
      for index in start..<answer.count where answer[index] == UInt8(ascii: "\n") {
        if answer[lastLine...].starts(with: "error".utf8) { return answer }
        (seen, lastLine) = (seen + 1, index + 1)
      }
      if seen > lines { return answer }
      if answer.count > Self.longestAnswer { throw PolicyFailure("answered with more than 256 MiB") }
    }
    return answer
  }

  /// Writes without raising SIGPIPE, and returns the number of bytes that are done with.
  ///
  /// If the program has closed its input they are all dropped, and its output shows what went wrong.
  private func send(_ bytes: ArraySlice<UInt8>) -> Int {
    var blocked = sigset_t()
    var earlier = sigset_t()
    sigemptyset(&blocked)
    sigaddset(&blocked, SIGPIPE)
    pthread_sigmask(SIG_BLOCK, &blocked, &earlier)
    defer { pthread_sigmask(SIG_SETMASK, &earlier, nil) }
    let count = bytes.withUnsafeBytes { write(input, $0.baseAddress, $0.count) }
    guard count < 0, errno == EPIPE else { return max(0, count) }
    var noWait = timespec()
    sigtimedwait(&blocked, nil, &noWait)
    return bytes.count
  }

  /// Waits for the process to end and returns its wait status; after so many seconds, kills it and returns `nil`.
  func end(within seconds: Double) -> Int32? {
    guard let child = child.take() else { return nil }
    ProcessTime.childEnds(child)
    var status: Int32 = 0
    var discarded = [UInt8](repeating: 0, count: 65_536)
    for _ in 0..<Int(seconds * 1_000) {
      guard waitpid(child, &status, WNOHANG) == 0 else { return status }
      // A program that prints on its way out must not block on a full pipe.
      _ = read(output, &discarded, discarded.count)
      usleep(1_000)
    }
    kill(child, SIGKILL)
    while waitpid(child, &status, 0) < 0 && errno == EINTR {}
    return nil
  }

  private static func words(_ status: Int32) -> String {
    status & 0x7f == 0 ? "with exit status \(status >> 8 & 0xff)" : "by signal \(status & 0x7f)"
  }
}

internal import Glibc
internal import TextFormats

/// A child process that answers lines of text with lines of text.
///
/// Its standard input and output are one socket, because writing to a closed pipe would end this process too.
final class PluginProcess {
  private let socket: Int32
  private var child: pid_t?
  private let timeout: Double

  /// Bytes that an answer may have: a cache can hardly evict more in one batch.
  private static let longestAnswer = 256 << 20

  init(_ program: PolicyPlugins.Program) throws(PolicyFailure) {
    var ends: [Int32] = [0, 0]
    guard socketpair(AF_UNIX, Int32(SOCK_STREAM.rawValue | SOCK_CLOEXEC.rawValue), 0, &ends) == 0 else {
      throw PolicyFailure("cannot be started: \(String(cString: strerror(errno))); each cache server needs a process")
    }
    defer { close(ends[1]) }
    var actions = posix_spawn_file_actions_t()
    posix_spawn_file_actions_init(&actions)
    defer { posix_spawn_file_actions_destroy(&actions) }
    posix_spawn_file_actions_adddup2(&actions, ends[1], STDIN_FILENO)
    posix_spawn_file_actions_adddup2(&actions, ends[1], STDOUT_FILENO)
    let arguments = program.arguments.map { strdup($0) } + [nil]
    defer { for argument in arguments { free(argument) } }
    // A fixed hash seed gives the sets of a Python policy the same order in every run.
    let inherited = sequence(first: environ) { $0 + 1 }.prefix { $0.pointee != nil }.map(\.pointee)
    let seed = strdup("PYTHONHASHSEED=0")
    defer { free(seed) }
    var child = pid_t()
    let status = posix_spawnp(&child, program.arguments[0], &actions, nil, arguments, [seed] + inherited + [nil])
    guard status == 0 else {
      close(ends[0])
      throw PolicyFailure("cannot start \(program.arguments[0]): \(String(cString: strerror(status)))")
    }
    (socket, self.child, timeout) = (ends[0], child, program.timeout)
  }

  deinit {
    close(socket)
    _ = end(within: 2)
  }

  /// Sends a text, and returns the answer once it has so many lines.
  ///
  /// The answer ends early with a line that starts with `error`, and may have too many lines.
  func exchange(_ text: [UInt8], lines: Int) throws(PolicyFailure) -> [UInt8] {
    var (sent, answer, seen, lastLine) = (0, [UInt8](), 0, 0)
    var buffer = [UInt8](repeating: 0, count: lines > 1 ? 65_536 : 256)
    while sent < text.count || seen < lines {
      var state = pollfd(fd: socket, events: Int16(POLLIN | (sent < text.count ? POLLOUT : 0)), revents: 0)
      let ready = poll(&state, 1, Int32(min(timeout * 1_000, 2e9)))
      if ready < 0 { continue }
      guard ready > 0 else {
        _ = end(within: 0)
        throw PolicyFailure("did not answer within \(NumberText.shortest(timeout)) s (--plugin-timeout)")
      }
      guard state.revents != Int16(POLLOUT) else {
        let flags = Int32(MSG_NOSIGNAL | MSG_DONTWAIT)
        sent += max(0, text[sent...].withUnsafeBytes { send(socket, $0.baseAddress, $0.count, flags) })
        continue
      }
      let count = recv(socket, &buffer, buffer.count, 0)
      if count < 0, errno == EINTR { continue }
      guard count > 0 else { throw PolicyFailure("ended before it had answered, \(end(within: 1))") }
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

  /// Waits for the process to end, and kills it after so many seconds; returns how it ended, in words.
  func end(within seconds: Int) -> String {
    guard let child = child.take() else { return "" }
    var status: Int32 = 0
    for _ in 0..<seconds * 1_000 {
      guard waitpid(child, &status, WNOHANG) == 0 else {
        return status & 0x7f == 0 ? "with exit status \(status >> 8 & 0xff)" : "by signal \(status & 0x7f)"
      }
      usleep(1_000)
    }
    kill(child, SIGKILL)
    while waitpid(child, &status, 0) < 0 && errno == EINTR {}
    return "by closing its output"
  }
}

internal import Glibc
internal import Synchronization

/// Starts a program with pipes as its standard input and output.
enum PluginSpawn {
  /// Keeps one child from inheriting the pipes of another before they are marked close-on-exec.
  private static let lock = Mutex(())

  /// Returns the process and our ends of its pipes, which do not block.
  static func start(_ command: [String]) throws(PolicyFailure) -> (child: pid_t, input: Int32, output: Int32) {
    try lock.withLock { _ throws(PolicyFailure) in
      var opened: [Int32] = []
      defer { for descriptor in opened { close(descriptor) } }
      let input = try makePipe()
      opened += input
      let output = try makePipe()
      opened += output
      let child = try spawn(command, input: input[0], output: output[1])
      opened = [input[0], output[1]]
      for descriptor in [input[1], output[0]] { _ = fcntl(descriptor, F_SETFL, O_NONBLOCK) }
      return (child, input[1], output[0])
    }
  }

  private static func makePipe() throws(PolicyFailure) -> [Int32] {
    var ends: [Int32] = [0, 0]
    guard pipe(&ends) == 0 || raiseFileLimit() && pipe(&ends) == 0 else {
      throw PolicyFailure("cannot be started: \(String(cString: strerror(errno))); each cache server needs a process")
    }
    for end in ends { _ = fcntl(end, F_SETFD, FD_CLOEXEC) }
    return ends
  }

  /// The usual soft limit of 1024 open files is too low for two pipes to each of a thousand servers.
  private static func raiseFileLimit() -> Bool {
    let resource = __rlimit_resource_t(RLIMIT_NOFILE.rawValue)
    var limit = rlimit()
    guard getrlimit(resource, &limit) == 0 else { return false }
    limit.rlim_cur = limit.rlim_max
    return setrlimit(resource, &limit) == 0
  }

  private static func spawn(_ command: [String], input: Int32, output: Int32) throws(PolicyFailure) -> pid_t {
    var actions = posix_spawn_file_actions_t()
    posix_spawn_file_actions_init(&actions)
    defer { posix_spawn_file_actions_destroy(&actions) }
    posix_spawn_file_actions_adddup2(&actions, input, STDIN_FILENO)
    posix_spawn_file_actions_adddup2(&actions, output, STDOUT_FILENO)
    let arguments = command.map { strdup($0) } + [nil]
    defer { for argument in arguments { free(argument) } }
    // A fixed hash seed gives the sets of a Python policy the same order in every run.
    let entries = sequence(first: environ) { $0.successor() }
    let present = entries.prefix { $0.pointee != nil }
    let inherited = present.map(\.pointee)
    let seed = strdup("PYTHONHASHSEED=0")
    defer { free(seed) }
    var child = pid_t()
    let status = posix_spawnp(&child, command[0], &actions, nil, arguments, [seed] + inherited + [nil])
    guard status == 0 else { throw PolicyFailure("cannot start \(command[0]): \(String(cString: strerror(status)))") }
    return child
  }
}

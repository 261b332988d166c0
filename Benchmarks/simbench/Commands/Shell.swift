import Glibc

/// Runs shell scripts in a folder, on the first processor that is allowed, and measures them with all that they start.
struct Shell {
  /// It is made if it does not exist.
  let folder: String
  let variables: [(name: String, value: String)]

  struct Cost {
    /// User and system time.
    let seconds: Double
    /// The peak of the largest process.
    let megabytes: Double
  }

  static func quoted(_ text: String) -> String { "'" + text.replacing("'", with: "'\\''") + "'" }

  @discardableResult
  func run(_ script: String) throws -> Cost { try Self.runTogether([self], script)[0] }

  /// Runs a script in several shells at once.
  /// - Throws: `BenchmarkFailure` if one of them fails, after all have ended.
  static func runTogether(_ shells: [Shell], _ script: String) throws -> [Cost] {
    let ends = try shells.map { try $0.start(script) }.map { process in
      var (status, usage) = (Int32(0), rusage())
      return (succeeded: wait4(process, &status, 0, &usage) == process && status == 0, usage: usage)
    }
    return try zip(shells, ends).map { shell, end in
      guard end.succeeded else { throw BenchmarkFailure("failed: \(shell.lastError)") }
      let times = [end.usage.ru_utime, end.usage.ru_stime].map { Double($0.tv_sec) + Double($0.tv_usec) / 1e6 }
      return Cost(seconds: times[0] + times[1], megabytes: Double(end.usage.ru_maxrss) * 1_024 / 1e6)
    }
  }

  private func start(_ script: String) throws -> pid_t {
    // A forced kernel of OpenBLAS would slow the float layers.
    let text = """
      set -e
      mkdir -p \(Self.quoted(folder))
      cd \(Self.quoted(folder))
      exec < /dev/null > /dev/null 2> \(Self.quoted(errorFile))
      unset OPENBLAS_CORETYPE OPENBLAS_L2_SIZE
      export \(variables.map { "\($0.name)=\(Self.quoted($0.value))" }.joined(separator: " "))
      taskset -pc "$(sed -n 's/^Cpus_allowed_list:[^0-9]*\\([0-9]*\\).*/\\1/p' /proc/self/status)" $$
      simrun() { "$SIMRUN" "$@"; }
      \(script)
      """
    let arguments = ["sh", "-c", text].map { (argument: String) in strdup(argument) }
    defer { for argument in arguments { free(argument) } }
    var process: pid_t = 0
    guard posix_spawn(&process, "/bin/sh", nil, nil, arguments + [nil], environ) == 0 else {
      throw BenchmarkFailure("cannot start /bin/sh")
    }
    return process
  }

  private var errorFile: String { folder + ".errors" }

  private var lastError: String {
    guard let file = fopen(errorFile, "r") else { return "cannot write to \(folder)" }
    defer { fclose(file) }
    return "\(lines(of: file).last ?? "no message") (\(errorFile))"
  }
}

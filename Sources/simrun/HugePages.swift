import Glibc

/// Puts the heap of a simulation or a neural network on transparent huge pages, which saves up to a tenth of the time.
///
/// glibc offers this only as a tunable that it reads when a process starts, so the process replaces itself once. Any
/// value of GLIBC_TUNABLES, even an empty one, prevents that. The two thresholds keep freed memory for reuse, because
/// the kernel clears a whole huge page each time it hands one out.
enum HugePages {
  private static let variable = "GLIBC_TUNABLES"
  private static let verbs = ["run"] + studies
  private static let studies = ["compare", "headroom", "runbook", "fit", "quant"]

  /// A study reuses the arrays of its earlier runs; a single run maps large arrays separately, which lowers its peak.
  private static func tunable(forVerb verb: String?) -> String {
    let mappedFrom = studies.contains(verb ?? "") ? 32 << 20 : 256 << 10
    return "glibc.malloc.hugetlb=1:glibc.malloc.trim_threshold=\(256 << 20):glibc.malloc.mmap_threshold=\(mappedFrom)"
  }

  /// Starts the process again if that helps; otherwise, and in the new process, it returns.
  static func restart(for arguments: [String]) {
    let tunable = tunable(forVerb: arguments.first)
    if let value = getenv(variable) {
      // Plug-ins and other children keep their own allocator settings.
      if String(cString: value) == tunable { unsetenv(variable) }
      return
    }
    guard let first = arguments.first, verbs.contains(first) || first.hasSuffix(".json"),
      areGivenOnRequest, case let path = SourceRevision.executablePath
    else { return }
    // A program that is started through the dynamic loader has the loader as its executable.
    guard path.split(separator: "/").last?.hasPrefix("ld-") == false else { return }
    setenv(variable, tunable, 1)
    execv(path, CommandLine.unsafeArgv)
    unsetenv(variable)
  }

  /// Whether the kernel uses huge pages only where a program asks for them; in its other modes the tunable does nothing.
  private static var areGivenOnRequest: Bool {
    guard let file = fopen("/sys/kernel/mm/transparent_hugepage/enabled", "r") else { return false }
    defer { fclose(file) }
    var line = [CChar](repeating: 0, count: 64)
    return fgets(&line, Int32(line.count), file) != nil && strstr(line, "[madvise]") != nil
  }
}

import Glibc

/// The processors and memory that this process may use: the machine's, reduced by CPU affinity, cgroups and `ulimit`.
package struct ProcessLimits: Sendable, Equatable {
  /// The limits of this process, read at first use.
  package static let current = ProcessLimits(
    processors: sysconf(Int32(_SC_NPROCESSORS_ONLN)),
    memoryBytes: sysconf(Int32(_SC_PHYS_PAGES)) * sysconf(Int32(_SC_PAGESIZE)), read: contents)

  /// Threads that are worth starting; at least 1.
  package let processors: Int
  /// Memory that a run may allocate.
  package let memoryBytes: Int

  /// Address space for each thread: four times its stack of 8 MiB and its malloc arena of 64 MiB.
  private static let addressBytesPerThread = 4 * (72 << 20)

  /// Applies the limits in /proc and /sys/fs/cgroup to the resources of a machine.
  ///
  /// - Parameter read: returns the text of a file, or `nil` if it cannot be read.
  package init(processors: Int, memoryBytes: Int, read: (String) -> String?) {
    var (processors, memory) = ([processors], [memoryBytes])
    let status = read("/proc/self/status") ?? ""
    if let mask = Self.value(after: "Cpus_allowed:", in: status) {
      processors.append(mask.reduce(0) { $0 + ($1.hexDigitValue?.nonzeroBitCount ?? 0) })
    }
    for folder in Self.cgroupFolders(read("/proc/self/cgroup") ?? "") {
      func numbers(_ file: String) -> [Int] {
        (read("\(folder)/\(file)") ?? "").split(whereSeparator: \.isWhitespace).compactMap { Int($0) }
      }
      // "No limit" is written as `max`, -1 or a huge number.
      memory += numbers("memory.max") + numbers("memory.limit_in_bytes")
      for quota in [numbers("cpu.max"), numbers("cpu.cfs_quota_us") + numbers("cpu.cfs_period_us")]
      where quota.count == 2 && quota[0] > 0 && quota[1] > 0 {
        processors.append((quota[0] - 1) / quota[1] + 1)
      }
    }
    let limits = read("/proc/self/limits") ?? ""
    for (name, usage) in [("Max address space", "VmSize:"), ("Max data size", "VmData:")] {
      guard let limit = Self.value(after: name, in: limits).flatMap({ Int($0) }) else { continue }
      let free = limit - (Self.value(after: usage, in: status).flatMap { Int($0) } ?? 0) * 1024
      memory.append(free)
      processors.append(free / Self.addressBytesPerThread)
    }
    self.processors = max(1, processors.min() ?? 1)
    self.memoryBytes = max(0, memory.min() ?? 0)
  }

  /// The folders of the process's cgroups, version 1 and 2, and of their ancestors, whose limits apply too.
  private static func cgroupFolders(_ membership: String) -> [String] {
    membership.split(separator: "\n").flatMap { line -> [String] in
      let fields = line.split(separator: ":", maxSplits: 2, omittingEmptySubsequences: false)
      guard fields.count == 3,
        fields[1].isEmpty || fields[1].split(separator: ",").contains(where: { $0 == "cpu" || $0 == "memory" })
      else { return [] }
      // Controllers may be mounted in another order than they are listed in; each also has a link of its own name.
      let names = fields[1].isEmpty ? [""] : ([fields[1]] + fields[1].split(separator: ",")).map { "/\($0)" }
      let parts = fields[2].split(separator: "/").map(String.init)
      return names.flatMap { name in
        (0...parts.count).map { (["/sys/fs/cgroup" + name] + parts.prefix($0)).joined(separator: "/") }
      }
    }
  }

  /// The first word after a label at the start of a line.
  private static func value(after label: String, in text: String) -> Substring? {
    let line = text.split(separator: "\n").first { $0.hasPrefix(label) }
    return line?.dropFirst(label.count).split(whereSeparator: \.isWhitespace).first
  }

  private static func contents(of path: String) -> String? {
    guard let file = fopen(path, "re") else { return nil }
    defer { fclose(file) }
    var bytes = [UInt8](repeating: 0, count: 1 << 16)
    let count = fread(&bytes, 1, bytes.count, file)
    return String(decoding: bytes[..<count], as: UTF8.self)
  }
}

import SimEngine
import Testing

@Suite("Limits of the process")
struct ProcessLimitsTests {
  private static let gigabyte = 1 << 30

  /// The limits on a machine with 64 processors and 256 GiB, in processors and GiB.
  private func limits(_ files: [String: String]) -> [Int] {
    let limits = ProcessLimits(processors: 64, memoryBytes: 256 * Self.gigabyte) { files[$0] }
    return [limits.processors, limits.memoryBytes / Self.gigabyte]
  }

  @Test("without limits the whole machine is available")
  func unlimited() {
    #expect(limits([:]) == [64, 256])
    let files = [
      "/proc/self/cgroup": "0::/a\n", "/sys/fs/cgroup/a/cpu.max": "max 100000\n",
      "/sys/fs/cgroup/a/memory.max": "max\n", "/proc/self/limits": "Max address space  unlimited  unlimited  bytes\n",
    ]
    #expect(limits(files) == [64, 256])
  }

  @Test("the affinity mask limits the processors")
  func affinity() {
    #expect(limits(["/proc/self/status": "Cpus_allowed:\t00000003,000000f0\nCpus_allowed_list:\t4-7\n"]) == [6, 256])
  }

  @Test("the tightest cgroup of version 2 counts, also an ancestor")
  func version2() {
    let files = [
      "/proc/self/cgroup": "0::/job/step\n", "/sys/fs/cgroup/job/step/cpu.max": "250000 100000\n",
      "/sys/fs/cgroup/job/step/memory.max": "max\n", "/sys/fs/cgroup/job/memory.max": "\(4 * Self.gigabyte)\n",
    ]
    #expect(limits(files) == [3, 4])
  }

  @Test("controllers of version 1 are found where they are mounted in another order")
  func order() {
    let files = [
      "/proc/self/cgroup": "4:memory:/\n3:cpuacct,cpu:/\n",
      "/sys/fs/cgroup/memory/memory.limit_in_bytes": "\(2 * Self.gigabyte)\n",
      "/sys/fs/cgroup/cpu/cpu.cfs_quota_us": "50000\n", "/sys/fs/cgroup/cpu/cpu.cfs_period_us": "100000\n",
    ]
    #expect(limits(files) == [1, 2])
  }

  @Test("a container of cgroup version 1 sees its limits at the root of the mount")
  func version1() {
    let files = [
      "/proc/self/cgroup": "4:memory:/docker/1\n3:cpu,cpuacct:/docker/1\n",
      "/sys/fs/cgroup/memory/memory.limit_in_bytes": "\(2 * Self.gigabyte)\n",
      "/sys/fs/cgroup/cpu,cpuacct/cpu.cfs_quota_us": "50000\n",
      "/sys/fs/cgroup/cpu,cpuacct/cpu.cfs_period_us": "100000\n",
    ]
    #expect(limits(files) == [1, 2])
  }

  @Test("ulimit -v leaves what is not mapped yet, and room for fewer threads")
  func addressSpace() {
    let files = [
      "/proc/self/limits": "Max address space  \(4 * Self.gigabyte)  unlimited  bytes\n",
      "/proc/self/status": "VmSize:\t 1048576 kB\n",
    ]
    #expect(limits(files) == [10, 3])
  }
}

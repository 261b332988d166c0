// Access logs: reading, and replaying one through an LRU, beside `zcat | wc -l`, and GoAccess where it is installed.
import AccessLogs
import CDNModel
import Glibc

/// Measures how fast logs are read; options are --log FILE, --lines N and --rounds N.
///
/// Without a log it writes one in nginx's combined format with cache status: a million lines of a small catalog, gzip. Each
/// round reads it once with every tool in turn, so that all see the same load of the machine; figures are medians of CPU
/// time.
func runLogBenchmarks(arguments: [String]) throws {
  var path: String?
  var lines = 1_000_000
  var rounds = 3
  var rest = arguments[...]
  while let option = rest.popFirst() {
    guard let value = rest.popFirst() else { throw BenchmarkFailure("\(option) needs a value") }
    switch option {
    case "--log": path = value
    case "--lines": lines = Int(value) ?? lines
    case "--rounds": rounds = max(1, Int(value) ?? rounds)
    default: throw BenchmarkFailure("unknown option \(option): --log, --lines, --rounds")
    }
  }
  let written = "/tmp/simbench-access-\(getpid()).log.gz"
  defer { if path == nil { unlink(written) } }
  if path == nil { try writeAccessLog(command: "gzip -6 > '\(written)'", lines: lines) }
  let log = path ?? written
  var reading: [Double] = []
  var replay: [Double] = []
  var counting: [Double] = []
  var goaccess: [Double] = []
  var objects = 0
  for _ in 0..<rounds {
    var start = processCPUNanoseconds()
    var reader = AccessLogReader()
    lines = 0
    try reader.read(log) { _ in lines += 1 }
    objects = reader.objects.count
    reading.append(processCPUNanoseconds() - start)
    start = processCPUNanoseconds()
    let trace = try TraceReader().read(path: log)
    let options = CacheStudyOptions(
      policies: try PolicyRegistry.standard.choices("lru"), capacities: [.share(0.1)])
    _ = CacheStudy.rows(trace: trace, options: options)
    replay.append(processCPUNanoseconds() - start)
    counting.append(try childCPUNanoseconds("zcat -f '\(log)' | wc -l > /dev/null"))
    if system("command -v goaccess > /dev/null 2>&1") == 0 {
      let command = "zcat -f '\(log)' | goaccess --log-format=COMBINED -o /dev/null.json - > /dev/null 2>&1"
      goaccess.append(try childCPUNanoseconds(command))
    }
  }
  print("\(lines) requests for \(objects) objects; CPU time, medians of \(rounds)")
  print(pad("", 24), pad("ns a line", 10), pad("M lines/s", 10), pad("to zcat | wc", 13))
  let base = median(counting)
  let rows = [("read", reading), ("read, replay an LRU", replay), ("zcat | wc -l", counting), ("goaccess", goaccess)]
  for (name, times) in rows where !times.isEmpty {
    let each = median(times) / Double(max(lines, 1))
    print(pad(name, 24), column(each), column(1000 / each, decimals: 2), column(median(times) / base, width: 13))
  }
}

/// CPU time of a shell command and all that it starts, in nanoseconds.
private func childCPUNanoseconds(_ command: String) throws -> Double {
  func total() -> Double {
    var usage = rusage()
    getrusage(RUSAGE_CHILDREN.rawValue, &usage)
    return Double(usage.ru_utime.tv_sec + usage.ru_stime.tv_sec) * 1e9
      + Double(usage.ru_utime.tv_usec + usage.ru_stime.tv_usec) * 1000
  }
  let before = total()
  guard system(command) == 0 else { throw BenchmarkFailure("cannot run \(command)") }
  return total() - before
}

// simbench commands [--size small|large] [--only WORD,...] [--simrun PATH] [--against PATH] [--python PATH] [--inputs DIR]
//
// Times whole commands of simrun on one core, each with a small and a large input.
//   --only     the jobs whose names contain one of these words
//   --against  a second executable, which runs at the same time on the same core, and so meets the same noise
//   --python   an interpreter with pandas, libcachesim or onnxruntime; what it lacks is left out
//   --inputs   where the inputs are made and kept; .build/simbench-commands by default
import Glibc

struct CommandSuite {
  private var sizes = JobSize.allCases
  private var words: [String] = []
  /// The one that is measured, and perhaps another for comparison.
  private var executables = [repository + "/.build/release/simrun"]
  private var python = "python3"
  private var inputs = repository + "/.build/simbench-commands"

  static let repository = #filePath.split(separator: "/", omittingEmptySubsequences: false).dropLast(4)
    .joined(separator: "/")

  static func run(_ arguments: [String]) throws {
    // A child's peak memory includes that of its parent, so another process writes the large inputs.
    if arguments.count == 3, arguments[0] == "--write", let size = JobSize(rawValue: arguments[2]) {
      return try CommandInput.write(arguments[1], size)
    }
    try CommandSuite(arguments).measure()
  }

  private init(_ arguments: [String]) throws {
    var rest = arguments[...]
    while let option = rest.popFirst() {
      guard let value = rest.popFirst() else { throw BenchmarkFailure("\(option) needs a value") }
      switch option {
      case "--size":
        guard let size = JobSize(rawValue: value) else { throw BenchmarkFailure("--size is small or large") }
        sizes = [size]
      case "--only": words = value.split(separator: ",").map(String.init)
      case "--simrun": executables[0] = Self.absolute(value)
      case "--against": executables = [executables[0], Self.absolute(value)]
      case "--python": python = value.contains("/") ? Self.absolute(value) : value
      case "--inputs": inputs = Self.absolute(value)
      default:
        throw BenchmarkFailure("unknown option \(option): --size, --only, --simrun, --against, --python, --inputs")
      }
    }
    if let missing = executables.first(where: { access($0, X_OK) != 0 }) {
      throw BenchmarkFailure("cannot execute \(missing)")
    }
  }

  private static func absolute(_ path: String) -> String {
    var folder = [CChar](repeating: 0, count: Int(PATH_MAX))
    guard !path.hasPrefix("/"), getcwd(&folder, folder.count) != nil else { return path }
    return String(decoding: folder.prefix { $0 != 0 }.map { UInt8(bitPattern: $0) }, as: UTF8.self) + "/" + path
  }

  private func measure() throws {
    let all = sizes.flatMap(CommandJob.all)
    let jobs = all.filter { job in words.isEmpty || words.contains { job.name.contains($0) } }
    guard !jobs.isEmpty else {
      throw BenchmarkFailure(
        "no such job; there are: \(all.filter { $0.size == sizes[0] }.map(\.name).joined(separator: "; "))")
    }
    let others = executables.count > 1 ? ["other s", "other MB", "ratio"] : []
    print(line("job", "size", (["CPU s", "MB"] + others + ["peer s"]).map { pad($0, 10) }))
    var failures = 0
    for job in jobs {
      do {
        print(line(job.name, job.size.rawValue, try cells(job)))
      } catch let failure as BenchmarkFailure {
        print(line(job.name, job.size.rawValue, ["  \(failure)"]))
        failures += 1
      }
      fflush(nil)
    }
    if failures > 0 { throw BenchmarkFailure("\(failures) of \(jobs.count) jobs failed") }
  }

  private func line(_ name: String, _ size: String, _ cells: [String]) -> String {
    name + pad(size, 34 - name.count) + cells.joined()
  }

  private func cells(_ job: CommandJob) throws -> [String] {
    if let module = job.pythonModule, !hasModule(module) { return ["  needs \(module)"] }
    let folder = try prepare(job)
    // Fresh folders, because simrun reuses the finished runs that it finds.
    let shells = executables.indices.map { shell(in: "work-\($0)", executable: executables[$0], input: folder) }
    for shell in shells { try shell.run("rm -rf ./* ./.[!.]*\n" + job.setUp) }
    let costs = try Shell.runTogether(shells, job.command)
    var cells = costs.flatMap { [column($0.seconds, decimals: 2), column($0.megabytes, decimals: 0)] }
    if costs.count > 1 { cells.append(column(costs[0].seconds / costs[1].seconds, decimals: 2)) }
    if let peer = job.peer, hasModule(peer.module) {
      let cost = try shells[0].run("\"$PYTHON\" -c \(Shell.quoted(peer.program))")
      cells += [column(cost.seconds, decimals: 2), "  \(peer.module)"]
    }
    return cells
  }

  /// Makes the job's input unless an earlier call has, and returns its folder.
  private func prepare(_ job: CommandJob) throws -> String {
    guard let input = job.input else { return inputs }
    let name = "\(input.rawValue)-\(job.size.rawValue)"
    let maker = shell(in: name, executable: executables[0], input: inputs)
    if access(maker.folder + "/complete", F_OK) != 0 {
      try maker.run("rm -rf ./* ./.[!.]*\n\(input.script(job.size))\ntouch complete")
    }
    return maker.folder
  }

  private func hasModule(_ name: String) -> Bool {
    let program = "import importlib.util, sys; sys.exit(not importlib.util.find_spec('\(name)'))"
    return system("\(Shell.quoted(python)) -c \(Shell.quoted(program)) 2> /dev/null") == 0
  }

  private func shell(in name: String, executable: String, input: String) -> Shell {
    Shell(
      folder: "\(inputs)/\(name)",
      variables: [
        ("SIMRUN", executable), ("SIMBENCH", "/proc/\(getpid())/exe"), ("PYTHON", python), ("ROOT", Self.repository),
        ("IN", input),
      ])
  }
}

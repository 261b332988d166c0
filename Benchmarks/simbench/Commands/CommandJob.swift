enum JobSize: String, CaseIterable {
  case small, large

  func choose<Value>(_ small: Value, _ large: Value) -> Value { self == .small ? small : large }
}

/// One row of `simbench commands`.
///
/// Its scripts run in an empty folder. `simrun` is the executable, `$IN` the folder of the input, and `$ROOT` the checkout.
struct CommandJob {
  let name: String
  let size: JobSize
  var input: CommandInput?
  /// What is timed.
  let command: String
  /// What runs before it, untimed.
  var setUp = ""
  /// A module without which the job is skipped.
  var pythonModule: String?
  /// A Python program that does the same work with another tool; its time includes starting Python.
  var peer: (module: String, program: String)?

  static func all(_ size: JobSize) -> [CommandJob] {
    platform(size) + records(size) + tools(size) + quant(size)
  }

  private init(
    _ name: String, _ size: JobSize, _ input: CommandInput?, _ command: String, setUp: String = "",
    pythonModule: String? = nil, peer: (module: String, program: String)? = nil
  ) {
    (self.name, self.size, self.input, self.command) = (name, size, input, command)
    (self.setUp, self.pythonModule, self.peer) = (setUp, pythonModule, peer)
  }

  private static func platform(_ size: JobSize) -> [CommandJob] {
    let scenario = #""$IN/platform.json""#
    func study(_ name: String, _ verb: String, _ options: String = "") -> CommandJob {
      CommandJob(name, size, .platform, "simrun \(verb) \(scenario) \(options) --out out")
    }
    let run = "simrun run \(scenario) --set fidelity=fast --out out"
    let sweep = """
      simrun sweep plan \(scenario) --set fidelity=fast \(size.choose("", "--until 30min")) \
        --vary cdn.edge.disk_factor=1,2,4 --replications 2 --out out
      for line in 1 2 3 4 5 6; do simrun run --from out/design.txt --line $line; done
      simrun sweep collect out
      """
    let python = size.choose("import simrun", "import simrun; simrun.Results('out').timeseries")
    return [
      study("run, exact", "run", "--set fidelity=exact" + size.choose("", " --until 40min")),
      study("run, fast", "run", "--set fidelity=fast --set viewers.sample_rate=1"),
      study("compare", "compare", size.choose("--set cdn.edge.sites.0.disk=30GB --days 6", "")),
      study("what-if --growth", "what-if", "--growth 40%"),
      study("what-if --outage", "what-if", "--outage site-1"),
      study("what-if --event", "what-if", "--event \(size.choose(500, 12_000))"),
      study("headroom", "headroom"),
      study("runbook", "runbook"),
      CommandJob("sweep of six runs", size, .platform, sweep),
      CommandJob("report", size, .platform, "simrun report out", setUp: run),
      CommandJob(
        "Python" + size.choose(": import", ": reading a run"), size, .platform,
        #"PYTHONDONTWRITEBYTECODE=1 PYTHONPATH="$ROOT/python/src" "$PYTHON" -c "# + Shell.quoted(python),
        setUp: size.choose("", run), pythonModule: "pandas"),
    ]
  }

  private static func records(_ size: JobSize) -> [CommandJob] {
    let disk = size.choose(10, 1_000) * 1_000_000_000
    let libcachesim = """
      import os, libcachesim as l
      l.LRU(\(disk)).process_trace(l.TraceReader(os.environ['IN'] + '/trace.bin', l.TraceType.ORACLE_GENERAL_TRACE))
      """
    let figures = CommandJob(
      "fit, today's figures", size, nil, "simrun fit service.json -o matched.json",
      setUp: #"simrun init service && sed -i 's|// "today"|"today"|' service.json"#)
    return size.choose([figures], []) + [
      CommandJob("fit, access log", size, .log, #"simrun fit "$IN/edge.log" -o out/fitted.json"#),
      CommandJob("fit, views", size, .views, #"simrun fit "$IN/views.csv" -o out/fitted.json"#),
      CommandJob("logs", size, .log, #"simrun logs "$IN/edge.log""#),
      CommandJob("cache, access log", size, .log, #"simrun cache "$IN/edge.log" --policy lru --size 10%"#),
      CommandJob("cache, CSV", size, .trace, #"simrun cache "$IN/trace.csv" --policy lru --size \#(disk)B"#),
      CommandJob(
        "cache, binary", size, .trace, #"simrun cache "$IN/trace.bin" --policy lru --size \#(disk)B"#,
        peer: ("libcachesim", libcachesim)),
    ]
  }

  private static func tools(_ size: JobSize) -> [CommandJob] {
    let manifest = #""$IN/manifest.mpd""#
    return [
      CommandJob("play", size, .film, "simrun play --title \(manifest) --network 5Mbit/s"),
      CommandJob("pipeline", size, .film, "simrun pipeline \(manifest)"),
      CommandJob("media check", size, .film, "simrun media check \(manifest)"),
      CommandJob("media inspect", size, .film, #"simrun media inspect "$IN/whole.mp4""#),
      CommandJob("cluster failover", size, nil, "simrun cluster failover --masters \(size.choose(3, 100))"),
      CommandJob("cluster gossip", size, nil, "simrun cluster gossip --masters \(size.choose(3, 250))"),
    ]
  }

  /// The small model is the example's classifier of digits, and the large one a ResNet-18.
  private static func quant(_ size: JobSize) -> [CommandJob] {
    func job(_ name: String, _ verb: String, _ data: String, _ options: String = "") -> CommandJob {
      CommandJob(name, size, .model, #"simrun quant \#(verb) "$IN/float.onnx" --data "$IN/\#(data).npy" \#(options)"#)
    }
    func run(_ name: String, _ model: String, _ data: String) -> CommandJob {
      let onnxruntime = """
        import os, numpy, onnxruntime
        options = onnxruntime.SessionOptions()
        options.intra_op_num_threads = 1
        session = onnxruntime.InferenceSession(os.environ['IN'] + '/\(model).onnx', options)
        session.run(None, {session.get_inputs()[0].name: numpy.load(os.environ['IN'] + '/\(data).npy')})
        """
      return CommandJob(
        name, size, .model, #"simrun quant run "$IN/\#(model).onnx" --data "$IN/\#(data).npy""#,
        peer: ("onnxruntime", onnxruntime))
    }
    return [
      job("quant eval", "eval", "many"), job("quant compare", "compare", "many", #""$IN/int8.onnx""#),
      job("quant prune", "prune", "few"), job("quant qat", "qat", "few", #"--test "$IN/few.npy" --epochs 1"#),
      run("quant run, float", "float", "many"), run("quant run, int8", "int8", "many"),
      run("quant run, int8, one row", "int8", "one"),
    ]
  }
}

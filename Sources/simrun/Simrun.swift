@preconcurrency import Glibc
import Reporting
import Studies
import TextFormats

/// The tool: a table of verbs, and the way from arguments to an exit status.
enum Simrun {
  /// Version and source revision.
  static let version = ToolVersion(number: "0.9.0", revision: SourceRevision.ofThisExecutable())

  /// The command line.
  static let table = CommandTable(
    name: "simrun",
    summary: "A deterministic simulator of a video-streaming platform: viewer experience, cost and failures.",
    discussion: """
      It models ABR players on real fMP4 (DASH, HLS), a tiered CDN, a Redis cluster with gossip and failover, services \
      like Cassandra and Elasticsearch, ingest, and the quantization of ONNX models.
      """,
    version: version.number,
    verbs: [InitVerb.verb, FitVerb.verb, RunVerb.verb, CompareVerb.verb, HeadroomVerb.verb],
    verbForFiles: "run",
    examples: [
      Example("simrun init smoke && simrun run smoke.json", "Simulate a small platform, in seconds."),
      Example(
        "simrun init smoke && simrun compare smoke.json --vary cdn.edge.policy=lru,s3fifo",
        "Compare two cache policies with the same viewers."),
      Example(
        "simrun init views && simrun fit views.csv.gz -o mine/service.json",
        "Build a scenario from an export of player analytics."),
    ],
    groups: [
      ("Scenarios", [ValidateVerb.verb, ExplainVerb.verb, SchemaVerb.verb]),
      ("Results", [ReportVerb.verb, SweepVerbs.verb, ExportVerb.verb, MetricsVerb.verb]),
      ("Caches and media", [CacheVerb.verb, LogsVerb.verb, MediaVerbs.verb]),
      (
        "Single models",
        [
          PlayVerb.verb, QoEVerb.verb, PipelineVerb.verb, NetworkVerbs.verb, QueueingVerb.verb, ClusterVerbs.verb,
          QuantVerbs.verb,
        ]
      ),
      ("Self-checks", [VerifyVerb.verb, SwarmVerb.verb, FingerprintVerb.verb]),
      ("Installation", [DoctorVerb.verb, ShellVerbs.completions, ShellVerbs.manual]),
    ])

  /// What the verbs of the table do.
  static let actions: [VerbAction] =
    QuantVerbs.actions + [
      VerbAction(path: ["run"], run: RunVerb.run), VerbAction(path: ["compare"], run: CompareVerb.run),
      VerbAction(path: ["headroom"], run: HeadroomVerb.run),
      VerbAction(path: ["report"], run: ReportVerb.run), VerbAction(path: ["sweep", "plan"], run: SweepVerbs.plan),
      VerbAction(path: ["sweep", "collect"], run: SweepVerbs.collect),
      VerbAction(path: ["init"], run: InitVerb.run), VerbAction(path: ["export"], run: ExportVerb.run),
      VerbAction(path: ["verify"], run: VerifyVerb.run), VerbAction(path: ["swarm"], run: SwarmVerb.run),
      VerbAction(path: ["fingerprint"], run: FingerprintVerb.run),
      VerbAction(path: ["validate"], run: ValidateVerb.run), VerbAction(path: ["explain"], run: ExplainVerb.run),
      VerbAction(path: ["metrics"], run: MetricsVerb.run), VerbAction(path: ["schema"], run: SchemaVerb.run),
      VerbAction(path: ["queueing"], run: QueueingVerb.run),
      VerbAction(path: ["network", "share"], run: NetworkVerbs.share),
      VerbAction(path: ["network", "transfer"], run: NetworkVerbs.transfer),
      VerbAction(path: ["network", "download"], run: NetworkVerbs.download),
      VerbAction(path: ["network", "fit-line"], run: LineVerbs.fit),
      VerbAction(path: ["network", "draw-line"], run: LineVerbs.draw),
      VerbAction(path: ["media", "inspect"], run: MediaVerbs.inspect),
      VerbAction(path: ["media", "samples"], run: MediaVerbs.samples),
      VerbAction(path: ["media", "segments"], run: MediaVerbs.segments),
      VerbAction(path: ["media", "rewrite"], run: MediaVerbs.rewrite),
      VerbAction(path: ["media", "check"], run: MediaVerbs.check),
      VerbAction(path: ["media", "init"], run: MediaVerbs.initialize),
      VerbAction(path: ["media", "ladder"], run: MediaVerbs.ladder), VerbAction(path: ["cache"], run: CacheVerb.run),
      VerbAction(path: ["fit"], run: FitVerb.run), VerbAction(path: ["logs"], run: LogsVerb.run),
      VerbAction(path: ["cache", "generate"], run: CacheGenerateVerb.run),
      VerbAction(path: ["play"], run: PlayVerb.run), VerbAction(path: ["qoe"], run: QoEVerb.run),
      VerbAction(path: ["pipeline"], run: PipelineVerb.run),
      VerbAction(path: ["cluster", "slot"], run: ClusterVerbs.slot),
      VerbAction(path: ["cluster", "plan", "create"], run: ClusterVerbs.create),
      VerbAction(path: ["cluster", "plan", "reshard"], run: ClusterVerbs.reshard),
      VerbAction(path: ["cluster", "plan", "rebalance"], run: ClusterVerbs.rebalance),
      VerbAction(path: ["cluster", "failover"], run: ClusterRunVerbs.failover),
      VerbAction(path: ["cluster", "gossip"], run: ClusterRunVerbs.gossip),
      VerbAction(path: ["cluster", "script"], run: ClusterRunVerbs.script),
      VerbAction(path: ["doctor"], run: DoctorVerb.run),
      VerbAction(path: ["completions"], run: ShellVerbs.printCompletions),
      VerbAction(path: ["man"], run: ShellVerbs.printManual),
    ]

  /// Runs the tool with the arguments after its name.
  static func run(_ arguments: [String]) -> ExitStatus {
    do {
      switch try table.parse(arguments) {
      case .show(let text):
        print(text, terminator: "")
        try flushOutput()
        return .success
      case .run(let invocation):
        guard let action = actions.first(where: { $0.path == invocation.verb }) else {
          preconditionFailure("the verb \(invocation.verb) has no action")
        }
        ForceOption.apply(invocation)
        let status = try showingInputWarnings { try action.run(invocation) }
        try flushOutput()
        return status
      }
    } catch {
      complain("simrun: \(error)")
      return ExitStatus(for: error)
    }
  }

  /// Writes out what was printed: data that got lost on a full disk is no success.
  private static func flushOutput() throws {
    let isFlushed = fflush(stdout) == 0
    // A write that failed earlier leaves nothing to flush, only the error flag.
    if isFlushed, ferror(stdout) == 0 { return }
    throw FileError(
      .write, path: "the standard output", reason: isFlushed ? "a write failed" : String(cString: strerror(errno)))
  }
}

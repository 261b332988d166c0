import CommandSupport
@preconcurrency import Glibc
import QuantCommands
import Reporting
import Runs
import TextFormats

/// The tool: a table of verbs, and the way from arguments to an exit status.
enum Simrun {
  /// Version and source revision.
  static let version = ToolVersion(number: "0.13.0", revision: SourceRevision.ofThisExecutable())

  /// The command line.
  static let table = CommandTable(
    name: "simrun",
    summary: "A deterministic simulator of a video-streaming platform: viewer experience, cost and failures.",
    discussion: """
      It models ABR players on real fMP4 (DASH, HLS), a tiered CDN, a Redis cluster with gossip and failover, services \
      like Cassandra and Elasticsearch, ingest, and the quantization of ONNX models.
      """,
    version: version.number,
    verbs: [
      InitVerb.verb, FitVerb.verb, RunVerb.verb, WhatIfVerb.verb, CompareVerb.verb, HeadroomVerb.verb, RunbookVerb.verb,
    ],
    verbForFiles: "run",
    examples: [
      Example("simrun init smoke && simrun run smoke.json", "Simulate a small platform, in seconds."),
      Example(
        "simrun init smoke && simrun compare smoke.json --vary cdn.edge.policy=lru,s3fifo --replications 3",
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

  /// Runs the tool with the arguments after its name.
  static func run(_ arguments: [String]) -> ExitStatus {
    do {
      switch try table.parse(arguments) {
      case .show(let text):
        printText(text, terminator: "")
        try flushOutput()
        return .success
      case .run(let invocation):
        guard let action = table.callableVerbs.first(where: { $0.path == invocation.verb })?.verb.action else {
          preconditionFailure("the verb \(invocation.verb) has no action")
        }
        ForceOption.apply(invocation)
        let status = try showingInputWarnings { try action(invocation) }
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

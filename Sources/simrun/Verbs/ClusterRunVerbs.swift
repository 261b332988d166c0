import ClusterModel
import ClusterStudies
import CommandSupport
import Reporting
import SimEngine
import TextFormats

/// `simrun cluster failover`, `gossip` and `script`: the store in motion.
enum ClusterRunVerbs {
  private static let sizeOptions: [Option] = [
    .value("masters", "M", standard: "3", "Number of masters, at least 3."),
    .value("replicas", "R", standard: "1", "Replicas of each master."),
    .value("node-timeout", "DURATION", standard: "15s", "cluster-node-timeout; a plain number is milliseconds."),
    .value("seed", "S", standard: "1", "Root seed of all random streams."),
    .value("lateness", "DURATION", "Mean scheduling delay of the processes, as on an oversubscribed machine."),
    .choice(
      "profile", ProtocolRules.profiles.map(\.name), standard: "7.0",
      "Node behaviour: Redis 7.0.15, or without its defect."),
    OutputFormat.option,
  ]

  static let failoverVerb = Verb(
    "failover", "Stop masters of an idle cluster and print each stage of the failover.",
    discussion:
      "A terminal shows the median and p95 of each stage. A pipe or --format gives a row for each run, in milliseconds "
      + "after the fault; a stage that was not reached is empty.",
    options: sizeOptions + [
      .value("kill", "N", standard: "1", "How many masters stop at once."),
      .choice("faults", MasterFault.allCases.map(\.rawValue), standard: "kill", "How they stop."),
      .value("runs", "K", standard: "1", "Number of runs, each with its own random streams."),
    ],
    examples: [
      Example("simrun cluster failover --masters 3 --replicas 1 --node-timeout 2s --runs 200", "The median and p95.")
    ], action: failover)

  static let gossipVerb = Verb(
    "gossip", "Print the gossip traffic of an idle cluster, per node and second.",
    options: sizeOptions + [.value("duration", "DURATION", standard: "60s", "Measurement period.")],
    examples: [
      Example("simrun cluster gossip --masters 6 --replicas 1 --node-timeout 5s --duration 60s", "One row a message.")
    ], action: gossip)

  static let scriptVerb = Verb(
    "script", "Send commands to a cluster at each stage of a slot migration and print the replies.",
    discussion: """
      FILE is CSV with the columns step,node,prefix_commands,command; a column with replies is ignored. One slot, \
      that of the keys {t}..., moves from the node src to the node dst:

      step: begins with 0 (before), 1 (dst imports the slot), 2 (src migrates it), 3 (the keys {t}moved... have \
      moved), 4 (all keys have), 5 (dst is assigned the slot), 6 (the other nodes are notified). Steps only go \
      forward.
      node: \(RedirectionScript.nodes.joined(separator: ", ")).
      prefix_commands: sent before on the same connection, like ASKING; may be empty.
      command: as in redis-cli, one of \(Command.names.joined(separator: ", ")). SET takes NX, XX, GET, EX, PX, EXAT, \
      PXAT and KEEPTTL; a row takes 100 ms of simulated time and a stage 2 s, counted from 2025-01-01T00:00:00Z.

      With the columns \(CoverageScript.columns.joined(separator: ",")) it queries a cluster with failed masters \
      instead, for example yes,no,1 of 3 masters dead,HOST0,own GET (or other-live, dead; SET; no-key PING).
      """,
    operands: [Operand("FILE", "Commands, as CSV.", completion: .file)], options: [OutputFormat.option],
    examples: [Example("simrun cluster script steps.csv", "The same rows, each with its reply.")], action: script)

  @Sendable static func failover(_ invocation: Invocation) throws -> ExitStatus {
    var experiment = FailoverExperiment(settings: try settings(invocation))
    experiment.victims = Int(try invocation.integer("kill", in: 1...10_000) ?? 1)
    experiment.fault = invocation.text("faults").flatMap(MasterFault.init(rawValue:)) ?? .kill
    var table = Table(
      [
        "run", "pfail_first_ms", "pfail_last_ms", "fail_declared_ms", "fail_declared_by", "fail_declarers",
        "election_scheduled_ms", "election_started_ms", "rank", "elections", "votes_granted", "won_ms", "served_ms",
        "all_nodes_agree_ms",
      ], text: ["fail_declared_by"])
    let runs = Int(try invocation.integer("runs", in: 1...1_000_000) ?? 1)
    let timelines = try ProgressLine.showing("failover") { progress in
      try (0..<runs).map { run in
        try ClusterVerbs.refusing(invocation) { () throws(PlanRefusal) in
          try experiment.timeline(run: run) { progress((Double(run) + $0) / Double(runs)) }
        }
      }
    }
    if invocation.text("format") == nil, let width = Screen.terminalWidth() {
      printText(FailoverSummary(timelines: timelines).screen(width: width).text, terminator: "")
      return .success
    }
    for (run, timeline) in timelines.enumerated() {
      table.append([
        .integer(Int64(run)), cell(timeline.firstSuspectedMs), cell(timeline.lastSuspectedMs),
        cell(timeline.declaredMs), timeline.declaredBy.map { .text($0) } ?? .empty,
        .integer(Int64(timeline.declarers)), cell(timeline.electionScheduledMs), cell(timeline.electionStartedMs),
        timeline.rank.map { .integer(Int64($0)) } ?? .empty, .integer(Int64(timeline.elections)),
        .integer(Int64(timeline.votesGranted)), cell(timeline.wonMs), cell(timeline.servedMs),
        cell(timeline.allAgreeMs),
      ])
    }
    try OutputFormat.show(table, invocation)
    return .success
  }

  @Sendable static func gossip(_ invocation: Invocation) throws -> ExitStatus {
    var experiment = GossipExperiment(settings: try settings(invocation))
    let nanoseconds = try invocation.quantity("duration", .duration, in: 1...86_400_000_000_000)
    experiment.duration = SimDuration(nanoseconds: nanoseconds ?? 60_000_000_000)
    var table = Table(
      ["type", "sent_per_s_per_node", "received_per_s_per_node", "mean_bytes", "bytes_per_s_per_node"], text: ["type"])
    let rates = try ProgressLine.showing("gossip") { progress in
      try ClusterVerbs.refusing(invocation) { () throws(PlanRefusal) in try experiment.rates(progress: progress) }
    }
    for rate in rates {
      table.append([
        .text(rate.kind.label), .number(rate.sentPerSecond), .number(rate.receivedPerSecond), .number(rate.meanBytes),
        .number(rate.bytesPerSecond),
      ])
    }
    try OutputFormat.show(table, invocation)
    return .success
  }

  @Sendable static func script(_ invocation: Invocation) throws -> ExitStatus {
    if CoverageScript.isOne(file: invocation.required("FILE")) { return try coverage(invocation) }
    let script = try RedirectionScript(file: invocation.required("FILE"))
    let names = ["step", "node", "prefix_commands", "command", "reply"]
    let replies = try script.replies()
    var table = replyTable(names, replies: replies, commands: script.steps.flatMap { [$0.prefix, $0.command] })
    for (step, reply) in zip(script.steps, replies) {
      table.append([.text(step.stage), .text(step.node), .text(step.prefix), .text(step.command), .text(reply)])
    }
    try OutputFormat.show(table, invocation)
    return .success
  }

  private static func coverage(_ invocation: Invocation) throws -> ExitStatus {
    let script = try CoverageScript(file: invocation.required("FILE"))
    let names = Array(CoverageScript.columns.dropLast()) + ["cluster_state", "command", "reply"]
    let answers = try script.answers()
    var table = replyTable(names, replies: answers.map(\.reply), commands: script.steps.map { $0.fields[4] })
    for (step, answer) in zip(script.steps, answers) {
      table.append(
        step.fields.dropLast().map { .text($0) }
          + [.text(answer.state), .text(step.fields[4]), .text(answer.reply)])
    }
    try OutputFormat.show(table, invocation)
    return .success
  }

  /// An empty table whose last column holds replies.
  ///
  /// Errors such as `-MOVED` are printed as they are; a value that the script has stored is the user's text.
  private static func replyTable(_ names: [String], replies: [String], commands: [String]) -> Table {
    var columns = names.map { Table.Column($0, .text) }
    columns[names.count - 1].ownTexts = Set(replies).filter { reply in
      reply.prefixMatch(of: #/-[A-Z]{3,} /#) != nil && !commands.contains { $0.contains(reply) }
    }
    return Table(columns)
  }

  private static func settings(_ invocation: Invocation) throws -> ClusterSettings {
    var settings = ClusterSettings()
    settings.masters = Int(try invocation.integer("masters", in: 0...1_000_000) ?? 3)
    settings.replicasPerMaster = Int(try invocation.integer("replicas", in: 0...1_000_000) ?? 1)
    settings.nodeTimeoutMs = try nodeTimeoutMs(invocation)
    settings.seed = UInt64(try invocation.integer("seed", in: 0...Int64.max) ?? 1)
    if let lateness = try invocation.quantity("lateness", .duration, in: 0...1_000_000_000) {
      settings.timing = .wakingLate(by: SimDuration(nanoseconds: lateness))
    }
    settings.rules = ProtocolRules.profiles.first { $0.name == invocation.text("profile") }?.rules ?? .version7_0
    try ClusterVerbs.refusing(invocation) { () throws(PlanRefusal) in try settings.check() }
    return settings
  }

  private static func nodeTimeoutMs(_ invocation: Invocation) throws -> Int64 {
    if let milliseconds = invocation.text("node-timeout").flatMap({ Int64($0) }) { return milliseconds }
    let nanoseconds = try invocation.quantity("node-timeout", .duration) ?? 15_000_000_000
    guard nanoseconds % 1_000_000 == 0 else { throw invocation.error("node-timeout", "must be whole milliseconds") }
    return nanoseconds / 1_000_000
  }

  private static func cell(_ milliseconds: Double?) -> Table.Cell {
    guard let milliseconds else { return .empty }
    return .number((milliseconds * 1000).rounded() / 1000)
  }
}

import Advice
import CommandSupport
import Reporting
import Runs
import ScenarioFiles
import Scenarios
import SimEngine
import Studies
import TextFormats

/// `simrun what-if SCENARIO ...`: today beside a change.
enum WhatIfVerb {
  /// In the order in which they are applied, so that growth leaves a new event as large as it is given.
  private static let questions: [Option] = [
    .repeated("change", "PATH=VALUE", "Any other key, such as cdn.edge.disk_factor=2; --set changes both sides."),
    .value("growth", "SHARE", "More viewers in every audience, such as 40%, or fewer, such as -20%."),
    .value("bitrates", "SHARE", "All video bit rates at this share of today's, such as 75%."),
    .repeated(
      "top-rung", "RATE[:...]",
      "Drop the rungs above this bit rate, such as 4.5Mbps. With a time, as in 2Mbps:at=21:03, it is an action in the "
        + "failure, up to its end or for=10min."),
    .repeated(
      "codec", "NAME[:...]",
      "A codec, such as av1:devices=40%,rate=0.65. By default all devices play it, and the rate is 0.65 for av1, 0.7 "
        + "for h265 and 0.75 for vp9."),
    .repeated(
      "split", "NAME=SHARE,...[:...]",
      "The share of the viewers at a vendor, such as elm=60%, or at own sites; own=0 closes these. The others share "
        + "the rest in proportion. With a time, as in oak=0:at=21:03, it is an action, which can also drain a site "
        + "or a region, or take out the shield or a regional cache."),
    .repeated("event", "VIEWERS[:...]", "A live event, such as 33000:at=20:00,for=3h,on=saturday; 2 h by default."),
    .repeated(
      "outage", "NAME[:...]",
      "A failure of a site, a region, a vendor, a regional cache, the shield, the origin, the encoder of a channel, or "
        + "gateway, relational-primary, store-node or search-shard, such as south:at=20:30,for=30min; "
        + "1 h by default. With south:server=0, only that server fails. The name all stands for every own site, so "
        + "all:for=10s is a restart with empty caches. With slow=5s, errors=10% or remaining=30%, the part stays up. "
        + "With refuses=true, a site or vendor refuses connections instead of staying silent."),
  ]

  static let verb = Verb(
    "what-if", "Show today beside a change: growth, an event, an outage, a codec or a vendor.",
    discussion: """
      Options can be combined. Both sides are cache-only runs with the same viewers and days. \
      An event or an outage happens \
      once a month, by default at the busiest time of the platform or of what fails. Unless only prices change, players are \
      simulated too: through that event or outage, or else in the scenario's own failure and in the busiest hour. \
      Writes difference.csv, the scenarios today.json and changed.json, the tables of both runs, the runs with players \
      in played/, and report.html, in which prices can be edited. \
      With actions, it simulates waiting, each action and all of them \
      together, ranks them by the viewing hours lost and then by people, stalls and bit rate, and writes remedies.csv.
      """,
    operands: [
      Operand("SCENARIO", "Today's scenario, and optionally a changed one.", count: 1...2, completion: .file)
    ],
    options: questions + ScenarioOptions.options.filter { !["until", "exact"].contains($0.name) }
      + PluginOptions.options + [
        .flag("play", "Simulate the players however long that takes, and in a congestion collapse every viewer."),
        .value("out", "DIR", short: "o", completion: .folder, "Output folder; reports/NAME-what-if by default."),
        ForceOption.folder, .flag("no-html", "No report.html and no chart."),
        .flag("quiet", short: "q", "No progress and no summary."), SummaryOption.verbose,
      ],
    examples: [
      Example("simrun init broadcaster && simrun what-if broadcaster.json --outage south", "A site fails at the peak."),
      Example(
        "simrun init buyer && simrun what-if buyer.json --growth 50% --codec av1:devices=40%",
        "More viewers, some of them with AV1."),
      Example(
        "simrun init broadcaster && simrun what-if broadcaster.json --outage south:slow=5s,at=21:00,for=10min "
          + "--split south=0:at=21:02", "A site is slow: wait, or drain it?"),
    ], action: run)

  @Sendable static func run(_ commandLine: Invocation) throws -> ExitStatus {
    let given = commandLine.omitting(ScenarioOptions.options)
    try SummaryOption.begin(given)
    try PluginOptions.register(given)
    let paths = given.operands("SCENARIO")
    guard Set(paths).count > 1 || questions.contains(where: { given.isGiven($0.name) }) else {
      let options = questions.map { "--\($0.name)" }.joined(separator: ", ")
      throw given.error("nothing is changed", suggestion: "give \(options) or a second file")
    }
    let steps = try steps(given)
    let (today, invocation) = try readAsCacheRun(paths[0], given)
    var change = ScenarioChange(today)
    if paths.count > 1 {
      let other = try read(
        paths[1], invocation.isGiven("days") ? invocation : invocation.adding("set", "fidelity=caches"))
      change = ScenarioChange(other, name: paths[1].split(separator: "/").last.map(String.init))
    }
    change.needsBill = !actionOptions.flatMap(given.texts).contains { $0.contains(timeOfAction) }
    let finished = try StudyOptions.run(.whatIf, named: "\(today.scenario.name)-what-if", invocation) {
      scheduler, writer -> (screen: Screen, warnings: [RunWarning]) in
      // A step may already simulate.
      for name in WhatIfStudy.scenarioNames { try OpenedFiles.checkWritable(writer.directory.path(of: name)) }
      for (origin, step) in steps {
        change.origin = origin
        try step(&change, (today, scheduler))
      }
      if change.hasRemedies {
        var study = try RemedyStudy(today: today, change: change)
        study.ignoresBudget = invocation.flag("play")
        ScenarioOptions.warnOfUnusedOverrides(in: [study.month], checksKeys: false)
        let ranking = try study.run(on: scheduler, writer: writer)
        return (ranking.screen, ranking.warnings.oneOfEachKind)
      }
      var study = try WhatIfStudy(today: today, change: change)
      if !invocation.flag("play") {
        study.playCommand = ArgumentLine.text(["simrun"] + CommandLine.arguments.dropFirst() + ["--play"])
      }
      try PluginOptions.checkUse(invocation, by: study.sides.flatMap(\.scenario.cachePolicies))
      ScenarioOptions.warnOfUnusedOverrides(in: study.sides, checksKeys: false)
      let answer = try study.run(on: scheduler, writer: writer)
      return (answer.screen(isVerbose: invocation.flag("verbose")), answer.allWarnings)
    }
    guard let (answer, folder, _) = finished else { return .interrupted }
    if invocation.flag("quiet") {
      answer.warnings.show()
    } else {
      SummaryOption.show(answer.screen, folder: folder, invocation)
    }
    return .success
  }

  /// A scenario as a cache run, and the command line with the option that makes it one.
  static func readAsCacheRun(_ path: String, _ given: Invocation) throws -> (ScenarioFile, Invocation) {
    var file = try read(path, given)
    let implied = try ImpliedOptions.cacheRunOption(for: file, given)
    let invocation = implied.map { given.adding($0.name, $0.value) } ?? given
    if implied != nil { file = try read(path, invocation) }
    guard file.scenario.runsCachesOnly else {
      throw given.error("set", "both sides are cache-only", suggestion: "'simrun run' takes changed.json in any mode")
    }
    return (file, invocation)
  }

  static func read(_ path: String, _ invocation: Invocation) throws -> ScenarioFile {
    let file = try ScenarioOptions.file(invocation, path: path, isVaried: true)
    guard file.scenario.kind == .platform else {
      throw invocation.error(
        "a cluster-only scenario has no viewers or bill", suggestion: "simrun compare --vary compares its settings")
    }
    return file
  }

  private typealias Step = (inout ScenarioChange, ScenarioChange.Today) throws -> Void

  /// Reads the options, so that a mistake shows before anything runs.
  private static func steps(_ invocation: Invocation) throws -> [(origin: String, step: Step)] {
    let overrides = try invocation.assignments("change").map {
      ScenarioOverride(path: $0.path, value: $0.value, origin: "--change \($0.path)=\($0.value)")
    }
    let shared = ["kind", "fidelity", "seed", "start", "weekday", "duration", "warmup", "replications", "vary"]
    if let key = overrides.map(\.path).first(where: shared.contains) {
      throw invocation.error("change", "both sides have the same '\(key)'", suggestion: "use --set")
    }
    var steps: [(origin: String, step: Step)] = [("--change", { change, _ in try change.set(overrides) })]
    var actions: [(origin: String, step: Step)] = []
    for option in questions.dropFirst().map(\.name) where invocation.isGiven(option) {
      // The order of the options must not decide who gets which codec, nor the default times of events.
      var texts = invocation.texts(option).sorted()
      if actionOptions.contains(option) {
        for text in texts.withoutRepeats where text.contains(timeOfAction) {
          actions.append(
            ("--\(option) \(text)", try action(OptionValue(option: option, text: text, invocation: invocation))))
        }
        texts.removeAll { $0.contains(timeOfAction) }
      }
      for text in option == "split" && !texts.isEmpty ? [texts.joined(separator: ",")] : texts {
        steps.append(("--\(option) \(text)", try step(OptionValue(option: option, text: text, invocation: invocation))))
      }
    }
    return steps + actions
  }

  /// The options that are actions if they have a time.
  private static let actionOptions = ["top-rung", "split"]
  private static var timeOfAction: Regex<Substring> { #/: *\w+=/# }

  private static func action(_ value: OptionValue) throws -> Step {
    var (subject, parameters) = (value, [String: OptionValue]())
    (subject.text, parameters) = try value.parameters(["at", "for"])
    let time: ScenarioChange.ActionTime = try (
      parameters["at"].map { .nanoseconds(try $0.quantity(.clockTime)) },
      parameters["for"].map { .nanoseconds(try $0.quantity(.duration)) }
    )
    guard value.option == "split" else {
      let rate = try subject.quantity(.bitRate)
      return { change, _ in change.cap(at: rate, time) }
    }
    let shares = try subject.assignments().map { (name: $0.name, share: try $0.value.share(in: 0...1)) }
    return { change, _ in try change.move(shares, time) }
  }

  private static func step(_ value: OptionValue) throws -> Step {
    switch value.option {
    case "growth":
      let growth = try value.share(in: -0.99...100)
      return { change, _ in try change.grow(by: growth) }
    case "bitrates":
      let factor = try value.share(in: 0.05...10)
      return { change, _ in try change.scaleBitRates(by: factor) }
    case "top-rung":
      let rate = try value.quantity(.bitRate)
      return { change, _ in try change.dropRungs(above: rate) }
    case "codec":
      let (name, parameters) = try value.parameters(["devices", "rate"])
      let devices = try parameters["devices"]?.share(in: 0...1) ?? 1
      let rate = try parameters["rate"]?.share(in: 0.05...10)
      return { change, _ in try change.addCodec(name, deviceShare: devices, rate: rate) }
    case "split":
      let shares = try value.assignments().map { (name: $0.name, share: try $0.value.share(in: 0...1)) }
      return { change, _ in try change.split(shares) }
    case "event":
      let (count, parameters) = try value.parameters(["at", "for", "on"])
      let time = try time(parameters, hours: 2)
      guard let viewers = JSONNumber(count)?.integer, viewers > 0 else {
        throw value.error("'\(count)' is not a number of viewers", "for example 33000:at=20:00,for=3h")
      }
      return { try $0.addEvent(viewers: viewers, time, today: $1) }
    default:
      let (name, parameters) = try value.parameters([
        "at", "for", "on", "server", "slow", "errors", "remaining", "refuses",
      ])
      let time = try time(parameters, hours: 1)
      let server = try parameters["server"].map { server in
        guard let number = Int(server.text) else {
          throw value.error("'\(server.text)' is not the number of a server", "the first is server=0")
        }
        return number
      }
      var brownout = Brownout()
      brownout.slowNs = try parameters["slow"]?.quantity(.duration)
      brownout.errors = try parameters["errors"]?.share(in: 0...1)
      brownout.remaining = try parameters["remaining"]?.share(in: 0...1)
      let refuses = try parameters["refuses"].map { refuses in
        guard let flag = Bool(refuses.text) else {
          throw value.error("'\(refuses.text)' is neither true nor false", "refuses=true")
        }
        return flag
      }
      return { [brownout] in
        try $0.addOutage(of: name, server: server, brownout: brownout, refuses: refuses ?? false, time, today: $1)
      }
    }
  }

  private static func time(_ parameters: [String: OptionValue], hours: Double) throws -> EventTime {
    var time = EventTime(length: .seconds(hours * 3_600))
    if let length = parameters["for"] { time.length = .nanoseconds(try length.quantity(.duration)) }
    time.at = try parameters["at"].map { .nanoseconds(try $0.quantity(.clockTime)) }
    if let day = parameters["on"]?.text { time.day = Int(day).map { .number($0) } ?? .name(day.lowercased()) }
    return time
  }
}

import AccessLogs
import CDNModel
import CommandSupport
import Reporting
import TextFormats

/// `simrun cache TRACE`: eviction policies over a trace of requests.
enum CacheVerb {
  static let verb = Verb(
    "cache", "Replay a request trace or access log through cache policies.",
    discussion: """
      Prints one row per policy and size. A policy that fails gets a row with its status, and the others continue. \
      With --tiers there is one row per tier: served_share is the share of all requests that it served, and sizes are \
      per cache. Policies: \(PolicyRegistry.withPlacement.names.joined(separator: ", ")). Parameters follow a colon: \
      s3fifo:small-ratio=0.1,threshold=2. For an access log, the row "measured" shows the log's own cache results, \
      and written_bytes is what a policy writes to its disk. A byte range counts the bytes that were sent, and its miss \
      fetches the whole file, or with --slice the slices that it touches. It fetches only the range if a log shows that its \
      cache does, and in nginx below min-uses. \
      hot-title-placement needs times and titles: an access log, a \
      trace of simrun's own, or columns called title and rendition. It adds the column fill_bytes. \
      video-aware uses titles where there are any. Your own policy is score:FORMULA, score:FILE or plugin:NAME.
      """,
    operands: [
      Operand(
        "TRACE", "A CSV, oracleGeneral or LRB trace or its parts, or access logs of one cache; plain or compressed.",
        count: 1...10_000, completion: .file)
    ],
    options: [
      .repeated("policy", "P[,P...]", "Policies; lru by default."),
      .repeated("size", "S[,S...]", "Cache sizes: bytes, with a unit, or a % of the footprint."),
      .value("slice", "SIZE", "Cache slices of this size instead of whole files; each counts as a request."),
      .flag("ignore-object-size", "Every object counts as 1; sizes count objects."),
      .value(
        "admission", "A", standard: "none",
        "none, second-hit, promote:hits=N,buckets=N, size:max=Q, adaptsize, probabilistic:p=X."),
      .choice(
        "format", TraceFormat.allCases.map(\.rawValue) + LineFormat.names, standard: TraceFormat.auto.rawValue,
        "Format of the input; --print sets that of the result."),
      .value("log-format", "'$msec ...'", "Log format, as written in the server's configuration."),
      .value(
        "columns", "time=1,id=2,size=3",
        "Columns of a CSV trace, counted from 1; or fields of a log, as for 'simrun logs'."),
      LogsVerb.keyOption,
      .choice(
        "compat", Compatibility.allCases.map(\.rawValue), standard: Compatibility.v035.rawValue,
        "libCacheSim version to agree with where versions differ."),
      .value("warmup", "DURATION", "Warm-up: requests in this period fill the caches but are not counted."),
      .value("rate", "N", "Assume N requests per second instead of the trace's timestamps."),
      .flag("mrc", "Print the exact LRU miss-ratio curve instead, in one pass."),
      .value("tiers", "[N*]P@S[,...]", "Simulate a hierarchy instead: the misses of one tier go to the next."),
      .flag("regret", "Add the excess misses over Belady's offline policy."),
      .flag("bounds", "Add rows for an offline bound and an infinite cache, and the column gap_closed_share."),
      .value("sample", "R", "Keep this share of the objects (SHARDS)."),
      .value("limit", "N", "Read only the first N requests."),
      .value("seed", "S", standard: "0", "Seed of randomised policies."),
      .value("jobs", "N", short: "j", "Threads; all processors by default. Results do not depend on it."),
      .value("plot", "FILE.svg", completion: .file, "Plot miss ratio against cache size, one line per policy."),
      ForceOption.file,
      OutputFormat.option("print"),
    ] + PluginOptions.options,
    examples: [
      Example("simrun cache trace.csv --policy lru,sieve,s3fifo --size 1%,10%", "Three policies at two sizes."),
      Example("simrun cache trace.csv.zst --mrc", "The whole LRU curve."),
      Example(
        "simrun cache access.log.gz --policy nginx:inactive=1d,s3fifo --size 500GB --warmup 1h",
        "Replay a log through other policies."),
      Example("simrun cache trace.csv --policy lru,sieve --plot misses.svg", "Plot a miss-ratio curve per policy."),
      Example("simrun cache trace.csv --tiers 9*fifo@2%,s3fifo@10%", "Nine edge sites in front of one regional cache."),
    ], verbs: [CacheGenerateVerb.verb], action: run)

  @Sendable static func run(_ invocation: Invocation) throws -> ExitStatus {
    try refuseUnused(invocation)
    try PluginOptions.register(invocation)
    let tiers = try tiers(invocation)
    let policies = try tiers?.map(\.policy) ?? (invocation.flag("mrc") ? [] : self.policies(invocation))
    try PluginOptions.checkUse(invocation, by: policies.map(\.entry.description.name))
    let trace = try readTrace(
      invocation, needsTimes: policies.contains(where: \.entry.readsTime),
      needsFiles: policies.contains(where: \.entry.readsVideo))
    // Placement fails without titles, and a plug-in may not need any.
    for entry in policies.map(\.entry)
    where entry.readsVideo && !entry.placesFiles && trace.videos.isEmpty
      && !entry.description.name.hasPrefix(PolicyPlugins.prefix)
    {
      complain("simrun: warning: the trace has no titles, so \(entry.description.name) takes each object for one")
    }
    if trace.count > 1, trace.times.last == 0 {
      for entry in policies.map(\.entry)
      where entry.readsTime && !entry.description.name.hasPrefix(PolicyPlugins.prefix) {
        complain(
          "simrun: warning: \(entry.description.name) needs the times of the requests, and no time passes in this "
            + "trace; give --rate N for N a second")
      }
    }
    if trace.skippedZeroSizes > 0 {
      complain("simrun: skipped \(trace.skippedZeroSizes) requests of size 0")
    }
    let jobs = try ScenarioOptions.jobs(invocation)
    let ignoresSizes = invocation.flag("ignore-object-size")
    var capacities = try sizes(invocation)
    if capacities.isEmpty, invocation.text("plot") != nil, !invocation.flag("mrc") {
      capacities = try plottedShares.map { text in try CacheCapacity(text) }
    }
    if invocation.flag("mrc") {
      let footprint = ignoresSizes ? Int64(trace.objectCount) : trace.footprintBytes
      let sizes =
        capacities.isEmpty
        ? MissRatioCurve.defaultCapacities(footprint: footprint) : capacities.map { $0.resolved(footprint: footprint) }
      let points = ProgressLine.showing(trace.name) {
        MissRatioCurve.lru(trace: trace, capacities: sizes, ignoringSizes: ignoresSizes, jobs: jobs, progress: $0)
      }
      try draw(invocation) { CachePlot.chart(trace: $0, curve: points, ignoresSizes: ignoresSizes) }
      try OutputFormat.show(Table(MissRatioPoint.header, texts: points.map(\.fields)), invocation, option: "print")
      return .success
    }
    if let tiers { return try runTiers(tiers, trace, invocation) }
    guard !capacities.isEmpty else { throw invocation.error("--size is missing", suggestion: "--size 1%,10%") }
    var options = try options(invocation)
    options.policies = policies
    options.capacities = capacities
    options.jobs = jobs
    options.sampleRate = try invocation.measure("sample", .fraction, in: 1e-6...1)
    options.comparesWithBelady = invocation.flag("regret")
    let runs = options.policies.count * capacities.count + (options.comparesWithBelady ? capacities.count : 0)
    let title = runs > 1 ? "\(trace.name), \(runs) runs" : trace.name
    let requests = Double(runs * trace.count) * (options.sampleRate ?? 1)
    let rows = ProgressLine.showing(title) { progress in
      options.progress = { _, _, done in progress(Double(done) / requests) }
      return CacheStudy.rows(trace: trace, options: options)
    }
    let footprint = ignoresSizes ? Int64(trace.objectCount) : trace.footprintBytes
    let firstRequests = trace.firstRequestCount
    if !rows.isEmpty, options.sampleRate ?? 1 == 1,
      rows.allSatisfy({ $0.status == "ok" && $0.capacity >= footprint && $0.counts.misses == firstRequests })
    {
      complain("simrun: the whole footprint fits into each of these caches, so every miss is a first request")
    } else {
      for warning in ColdCacheWarnings.of(rows, trace: trace, policies: policies) {
        complain("simrun: warning: \(warning)")
      }
    }
    warnOfOtherLimits(rows)
    try draw(invocation) { CachePlot.chart(trace: $0, rows: rows, ignoresSizes: ignoresSizes) }
    let measured = CacheStudy.measured(trace: trace, ignoringSizes: ignoresSizes)
    let bounds =
      invocation.flag("bounds")
      ? ProgressLine.showing("bounds") { TraceBounds.all(trace: trace, options: options, progress: $0) } : []
    let table = table(
      [measured].compactMap(\.self) + rows, bounds: bounds, withRegret: options.comparesWithBelady,
      withFills: policies.contains(where: \.entry.placesFiles))
    try OutputFormat.show(table, invocation, option: "print")
    return status(after: rows)
  }

  private static func table(_ rows: [CacheStudyRow], bounds: [TraceBounds], withRegret: Bool, withFills: Bool) -> Table
  {
    let header =
      CacheStudyRow.header(withRegret: withRegret) + (withFills ? ["fill_bytes"] : [])
      + (bounds.isEmpty ? [] : ["gap_closed_share"]) + ["written_bytes"]
    let texts = (rows + bounds.map(\.offline) + bounds.map(\.infinite)).map { row in
      let isRun = row.cpuNanosecondsPerRequest != nil
      let share = isRun ? bounds.first { $0.offline.capacity == row.capacity }?.closedShare(of: row) : nil
      return row.fields(withRegret: withRegret) + (withFills ? [isRun ? "\(row.counts.filledBytes)" : ""] : [])
        + (bounds.isEmpty ? [] : [share.map { "\($0)" } ?? ""]) + [writtenBytes(row)]
    }
    return Table(header, texts: texts, named: ["trace"])
  }

  private static func writtenBytes(_ row: CacheStudyRow) -> String {
    row.status == "ok" && row.cpuNanosecondsPerRequest != nil ? "\(row.counts.writtenBytes)" : ""
  }

  /// Says where nginx evicts although its disk has room; the smallest such size stands for the larger ones.
  private static func warnOfOtherLimits(_ rows: [CacheStudyRow]) {
    var said: Set<[String]> = []
    for row in rows.sorted(by: { $0.capacity < $1.capacity }) {
      guard let use = row.counts.keyZoneUse else { continue }
      for (limit, share) in [("inactive", use.inactiveShare), ("keys-zone", use.zoneShare)]
      where share > KeyZoneUse.notableShare && said.insert([row.parameters, limit]).inserted {
        complain(
          "simrun: warning: \(limit), not the disk, causes \(Int((share * 100).rounded())) % of the evictions of nginx "
            + "(\(row.parameters)) at \(ColdCacheWarnings.size(row))")
      }
    }
  }

  /// Applies `--slice` or the slices that a log shows, and says how partial responses count.
  private static func applySlices(to trace: inout RequestTrace, _ invocation: Invocation) throws {
    guard let length = try invocation.quantity("slice", .byteSize, in: 1_024...1 << 40) ?? trace.loggedSliceBytes else {
      guard trace.parts.count * 100 > trace.count else { return }
      return complain(
        "simrun: \(trace.parts.count) responses are parts of files or empty; a miss fetches the whole file unless "
          + "--slice is given, or nginx is below min-uses"
      )
    }
    if case let unplaced = trace.parts.count(where: { $0.offset < 0 }), unplaced > 0 {
      complain(
        "simrun: warning: \(unplaced) partial responses have no offset and are taken to start at byte 0, so slices hit "
          + "too often; log $http_range")
    }
    do { trace = try trace.sliced(into: length) } catch {
      throw invocation.error("slice", error.description, suggestion: "larger slices, or --limit")
    }
  }

  /// A plug-in that has failed makes the command fail, after all rows have been printed.
  private static func status(after rows: [CacheStudyRow]) -> ExitStatus {
    let failed = rows.filter { $0.status.hasPrefix("failed: " + PolicyPlugins.prefix) }
    for row in failed { complain("simrun: \(row.status.dropFirst("failed: ".count))") }
    return failed.isEmpty ? .success : .failure
  }

  /// Refuses options that would do nothing beside `--mrc` or `--tiers`.
  private static func refuseUnused(_ invocation: Invocation) throws(UsageError) {
    let unused = [
      "mrc": ["tiers", "policy", "admission", "compat", "regret", "bounds", "sample", "seed"],
      "tiers": ["mrc", "policy", "size", "regret", "bounds", "sample", "plot"],
    ]
    for mode in ["mrc", "tiers"] where invocation.isGiven(mode) {
      for name in unused[mode] ?? [] where invocation.isGiven(name) {
        throw invocation.error(name, "cannot be combined with --\(mode)")
      }
    }
  }

  /// What runs of one trace and of tiers have in common.
  private static func options(_ invocation: Invocation) throws -> CacheStudyOptions {
    var options = CacheStudyOptions(policies: [], capacities: [])
    options.ignoresSizes = invocation.flag("ignore-object-size")
    options.compatibility = invocation.text("compat").flatMap(Compatibility.init(rawValue:)) ?? .v035
    options.seed = UInt64(try invocation.integer("seed", in: 0...Int64.max) ?? 0)
    do throws(PolicyFailure) {
      options.admission = try AdmissionRegistry.standard.choice(invocation.text("admission") ?? "none")
    } catch { throw invocation.error("admission", error.description) }
    return options
  }

  private static func tiers(_ invocation: Invocation) throws -> [CacheTier]? {
    guard let text = invocation.text("tiers") else { return nil }
    do throws(PolicyFailure) { return try CacheTier.list(text) } catch {
      throw invocation.error("tiers", error.description)
    }
  }

  private static func runTiers(_ tiers: [CacheTier], _ trace: RequestTrace, _ invocation: Invocation) throws
    -> ExitStatus
  {
    let rows = try ProgressLine.showing(trace.name) {
      TierStudy.rows(trace: trace, tiers: tiers, options: try options(invocation), progress: $0)
    }
    warnOfOtherLimits(rows.map(\.run))
    let texts = rows.map { $0.fields + [writtenBytes($0.run)] }
    try OutputFormat.show(Table(CacheTierRow.header + ["written_bytes"], texts: texts), invocation, option: "print")
    return status(after: rows.map(\.run))
  }

  /// Sizes of a plot without `--size`: shares of the footprint, evenly on a logarithmic axis.
  private static let plottedShares = ["0.1%", "0.2%", "0.5%", "1%", "2%", "5%", "10%", "20%", "50%"]

  /// Writes the chart that `--plot` asks for.
  private static func draw(_ invocation: Invocation, _ chart: (_ trace: String) -> any Chart) throws {
    guard let path = invocation.text("plot") else { return }
    let trace = invocation.required("TRACE").split(separator: "/").last.map(String.init) ?? ""
    try OutputFile.write(Array(chart(trace).svg().utf8), to: path)
  }

  private static func readTrace(_ invocation: Invocation, needsTimes: Bool, needsFiles: Bool) throws -> RequestTrace {
    var reader = TraceReader()
    reader.keepsFiles = needsFiles
    reader.needsSizes = !invocation.flag("ignore-object-size")
    let format = invocation.text("format") ?? "auto"
    reader.format = TraceFormat(rawValue: format) ?? .log
    let paths = invocation.operands("TRACE")
    let columns = invocation.text("columns")
    let isLog =
      reader.format == .log || invocation.isGiven("log-format") || paths.count > 1 && columns?.contains("id=") == false
    let isTrace = !isLog && columns.map(TraceColumns.describesTrace) == true
    reader.isSliced = invocation.isGiven("slice")
    reader.logOptions = try LogsVerb.logOptions(invocation, hasColumns: !isTrace)
    reader.summary = LogsVerb.showSummary
    let warmUp = try invocation.quantity("warmup", .duration)
    let rate = try invocation.number("rate", in: 1e-3...1e9)
    reader.keepsTimes = needsTimes && rate == nil || warmUp != nil || invocation.isGiven("tiers")
    reader.leftOut = { texts in for text in texts { complain("simrun: \(text)") } }
    if isTrace, let columns {
      do throws(PolicyFailure) { reader.columns = try TraceColumns(columns) } catch {
        throw invocation.error("columns", error.description)
      }
    }
    reader.limit = try invocation.integer("limit", in: 1...Int64.max).map(Int.init)
    var trace = try ProgressLine.showing("reading") { progress in
      reader.progress = { read, all in progress(all > 0 ? Double(read) / Double(all) : 0) }
      return try reader.read(paths: paths)
    }
    if let rate { trace.setRate(perSecond: rate) }
    if let warmUp {
      trace.warmUp(nanoseconds: warmUp)
      if let last = trace.times.last, trace.warmUpCount == trace.count {
        let length = DisplayNumber.significant(Double(last) / 1e6)
        throw invocation.error("warmup", "nothing would be counted, the trace lasts \(length) s")
      }
    }
    try applySlices(to: &trace, invocation)
    guard invocation.flag("mrc"), let rate = try invocation.number("sample", in: 1e-6...1) else { return trace }
    return trace.sampled(rate: rate)
  }

  private static func policies(_ invocation: Invocation) throws -> [PolicyChoice] {
    let lists = invocation.texts("policy")
    do throws(PolicyFailure) {
      var choices: [PolicyChoice] = []
      for list in lists.isEmpty ? ["lru"] : lists { choices += try PolicyRegistry.withPlacement.choices(list) }
      return choices
    } catch { throw invocation.error("policy", error.description) }
  }

  private static func sizes(_ invocation: Invocation) throws -> [CacheCapacity] {
    do throws(QuantityError) {
      var sizes: [CacheCapacity] = []
      for list in invocation.texts("size") {
        for text in list.split(separator: ",") { sizes.append(try CacheCapacity(String(text))) }
      }
      return sizes
    } catch { throw invocation.error("size", error.message, suggestion: error.suggestion) }
  }
}

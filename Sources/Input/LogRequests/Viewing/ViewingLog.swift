internal import TextFormats

/// The requests of one or several sites' logs, in the order in which they began, with what their addresses mean.
///
/// ```swift
/// var log = ViewingLog()
/// try log.read("muc1.access.log.gz", site: "muc1")
/// let sessions = ViewingSessions(log.finish())
/// ```
package struct ViewingLog: ~Copyable {
  /// A request in as few bytes as a fit needs: 56 a line.
  package struct Request: Sendable, BitwiseCopyable {
    /// When it began, in microseconds since 1970.
    package var begin: Int64
    /// Bytes sent.
    package var bytes: Int64
    /// How long the answer took, in microseconds; -1 where the log does not tell.
    var duration: Int32
    /// Number of the client.
    package var client: Int32
    /// Number of the object.
    package var object: Int32
    /// Number of the player's session, -1 where it is not said.
    var session: Int32
    /// Length of the segment as the player said, in milliseconds; 0 where it is not said.
    var segmentMilliseconds: Int32
    /// Number of the site.
    package var site: Int16
    /// What the cache did.
    package var answer: LoggedAnswer
    /// Whether somebody may have watched: false for programs that only ask.
    package var isViewer: Bool
    /// What the player said it asked for.
    var type = PlayerReport.ObjectType.unknown
    var isAborted = false
    var missesIfCached = false
    /// Whether the status shows that the object exists.
    var isSuccess = true
    /// Whether the cache had a copy that had expired.
    package var wasExpired = false
    package var variant = KeyVariant()
    var isWhole = false
  }

  /// What was read.
  package struct Content: Sendable {
    /// All requests that were answered, by their beginning.
    package var requests: [Request]
    /// Names of the sites.
    package var sites: [String]
    /// Beginnings of file names whose lines name one site only: people may know it by either name.
    package var files: [(name: String, site: String)]
    /// The objects.
    package var objects: LoggedObjects
    /// What the objects are.
    package var addresses: MediaAddresses
    /// How the lines are written.
    package var formatName: String
    /// Lines read, and what was left out, one text a reason.
    package var lines: Int
    /// What was left out, one text a reason.
    package var leftOut: [String]
    /// The lines that were skipped, by cause.
    package var skipped = LeftOutLines()
    /// How the logs were read.
    package var report = LogReport()
    /// The parts of URLs with a signature, an expiry time or a token: `?NAME` or `path`.
    package var signedLinks: [String] = []
  }

  package var reader: AccessLogReader
  /// Names of the formats, in the order of the logs.
  package var formats: [String] = []
  private var learner = AddressLearner()
  package private(set) var requests: [Request] = []
  /// When each client's last request began.
  private var latest: [Int64] = []
  /// Names of the sites, empty for a log whose site is named when all logs are known.
  package var sites: [String] = []
  /// Logs whose lines name no site, and their numbers in `sites`.
  package private(set) var unnamed: [(path: String, site: Int)] = []
  private var files: [(name: String, site: String)] = []
  private var leftOut = LeftOutLines()
  private var notes: [String] = []
  package var beginnings = LogBeginnings()

  /// Nothing read yet; without a format it is recognised.
  package init(format: LineFormat? = nil) { self.init(LogOptions(format: format)) }

  /// Nothing read yet; what the options leave open is detected.
  package init(_ options: LogOptions) {
    var options = options
    options.readsViewers = true
    reader = AccessLogReader(options)
  }

  /// Told stored bytes read and stored bytes of the file.
  package var progress: (@Sendable (Int64, Int64) -> Void)? {
    get { reader.progress }
    set { reader.progress = newValue }
  }

  /// Keeps the requests of the remaining lines of a log.
  ///
  /// - Parameter number: that of its site; `nil` where the lines name it.
  package mutating func collect(_ reading: LineReading, finder: any FormatFinder, site number: Int?) throws
    -> AccessLogReader.Tally
  {
    var requests = self.requests
    var leftOut = self.leftOut
    var beginnings = self.beginnings
    self.requests = []
    let tally = try reader.readRequests(of: reading, finder: finder) { request in
      if request.status >= 400 && !request.isAborted {
        leftOut.add(.failed, example: "status \(request.status)")
        return
      }
      beginnings.note(request)
      requests.append(
        Request(
          begin: request.begin, bytes: request.bytes, duration: Int32(clamping: request.duration),
          client: request.client, object: request.object, session: request.player.session,
          segmentMilliseconds: request.player.segmentMilliseconds,
          site: Int16(clamping: number ?? Int(request.site)), answer: request.cache, isViewer: !request.isProgram,
          type: request.player.object, isAborted: request.status >= 400, missesIfCached: request.missesIfCached,
          isSuccess: request.status / 100 == 2 || request.status == 304, wasExpired: request.wasExpired,
          variant: request.variant,
          isWhole: request.isWhole))
    }
    swap(&self.requests, &requests)
    self.leftOut = leftOut

    self.beginnings = beginnings
    return tally
  }

  /// Brings the requests of the last log into the order in which each client made them, and learns their addresses.
  package mutating func putInOrder(from first: Int, _ path: String) {
    let order = RequestOrder(count: requests.count - first) { requests[first + $0].begin }
    if order == .descending { requests[first...].reverse() }
    if order == .mixed { requests[first...].sort { $0.begin < $1.begin } }
    if let note = order.note, notes.count < 3 { notes.append("\(path): \(note)") }
    for index in first..<requests.count {
      let (request, client) = (requests[index], Int(requests[index].client))
      if request.isViewer && !request.isAborted { learner.note(request.client, request.object, request.type) }
      while latest.count <= client { latest.append(.min) }
      latest[client] = Self.begin(request.begin, lasting: Int64(request.duration), after: latest[client])
      requests[index].begin = latest[client]
    }
  }

  /// When a request began, as far as its line tells.
  ///
  /// Where stamps are whole seconds, requests of one second would come in any order; but a player asks for one thing after
  /// the other, and the lines of one connection stand in that order.
  private static func begin(_ begin: Int64, lasting duration: Int64, after last: Int64) -> Int64 {
    let second: Int64 = 1_000_000
    let isWhole = begin % second == 0 || duration > 0 && (begin + duration) % second == 0
    return isWhole && begin <= last && last - begin < 2 * second ? last + 1 : begin
  }

  /// Gives the sites that lines name their place among those of all files.
  package mutating func nameSites(from first: Int, _ path: String, ofServer site: (String) -> String) {
    let named = reader.sites
    var numbers: [Int16: Int16] = [:]
    for index in first..<requests.count {
      let said = requests[index].site
      if numbers[said] == nil {
        let name = said < 0 ? "" : site(named.text(Int(said)))
        if said < 0 { unnamed.append((path, sites.count)) }
        if said < 0 || !sites.contains(name) { sites.append(name) }
        numbers[said] = Int16(clamping: said < 0 ? sites.count - 1 : sites.firstIndex(of: name) ?? 0)
      }
      requests[index].site = numbers[said] ?? 0
    }
    if unnamed.last?.path == path { return }
    let file = path.split(separator: "/").last.map { String($0.prefix { $0 != "." }) } ?? path
    // determinism: all of them are equal.
    if let number = numbers.values.first, numbers.values.allSatisfy({ $0 == number }) {
      files.append((file, sites[Int(number)]))
    }
  }

  /// Names the sites that no line names; several logs may be parts of one site's.
  private mutating func nameUnnamed(_ given: [String]) {
    if unnamed.isEmpty { return }
    for (log, name) in zip(unnamed, given) { sites[log.site] = name }
    var names: [String] = []
    var numbers: [String: Int16] = [:]
    for name in sites where numbers[name] == nil {
      numbers[name] = Int16(clamping: names.count)
      names.append(name)
    }
    let merged = sites.map { numbers[$0] ?? 0 }
    for index in requests.indices { requests[index].site = merged[Int(requests[index].site)] }
    sites = names
    unnamed = []
  }

  /// No line for longer than this ends a stretch of a log, in microseconds.
  private static let longestSilence: Int64 = 86_400_000_000

  /// Leaves out the few requests that a clock stamped which was wrong at the time: they are days away from the others.
  private mutating func leaveOutWrongTimes() {
    let borders = requests.indices.dropFirst().filter {
      requests[$0].begin - requests[$0 - 1].begin > Self.longestSilence
    }
    if borders.isEmpty { return }
    let stretches = zip([0] + borders, borders + [requests.count]).map { $0..<$1 }
    let most = stretches.map(\.count).max() ?? 0
    var kept: [Request] = []
    for stretch in stretches {
      if stretch.count * 20 >= most {
        kept += requests[stretch]
      } else {
        for request in requests[stretch] {
          leftOut.add(.otherTime, example: "\(request.begin / 1_000_000) seconds after 1970")
        }
      }
    }
    requests = kept
  }

  /// Everything that was read, in order.
  ///
  /// - Parameter siteNames: one for each of the `unnamed` logs.
  package mutating func finish(siteNames: [String], patterns: [AddressPattern], hasPublicPaths: Bool) -> Content {
    reader.judgeRanges()
    let objects = reader.objects
    nameUnnamed(siteNames)
    if reader.hasCacheServer {
      for index in requests.indices where requests[index].missesIfCached { requests[index].answer = .miss }
    }
    requests.sort { $0.begin < $1.begin }
    leaveOutWrongTimes()
    let wholes = objects.wholes()
    var addresses = learner.addresses(of: objects, patterns: patterns, masksSecrets: !hasPublicPaths)
    if objects.rangesAreObjects {
      for index in requests.indices { requests[index].object = wholes[Int(requests[index].object)] }
      addresses.align(requests)
    }
    var content = Content(
      requests: requests, sites: sites, files: files, objects: objects,
      addresses: addresses, formatName: formats.joined(separator: "; "),
      lines: reader.leftOut.lines, leftOut: [], skipped: reader.leftOut.adding(leftOut), report: reader.report)
    // These count as traffic, but belong to no session.
    for request in requests {
      let object = Int(request.object)
      if !request.isViewer {
        content.skipped.add(.program, example: reader.firstProgram.shortened(to: 80))
      } else if addresses.entries[object].kind == .other {
        content.skipped.add(.notMedia, example: SecretParts.masked(objects.names.text(object)).shortened(to: 80))
      }
    }
    content.signedLinks = SignedLinks.parts(of: requests, objects: objects, keys: reader.keys)
    content.joinParts()
    content.separateVersions()
    content.leftOut = content.skipped.texts
    content.report.notes += notes
    return content
  }
}

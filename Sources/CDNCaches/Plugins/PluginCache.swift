internal import TextFormats

/// One cache whose policy is a child process; docs/reference/own-policies.md describes the protocol.
///
/// The content is mirrored here, so that a hit needs no answer and every answer can be checked. A miss does need one. Where
/// the coming requests are known, `expect` asks for all their answers at once. After a failure the cache holds nothing.
///
/// Sendable by being owned by one site or replay.
final class PluginCache: @unchecked Sendable {
  /// A request, or the start of a session.
  struct Event {
    let request: CacheRequest
    var isSession = false
  }

  private struct Answer {
    let key: UInt64
    let outcome: PluginWire.Outcome
    /// Places in `victims`.
    let victims: Range<Int>
  }

  /// Events in one batch at most.
  static let batch = 4_096

  let capacity: Int64
  private let name: String
  private let program: PolicyPlugins.Program
  private let seed: UInt64
  let failure: PluginFailure
  /// Started with the first batch.
  private var process: PluginProcess?
  private var hasFailed = false
  private var clock = ElapsedClock()
  private var sizes: [UInt64: Int64] = [:]
  private(set) var residentBytes: Int64 = 0
  private(set) var evictions: UInt64 = 0
  /// Hits and sessions that the program has not been told of.
  private var unsent: [Event] = []
  /// What it has answered to expected requests, and the expected sessions.
  private var answers: ArraySlice<Answer> = []
  private var victims: [UInt64] = []
  private var expectedSessions = 0
  /// Assumed until the program has said otherwise.
  private var wantsSessions = true

  init(_ program: PolicyPlugins.Program, named name: String, _ setup: PolicySetup) {
    (self.program, self.name, capacity, seed) = (program, name, setup.capacity, setup.seed)
    failure = setup.pluginFailure ?? PluginFailure()
  }

  /// Delivers the last hits, which a program that saves its state needs too.
  deinit {
    guard process != nil, !unsent.isEmpty, answers.isEmpty, failure.value == nil else { return }
    do { _ = try ask([]) } catch { WarningLog.post(RunWarning("plugin-exit", "\(name) \(error)")) }
  }

  var residentCount: Int { sizes.count }
  func contains(_ key: UInt64) -> Bool { sizes[key] != nil }

  /// Announces the next events; each of their misses must then be offered to `admit` at once.
  func expect(_ events: [Event]) {
    guard !hasFailed else { return }
    expectedSessions += events.count(where: \.isSession)
    attempt { () throws(PolicyFailure) in
      if answers.isEmpty { victims.removeAll(keepingCapacity: true) }
      let wanted = wantsSessions ? events : events.filter { !$0.isSession }
      var all = Array(answers)
      for first in stride(from: 0, to: wanted.count, by: Self.batch) {
        all += try ask(wanted[first...].prefix(Self.batch))
      }
      answers = all[...]
    }
  }

  func sessionStarts(_ request: CacheRequest) {
    if expectedSessions > 0 { expectedSessions -= 1 } else { tell(Event(request: request, isSession: true)) }
  }

  func lookup(_ request: CacheRequest) -> Bool {
    guard contains(request.key) else { return false }
    guard let answer = answers.popFirst() else {
      tell(Event(request: request))
      return true
    }
    attempt { () throws(PolicyFailure) in try Self.checkHit(answer, request.key) }
    return true
  }

  func admit(_ request: CacheRequest) -> Bool {
    if answers.isEmpty { expect([Event(request: request)]) }
    guard let answer = answers.popFirst() else { return false }
    precondition(answer.key == request.key, "requests come as they were announced")
    attempt { () throws(PolicyFailure) in try apply(answer, bytes: request.bytes) }
    return contains(request.key)
  }

  /// Forgets everything; the next batch goes to a new process.
  func removeAll() {
    (process, sizes, residentBytes, unsent, answers, expectedSessions) = (nil, [:], 0, [], [], 0)
  }

  private func tell(_ event: Event) {
    guard !hasFailed, wantsSessions || !event.isSession else { return }
    unsent.append(event)
    if unsent.count >= Self.batch { attempt { () throws(PolicyFailure) in _ = try ask([]) } }
  }

  private func attempt(_ body: () throws(PolicyFailure) -> Void) {
    do {
      try body()
    } catch {
      failure.note(PolicyFailure("\(name) \(error)"))
      _ = process?.end(within: 0)
      hasFailed = true
      removeAll()
    }
  }

  // MARK: - Checks

  private static func checkHit(_ answer: Answer, _ key: UInt64) throws(PolicyFailure) {
    precondition(answer.key == key, "requests come as they were announced")
    guard answer.outcome == .hit else { throw PolicyFailure("missed object \(key), which it holds") }
    guard answer.victims.isEmpty else { throw PolicyFailure("evicted on a hit; only a miss may evict") }
  }

  private func apply(_ answer: Answer, bytes: Int64) throws(PolicyFailure) {
    if answer.outcome == .hit { throw PolicyFailure("reported a hit for object \(answer.key), which it does not hold") }
    for victim in victims[answer.victims] {
      guard let size = sizes.removeValue(forKey: victim) else {
        throw PolicyFailure("evicted object \(victim), which it does not hold")
      }
      (residentBytes, evictions) = (residentBytes - size, evictions + 1)
    }
    guard answer.outcome == .store else { return }
    (sizes[answer.key], residentBytes) = (bytes, residentBytes + bytes)
    if residentBytes > capacity { throw PolicyFailure("holds \(residentBytes) bytes in a cache of \(capacity)") }
  }

  // MARK: - Protocol

  private func start() throws(PolicyFailure) -> PluginProcess {
    let started = try PluginProcess(program, named: name)
    process = started
    let greeting = try started.exchange(Array("simrun-policy 1 \(capacity) \(seed)\n".utf8), lines: 1)
    let words = greeting.split { $0 <= UInt8(ascii: " ") }.map { String(decoding: $0, as: UTF8.self) }
    guard words == ["ready"] || words == ["ready", "sessions"] else {
      throw PluginWire.failure(greeting[...], expected: "ready")
    }
    wantsSessions = words.count == 2
    return started
  }

  /// Sends the unsent events and some more; returns the answers to the requests among the latter.
  private func ask(_ events: ArraySlice<Event>) throws(PolicyFailure) -> ArraySlice<Answer> {
    if failure.value != nil { throw PolicyFailure("has failed in another cache") }
    let running = if let process { process } else { try start() }
    let (all, hits) = ((unsent + events).filter { wantsSessions || !$0.isSession }, unsent.count { !$0.isSession })
    unsent.removeAll(keepingCapacity: true)
    let keys = all.filter { !$0.isSession }.map(\.request.key)
    var rest = try running.exchange(PluginWire.batch(all, clock: &clock), lines: keys.count)[...]
    var found: [Answer] = []
    while !rest.isEmpty {
      let first = victims.count
      let outcome = try PluginWire.takeAnswer(from: &rest, victims: &victims)
      guard found.count < keys.count else {
        throw PolicyFailure("gave more than \(keys.count) answers to as many requests")
      }
      found.append(Answer(key: keys[found.count], outcome: outcome, victims: first..<victims.count))
    }
    for answer in found.prefix(hits) { try Self.checkHit(answer, answer.key) }
    return found.dropFirst(hits)
  }
}

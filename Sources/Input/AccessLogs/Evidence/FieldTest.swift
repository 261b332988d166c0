internal import TextFormats

/// Tests the fields of a format against a sample of the log, and takes those that make it consistent.
///
/// | Role | Consistent if |
/// |---|---|
/// | bytes | an object has one size |
/// | client, agent | a viewer requests successive segments |
/// | site | a viewer stays at one site |
/// | cache | the first request for an object misses more often than later ones |
///
/// Declared fields are tested, too, but are never replaced.
struct FieldTest {
  typealias Finding = LineFormat.Finding

  var format: LineFormat
  let candidates: FieldCandidates
  let sample: SampledSegments
  /// For each request a hash of its object, of its viewer, and of its site.
  var (objects, viewers, sites): ([UInt64], [UInt64], [UInt64])

  /// Fewer requests, or fewer repeated ones, say nothing.
  static let leastRequests = 30

  /// The format with the best reading and its findings.
  static func tested(_ format: LineFormat, lines: [[UInt8]], key: CacheKeyChoice?) -> LineFormat {
    var test = FieldTest(format, lines: lines, key: key)
    test.format.testedRequests = test.sample.requests.count
    test.testSize()
    test.testViewer()
    test.testSite()
    test.testCache()
    test.findSite()
    return test.format
  }

  private init(_ format: LineFormat, lines: [[UInt8]], key: CacheKeyChoice?) {
    self.format = format
    let found = FieldCandidates(format, lines: lines)
    let roles = FieldRole.clients + FieldRole.sizes + [.agent, .site]
    let fields =
      format.sources.indices.filter { roles.contains(format.sources[$0].role) } + found.addresses + found.labels
      + found.sizes + found.agents + found.cacheWords + found.flags
    candidates = found
    sample = SampledSegments(format, lines: lines, fields: Set(fields).sorted(), key: key)
    objects = sample.keys
    viewers = [UInt64](repeating: 0, count: objects.count)
    sites = viewers
  }

  /// Whether the test may give a role to another field.
  func isOpen(_ role: FieldRole) -> Bool {
    !format.settledRoles.contains(role)
      && format.index(of: role.alternatives).map { format.sources[$0].isDeclared } != true
  }

  /// Gives a role to a field, and takes it from any other.
  mutating func assign(_ role: FieldRole, to field: Int?) {
    format.ignore(role.alternatives)
    guard let field else { return }
    (format.sources[field].role, format.sources[field].isGuess) = (role, true)
  }

  func place(_ field: Int?) -> String { field.map { format.sources[$0].place } ?? "no field" }

  /// The option that gives a role to one of some fields.
  func option(_ role: String, _ indices: [Int]) -> String {
    let choices = indices.map { "\(role)=\(format.sources[$0].reference.shortened(to: 50))" }
    return indices.isEmpty
      ? "name the right field with --columns \(role)=COLUMN"
      : "decide with " + choices.map { ArgumentLine.text(["--columns", $0]) }.joined(separator: " or ")
  }

  /// The scores of the fields that were not taken, to follow the evidence.
  func others(_ scores: [(field: Int?, text: String)]) -> String {
    scores.isEmpty ? "" : "; not " + scores.prefix(4).map { "\(place($0.field)): \($0.text)" }.joined(separator: ", ")
  }

  static func share(_ part: Int, _ whole: Int) -> Double { whole > 0 ? Double(part) / Double(whole) : 0 }

  static func percent(_ share: Double) -> String { "\(Int((100 * share).rounded())) %" }
}

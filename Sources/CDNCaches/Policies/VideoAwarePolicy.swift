/// Keeps the segments with the most expected requests, as `VideoDemand` forecasts them.
///
/// A missed segment is stored only if it clearly beats a resident, which saves most disk writes. The score has no size in
/// it, because a hit saves as many bytes as the segment takes.
struct VideoAwarePolicy: ForecastingPolicy, ~Copyable {
  static let description = PolicyDescription(
    "video-aware", "keeps the segments with the most expected requests, by title, rendition and position",
    source: "simrun; after Akhtar et al.: AViC: A cache for adaptive bitrate video, CoNEXT 2019",
    parameters: [
      ScoredResidents<Entry>.samples, VideoDemand.halfLife,
      PolicyParameter("margin", .number(1...100), default: "1.2", "factor by which a newcomer must beat a resident"),
    ]
  ).with(samplingRisk: .aboveEdge)

  static var hashesKeys: Bool { true }
  static var readsVideo: Bool { true }

  struct Entry: BitwiseCopyable, Sendable {
    let title: Int32
    let cell: Int32
  }

  private var residents: ScoredResidents<Entry>
  let demand: VideoDemand
  private let margin: Double

  init(_ setup: PolicySetup) throws(PolicyFailure) {
    residents = ScoredResidents(setup)
    (demand, margin) = (VideoDemand(setup), setup.arguments.number("margin"))
  }

  func prefetch(_ id: Int32) { residents.pool.prefetch(id) }
  func prefetchNeighbours(of id: Int32) { residents.pool.prefetchEntry(of: id) }

  mutating func sessionStarts(_ request: CacheRequest) { _ = demand.countSession(request) }

  mutating func lookup(_ request: CacheRequest) -> Bool {
    guard contains(request.id) else { return false }
    demand.count(request, title: residents.pool[request.id].entry.title)
    return true
  }

  mutating func admit(_ request: CacheRequest) -> Bool {
    let newcomer = Entry(title: demand.title(of: request), cell: VideoDemand.cell(of: request.video))
    demand.count(request, title: newcomer.title)
    let (demand, margin, scale) = (demand, margin, demand.scale)
    return residents.admit(request, newcomer) { entries, scores in
      for entry in entries { demand.prefetch(entry.title) }
      for index in entries.indices {
        scores[index] = demand.forecast(title: entries[index].title, cell: entries[index].cell, scale)
      }
      scores[entries.count - 1] /= margin
    }
  }

  var capacity: Int64 { residents.capacity }
  var residentBytes: Int64 { residents.bytes }
  var residentCount: Int { residents.pool.count }
  func contains(_ id: Int32) -> Bool { residents.pool.contains(id) }
  mutating func reserve(objects count: Int) { residents.pool.reserve(objects: count) }
  func validate() throws(InvariantViolation) { try residents.validate() }

  mutating func copyState(of other: borrowing Self) {
    residents.copyState(of: other.residents)
    demand.copyState(of: other.demand)
  }
}

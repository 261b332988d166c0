/// What the visits of a window have found at sampled segments, by representation.
///
/// Nobody waits for the answers of visits: they only shape the curves of the caches and load the upstream links. A visit
/// that enters a file between two samples therefore takes one of these answers, which saves it reading the caches.
struct SampleAnswers {
  private struct List {
    var answers = InlineArray<64, CachePredictor.Answer>(repeating: .init())
    var added = 0
    var taken = 0
  }

  /// With fewer answers than this, visits read the caches themselves.
  private static let least = 8

  private var lists: [List] = []

  /// With no representations it keeps nothing.
  init(representations: Int = 0) { lists = Array(repeating: List(), count: representations) }

  @inline(__always)
  mutating func add(_ answer: CachePredictor.Answer, for representation: Int) {
    guard representation < lists.count else { return }
    lists[representation].answers[lists[representation].added % 64] = answer
    lists[representation].added += 1
  }

  @inline(__always)
  func hasEnough(for representation: Int) -> Bool {
    representation < lists.count && lists[representation].added >= Self.least
  }

  /// Returns the latest answers in turn.
  @inline(__always)
  mutating func next(for representation: Int) -> CachePredictor.Answer {
    lists[representation].taken += 1
    return lists[representation].answers[lists[representation].taken % min(64, lists[representation].added)]
  }
}

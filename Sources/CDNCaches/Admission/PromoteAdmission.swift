/// Traffic Server's `cache_promote` with `--policy=lru`: counts misses in an LRU list of names.
final class PromoteAdmission: PredictableAdmission {
  static let description = PolicyDescription(
    "promote", "admits an object after several misses, which it counts in an LRU list of names",
    source: "Apache Traffic Server 9.2, the plugin cache_promote",
    parameters: [
      PolicyParameter("hits", .integer(2...255), default: "3", "the miss at which an object is stored"),
      PolicyParameter(
        "buckets", .integer(10...2_000_000_000), default: "",
        "names in the list; if omitted, one for every 5 MB of disk, and at least 4000"),
    ])

  private let hits: Int
  private let buckets: Int64
  private let sample: NameSample
  private var numbers = KeyedSlab<NumberRecord>()
  /// The size of a record is the names that it stands for, and its marks are its misses.
  private var records = ObjectTable<ObjectRecord>(objects: 0)
  private var queue = ObjectQueue(number: 1)

  init(_ setup: AdmissionSetup) throws(PolicyFailure) {
    hits = setup.arguments.integer("hits")
    sample = setup.sample
    let listed = Self.buckets(setup.arguments, diskBytes: Double(setup.capacity) * sample.rate)
    buckets = Int64((Double(listed) / sample.rate).rounded())
  }

  /// A list as long as the disk has segments admits nearly everything, and one of a fortieth of that too little.
  fileprivate static func buckets(_ arguments: PolicyArguments, diskBytes: Double) -> Int {
    if arguments.isGiven("buckets") { return arguments.integer("buckets") }
    return Int(min(2e9, max(4_000, (diskBytes / 5e6).rounded())))
  }

  private func key(of request: CacheRequest) -> SegmentKey { SegmentKey(rawValue: request.key & (1 << 58 - 1)) }

  func admits(_ request: CacheRequest) -> Bool {
    let known = numbers.find(key(of: request))
    let misses = known < 0 ? 1 : records[known].marks + 1
    if known >= 0 { forget(known) }
    if misses >= hits { return true }
    let number = numbers.insert(NumberRecord(keyWord: key(of: request).rawValue, chain: -1))
    records.reserve(objects: Int(number) + 1)
    queue.insert(number, bytes: Int64(sample.names(of: request)), marks: misses, in: records)
    while queue.bytes > buckets { forget(queue.oldest) }
    return false
  }

  private func forget(_ number: Int32) {
    queue.remove(number, in: records)
    numbers.remove(at: number)
  }

  func wouldAdmit(_ request: CacheRequest, earlierMisses: Int) -> Bool {
    let known = numbers.find(key(of: request))
    return (known < 0 ? 0 : Int(records[known].marks)) + earlierMisses + 1 >= hits
  }
}

extension AdmissionChoice {
  /// The length of the list of `promote` on a server with a disk, whether it is given or not.
  package func promotionBuckets(diskBytes: Int64) -> Int {
    PromoteAdmission.buckets(arguments, diskBytes: Double(diskBytes))
  }
}

import Scenarios

/// What a cache run has left out, and the links that it has loaded beyond their capacity.
package struct CacheRunExtent: Sendable {
  var omissions: [Omission] = []
  /// The peak utilisation of each such link.
  var overloads: [Double]?
  /// How many of them are also overloaded while nothing fails and steering keeps up; `nil` if that is always so.
  var normalOverloads: Int?
}

/// The extent of a cache run, and the links that are too small for the demand of any run.
package struct CacheRunMetrics: MetricGroup {
  package typealias Subject = CacheRunExtent

  package let cachesOnly = Measure<CacheRunExtent>(
    "caches_only", "whether this is a cache-only run", .line(.fidelity, "cache-only; players are not simulated"),
    when: { !$0.omissions.isEmpty }
  ) { _ in 1 }
  package let omissions = Omission.allCases.map { omission in
    Measure<CacheRunExtent>(
      "omits_\(omission.rawValue)", "whether the run left out \(Self.words(omission))",
      .line(.notModelled, omission == .backEnd ? "the back end" : Self.words(omission)),
      when: { $0.omissions.contains(omission) }
    ) { _ in 1 }
  }
  package let overloadedLinks = Measure<CacheRunExtent>(
    "overloaded_links",
    "links whose demand exceeds their capacity, in the run, in an event or on the week's busiest day",
    .line(.warning, "the busiest day overloads {} link{s}"), .quietAtZero,
    when: { $0.overloads != nil }
  ) { Double($0.overloads?.count ?? 0) }
  package let overload = Measure<CacheRunExtent>(
    "overload_utilisation", "peak utilisation of the most overloaded link", in: [.summary, .eachSummary],
    .line(.warning, "up to {} at {where}"),
    .namesParts, when: { $0.overloads != nil }
  ) { $0.overloads?.max() ?? .nan }
  package let normallyOverloadedLinks = Measure<CacheRunExtent>(
    "overloaded_links_normal",
    "links whose demand exceeds their capacity outside the failures, the recovery from them, and slowly steered crowds",
    when: { $0.normalOverloads != nil }
  ) { Double($0.normalOverloads ?? 0) }

  private static func words(_ omission: Omission) -> String {
    switch omission {
    case .viewers: "viewer metrics and the effects of full links"
    case .steering: "steering and overflow (a failed site serves nobody)"
    case .live: "ad breaks, rewinds and encoder failures of live channels"
    case .backEnd: "the back end (services, session cluster, and ingest that no viewer waits for)"
    case .originFailures: "failures of the origin"
    case .prefetch: "prefetching"
    case .returns: "viewers who come back (return_share)"
    case .serverLoads: "spill-over between servers (load_factor)"
    case .listedSessions: "the table of sessions (only in results of version 0.4)"
    }
  }
}

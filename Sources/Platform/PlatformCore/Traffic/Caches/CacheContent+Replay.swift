import CDNModel
import SimEngine

/// What a cache asks of the tier above in a replay, with the size of each object.
struct UpstreamLog: Sendable {
  let entries: [LoggedRequest]
  let sizes: [Int64]
}

extension CacheContent {
  /// Has the effect of `consume` with fetches that take no time; a plain cache takes the whole log in one call.
  func replay(_ log: NumberedLog) -> UpstreamLog {
    guard log.hasOnlyDemands, servesWholeLogs else {
      let upstream = consume(Array(log.entries), until: nil, sizes: log.requests.map(\.bytes))
      return UpstreamLog(entries: upstream, sizes: sizes(in: upstream))
    }
    if planner?.countsSessions == true {
      for start in log.entries where start.kind == .sessionStart && start.at >= .zero {
        planner?.count(title: start.key.title)
      }
    }
    let outcomes = servers.serve(log.requests, starts: log.starts)
    return log.requests.withUnsafeBufferPointer { requests in
      log.labels.withUnsafeBufferPointer { labels in
        count(outcomes, of: requests, labels)
        return fetchMisses(outcomes, of: requests, labels)
      }
    }
  }

  /// Whether nothing but the policy of one server has to follow the requests one by one.
  var servesWholeLogs: Bool {
    providerContent == nil && workingShare >= 1 && turnover == nil && pending.isEmpty
      && prefetched.fetchedBytes == 0 && controls.sessionKeyShare == 0 && servers.servesWholeLogs
  }

  private typealias Requests = UnsafeBufferPointer<NumberedRequest>
  private typealias Labels = UnsafeBufferPointer<NumberedLog.Label>

  private func count(_ outcomes: [EdgeOutcome], of requests: Requests, _ labels: Labels) {
    // Requests and bytes by content, and then by outcome. Four interleaved sets keep the additions independent.
    let cells = 8 * NumberedLog.Label.Content.allCases.count
    var sums = [SIMD2<Int64>](repeating: .zero, count: 4 * cells)
    for index in outcomes.indices {
      let cell = 8 * Int(labels[index].content.rawValue) + Int(outcomes[index].rawValue)
      sums[(index & 3) * cells + cell] &+= SIMD2(1, requests[index].bytes)
    }
    for index in cells..<sums.count { sums[index % cells] &+= sums[index] }
    for outcome in EdgeOutcome.allCases {
      let video = sums[Int(outcome.rawValue)]
      let audio = sums[8 + Int(outcome.rawValue)]
      let probes = sums[16 + Int(outcome.rawValue)]
      tally.count(outcome, bytes: video.y, requests: video.x)
      tally.countAudio(outcome, bytes: audio.y, requests: audio.x * Int64(sample.audio.factor))
      guard !outcome.isHit else { continue }
      tally.countFetch(bytes: video.y + audio.y, segments: video.x)
      offered.all += Int(video.x + audio.x + probes.x)
      offered.uncounted += Int(audio.x + probes.x)
    }
    guard let hitsByRank else { return }
    let measuredFrom = hitsByRank.measuredFrom.nanoseconds
    for index in outcomes.indices where requests[index].now >= measuredFrom && labels[index].content != .probe {
      hitsByRank.count(bytes: requests[index].bytes, inBand: Int(labels[index].band), isHit: outcomes[index].isHit)
    }
  }

  private func fetchMisses(_ outcomes: [EdgeOutcome], of requests: Requests, _ labels: Labels) -> UpstreamLog {
    let misses = [Int](indicesBelow: outcomes.count) { !outcomes[$0].isHit }
    let entries = [LoggedRequest](count: misses.count) { place in
      let request = requests[misses[place]]
      let label = labels[misses[place]]
      tally.values[CacheTally.fetchedBytes(group: Int(label.group))] &+= label.content == .probe ? 0 : request.bytes
      ofVisits.upstreamRequests &+= Int64(label.isVisit.bit & (label.content == .video).bit)
      return LoggedRequest(request.key, at: SimTime(nanoseconds: request.now), isVisit: label.isVisit)
    }
    return UpstreamLog(entries: entries, sizes: Array(count: misses.count) { requests[misses[$0]].bytes })
  }
}

// The first request for an object is more often a miss than later ones.

extension FieldTest {
  private struct Reading {
    var field: Int
    var answers: [LoggedAnswer]
    var first: FirstRequests
    var isWord: Bool
  }

  /// Hit or miss for each request, as the format now reads it.
  var answers: [LoggedAnswer] {
    guard let field = format.index(of: [.cache]), format.sources[field].isGuess,
      candidates.cacheWords.contains(field) || candidates.flags.contains(field)
    else { return sample.answers }
    return sample.answers(inField: field)
  }

  mutating func testCache() {
    let keys = SampledSegments.joined(objects, sites)
    let files = sample.files.map { SampledSegments.joined($0, sites) }
    func reading(_ field: Int, _ answers: [LoggedAnswer]) -> Reading {
      var first = FirstRequests(answers, objects: keys)
      // A cache of whole files hits on the first request for a range.
      if let whole = files.map({ FirstRequests(answers, objects: $0) }), whole.isConsistent, !first.isConsistent {
        first = whole
      }
      return Reading(field: field, answers: answers, first: first, isWord: !candidates.flags.contains(field))
    }
    let present = format.index(of: [.cache, .backend]).map { reading($0, sample.answers) }
    let free =
      isOpen(.cache) ? (candidates.cacheWords + candidates.flags).filter { format.sources[$0].role == .ignored } : []
    let all =
      [present].compactMap(\.self) + free.map { reading($0, sample.answers(inField: $0)) }
    // The status of an upstream cache is there only for misses. A flag needs good evidence, since it may mean anything.
    let most = all.filter(\.isWord).map(\.first.known).max() ?? 0
    let possible = all.filter { reading in
      reading.first.known * 10 >= most * 9
        && (reading.isWord || reading.field == present?.field
          || reading.first.isConsistent && reading.first.contrast > 0.3)
    }
    let consistent = possible.filter(\.first.isConsistent)
    let best =
      consistent.first { $0.field == present?.field } ?? consistent.first(where: \.isWord)
      ?? consistent.max { $0.first.contrast < $1.first.contrast }
    guard let chosen = best ?? possible.first ?? present else { return }
    if chosen.field != present?.field { assign(.cache, to: chosen.field) }
    let rival = (best == nil && !chosen.first.hasRepeats ? possible : consistent).first { other in
      (other.isWord || !chosen.isWord) && SampledSegments.differences(other.answers, chosen.answers) * 30 > keys.count
    }
    report(chosen, among: all, rival: rival?.field)
  }

  private mutating func report(_ chosen: Reading, among all: [Reading], rival: Int?) {
    let (field, first) = (chosen.field, chosen.first)
    let misses =
      "\(Self.percent(first.first)) of the first requests for objects miss, and \(Self.percent(first.later)) of later ones"
    var finding = Finding(
      role: .cache,
      evidence: "\(place(field)): " + (first.hasRepeats ? misses : "too few repeated requests for a test")
        + others(all.filter { $0.field != field && ($0.isWord || first.hasRepeats) }.map { ($0.field, $0.first.text) }))
    // A server whose cache key has each session's token or CMCD never hits, nor does one that stores nothing.
    let storesNothing = chosen.isWord && first.firstHits + first.laterHits == 0
    let neverHits = storesNothing || first.later > 0.98 && sample.withVariants * 10 > sample.requests.count * 9
    if let rival {
      finding.doubt = (
        "both \(place(field)) and \(place(rival)) could be the cache status", option("cache", [field, rival])
      )
    } else if first.hasRepeats && !first.isConsistent && !neverHits
      && (first.isMixed || format.sources[field].isGuess && first.contrast <= 0)
    {
      finding.doubt = ("\(misses), so \(place(field)) is probably not this cache's status", option("cache", []))
    }
    format.findings.append(finding)
  }
}

extension FirstRequests {
  var known: Int { firstHits + firstMisses + laterHits + laterMisses }
  var first: Double { FieldTest.share(firstMisses, firstHits + firstMisses) }
  var later: Double { FieldTest.share(laterMisses, laterHits + laterMisses) }
  var contrast: Double { first - later }
  var hasRepeats: Bool { min(firstHits + firstMisses, laterHits + laterMisses) >= FieldTest.leastRequests }
  var isMixed: Bool { min(firstHits + laterHits, firstMisses + laterMisses) >= FieldTest.leastRequests }

  /// Whether the odds of a miss are at least twice as high for first requests.
  var isConsistent: Bool {
    hasRepeats && isMixed && (firstMisses + 1) * (laterHits + 1) >= 2 * (firstHits + 1) * (laterMisses + 1)
  }
  var text: String { "\(FieldTest.percent(first)) and \(FieldTest.percent(later))" }
}

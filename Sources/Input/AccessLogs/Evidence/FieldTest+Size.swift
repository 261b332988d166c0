// An object has one size, and the segments of a track differ in theirs.

extension FieldTest {
  private struct SizeScore {
    var field: Int
    /// Repeated requests for an object, and those of them with the size of the one before.
    var repeats = 0
    var agreeing = 0
    /// Share of the neighbouring segments of a track that have the same value, as with a port or a bit rate.
    var sameness = 0.0
    /// Share of the requests whose value could be a segment's size.
    var plausible = 0.0

    var agreement: Double { repeats < leastRequests ? 1 : share(agreeing, repeats) }
    var value: Double { agreement * (1 - 0.6 * sameness) * min(1, plausible / 0.8) }
    var text: String {
      plausible < 0.4
        ? "no segment's size"
        : sameness > 0.9 ? "the same for all segments" : repeats < leastRequests ? "possible" : percent(agreement)
    }
  }

  mutating func testSize() {
    let present = format.index(of: FieldRole.sizes)
    let fields = (present.map { [$0] } ?? []) + (isOpen(.bytes) ? candidates.sizes.filter { $0 != present } : [])
    guard !fields.isEmpty, sample.requests.count >= Self.leastRequests else { return }
    let columns = fields.map { sample.sizes(inField: $0, of: format, missing: -1) }
    let neighbours = sample.previousOfTrack
    func scores(of objects: [UInt64]) -> [SizeScore] {
      let earlier = SampledSegments.previous(objects)
      return zip(fields, columns).map { score($0, $1, earlier: earlier, neighbours: neighbours) }
    }
    var scored = scores(of: objects)
    // Tokens are not known yet, and would make every request one for a new object.
    func support(_ scores: [SizeScore]) -> Int {
      scores.filter { $0.agreeing * 5 >= $0.repeats * 4 && $0.sameness < 0.7 }.map(\.agreeing).max() ?? 0
    }
    for keys in scored[0].repeats * 4 < objects.count ? sample.keysWithoutTokens : [] {
      let other = scores(of: keys)
      if support(other) > 2 * support(scored) + Self.leastRequests { (scored, objects) = (other, keys) }
    }
    let best = scored.indices.max { scored[$0].value < scored[$1].value } ?? 0
    let margin = present.map { format.sources[$0].isGuess ? 0.1 : 0.3 }
    let chosen = margin.map { scored[best].value > scored[0].value + $0 ? best : 0 } ?? best
    if fields[chosen] != present {
      guard scored[chosen].value > 0.3 else { return }
      replaceSize(by: fields[chosen])
    }
    let rival = fields.indices.first { other in
      let isAlike = SampledSegments.similarSizes(columns[other], columns[chosen]) * 5 > objects.count * 4
      return other != chosen && scored[other].value > max(0.3, scored[chosen].value - 0.1) && !isAlike
        && format.sources[fields[other]].role == .ignored
    }
    report(scored[chosen], among: scored, rival: rival.map { fields[$0] })
  }

  private func score(_ field: Int, _ sizes: [Int64], earlier: [Int], neighbours: [Int]) -> SizeScore {
    let counts = SizeCounts(sample, sizes: sizes, earlier: earlier, neighbours: neighbours)
    return SizeScore(
      field: field, repeats: counts.repeats, agreeing: counts.agreeing, sameness: Self.share(counts.same, counts.pairs),
      plausible: Self.share(counts.plausible, sizes.count))
  }

  /// The duration and its unit were guessed from the sizes, so they are guessed again.
  private mutating func replaceSize(by field: Int) {
    let duration = format.index(of: FieldRole.durations)
    assign(.bytes, to: field)
    if duration == field || duration == nil && format.hasGuessedRoles {
      RoleGuess.assignDuration(&format, rows: candidates.rows)
    }
    format.refineUnit(candidates.rows)
  }

  /// Whether new content explains most of the differing sizes in a field that the format names.
  private func hasRestarts(_ score: SizeScore) -> Bool {
    guard !format.sources[score.field].isGuess else { return false }
    let sizes = sample.sizes(inField: score.field, of: format, missing: 0)
    return sample.contentChanges(objects: objects, sizes: sizes) * 10 >= (score.repeats - score.agreeing) * 9
  }

  private mutating func report(_ score: SizeScore, among all: [SizeScore], rival: Int?) {
    let (field, agreement) = (score.field, Self.percent(score.agreement))
    let own =
      score.repeats < Self.leastRequests
      ? "too few repeated requests for a test" : "\(agreement) of \(score.repeats) repeated requests have the same size"
    var finding = Finding(
      role: .bytes,
      evidence: "\(place(field)): \(own)" + others(all.filter { $0.field != field }.map { ($0.field, $0.text) }))
    if score.agreement < 0.5 && score.plausible >= 0.4 && !hasRestarts(score) {
      finding.doubt = (
        "only \(agreement) of the repeated requests for an object have the same size, so \(place(field)) is probably not the "
          + "size, or the cache key lacks a part", option("bytes", []) + ", or give --cache-key"
      )
    } else if let rival, format.sources[field].isGuess {
      finding.doubt = ("both \(place(field)) and \(place(rival)) could be the size", option("bytes", [field, rival]))
    }
    format.findings.append(finding)
  }
}

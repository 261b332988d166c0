internal import TextFormats

// A viewer stays at one site, and each site misses an object the first time.

extension FieldTest {
  /// Drops a field that was taken for the site and changes during viewings, as the server behind a load balancer does.
  mutating func testSite() {
    guard let present = format.index(of: [.site]) else { return }
    sites = places(present)
    let succession = Succession(sample, labels: viewers)
    guard succession.share > 0.7, succession.pairs.count >= Self.leastRequests else { return }
    let own = changes(of: sites, succession)
    let text = "changes between \(Self.percent(own.share)) of a viewer's successive segments"
    var finding = Finding(role: .site, evidence: "\(place(present)): \(text)")
    if own.cutsViewings && isOpen(.site) {
      let other = freeLabels.first { field in
        format.sources[field].name.asciiWords.contains(where: FieldNames.placeWords.contains)
          && !changes(of: places(field), succession).cutsViewings
      }
      assign(.site, to: other)
      sites = other.map(places) ?? texts(nil)
      finding.evidence = place(other) + others([(present, text)])
    } else if own.cutsViewings {
      finding.doubt = ("\(place(present)) \(text), so it is probably no site", "give --columns site=none")
    }
    format.findings.append(finding)
  }

  /// Where no field is called a site, takes one that explains why objects miss more than once.
  mutating func findSite() {
    guard !format.has([.site, .virtualHost]), isOpen(.site), !format.findings.contains(where: { $0.role == .site })
    else {
      return
    }
    let fields = freeLabels.filter { candidates.values[$0].distinctCount * 4 <= candidates.rows.count }
    guard !fields.isEmpty else { return }
    let (answers, succession) = (answers, Succession(sample, labels: viewers))
    guard succession.share > 0.7 else { return }
    var best = (field: Int?.none, contrast: FirstRequests(answers, objects: objects).contrast + 0.15)
    for field in fields {
      let places = places(field)
      let first = FirstRequests(answers, objects: SampledSegments.joined(objects, places))
      guard first.isConsistent, first.contrast > max(0.7, best.contrast), !changes(of: places, succession).cutsViewings
      else { continue }
      best = (field, first.contrast)
    }
    guard let field = best.field else { return }
    assign(.site, to: field)
    format.findings.append(
      Finding(role: .site, evidence: "\(place(field)): viewers keep to one value, and an object misses once for each"))
  }

  private var freeLabels: [Int] { candidates.labels.filter { format.sources[$0].role == .ignored } }

  private func places(_ field: Int) -> [UInt64] {
    sample.hashes(ofField: field, converting: SiteNames.place)
  }

  private func changes(of places: [UInt64], _ succession: Succession) -> (share: Double, cutsViewings: Bool) {
    let changes = succession.changes(of: places)
    let share = Self.share(changes, succession.pairs.count)
    // A failover moves a few viewers once.
    return (share, share > 0.03 || changes > 2 && changes * 4 > succession.requests - succession.continuing)
  }
}

import Reporting
import Scenarios
import TextFormats
import ViewingData

/// Warns of values in a scenario's tables that its sessions override, so that an edit is never silently ignored.
struct RecordedTableChecks {
  /// The scenario as it was written, before the sessions have replaced its shares.
  let scenario: Scenario
  let totals: RecordTotals
  /// The scenario's file, and its text with the table of sites as a list.
  let path: String
  let document: JSONText

  func warn() {
    checkShares()
    checkRegions()
    checkWeights()
    checkArrivals()
    checkLadder()
  }

  private func source(_ table: String) -> String { ScenarioFile.path(of: table, beside: path) }

  /// `nil` unless simrun has written the table and kept its checksum.
  private func isEdited(_ table: String) -> Bool? { table.isEmpty ? nil : OutputDirectory.isEdited(source(table)) }

  private func place(ofSite site: Int, _ key: String) -> InputPlace? {
    guard case .array(let sites)? = document.root["cdn"]?["edge"]?["sites"]?.content, site < sites.count else {
      return nil
    }
    return sites[site][key]?.place
  }

  private func checkShares() {
    let shares = scenario.cdn.edge.listed.compactMap(\.share)
    // Shares still divide the audiences of premieres and live channels.
    guard !scenario.hasPremiere, scenario.live.isEmpty else { return }
    let sum = shares.reduce(0, +)
    let recorded = shares.indices.map {
      Double($0 < totals.bySite.count ? totals.bySite[$0] : 0) / Double(totals.count)
    }
    let gaps = zip(shares, recorded).map { abs($0 / sum - $1) }
    let rounding = 0.001 + 0.000_1 * Double(shares.count)
    guard let site = gaps.indices.max(by: { gaps[$0] < gaps[$1] }), gaps[site] > rounding,
      isEdited(scenario.cdn.edge.siteTable) ?? (gaps[site] > 0.02), let place = place(ofSite: site, "share"),
      // `UnusedKeys` reports those of the command line.
      shares.indices.allSatisfy({
        [nil, document.source, source(scenario.cdn.edge.siteTable)].contains(self.place(ofSite: $0, "share")?.source)
      })
    else { return }
    InputWarnings.post(
      place,
      "the shares of the sites have no effect: the table of sessions gives '\(scenario.cdn.edge.name(ofSite: site))' "
        + "\(DisplayNumber.percent(recorded[site])) of the viewers",
      suggestion: "change the column 'site' of the sessions")
  }

  /// `fit` gives each country a region of its own name.
  private func checkRegions() {
    let cdn = scenario.cdn
    let pricesByRegion =
      cdn.providers.contains { !$0.regionShares.isEmpty || $0.contracts.contains { !$0.regions.isEmpty } }
      || cdn.prices.owned?.bySite.isEmpty == false
    guard scenario.regions.isEmpty, !pricesByRegion, cdn.overflow?.regions.isEmpty != false, cdn.steering == nil,
      cdn.regional == nil,
      scenario.network.sharedLinks.isEmpty, !cdn.edge.placesFiles,
      let site = cdn.edge.listed.firstIndex(where: { !$0.region.isEmpty && $0.region != $0.name }),
      let place = place(ofSite: site, "region"), isEdited(cdn.edge.siteTable) == true
    else { return }
    InputWarnings.post(
      place, "a region only groups the results here, and has no effect on the traffic",
      suggestion: "regions, cdn.regional, cdn.steering and cdn.providers use it")
  }

  private func checkWeights() {
    let titles = scenario.catalog.listed
    guard scenario.viewers.like.isEmpty else { return }
    let wasEdited = isEdited(scenario.catalog.titleTable)
    guard wasEdited != false else { return }
    let plays = titles.indices.map { Double($0 < totals.byTitle.count ? totals.byTitle[$0] : 0) }
    // `fit` writes the plays of a title, times the same factor if it has thinned them.
    let factors = zip(titles, plays).filter { $1 > 0 }.map { $0.weight / $1 }.sorted()
    let usual = factors[factors.count / 2]
    let differing = titles.indices.filter { abs(titles[$0].weight - usual * plays[$0]) > 1e-6 * usual }
    guard let first = differing.first,
      titles.contains(where: { $0.weight != titles[0].weight }) || wasEdited == true,
      wasEdited ?? (usual == 1 && differing.count * 2 < titles.count)
    else { return }
    InputWarnings.post(
      InputPlace(source: source(scenario.catalog.titleTable)),
      "the weights have no effect on the plays: the table of sessions gives '\(titles[first].name.shortened(to: 60))' \(Int(plays[first]))",
      suggestion: "change the sessions, or draw them by the weights with viewers.like in place of viewers.sessions")
  }

  private func checkArrivals() {
    let table = scenario.viewers.sessions.isEmpty ? scenario.viewers.like : scenario.viewers.sessions
    guard let length = scenario.viewers.record.length, totals.lastS >= Double(length) / 1e9, isEdited(table) == true
    else { return }
    InputWarnings.post(
      InputPlace(source: source(table)), "the sessions after viewers.record.length have no effect",
      suggestion: "the last one arrives at \(Int(totals.lastS)) s")
  }

  /// A fitted ladder has one size for each bit rate, and only that size makes traffic.
  private func checkLadder() {
    let name = scenario.catalog.manifest
    guard name.hasSuffix(".json"), scenario.catalog.rungsBitsPerSecond.isEmpty, isEdited(name) == true,
      let root = OpenedFiles.ignoring({ try? JSONText(readingFile: source(name)).root }),
      case .array(let rates)? = root["bitrates_kbps"]?.content,
      case .array(let rows)? = root["segment_sizes_bits"]?.content,
      rows.count == 1, case .array(let sizes) = rows[0].content,
      let milliseconds = root["segment_duration_ms"].flatMap({ Double($0.value.plainText) })
    else { return }
    for (rate, size) in zip(rates, sizes) {
      guard let kbps = Double(rate.value.plainText), let bits = Double(size.value.plainText),
        abs(bits / milliseconds / kbps - 1) > 0.02
      else { continue }
      return InputWarnings.post(
        rate.place,
        "this bit rate has no effect on the traffic: the segments of its rung have \(Int(min(1e15, bits / milliseconds))) kbit/s",
        suggestion: "change segment_sizes_bits too, or set catalog.rungs")
    }
  }
}

// A viewer, which is a client with a user agent, requests successive segments.

extension FieldTest {
  /// A way to tell viewers apart.
  private struct Reading {
    var field: Int?
    /// The field that stands in where `field` is empty.
    var fallback: Int?
    var clients: [UInt64]
    var succession: Succession

    var cost: Double { succession.cost }
  }

  mutating func testViewer() {
    guard sample.requests.count >= Self.leastRequests else { return }
    let agent = format.index(of: [.agent])
    let likely = agent.flatMap { candidates.agents.contains($0) || !isOpen(.agent) ? $0 : nil }
    let agents = texts(likely ?? (isOpen(.agent) ? candidates.agents.first : nil))
    let readings = clientReadings(agents: agents)
    let present = readings[0]
    var chosen = readings.min { $0.cost < $1.cost } ?? present
    // Another label, such as a hashed address or a port, has to be clearly better than every address.
    if isOpen(.client), !sample.hasSessionNames,
      let label = candidates.labels.filter({ format.sources[$0].role == .ignored && !candidates.agents.contains($0) })
        .map({ reading($0, agents: agents) }).min(by: { $0.cost < $1.cost }),
      label.cost < 0.7 * chosen.cost - 1, label.succession.share > 0.7
    {
      chosen = label
    }
    // Without successive segments nothing can be decided.
    guard chosen.succession.share > 0.3 else { return }
    // A guess that only stands in for missing values is dropped where none are missing.
    if let field = chosen.field, let fallback = chosen.fallback, format.sources[fallback].isGuess,
      !sample.hasEmptyText(inField: field)
    {
      chosen.fallback = nil
    }
    if chosen.field != present.field || chosen.fallback != present.fallback { takeClient(chosen) }
    testAgent(clients: chosen.clients)
    report(chosen, among: readings, agents: agents)
  }

  /// Hashes of the texts of a field; 0 where it is empty, and for no field.
  func texts(_ field: Int?) -> [UInt64] {
    field.map { sample.hashes(ofField: $0) } ?? [UInt64](repeating: 0, count: objects.count)
  }

  private func reading(_ field: Int?, fallback: Int? = nil, agents: [UInt64]) -> Reading {
    func addresses(_ field: Int?) -> [UInt64] {
      guard let field else { return texts(nil) }
      return sample.addresses(inField: field, hasPort: candidates.hasPorts(field))
    }
    let clients =
      fallback == nil ? addresses(field) : SampledSegments.filling(addresses(field), from: addresses(fallback))
    return Reading(
      field: field, fallback: fallback, clients: clients,
      succession: Succession(sample, labels: SampledSegments.joined(clients, agents)))
  }

  /// The present reading, and those of the other fields of addresses.
  private func clientReadings(agents: [UInt64]) -> [Reading] {
    let (direct, forwarded) = (format.index(of: [.client, .clientWithPort]), format.index(of: [.forwardedFor]))
    var readings = [reading(forwarded ?? direct, fallback: forwarded == nil ? nil : direct, agents: agents)]
    // A declared format leaves open whether its proxy header or the peer's address is the viewer's.
    let fields = candidates.addresses.filter { field in
      let source = format.sources[field]
      return isOpen(.client) || source.isProxyHeader && !format.settledRoles.contains(.forwardedFor) || field == direct
    }
    let complete = fields.filter { candidates.isComplete($0) && !format.sources[$0].isProxyHeader }
    readings += complete.filter { $0 != readings[0].field }.map { reading($0, agents: agents) }
    let fallback =
      readings.filter { $0.field.map(complete.contains) == true }.min { $0.cost < $1.cost }?.field ?? direct
    return readings
      + fields.filter { !complete.contains($0) && $0 != readings[0].field && !candidates.hasPorts($0) }
      .map { reading($0, fallback: fallback, agents: agents) }
  }

  private mutating func takeClient(_ reading: Reading) {
    format.ignore(FieldRole.clients)
    for field in [reading.field, reading.fallback].compactMap(\.self) {
      let isList =
        field == reading.field && (reading.fallback != nil || candidates.values[field].contains { $0.has(",") })
      format.sources[field].role = isList ? .forwardedFor : candidates.hasPorts(field) ? .clientWithPort : .client
      format.sources[field].isGuess = isList || !format.sources[field].isDeclared
    }
  }

  /// Takes the field that looks like a user agent and cuts the fewest viewings.
  private mutating func testAgent(clients: [UInt64]) {
    let present = format.index(of: [.agent])
    var fields: [Int?] = [present]
    if isOpen(.agent) {
      // Among equals the first is taken.
      let free = candidates.agents.filter { $0 == present || format.sources[$0].role == .ignored }
      let known = free.filter { candidates.values[$0].mostly(ProgramNames.looksLikeAgent) }
      fields = free.filter { $0 == present } + known + fields + free + (present.map(free.contains) == true ? [] : [nil])
    }
    var scored: [(field: Int?, succession: Succession)] = []
    for field in fields where !scored.contains(where: { $0.field == field }) {
      scored.append((field, Succession(sample, labels: SampledSegments.joined(clients, texts(field)))))
    }
    let least = scored.map(\.succession.cost).min() ?? 0
    let chosen = scored.first { $0.succession.cost <= least * 1.01 } ?? scored[0]
    if chosen.field != present { assign(.agent, to: chosen.field) }
    viewers = SampledSegments.joined(clients, texts(chosen.field))
    guard chosen.field != present else { return }
    func text(_ succession: Succession) -> String { "\(succession.requests - succession.continuing) breaks" }
    let rest = scored.filter { $0.field != chosen.field }.map { ($0.field, text($0.succession)) }
    format.findings.append(
      Finding(
        role: .agent, evidence: "\(place(chosen.field)): \(text(chosen.succession)) in the viewings" + others(rest)))
  }

  private mutating func report(_ chosen: Reading, among all: [Reading], agents: [UInt64]) {
    func text(_ reading: Reading) -> String {
      "\(Self.percent(reading.succession.share)) with \(reading.succession.labels) viewers"
    }
    let rest = all.filter { $0.field != chosen.field }
    var finding = Finding(
      role: .client,
      evidence:
        "\(place(chosen.field)): \(Self.percent(chosen.succession.share)) of \(chosen.succession.requests) segments "
        + "continue a viewing, with \(chosen.succession.labels) viewers" + others(rest.map { ($0.field, text($0)) }))
    defer { format.findings.append(finding) }
    guard !sample.hasSessionNames, !format.settledRoles.contains(.forwardedFor) else { return }
    guard let field = chosen.field else {
      finding.doubt = ("no field holds the client's address, so viewers cannot be told apart", option("client", []))
      return
    }
    // Two fields that group the requests alike are one reading.
    let rival = rest.first { other in
      let groups = SampledSegments.groups(
        in: SampledSegments.joined(SampledSegments.joined(chosen.clients, other.clients), agents))
      return other.cost <= 1.02 * chosen.cost
        && groups * 20 > 21 * max(chosen.succession.labels, other.succession.labels)
    }
    if let other = rival?.field {
      finding.doubt = (
        "both \(place(field)) and \(place(other)) could be the client", option("client", [field, other])
      )
    } else if candidates.addresses.contains(field), candidates.values[field].allSatisfy(NetworkAddress.isTruncated) {
      finding.doubt = (
        "the client addresses in \(place(field)) are anonymised, so the viewers of one network count as one",
        "log whole or hashed addresses, or CMCD; --columns client=COLUMN names another field"
      )
    }
  }
}

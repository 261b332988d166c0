/// Learns the addresses of a log while it is read, and says afterwards what each object is.
///
/// ```swift
/// var learner = AddressLearner()
/// try reader.read("edge.log") { request in learner.note(request, reader.objects) }
/// let addresses = learner.addresses(of: reader.objects)
/// ```
public struct AddressLearner: Sendable {
  private var pairs: [(client: Int32, object: Int32)] = []
  private var isSound: [Int32: Bool] = [:]

  /// Nothing learned yet.
  public init() {}

  /// Notes a request.
  public mutating func note(_ request: LoggedRequest) {
    if request.status < 400 && !request.isProgram { note(request.client, request.object, request.player.object) }
  }

  /// Notes a viewer's request that was answered.
  mutating func note(_ client: Int32, _ object: Int32, _ type: PlayerReport.ObjectType) {
    guard pairs.count < AddressLearning.sample else { return }
    pairs.append((client, object))
    if type != .unknown { isSound[object] = type == .audio }
  }

  /// Titles, renditions and segments of all objects, by the given patterns or by those that the log shows.
  public func addresses(of objects: LoggedObjects, patterns given: [AddressPattern] = []) -> MediaAddresses {
    var patterns = given
    if patterns.isEmpty {
      var learning = AddressLearning()
      let parts = objects.namingParts
      let named = objects.named(withHost: parts.host, withQuery: parts.query)
      for pair in pairs { learning.note(client: pair.client, object: pair.object, objects: named) }
      patterns = learning.patterns()
    }
    var addresses = MediaAddresses(objects: objects, patterns: patterns)
    if let sound = soundRendition(addresses, objects) { addresses.setAudio(rendition: sound) }
    addresses.mergeRenditions(objects)
    return addresses
  }

  /// The rendition that is sound though its name does not say so.
  ///
  /// Where sound and pictures come in segments of their own, a player asks for both of each position. Pictures come in one
  /// rung at a time, so the rendition that goes with all others is the sound.
  private func soundRendition(_ addresses: MediaAddresses, _ objects: LoggedObjects) -> Int32? {
    let entries = addresses.entries
    if entries.contains(where: { $0.kind == .audio }) { return nil }
    var said: [Int32: Int] = [:]
    for pair in pairs where isSound[pair.object] == true { said[entries[Int(pair.object)].rendition, default: 0] += 1 }
    if let most = said.max(by: { ($0.value, $1.key) < ($1.value, $0.key) }) { return most.key }
    var last: [Int32: MediaAddresses.Entry] = [:]
    var together = [Int](repeating: 0, count: addresses.renditions.count)
    var requests = 0
    for pair in pairs {
      let entry = entries[Int(pair.object)]
      if entry.kind != .video || entry.rendition < 0 { continue }
      requests += 1
      if let before = last[pair.client], before.title == entry.title, before.segment == entry.segment,
        before.rendition != entry.rendition
      {
        together[Int(before.rendition)] += 1
        together[Int(entry.rendition)] += 1
      }
      last[pair.client] = entry
    }
    // Each position is asked for twice, so nearly half of the requests follow their partner.
    if together.reduce(0, +) / 2 * 4 < requests { return nil }
    var bytes = [Int64](repeating: 0, count: together.count)
    var segments = [Int64](repeating: 0, count: together.count)
    for (object, entry) in entries.enumerated() where entry.kind == .video && entry.rendition >= 0 {
      bytes[Int(entry.rendition)] += objects.bytes[object]
      segments[Int(entry.rendition)] += 1
    }
    return together.indices.max { left, right in
      // Of two that always go together, the smaller one is the sound.
      let (leftSize, rightSize) = (bytes[left] / max(segments[left], 1), bytes[right] / max(segments[right], 1))
      return (together[left], -leftSize) < (together[right], -rightSize)
    }.map(Int32.init)
  }
}

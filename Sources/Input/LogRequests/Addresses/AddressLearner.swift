import TextFormats

/// Learns the addresses of a log while it is read, and says afterwards what each object is.
///
/// ```swift
/// var learner = AddressLearner()
/// try reader.read("edge.log") { request in learner.note(request, reader.objects) }
/// let addresses = learner.addresses(of: reader.objects)
/// ```
package struct AddressLearner: Sendable {
  private var pairs: [(client: Int32, object: Int32)] = []
  private var isSound: [Int32: Bool] = [:]

  /// Nothing learned yet.
  package init() {}

  /// Notes a request.
  package mutating func note(_ request: LoggedRequest) {
    if request.status < 400 && !request.isProgram { note(request.client, request.object, request.player.object) }
  }

  /// Notes a viewer's request that was answered.
  mutating func note(_ client: Int32, _ object: Int32, _ type: PlayerReport.ObjectType) {
    guard pairs.count < AddressLearning.sample else { return }
    pairs.append((client, object))
    if type != .unknown { isSound[object] = type == .audio }
  }

  /// Titles, renditions and segments of all objects, by the given patterns or by those that the log shows.
  ///
  /// - Parameter masksSecrets: whether the names have digests in place of their secret parts.
  package func addresses(of objects: LoggedObjects, patterns given: [AddressPattern] = [], masksSecrets: Bool = false)
    -> MediaAddresses
  {
    var patterns = given
    if patterns.isEmpty {
      let parts = objects.namingParts
      let named = objects.named(withHost: parts.host, withQuery: parts.query)
      var learning = AddressLearning(named)
      for pair in pairs { learning.note(client: Int(pair.client), object: pair.object) }
      for learned in learning.patterns() {
        let pattern = learned.withoutSecrets.ignoringTokens(asRenditionsOf: named)
        if !patterns.contains(pattern) { patterns.append(pattern) }
      }
    }
    let oneFormat = patterns.map { _ in 0 }
    var addresses = MediaAddresses(objects: objects, patterns: patterns, formats: oneFormat, masksSecrets: masksSecrets)
    if case let formats = formats(of: addresses), Set(formats).count > 1 {
      addresses = MediaAddresses(objects: objects, patterns: patterns, formats: formats, masksSecrets: masksSecrets)
    }
    for rendition in audioRenditions(addresses, objects) { addresses.setAudio(rendition: rendition) }
    addresses.mergeRenditions(objects)
    return addresses
  }

  /// A number for each pattern; those that players combine, such as audio and video, have the same, and HLS and DASH do not.
  private func formats(of addresses: MediaAddresses) -> [Int] {
    var viewings = addresses.patterns.map { _ in Set<SIMD2<Int32>>() }
    for (client, object) in pairs where viewings.count > 1 && addresses.entries[Int(object)].segment >= 0 {
      viewings[Int(addresses.patternNumbers[Int(object)])].insert([client, addresses.entries[Int(object)].title])
    }
    var formats = Array(viewings.indices)
    for (one, own) in viewings.enumerated() {
      for (two, other) in viewings[..<one].enumerated()
      where own.intersection(other).count * 4 > min(own.count, other.count) {
        formats = formats.map { $0 == formats[one] ? formats[two] : $0 }
      }
    }
    return zip(formats, viewings).map { $1.isEmpty ? formats[0] : $0 }
  }

  /// The renditions that are audio although their names do not say so.
  private func audioRenditions(_ addresses: MediaAddresses, _ objects: LoggedObjects) -> [Int32] {
    let entries = addresses.entries
    if entries.contains(where: { $0.kind == .audio }) { return [] }
    var votes: [Int32: Int] = [:]
    for pair in pairs where entries[Int(pair.object)].kind == .video {
      if let isAudio = isSound[pair.object] {
        votes[entries[Int(pair.object)].rendition, default: 0] += isAudio ? 1 : -1
      }
    }
    let reported = votes.filter { $0.value > 0 }.keys.sortedOutOfLine()
    if !reported.isEmpty { return reported }
    var partners = TrackPartners(renditions: addresses.renditions.count)
    for pair in pairs {
      partners.note(entries[Int(pair.object)], bytes: objects.bytes[Int(pair.object)], client: pair.client)
    }
    return partners.audioRenditions
  }
}

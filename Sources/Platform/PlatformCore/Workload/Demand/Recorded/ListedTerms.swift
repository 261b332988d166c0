import CDNModel
import PlayerModel
import Scenarios
import SimEngine
import ViewingData

/// Converts a session of a table into the terms of a scenario: segments, an access class and a device class.
final class ListedTerms: Sendable {
  let catalog: Catalog
  let devices: [DeviceClass]
  /// Rates of the access classes, in Mbit/s.
  let accessMbps: [Double]
  /// The classes whose lines all have that rate.
  private let exactAccesses: [Int]
  /// By encode and rung: the device class that stops there, else the next better one, else the best.
  private let deviceOfRung: [[Int]]
  /// By device class: all classes of its height, if they differ in their codecs; a table cannot tell these apart.
  private let codecVariants: [[Int]]
  private let deviceKey = StreamKey(seed: 0, replication: 0, entity: "viewers", purpose: "listed-device")
  /// The media that a player requests beyond what is watched.
  let aheadS: Double
  /// By player: whether its parameters replace the listed first rung.
  private let decidesFirstRung: [Bool]

  init(scenario: Scenario, catalog: Catalog) {
    let access = scenario.viewers.accessClasses
    let devices = DeviceClass.classes(of: scenario.viewers, catalog: catalog)
    self.catalog = catalog
    self.devices = devices
    accessMbps = access.map { Double($0.bitsPerSecond) / 1e6 }
    exactAccesses = access.indices.filter { access[$0].hasOneRate }
    aheadS = scenario.player.bufferTarget.seconds
    decidesFirstRung = scenario.player.models.map(\.parameters.decideFirstRendition)
    codecVariants = devices.map { device in
      let peers = devices.indices.filter {
        devices[$0].settings.height == device.settings.height && devices[$0].settings.share > 0
      }
      return peers.contains { devices[$0].codecs != device.codecs } ? peers : []
    }
    deviceOfRung = catalog.encodes.enumerated().map { number, encode in
      let limits = devices.map { $0.qualitiesByEncode[number] }
      return (0..<encode.renditionCount).map { rung in
        limits.indices.filter { limits[$0] > rung }.min { limits[$0] < limits[$1] }
          ?? limits.indices.max { limits[$0] < limits[$1] } ?? 0
      }
    }
  }

  /// The number of renditions that the player may request; `nil` where that is not known.
  func qualities(of session: RecordedSession) -> Int? {
    session.topRung < 0 ? nil : min(catalog.renditionCount(ofTitle: Int(session.title)), Int(session.topRung) + 1)
  }

  func device(of session: RecordedSession) -> Int? {
    guard let qualities = qualities(of: session) else { return nil }
    let device = deviceOfRung[Int(catalog.titles[Int(session.title)].encode)][qualities - 1]
    return codecVariants[device].isEmpty ? device : draw(among: codecVariants[device], for: session)
  }

  /// Draws one of some device classes by their shares; a session always gets the same.
  private func draw(among classes: [Int], for session: RecordedSession) -> Int {
    let key = deviceKey.child(session.arrivedS.bitPattern).child(session.watchS.bitPattern)
    var stream = RandomStream(key.child(UInt64(session.title)))
    var rest = stream.uniform() * classes.reduce(0) { $0 + devices[$1].settings.share }
    for device in classes.dropLast() {
      rest -= devices[device].settings.share
      if rest < 0 { return device }
    }
    return classes[classes.count - 1]
  }

  /// The access class whose rate is nearest by ratio; `nil` where the rate is not known.
  func accessClass(of session: RecordedSession) -> Int? {
    guard let mbps = session.accessMbps else { return nil }
    func distance(_ access: Int) -> Double { max(accessMbps[access] / mbps, mbps / accessMbps[access]) }
    return exactAccesses.min { distance($0) < distance($1) }
  }

  /// About what share of its title a session requests.
  func requestedShare(of session: RecordedSession) -> Double {
    let length = catalog.length(ofTitle: Int(session.title)).seconds
    return min(1, max(1, min(length - session.fromS, session.watchS + aheadS)) / length)
  }

  /// The highest rendition that a player of a session settles on.
  func rendition(of session: RecordedSession) -> Int {
    let qualities = qualities(of: session) ?? devices[0].qualities(title: Int(session.title), catalog: catalog)
    guard let access = accessClass(of: session) else { return qualities - 1 }
    let carried = accessMbps[access] * 0.9e6 / catalog.complexity(ofTitle: Int(session.title))
    return catalog.encode(ofTitle: Int(session.title)).nominalRates.prefix(qualities).lastIndex { $0 <= carried } ?? 0
  }

  /// Replaces what was drawn by what is known of a session.
  func complete(_ plan: inout SessionPlan, with session: RecordedSession) {
    let title = Int(session.title)
    let segment = catalog.segmentDuration(ofTitle: title)
    let count = catalog.segments(ofTitle: title)
    plan.title = title
    plan.accessClass = accessClass(of: session) ?? plan.accessClass
    plan.qualities = qualities(of: session).map { UInt8($0) }
    plan.actions = session.actions
    plan.firstSegment = min(count - 1, Int(session.fromS / segment.seconds))
    plan.watch = min(segment * Int64(count - plan.firstSegment), .seconds(max(1, session.watchS)))
    plan.visit.seesEnd = false
    guard session.firstRung >= 0 else { return }
    let rung = min(
      Int(session.firstRung),
      (qualities(of: session) ?? devices[plan.device].qualities(title: title, catalog: catalog)) - 1)
    let codec = devices[plan.device].codec(title: title, catalog: catalog)
    let bytes = catalog.bytes(
      title: title, representation: catalog.representation(rendition: rung, codec: codec), segment: plan.firstSegment)
    if !decidesFirstRung[plan.player] { plan.firstQuality = rung }
    // The viewer is known to have waited for this segment.
    let encode = catalog.encode(ofTitle: title)
    let audioBytes = encode.table.isMuxed ? 0 : encode.audioBitsPerSecond * segment.seconds / 8
    plan.startupPatience += .seconds((Double(bytes) + audioBytes) * 8e-6 / accessMbps[plan.accessClass])
  }
}

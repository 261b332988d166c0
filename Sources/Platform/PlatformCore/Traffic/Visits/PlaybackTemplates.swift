internal import CPrefetch
import PlayerModel
import Scenarios
import SimEngine
import Synchronization
import TextFormats
import ViewingData

/// The played sessions that visits are modelled on: a group for each access class, device, player and class of titles.
///
/// The lines, round-trip times and providers of a group are a Latin hypercube sample (McKay, Beckman and Conover, 1979): each
/// comes from another of equally likely strata. The more viewers a group stands for, the more templates it has.
/// Devices that differ only in their codecs get the same sample, so that adding a codec adds no noise (common random numbers).
///
/// A template is played when a visit first needs it. It depends on its number alone, so it does not matter which site or
/// thread that is.
final class PlaybackTemplates: @unchecked Sendable {
  typealias Template = UnsafePointer<PlaybackTemplate>

  private struct Group {
    let firstSlot: Int32
    /// A power of two; at least `parts`, unless there are very many groups.
    let count: Int16
    /// Whether a visit takes any of the templates, or the one whose title is most like its own.
    let isDrawn: Bool
  }

  /// A class of titles is divided into so many parts, of which one title each is played.
  private static let parts = 8
  /// The templates of a group that stands for all viewers, if their lines vary.
  private static let mostVariants = 256.0
  /// With more groups than this, a rare one has fewer than `parts` templates: its share of `templates`, or one.
  private static let manyGroups = 1_024
  /// Fewer add noise to the origin's traffic, 1 to 2 % in a cache run, which the repetitions of a comparison average out.
  private static let templates = (cacheRun: 2_048.0, playedRun: 32_768.0)
  /// The most popular titles have a class each, because their own bit rates weigh on the total.
  private static let singleTitles = 8

  /// A template's viewer waits longer than any other.
  private static let patience = SimDuration.seconds(3_600)

  private let scenario: Scenario
  private let profile: PlayerProfile
  private let idlePlayers = Mutex<[TemplatePlayer]>([])
  private let identity: RunIdentity
  private let key: StreamKey
  private let roundTrip: LognormalShape
  private let devices: Int
  private let deviceFamilies: [Int]
  private let players: Int
  /// The values of `SessionPlan.qualities`, with 0 for none; 1 unless a table lists top rungs.
  private let limits: Int
  /// By kind of viewer, and then by class of titles.
  private let groups: [Group]
  private let classCount: Int
  /// The classes before those of premieres and live channels, which must not change the templates of other titles.
  private let regularClassCount: Int
  /// For each title its class times `parts`, plus its part.
  private let places: [Int32]
  /// The title that is played for each place.
  private var playedTitles: [Int] = []
  private let slots: UnsafeMutableBufferPointer<Atomic<Template?>>

  init(scenario: Scenario, profile: PlayerProfile, identity: RunIdentity) {
    let (catalog, viewers) = (profile.catalog, scenario.viewers)
    (self.scenario, self.profile, key) = (scenario, profile, identity.key(entity: "viewers", purpose: "templates"))
    self.identity = identity
    roundTrip = LognormalShape(mean: Double(viewers.roundTrip.mean.nanoseconds), cv: viewers.roundTrip.cv)
    devices = profile.devices.count
    let families = DeviceClass.families(of: profile.devices)
    deviceFamilies = families
    players = scenario.player.models.count
    limits = viewers.recording?.totals.topRungs.isEmpty == false ? catalog.renditionCount + 1 : 1
    var places = [Int32](repeating: 0, count: catalog.titleCount)
    let classes = Self.classes(of: profile, channels: scenario.firstEqualChannels)
    classCount = classes.count
    regularClassCount = classes.count { !catalog.isPremiere($0[0]) }
    for titles in classes {
      for number in 0..<Self.parts {
        let first = number * titles.count / Self.parts
        let part = titles[first..<max(first + 1, (number + 1) * titles.count / Self.parts)]
        for title in part { places[title] = Int32(playedTitles.count) }
        playedTitles.append(part.max { catalog.segments(ofTitle: $0) < catalog.segments(ofTitle: $1) } ?? 0)
      }
    }
    let popularity = catalog.popularity.weights.reduce(0, +)
    let titleShares = classes.map { titles in
      catalog.isPremiere(titles[0]) ? 1 : titles.reduce(0) { $0 + catalog.popularity.weights[$1] } / popularity
    }
    let accessWeights = [viewers.accessClasses.map(\.share)] + scenario.regions.map(\.access)
    let deviceWeights = [viewers.devices.map(\.share)] + scenario.regions.map(\.devices)
    let familyWeights = deviceWeights.map { weights in
      zip(families, weights).reduce(into: weights.map { _ in 0.0 }) { $0[$1.0] += $1.1 }
    }
    var groups: [Group] = []
    var slotCount = 0
    let kinds = viewers.accessClasses.count * limits * devices * players
    let hasManyGroups = kinds * regularClassCount > Self.manyGroups
    let templates = scenario.runsCachesOnly ? Self.templates.cacheRun : Self.templates.playedRun
    for kind in 0..<kinds {
      let access = kind / players / devices / limits
      let varies = profile.lines.varies(access)
      let (device, accessShare) = (kind / players % devices, Self.largestShare(of: access, in: accessWeights))
      let share = accessShare * Self.largestShare(of: device, in: deviceWeights) / Double(players)
      let familyShare = accessShare * Self.largestShare(of: families[device], in: familyWeights) / Double(players)
      for (titles, titleShare) in zip(classes, titleShares) {
        var count = hasManyGroups ? 1 : Self.parts
        while count < Self.parts, Double(count) < share * titleShare * templates { count *= 2 }
        while varies, Double(count) < familyShare * titleShare * Self.mostVariants { count *= 2 }
        let isDrawn = varies || titles.count == 1 || catalog.isPremiere(titles[0])
        groups.append(Group(firstSlot: Int32(slotCount), count: Int16(count), isDrawn: isDrawn))
        slotCount += count
      }
    }
    self.places = places
    self.groups = groups
    slots = .allocate(capacity: slotCount)
    for index in slots.indices { slots.initializeElement(at: index, to: Atomic(nil)) }
  }

  deinit {
    for index in slots.indices { slots[index].load(ordering: .acquiring).map(Self.release) }
    slots.deallocate()
  }

  private static func release(_ template: Template) {
    template.pointee.deallocate()
    template.deallocate()
  }

  /// The largest share that a class has in any list of weights; 1 if none lists it.
  private static func largestShare(of index: Int, in lists: [[Double]]) -> Double {
    lists.filter { index < $0.count }.map { $0[index] / $0.reduce(0, +) }.max() ?? 1
  }

  /// Titles with the same encode, codecs and segment length whose bit rates are within a quarter of an octave, by bit rate.
  ///
  /// A player's `max_rate` allows the same renditions in all titles of a class.
  ///
  /// - Parameter channels: for each live channel, the first one that plays like it; these form a class.
  static func classes(of profile: PlayerProfile, channels: [Int]) -> [[Int]] {
    let catalog = profile.catalog
    let cappedPlayers = profile.players.filter { $0.parameters.maxRateKbps != nil }
    var (numbers, classes) = ([[Int]: Int](), [[Int]]())
    for title in 0..<catalog.titleCount {
      let channel = title - catalog.firstLiveTitle
      let original = channels.indices.contains(channel) ? catalog.firstLiveTitle + channels[channel] : title
      // Every shortened title has another segment length, so these are grouped by eighths of an octave.
      let segment = catalog.segmentDuration(ofTitle: title)
      let length =
        catalog.titles[title].isShortened ? Int(Float(segment.seconds).bitPattern >> 20) : Int(segment.nanoseconds)
      let name =
        title < singleTitles || catalog.isPremiere(title)
        ? [original]
        : [
          Int(Float(catalog.complexity(ofTitle: title)).bitPattern >> 21),
          length,
          catalog.fileSet(ofTitle: title),
        ] + catalog.allowedQualities(ofTitle: title, for: cappedPlayers)
      let number = numbers[name] ?? classes.count
      if number == classes.count { (numbers[name], classes) = (number, classes + [[]]) }
      classes[number].append(title)
    }
    return classes.map { $0.map { (catalog.complexity(ofTitle: $0), $0) }.sorted { $0 < $1 }.map(\.1) }
  }

  /// The templates of one session, which takes the next variant for each further part.
  struct Variants: BitwiseCopyable {
    fileprivate let group: Int
    fileprivate let firstSlot: Int
    fileprivate var member: Int
    /// The size of the group less one; 0 if the session has only one template.
    fileprivate let mask: Int

    @inline(__always) var areSeveral: Bool { mask > 0 }

    /// Where lines vary, the next variant has a line of the neighbouring stratum.
    @inline(always)
    mutating func advance() { member = member & ~mask | (member + 1) & mask }
  }

  @inline(always)
  func preload(title: Int) { places.preload(title) }

  @inline(always)
  func prefetch(title: Int) { places.prefetch(title) }

  /// - Parameter draw: a random number.
  @inline(always)
  func variants(for plan: borrowing SessionPlan, draw: Int) -> Variants {
    let (titles, part) = Int(places[plan.title]).quotientAndRemainder(dividingBy: PlaybackTemplates.parts)
    let line = plan.accessClass * limits + Int(plan.qualities ?? 0)
    // The players of live channels follow those of titles on demand, in the same order.
    let player = plan.player < players ? plan.player : plan.player % players
    let number = ((line * devices + plan.device) * players + player) * classCount + titles
    let group = groups[number]
    let mask = group.isDrawn ? Int(group.count - 1) : 0
    let member = group.isDrawn ? draw & mask : part * Int(group.count) / PlaybackTemplates.parts
    prefetch_line(slots.baseAddress?.advanced(by: Int(group.firstSlot) + member))
    return Variants(group: number, firstSlot: Int(group.firstSlot), member: member, mask: mask)
  }

  /// The template of the present variant.
  @inline(always)
  subscript(variants: Variants) -> Template {
    slots[variants.firstSlot + variants.member].load(ordering: .acquiring)
      ?? play(variants.member, ofGroup: variants.group)
  }

  /// Loads the templates that a session of ordinary length reads.
  @inline(always)
  func preload(_ variants: Variants) {
    var variants = variants
    for part in 0..<3 {
      guard let template = slots[variants.firstSlot + variants.member].load(ordering: .relaxed) else { return }
      if part == 0 { load_line(template) }
      load_line(UnsafeRawPointer(template) + 64)
      variants.advance()
    }
  }

  @inline(always)
  func prefetchChoices(of variants: Variants) {
    slots[variants.firstSlot + variants.member].load(ordering: .acquiring)?.pointee.prefetchChoices()
  }

  /// The first child of a key whose stream begins in one of `count` strata.
  private static func child(of key: StreamKey, inStratum stratum: Int, of count: Int, stream: (StreamKey) -> StreamKey)
    -> StreamKey
  {
    var number: UInt64 = 0
    while true {
      // Rates, traces and round-trip times are drawn by inversion, from the first number of their stream.
      var draws = RandomStream(stream(key.child(number)))
      if draws.below(count) == stratum % count { return key.child(number) }
      number += 1
    }
  }

  /// Returns the number that a kind of viewer would have if each family of devices were one class.
  private func streamNumber(ofKind kind: Int) -> Int {
    let (line, device) = (kind / players).quotientAndRemainder(dividingBy: devices)
    let familyCount = (deviceFamilies.max() ?? 0) + 1
    return (line * familyCount + deviceFamilies[device]) * players + kind % players
  }

  @inline(never)
  private func play(_ member: Int, ofGroup group: Int) -> Template {
    let (kind, titles) = group.quotientAndRemainder(dividingBy: classCount)
    let number = Int(groups[group].firstSlot) + member
    let count = Int(groups[group].count)
    let streamNumber = streamNumber(ofKind: kind)
    let groupKey =
      titles < regularClassCount
      ? key.child(UInt64(streamNumber * regularClassCount + titles))
      : key.child(.max - 1).child(UInt64(streamNumber)).child(UInt64(titles - regularClassCount))
    // Random shifts, and an odd stride, keep title, line and round-trip time independent of each other.
    var shifts = RandomStream(groupKey)
    // A small group shares its strata with the groups of the neighbouring classes of titles.
    let span = max(1, Self.parts / count)
    var kindShifts = RandomStream(key.child(.max).child(UInt64(streamNumber)))
    let lineStratum = (member + shifts.below(count)) * span + (titles * 3 + kindShifts.below(span)) % span
    let part = member * span + (titles + titles / span + kindShifts.below(span)) % span
    let place = titles * Self.parts + part % Self.parts
    let player =
      idlePlayers.withLock { $0.popLast() } ?? TemplatePlayer(scenario: scenario, profile: profile, identity: identity)
    defer { idlePlayers.withLock { $0.append(player) } }
    let visit = Self.child(of: groupKey.child(0), inStratum: lineStratum, of: count * span) {
      ViewerStreams(key: $0).firstKey(.line)
    }
    let stratum = member * (count * 3 / 8 | 1) + shifts.below(count)
    var stream = RandomStream(Self.child(of: groupKey.child(1), inStratum: stratum, of: count) { $0 })
    let (access, limit) = (kind / players / devices).quotientAndRemainder(dividingBy: limits)
    var plan = SessionPlan(
      title: playedTitles[place], accessClass: access, device: kind / players % devices,
      player: kind % players, roundTrip: SessionPlanner.roundTrip(roundTrip, &stream), firstSegment: 0,
      watch: profile.catalog.length(ofTitle: playedTitles[place]), startupPatience: Self.patience,
      stallPatience: StallPatience(Self.patience), samples: [], visit: ViewerStreams(key: visit))
    plan.player += players * max(0, plan.title - profile.catalog.firstLiveTitle + 1)
    plan.qualities = limit > 0 ? UInt8(limit) : nil
    let path = Double((member * (count * 5 / 8 | 1) + shifts.below(count)) % count) + shifts.uniform()
    let provider = profile.providerPaths.provider(draw: path / Double(count))
    // Aligned, a template takes two cache lines.
    let new = UnsafeMutableRawPointer.allocate(byteCount: MemoryLayout<PlaybackTemplate>.size, alignment: 64)
      .bindMemory(to: PlaybackTemplate.self, capacity: 1)
    new.initialize(to: player.template(of: plan, at: provider))
    let (_, earlier) = slots[number].compareExchange(expected: nil, desired: new, ordering: .acquiringAndReleasing)
    guard let earlier else { return Template(new) }
    Self.release(new)
    return earlier
  }
}

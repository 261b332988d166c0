import Scenarios
import SimEngine
import Synchronization
import ViewingData

/// The played sessions that visits are modelled on: a few for each access class, device, player and class of titles.
///
/// A template is played when a visit first needs it. It depends on its number alone, so it does not matter which site or
/// thread that is.
final class PlaybackTemplates: @unchecked Sendable {
  typealias Template = UnsafePointer<PlaybackTemplate>

  /// Templates of one kind: they differ in their line, and in the title within its class.
  private static let variants = 8
  /// The most popular titles have a class each, because their own bit rates weigh on the total.
  private static let singleTitles = 8

  /// A template's viewer waits longer than any other.
  private static let patience = SimDuration.seconds(3_600)

  private let scenario: Scenario
  private let profile: PlayerProfile
  private let idlePlayers = Mutex<[TemplatePlayer]>([])
  private let key: StreamKey
  private let roundTrip: LognormalShape
  private let (accesses, devices, players): (Int, Int, Int)
  /// The values of `SessionPlan.qualities`, with 0 for none; 1 unless a table lists top rungs.
  private let limits: Int
  /// Whether the lines of each access class differ from each other.
  private let linesVary: [Bool]
  /// For each title its class times `variants`, plus the variant whose title is most like it.
  private var places: [Int32]
  /// The title that is played for each place.
  private var playedTitles: [Int] = []
  private let slots: UnsafeMutableBufferPointer<Atomic<Template?>>

  init(scenario: Scenario, profile: PlayerProfile, identity: RunIdentity) {
    let (catalog, viewers) = (profile.catalog, scenario.viewers)
    (self.scenario, self.profile, key) = (scenario, profile, identity.key(entity: "viewers", purpose: "templates"))
    roundTrip = LognormalShape(mean: Double(viewers.roundTrip.mean.nanoseconds), cv: viewers.roundTrip.cv)
    (accesses, devices, players) = (viewers.accessClasses.count, profile.devices.count, scenario.player.models.count)
    limits = viewers.recording?.totals.topRungs.isEmpty == false ? catalog.renditionCount + 1 : 1
    linesVary = viewers.accessClasses.indices.map(profile.lines.varies)
    places = [Int32](repeating: 0, count: catalog.firstLiveTitle)
    for titles in Self.classes(of: catalog) {
      for variant in 0..<Self.variants {
        let first = variant * titles.count / Self.variants
        let part = titles[first..<max(first + 1, (variant + 1) * titles.count / Self.variants)]
        for title in part { places[title] = Int32(playedTitles.count) }
        playedTitles.append(part.max { catalog.segments(ofTitle: $0) < catalog.segments(ofTitle: $1) } ?? 0)
      }
    }
    slots = .allocate(capacity: playedTitles.count * accesses * limits * devices * players)
    for index in slots.indices { slots.initializeElement(at: index, to: Atomic(nil)) }
  }

  deinit {
    for index in slots.indices { slots[index].load(ordering: .acquiring).map(Self.release) }
    slots.deallocate()
  }

  private static func release(_ template: Template) {
    template.pointee.choices.deallocate()
    template.deallocate()
  }

  /// Titles with the same codecs and segment length whose bit rates are within a quarter of an octave, by bit rate.
  private static func classes(of catalog: Catalog) -> [[Int]] {
    var (numbers, classes) = ([[Int]: Int](), [[Int]]())
    for title in 0..<catalog.firstLiveTitle {
      let name =
        title < singleTitles || catalog.isPremiere(title)
        ? [title]
        : [
          Int(Float(catalog.complexity(ofTitle: title)).bitPattern >> 21),
          Int(catalog.segmentDuration(ofTitle: title).nanoseconds),
        ] + catalog.codecRates.indices.filter { catalog.isEncoded(title: title, codec: $0) }
      let number = numbers[name] ?? classes.count
      if number == classes.count { (numbers[name], classes) = (number, classes + [[]]) }
      classes[number].append(title)
    }
    return classes.map { $0.sorted { (catalog.complexity(ofTitle: $0), $0) < (catalog.complexity(ofTitle: $1), $1) } }
  }

  /// The template of a session.
  ///
  /// - Parameter variant: any number; where lines vary, successive ones give different lines.
  @inline(__always)
  func template(for plan: SessionPlan, variant: Int) -> Template {
    var place = Int(places[plan.title])
    if linesVary[plan.accessClass] { place += variant & (Self.variants - 1) - place % Self.variants }
    let line = plan.accessClass * limits + Int(plan.qualities ?? 0)
    let number = ((line * devices + plan.device) * players + plan.player) * playedTitles.count + place
    return slots[number].load(ordering: .acquiring) ?? play(number)
  }

  @inline(never)
  private func play(_ number: Int) -> Template {
    let (kind, place) = number.quotientAndRemainder(dividingBy: playedTitles.count)
    let player = idlePlayers.withLock { $0.popLast() } ?? TemplatePlayer(scenario: scenario, profile: profile)
    defer { idlePlayers.withLock { $0.append(player) } }
    var stream = RandomStream(key.child(UInt64(number)))
    let (access, limit) = (kind / players / devices).quotientAndRemainder(dividingBy: limits)
    var plan = SessionPlan(
      title: playedTitles[place], accessClass: access, device: kind / players % devices,
      player: kind % players, roundTrip: SessionPlanner.roundTrip(roundTrip, &stream), firstSegment: 0,
      watch: profile.catalog.length(ofTitle: playedTitles[place]), startupPatience: Self.patience,
      stallPatience: Self.patience, draws: 0, samples: [], visit: VisitIdentity(key: key.child(UInt64(number))))
    plan.qualities = limit > 0 ? UInt8(limit) : nil
    let new = UnsafeMutablePointer<PlaybackTemplate>.allocate(capacity: 1)
    new.initialize(to: player.template(of: plan))
    let (_, earlier) = slots[number].compareExchange(expected: nil, desired: new, ordering: .acquiringAndReleasing)
    guard let earlier else { return Template(new) }
    Self.release(new)
    return earlier
  }
}

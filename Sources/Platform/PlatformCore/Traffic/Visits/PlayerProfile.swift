import CDNModel
package import NetModel
import PlayerModel
import Scenarios
import SimEngine
import ViewingData

/// What the players of all sites have in common.
package final class PlayerProfile: Sendable {
  let catalog: Catalog
  let devices: [DeviceClass]
  /// The players that there are, at least one; `Viewer.choice` says which a viewer has.
  let players: [PlayerModel.PlayerSettings]
  /// Their names.
  let playerNames: [String]
  /// The number of players in the mix, and 0 for a single one, whose figures are those of the site.
  let mixCount: Int
  private let hasRateCaps: Bool
  /// The players in one place: live viewers ask several times a segment, and settings are too large to copy.
  private nonisolated(unsafe) let settings: UnsafeMutablePointer<PlayerModel.PlayerSettings>
  /// Time that each player of a title on demand takes for a choice, by device class.
  private let decisionTimes: [[SimDuration]]
  package let tcp: TCPProfile
  /// The queue in front of an edge link.
  let edgeBuffer: StandingQueue
  /// Round-trip time that each access class adds to the way to the site.
  let accessRoundTrips: [SimDuration]
  let lines: AccessLines
  let providerPaths: ProviderPaths
  /// The nominal rate of each access class in kbit/s, and the mean rate of all lines in bit/s.
  private let accessKbps: [Double]
  let meanLineRate: Double
  /// See `BitRateCeiling.factors`.
  let ceilingFactors: [Double]
  /// The start-up steps of each device class; empty where the scenario has none.
  let startupSteps: [[StartupStepSettings?]]
  let episodes: EpisodeChains?
  let returns: Returns?
  let stallMean: SimDuration
  let returnDelay: SimDuration
  /// The share of all sessions whose steps are kept for the page.
  let tracedShare: Double

  /// About so many sessions of a run are traced; live sessions have a step for every chunk.
  private static let tracedSessions = (onDemand: 120.0, live: 32.0)

  init(scenario: Scenario, catalog: Catalog) {
    self.catalog = catalog
    devices = DeviceClass.classes(of: scenario.viewers, catalog: catalog)
    let players = scenario.player.models + scenario.livePlayers
    self.players = players
    let names = scenario.player.names
    playerNames = players.enumerated().map { index, player in
      let name = names[index % names.count]
      return index >= names.count && player.abr == .dynamic ? player.abr.rawValue : name
    }
    mixCount = names.count > 1 ? names.count : 0
    hasRateCaps = players.contains { $0.parameters.maxRateKbps != nil }
    settings = .allocate(capacity: players.count)
    for (index, player) in players.enumerated() { (settings + index).initialize(to: player) }
    decisionTimes = devices.map { scenario.player.decisionTimes(device: $0.name) }
    tcp = scenario.network.tcp.profile
    edgeBuffer = StandingQueue(length: scenario.network.edgeBuffer, control: tcp.congestionControl)
    accessRoundTrips = scenario.viewers.accessClasses.map(\.roundTrip)
    lines = AccessLines(scenario)
    providerPaths = ProviderPaths(scenario, atSites: lines)
    accessKbps = scenario.viewers.accessClasses.map { Double($0.bitsPerSecond) / 1e3 }
    meanLineRate = scenario.viewers.meanLineRate
    ceilingFactors = BitRateCeiling.factors(of: scenario.player)
    let common = (scenario.viewers.startup ?? StartupSettings()).steps
    startupSteps =
      scenario.viewers.hasStartupSteps
      ? devices.map { zip(($0.settings.startup ?? StartupSettings()).steps, common).map { $0 ?? $1 } } : []
    episodes = EpisodeChains(scenario.viewers, catalog)
    returns = Returns(scenario.viewers.patience, catalog)
    stallMean = scenario.viewers.patience.stallMean
    returnDelay = scenario.viewers.patience.returnDelay
    tracedShare = Self.tracedShare(in: scenario)
  }

  private static func tracedShare(in scenario: Scenario) -> Double {
    guard scenario.output.sessionSample > 0, scenario.kind == .platform, !scenario.runsCachesOnly else { return 0 }
    let (onDemand, live) = (ViewerSample.expectedSessions(scenario), ViewerSample.expectedLive(scenario).sessions)
    return 1 / max(1e-9, onDemand / tracedSessions.onDemand + live / tracedSessions.live)
  }

  deinit {
    settings.deinitialize(count: players.count)
    settings.deallocate()
  }

  /// The rate caps of the flows on the link of a site or a provider.
  func linkCaps(at place: Int) -> [BitRate] { (providerPaths.lines(at: place) ?? lines).linkCaps }

  /// The settings of a viewer's player.
  @inline(__always)
  func settings(of choice: Viewer.Choice) -> UnsafePointer<PlayerModel.PlayerSettings> {
    UnsafePointer(settings + choice.playerIndex)
  }

  /// The position of a player in the mix, on demand or live.
  /// - Precondition: there is a mix.
  @inline(__always)
  func mixIndex(ofPlayer player: Int) -> Int { player < mixCount ? player : player % mixCount }

  /// A viewer's player as it begins: its rule is as fast as the device.
  func player(of choice: Viewer.Choice) -> PlayerModel.PlayerSettings {
    var player = players[choice.playerIndex]
    let times = decisionTimes[Int(choice.device)]
    // Those of live channels come behind the others, in the same order for each.
    player.options.decisionTime = times[choice.playerIndex % times.count]
    return player
  }

  /// The quality with which a player begins because of the order of the master playlist; `nil` if that has no effect.
  func firstQuality(of choice: Viewer.Choice) -> Int? {
    guard players[choice.playerIndex].abr == .hlsJs, !players[choice.playerIndex].parameters.decideFirstRendition,
      let first = catalog.encode(ofTitle: Int(choice.title)).firstVariant, first > 0
    else { return nil }
    let ladder = title(of: choice).ladder
    let player = players[choice.playerIndex].startingWith(firstVariantKbps: ladder.bitrateKbps(min(first, ladder.top)))
    return ladder.highestQuality(atMostKbps: player.initialThroughputKbps)
  }

  /// The level of the buffer below which a download is watched.
  @inline(__always)
  func watchedLevel(_ choice: Viewer.Choice) -> SimDuration { players[choice.playerIndex].watchedLevel }

  /// Roughly the bit rate that a session takes on an ample link, in kbit/s; the same for players and visits.
  func weight(title: Int, codec: Int, qualities: Int, access: Int) -> Double {
    let ladder = catalog.view(title: title, codec: codec, qualities: qualities).ladder
    return min(ladder.bitrateKbps(ladder.top), 0.7 * accessKbps[access])
  }

  /// The highest quality that a cap on the bit rate leaves a viewer.
  func ceiling(of choice: Viewer.Choice, _ capKbps: Double?) -> Int8 {
    capKbps.map { Int8(title(of: choice).ladder.highestRung(atMostKbps: $0)) } ?? .max
  }

  /// The title of a viewer as the player sees it.
  @inline(__always)
  func title(of choice: Viewer.Choice) -> TitleView {
    catalog.view(
      title: Int(choice.title), codec: Int(choice.codec), qualities: Int(choice.qualities),
      audioTrack: choice.audioTrack)
  }
}

extension PlayerProfile {
  /// The number of renditions that a session may request.
  @inline(__always)
  func qualities(of plan: SessionPlan) -> Int {
    // Templates and later episodes take a listed limit over from another title.
    let count =
      plan.qualities.map { min(Int($0), catalog.renditionCount(ofTitle: plan.title)) }
      ?? devices[plan.device].qualities(title: plan.title, catalog: catalog)
    guard hasRateCaps else { return count }
    return min(count, allowedQualities(title: plan.title, device: plan.device, player: plan.player))
  }

  @inline(never)
  private func allowedQualities(title: Int, device: Int, player: Int) -> Int {
    catalog.allowedQualities(
      ofTitle: title, codec: devices[device].codec(title: title, catalog: catalog), settings[player])
  }

  /// A viewer keeps the language from episode to episode.
  @inline(__always)
  func audioTrack(of plan: SessionPlan) -> Int {
    catalog.audioTrack(ofTitle: plan.title, language: plan.visit.firstKey(.language).bits)
  }
}

import PlatformCore
package import PlayerModel
package import Scenarios
import SimEngine
import TextFormats

extension Catalog {
  /// A title as a player sees it, with the renditions that its `max_rate` allows, in the codec with the most bytes.
  private func largestView(ofTitle title: Int, for player: PlayerModel.PlayerSettings) -> TitleView {
    let codec = codecRates.indices.filter { isEncoded(title: title, codec: $0) }.max { codecRates[$0] < codecRates[$1] }
    let qualities = allowedQualities(ofTitle: title, codec: codec ?? 0, player)
    return view(title: title, codec: codec ?? 0, qualities: qualities)
  }

  /// For each segment duration, the title on demand that fills a player's buffer with the most bytes.
  private func fullestTitles(for player: PlayerModel.PlayerSettings) -> [TitleView] {
    var fullest: [(view: TitleView, kbit: Double)] = []
    for title in 0..<firstLiveTitle {
      let view = largestView(ofTitle: title, for: player)
      let kbit = view.ladder.bitrateKbps(view.ladder.top) * min(view.duration, player.bufferCapacity).seconds
      if let known = fullest.firstIndex(where: { $0.view.segmentDuration == view.segmentDuration }) {
        if kbit > fullest[known].kbit { fullest[known] = (view, kbit) }
      } else {
        fullest.append((view, kbit))
      }
    }
    return fullest.sorted { $0.kbit > $1.kbit }.map(\.view)
  }

  /// The warning for a stated buffer that the player's limit in bytes cuts short in some title.
  package func warningOfShortenedBuffer(of player: PlayerModel.PlayerSettings) -> String? {
    fullestTitles(for: player).first.flatMap(player.warningOfShortenedBuffer)
  }

  /// Why a real player of a scenario would never start some title or channel; `nil` if it starts all.
  ///
  /// - Parameter number: the player's position in the mix.
  package func reasonNeverToStart(player number: Int, of scenario: Scenario) -> String? {
    let (players, live) = (scenario.player.models, scenario.livePlayers)
    let onDemand = ViewerSample.expectedSessions(scenario) > 0 ? fullestTitles(for: players[number]) : []
    var reasons = onDemand.compactMap(players[number].reasonNeverToStart)
    for channel in scenario.live.indices where scenario.live[channel].audience.viewers > 0 {
      let player = live[channel * players.count + number]
      reasons += [player.reasonNeverToStart(in: largestView(ofTitle: firstLiveTitle + channel, for: player))]
        .compactMap(\.self)
    }
    return reasons.first
  }
}

import PlatformCore
import Scenarios
import SimEngine

/// What the crowd of the live channels asks of the platform once everybody is there.
struct LiveLoad {
  /// Empty where nobody watches live.
  private(set) var rows: [ExplanationRow] = []

  init(scenario: Scenario, pattern: SegmentPattern, pilot: PilotTraffic) {
    let viewers = Double(scenario.live.reduce(0) { $0 + $1.audience.viewers })
    guard viewers > 0 else { return }
    let egress = viewers * (pilot.ratePerLiveViewer ?? Self.meanRate(scenario, pattern)) * pilot.wireFactor
    let links = (0..<scenario.cdn.edge.sites).reduce(0) { $0 + Double(scenario.edgeBitsPerSecond(ofSite: $1)) }
    rows = [
      ExplanationRow("live_viewers", "", viewers, "sum of live[].audience.viewers, before drop-outs"),
      ExplanationRow(
        "live_egress", "Gbit/s", egress / 1e9,
        "live viewers x their bit rate with audio and headers",
        caution: "players choose lower bit rates on full links"),
      ExplanationRow("live_edge_use", "", egress / links, "live egress / all edge links"),
    ]
    let renditions = Double(pattern.keptRungs(in: scenario.catalog))
    for channel in scenario.live {
      let (name, delivery) = (channel.name, channel.isLowLatency ? "chunk" : "segment")
      rows += [
        ExplanationRow(
          "live_requests_\(name)", "1/s", Double(channel.audience.viewers) / channel.segment.seconds,
          "channel viewers / segment duration"),
        ExplanationRow(
          "live_objects_\(name)", "1/s", renditions / channel.segment.seconds,
          "renditions / segment duration: compulsory misses"
        ),
        ExplanationRow(
          "live_reserve_\(name)", "s", (channel.latency - channel.delay - channel.piece).seconds,
          "latency - delay - \(delivery): the largest buffer of a player at its target latency"),
      ]
      guard let advertising = channel.advertising else { continue }
      rows.append(
        ExplanationRow(
          "break_objects_\(name)", "1/s", renditions * Double(advertising.films) / channel.segment.seconds,
          "renditions x films / segment duration, in an ad break"))
    }
  }

  /// Mean rate of a viewer's best rendition with its audio, in bit/s.
  static func meanRate(_ scenario: Scenario, _ pattern: SegmentPattern) -> Double {
    let catalog = Catalog.singleTitle(like: scenario.catalog, pattern: pattern)
    let audio = catalog.encode(ofTitle: 0).audioBitsPerSecond
    let shares = RepresentationShares(scenario, catalog: catalog) { $0 + audio <= $1 }
      .shares(ofTitle: 0)
    let rates = catalog.ratesByRepresentation(rungs: catalog.encode(ofTitle: 0).meanRates)
    return zip(shares, rates).reduce(audio) { $0 + $1.0 * $1.1 }
  }
}

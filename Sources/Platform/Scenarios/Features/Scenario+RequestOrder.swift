import BackendModel
import SimEngine

// Where a result depends on which viewer asks first, fast mode errs.

extension Scenario {
  /// Live players request one segment after the other, and fall behind if a fetch takes this share of a segment.
  package static let slowLiveFetchShare = 0.5
  /// The backhaul for each ad below which the ads of a break, at about 5 Mbit/s each, take over a tenth of it; in bit/s.
  private static let narrowBackhaulPerAd: Int64 = 50_000_000

  /// The setting for which exact mode replaces fast mode if it fits the budget of work.
  package var settingThatFastModeMisjudges: String? {
    originOutageOfPremiere.map { "a premiere during failures[\($0)]" }
      ?? brownoutWithUnsharedFetches.map { "the brownout of failures[\($0)]" }
      ?? channelBehindSlowOrigin.map { "a slow first byte for live[\($0)]" }
      ?? channelWithAdsOnNarrowBackhaul.map { "live[\($0)].advertising on a narrow backhaul" }
  }

  /// The first failure that cuts off the origin while the viewers of a premiere are still arriving.
  package var originOutageOfPremiere: Int? {
    failures.indices.first { number in
      let kind = failures[number].kind
      guard kind.failsFetches || kind.hindersSomeFetches else { return false }
      let start = moment(of: kind.span)
      return start < .zero + duration
        && premieres.contains { premiere in
          let release = moment(of: premiere.settings, inTimeZone: premiere.timeZone)
          return premiere.settings.sessions > 0 && release < start + kind.span.duration
            && start < release + premiere.settings.rise + premiere.settings.fall
        }
    }
  }

  /// The first upstream brownout whose load depends on the order of the requests: at a lock, or in a live crowd.
  private var brownoutWithUnsharedFetches: Int? {
    failures.indices.first { number in
      let kind = failures[number].kind
      guard kind.isBrownout, !kind.target.servesViewers, kind.hindersSomeFetches || kind.loss.remaining > 0 else {
        return false
      }
      return hasLiveViewers
        || kind.delay > .zero && (!sharesEveryFetch || cdn.tiers.contains(where: \.cache.hasMinUses))
    }
  }

  /// The first channel whose ads may fill a backhaul for a moment, because a site fetches all of them when a break begins.
  package var channelWithAdsOnNarrowBackhaul: Int? {
    guard let least = (0..<max(1, cdn.edge.listed.count)).compactMap(backhaulBitsPerSecond).min() else { return nil }
    return live.firstIndex { channel in
      guard channel.audience.viewers > 0, let ads = channel.advertising else { return false }
      return least < Int64(ads.films) * Self.narrowBackhaulPerAd
    }
  }

  /// The time to the first byte of a fetch from the origin, in seconds; the root mean square, as long waits do the harm.
  package var originFirstByteS: Double {
    let store = services?.objectStore?.firstByte
    let cv = store?.cv ?? cdn.origin.serviceCV
    return (store?.mean ?? cdn.origin.service).seconds * (1 + cv * cv).squareRoot()
  }

  /// The same at the furthest site, with the round trips.
  package var edgeFirstByteS: Double {
    let backhaul = cdn.edge.listed.compactMap(\.latency).reduce(network.backhaulLatency, max)
    let above = (cdn.regional?.tier.originLatency ?? .zero) + (cdn.shield?.originLatency ?? .zero)
    return originFirstByteS + 2 * (backhaul + above).seconds
  }

  /// The viewers of a channel who share a fetch from the origin; `nil` unless they wait long for its first byte.
  package func crowdBehindSlowOrigin(of channel: LiveChannelSettings) -> Double? {
    guard channel.audience.viewers > 0, edgeFirstByteS > Self.slowLiveFetchShare * channel.segment.seconds else {
      return nil
    }
    let fetches = cdn.shield != nil ? 1 : regionalCount > 0 ? regionalCount : cdn.edge.sites
    return Double(channel.audience.viewers) * scale.viewers / Double(fetches)
  }

  /// The first channel that does.
  package var channelBehindSlowOrigin: Int? { live.firstIndex { crowdBehindSlowOrigin(of: $0) != nil } }
}

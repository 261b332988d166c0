import BackendModel
package import NetModel
package import SimEngine
public import TextFormats

/// Links and latencies.
@usableFromInline package struct NetworkSettings: SettingsGroup, Equatable {
  /// Capacity of the link that all viewers of one edge site share.
  var edgeBitsPerSecond: Int64 = 25_000_000_000
  /// Factor on the link of every site.
  package var edgeLinkFactor = 1.0
  /// The longest wait in the queue in front of a full edge link.
  ///
  /// Routers are built to hold a bandwidth-delay product (Villamizar, Song, High Performance TCP in ANSNET, 1994), here at
  /// the round trip that CoDel assumes of the Internet (RFC 8289).
  package var edgeBuffer = SimDuration.milliseconds(100)
  /// Capacity of the origin's egress, of the whole platform.
  package var originBitsPerSecond: Int64 {
    get { statedOriginBitsPerSecond ?? Self.ampleOriginBitsPerSecond }
    set { statedOriginBitsPerSecond = newValue }
  }
  /// `nil` if the scenario leaves the origin link out; it is then neither billed nor bought.
  package var statedOriginBitsPerSecond: Int64?
  private static let ampleOriginBitsPerSecond: Int64 = 1_000_000_000_000
  /// Capacity of the link over which a site fetches and fills; `nil` if it is unlimited.
  package var backhaulBitsPerSecond: Int64?
  /// Rate that one fetch from the origin reaches at most.
  package var fetchBitsPerSecond: Int64 = 1_000_000_000
  /// One-way latency between an edge site and what stands above it; it is also the lookahead of the simulation.
  package var backhaulLatency = SimDuration.milliseconds(15)
  /// How connections between players and edge start.
  package var tcp = TCPSettings()
  /// Capacity trace that every edge link follows, scaled to the mean `edge_link`; empty: constant.
  package var edgeTrace = ""
  /// Units of that trace, like `ms,kbit/s`; empty for those that the file states or suggests.
  package var edgeTraceUnits = ""
  /// Links that several edge sites share, behind the link of each.
  package var sharedLinks: [SharedLinkSettings] = []
  /// Traffic of others that comes and goes on every edge link.
  package var crossTraffic: CrossTrafficSettings?

  /// 25 Gbit/s a site.
  @usableFromInline package init() {}

  /// The table of `network`.
  @usableFromInline package static var settings: SettingsTable<NetworkSettings> {
    SettingsTable<NetworkSettings>("Links and latencies.")
      .bitRate(
        "edge_link", \.edgeBitsPerSecond, 1_000...1_000_000_000_000_000,
        "Capacity of the link that the viewers of a site share."
      )
      .assumed("links of {}", under: .any)
      .number(
        "edge_link_factor", \.edgeLinkFactor, 0.001...1_000,
        "Factor on the link capacity of every site, for sites that each have their own."
      )
      .duration(
        "edge_buffer", \.edgeBuffer.nanoseconds, 0...4_000_000_000,
        "Maximum queueing delay at a full edge link; it delays connection set-up and first bytes."
      )
      .value(
        "origin_link", \.statedOriginBitsPerSecond,
        .optional(.quantity(.bitRate, 1_000...1_000_000_000_000_000), initial: Self.ampleOriginBitsPerSecond),
        "Origin egress capacity of the whole platform. If omitted, it is 1 Tbit/s, and neither billed nor bought."
      )
      .assumed("a free origin link of 1 Tbit/s", under: .originLink)
      .value(
        "backhaul_link", \.backhaulBitsPerSecond,
        .optional(.quantity(.bitRate, 1_000...1_000_000_000_000_000), initial: 10_000_000_000),
        """
        Capacity of the link that carries the misses and fills of a site. If omitted, it is unlimited. A fill shares \
        it as one fetch, and what it cannot load within its window is missed.
        """
      )
      .bitRate(
        "fetch_rate", \.fetchBitsPerSecond, 1_000...1_000_000_000_000, "Maximum rate of one upstream fetch."
      )
      .duration(
        "backhaul_latency", \.backhaulLatency.nanoseconds, 100_000...10_000_000_000,
        "One-way latency between an edge site and its upstream tier."
      )
      .group("tcp", \.tcp, "TCP between players and edge.")
      .text(
        "edge_trace", \.edgeTrace,
        "Throughput trace (docs/reference/media.md), relative to the scenario file. Every edge link follows it "
          + "from its own offset, scaled to a mean of 'edge_link'."
      )
      .marked(.assumption)
      .text(
        "edge_trace_units", \.edgeTraceUnits,
        "Units of the times and rates in 'edge_trace', like 'ms,kbit/s'; detected by default."
      )
      .marked(.assumption)
      .list(
        "shared_links", \.sharedLinks, 0...1_000, "Links shared by several edge sites, in series with each site's link."
      )
      .marked(.prefix("shared link"))
      .optionalGroup("cross_traffic", \.crossTraffic, "On-off cross traffic on every edge link.")
      .marked(.assumption)
      .check { network, places in
        do throws(QuantityError) { _ = try TraceUnits(network.edgeTraceUnits) } catch {
          return [
            InputDiagnostic(place: places["edge_trace_units"], message: error.message, suggestion: error.suggestion)
          ]
        }
        return network.edgeTrace.isEmpty || network.crossTraffic == nil
          ? []
          : [InputDiagnostic(place: places["cross_traffic"], message: "a link follows 'edge_trace' or this, not both")]
      }
  }
}

/// TCP between players and edge: slow start in a fluid network (docs/models/cdn.md).
package struct TCPSettings: SettingsGroup, Equatable {
  /// Segments that a new connection may send before the first acknowledgement.
  var initialWindow: Int64 = 10
  /// Headers that each full segment has on the wire, in bytes.
  var headerBytes: Int64 = 54
  /// Idle time after which the window falls back to the initial one; zero: never.
  var restartAfterIdle = SimDuration.zero

  /// Ten segments, windows kept while idle.
  package init() {}

  /// The table of `network.tcp`.
  package static var settings: SettingsTable<TCPSettings> {
    SettingsTable<TCPSettings>("TCP between players and edge: slow start in a fluid network.")
      .integer(
        "initial_window", \.initialWindow, 1...1_000,
        "Initial congestion window, in segments of 1448 bytes."
      )
      .integer(
        "header_bytes", \.headerBytes, 0...200,
        "Header bytes per 1448-byte TCP segment; 0 counts only the payload, as access logs do."
      )
      .duration(
        "restart_after_idle", \.restartAfterIdle.nanoseconds, 0...3_600_000_000_000,
        "Idle time after which a connection restarts slow start; 0s: never.")
  }

  /// The stack that these settings describe.
  package var profile: TCPProfile {
    var profile = TCPProfile()
    profile.initialWindowSegments = initialWindow
    profile.wireSegmentBytes = profile.segmentBytes + headerBytes
    profile.restartAfterIdle = restartAfterIdle > .zero ? restartAfterIdle : nil
    return profile
  }
}

/// Traffic of others on an edge link: on and off for exponential times.
package struct CrossTrafficSettings: SettingsGroup, Equatable {
  /// Share of the link that it takes while it is on.
  package var share = 0.2
  /// Mean time for which it is on.
  package var meanOn = SimDuration.milliseconds(30_000)
  /// Mean time for which it is off.
  package var meanOff = SimDuration.milliseconds(60_000)

  /// A fifth of the link, a third of the time.
  package init() {}

  /// The table of `network.cross_traffic`.
  package static var settings: SettingsTable<CrossTrafficSettings> {
    SettingsTable<CrossTrafficSettings>("Cross traffic on an edge link, with exponential on and off times.")
      .fraction("share", \.share, 0...1, "Share of the link that it takes while it is on.")
      .duration("mean_on", \.meanOn.nanoseconds, 1_000_000...86_400_000_000_000, "Mean on time.")
      .duration("mean_off", \.meanOff.nanoseconds, 1_000_000...86_400_000_000_000, "Mean off time.")
  }
}

extension Scenario {
  /// The highest rate of one fetch from the origin, which an object store behind it may limit.
  package var originFetchRate: BitRate {
    let store = services?.objectStore?.transferBitsPerSecond ?? .max
    return BitRate(bitsPerSecond: Double(min(network.fetchBitsPerSecond, store)))
  }

  /// The rate that one connection of each access class reaches at most.
  package func accessCaps(pathRoundTrip: SimDuration) -> [BitRate] {
    viewers.accessClasses.map { access in
      AccessClass(
        name: "", share: access.share, cap: BitRate(bitsPerSecond: Double(access.bitsPerSecond)),
        roundTrip: access.roundTrip, lossRate: access.loss
      ).connectionCap(pathRoundTrip: pathRoundTrip)
    }
  }
}

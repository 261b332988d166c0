package import SimEngine
package import TextFormats

/// How an edge treats several requests for one live segment that it does not have yet.
package enum LiveCoalescing: String, CaseIterable, Sendable {
  /// Who comes second gets what has come for the first, and the rest as it comes (Varnish).
  case streamed
  /// Who comes second waits until the answer to the first is complete (nginx with proxy_cache_lock).
  case locked
  /// Everybody who comes before an answer is complete is a request to the tier above (nginx).
  case none
}

/// What edge sites do with live segments and playlists; a property a key of the file.
package struct LiveEdgeSettings: SettingsGroup, Equatable {
  /// What becomes of requests for a segment that is on its way.
  package var coalescing = LiveCoalescing.streamed
  /// For how long a playlist is kept before it is asked for again.
  package var playlistLife = SimDuration.zero
  /// For how long the answer is kept that a segment does not exist.
  package var notFoundLife = SimDuration.zero

  /// Varnish as it comes.
  package init() {}

  /// The table of `cdn.edge.live`.
  package static var settings: SettingsTable<LiveEdgeSettings> {
    SettingsTable<LiveEdgeSettings>("Handling of live segments and playlists at the edge.")
      .choice(
        "coalescing", \.coalescing,
        """
        Request coalescing for a segment in flight: streamed (later requests share it, as in Varnish), locked (they \
        wait until it is complete, as with nginx's proxy_cache_lock), none (each goes to the origin). With locked, a \
        request polls every 0.5 s, and misses after lock_timeout.
        """
      )
      .duration(
        "playlist_ttl", \.playlistLife.nanoseconds, 0...3_600_000_000_000,
        """
        TTL of playlists; players may get a stale one. At 0, coalescing locked and none send every request upstream. \
        Such requests are billed, but do not load the origin. Playlists do not count in hit ratios.
        """
      )
      .duration(
        "not_found_ttl", \.notFoundLife.nanoseconds, 0...3_600_000_000_000,
        "TTL of 404 responses for segments that do not exist yet (negative caching)."
      )
  }
}

extension EdgeSettings {
  /// Whether every playlist request goes upstream, because nginx shares only the responses that it may cache.
  package var passesPlaylists: Bool { live.playlistLife == .zero && (live.coalescing != .streamed || !cache.coalesces) }
}

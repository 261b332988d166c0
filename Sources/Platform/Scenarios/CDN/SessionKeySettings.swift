package import TextFormats

/// The sessions whose query gives them cache keys of their own (`cdn.edge.session_keys`).
package struct SessionKeySettings: SettingsGroup, Equatable {
  package var cmcd = 0.0
  package var token = 0.0
  package var contentParameters: [String] = []

  package static let tokenPath = "cdn.edge.session_keys.token"
  package static let cmcdPath = "cdn.edge.session_keys.cmcd"

  package init() {}

  package var share: Double { cmcd + token }

  package static var settings: SettingsTable<SessionKeySettings> {
    SettingsTable<SessionKeySettings>(
      """
      Sessions with cache keys of their own, which never hit but take disk space. They miss even on placed files, \
      and share no fetch.
      """
    )
    .fraction("cmcd", \.cmcd, "Share of the on-demand sessions whose key has CMCD, and no token.")
    .marked(.called("share of keys with CMCD"))
    .fraction("token", \.token, "Share of the on-demand sessions whose key has a token.")
    .marked(.called("share of keys with tokens"))
    .texts(
      "content_parameters", \.contentParameters, 0...64,
      "Query parameters that select content. The proxy_cache_key that is written without tokens keeps them."
    )
    .check { keys, places in
      keys.share > 1 + 1e-9 ? [places.finding("token", "and 'cmcd' add up to more than 1")] : []
    }
  }
}

import PlayerModel
package import TextFormats

/// One player among those of the viewers.
package struct PlayerShare: SettingsGroup, Equatable {
  /// The product or rule.
  package var player = ""
  /// Its weight among the players of a device class.
  package var share = 1.0
  /// The device classes that it runs on; all of them if empty.
  package var devices: [String] = []

  /// A player on every device.
  package init() {}

  /// The table of an element of `player.mix`.
  package static var settings: SettingsTable<PlayerShare> {
    SettingsTable<PlayerShare>("One player of the mix.")
      .text(
        "player", \.player,
        "A preset or ABR algorithm, as in player.abr: dash.js@5.1, hls.js@1.6, shaka@5.2, media3:buffer=30s."
      )
      .number("share", \.share, 0...1_000_000, "Its weight on its devices; the weights need not add up to 1.")
      .texts("devices", \.devices, 0...32, "Names of the viewers.devices that it runs on; if omitted, all of them.")
      .required("player", "share")
      .check { share, places in
        do {
          _ = try AbrSpecification(parsing: share.player, at: places["player"])
          return []
        } catch let error as InputError {
          return error.diagnostics
        } catch {
          return [places.finding("player", "\(error)")]
        }
      }
  }
}

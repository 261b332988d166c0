package import PlayerModel

extension Catalog {
  /// How many of the lowest renditions of a title a player's `max_rate` allows.
  package func allowedQualities(ofTitle title: Int, codec: Int, _ player: PlayerSettings) -> Int {
    player.allowedQualities(of: view(title: title, codec: codec, qualities: renditionCount(ofTitle: title)).ladder)
  }

  /// The same for each of some players and each codec.
  func allowedQualities(ofTitle title: Int, for players: [PlayerSettings]) -> [Int] {
    players.flatMap { player in codecRates.indices.map { allowedQualities(ofTitle: title, codec: $0, player) } }
  }

  /// Whether a player's `max_rate` excludes any rendition of any title.
  package func hasRenditions(excludedBy player: PlayerSettings) -> Bool {
    titles.indices.contains { title in
      codecRates.indices.contains {
        allowedQualities(ofTitle: title, codec: $0, player) < renditionCount(ofTitle: title)
      }
    }
  }
}

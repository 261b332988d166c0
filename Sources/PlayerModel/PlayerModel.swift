// PlayerModel: adaptive players. AdaptivePlayers has the sessions, and this module sets them up and reports on them.
//
//   Input/     titles, networks, media and learned models from what the user names
//   Products/  the parameters of presets as text, and under the names that real players have for them
//   Play/      the options and tables of `simrun play` and `simrun pipeline`
//   Against/   a preset beside the log of a real player
//   QoE/       the reader and the report of `simrun qoe`

@_exported public import AdaptivePlayers

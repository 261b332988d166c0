// AdaptivePlayers: the code of PlayerModel that runs for every download or frame, and is therefore optimised.
//
//   Ladder/      the qualities of a title and the sizes of its segments
//   Estimators/  what a player believes about its network
//   Rules/       which quality next, and when to give up a download (`AdaptationRule`)
//   Live/        the clock of a live stream, and how a player keeps its place in it
//   Playback/    buffer and stalls, what was watched, and `SegmentPlayer`, which puts a session into one value
//   Products/    the constants of real players
//   Play/        one session over a recorded network from Input/; Sabre/ and Pensieve/ follow those simulators
//   Pipeline/    decoding and rendering, frame by frame
//   QoE/         the scores of a session
//
// A session is a plain value of at most 288 bytes: nothing here allocates, locks or calls back while a simulation runs.

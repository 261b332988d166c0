// MediaFormats: real media, without a clock.
//
//   Manifests/  DASH, HLS and Smooth Streaming into one Presentation with exact times
//   Ladder/     MediaLadder: segment sizes and durations, measured or estimated, which the players of the simulator consume
//   Checks/     tables, and the cross-check of manifests with media
//
// docs/reference/media.md says what is supported and why it is built this way.

@_exported public import MediaContainers

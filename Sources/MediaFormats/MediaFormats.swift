// MediaFormats: real media, without a clock.
//
//   Files/      opens a file, detects its container, and describes it as JSON
//   Movie/      the header of a movie: its boxes, tracks and codecs
//   Writing/    boxes, initialisation segments and fragments
//   Manifests/  DASH, HLS and Smooth Streaming into one Presentation with exact times
//   Ladder/     MediaLadder: segment sizes and durations, measured or estimated, which the players of the simulator consume
//   Checks/     tables, and the cross-check of manifests with media
//
// docs/reference/media.md says what is supported. XML goes through libexpat, because FoundationXML traps on names that
// are not UTF-8. scripts/check/fuzz-media.sh fuzzes the parsers with libFuzzer.

@_exported public import MediaContainers

// PlatformRunners: decides which runs of PlatformCore answer a question, and makes them. Begin with World.swift.
//
//   Month/      the extra runs for the bill: events, and the hours that need players
//   Headroom/   the trials of growth and failures
//   Estimates/  the work that a run takes, and the hit ratio without a run

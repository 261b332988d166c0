// PlatformCore: the streaming platform, assembled from the models. Library users import it through Platform.
// Begin with World.swift. The folders follow the data:
//
//   Catalog/   titles, their encodes and their popularity
//   Demand/    sessions, generated or recorded
//   Routing/   the topology, and where each session is served
//   Players/   edge sites with their played viewers, on demand and live
//   Visits/    viewers who are counted, but not played
//   Caches/    the tiers, placement and the origin
//   BackEnd/   services, the session cluster and ingest
//   Modes/     what drives all of these: Exact/, Fast/ and Replay/
//   Records/   what a run leaves behind: counters, traffic accounts and estimates

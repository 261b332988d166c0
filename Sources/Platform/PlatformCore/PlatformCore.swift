// PlatformCore: the streaming platform, assembled from the models. PlatformRunners runs it, and library users import
// both through Platform. Begin with Partitions/Assembly.swift. The four folders are its layers, and each may use only
// those listed before it:
//
//   Workload/     what is asked for: the catalog, the sessions, the topology and the steering rules
//   Traffic/      what that does to the caches and links, without players or events
//   Partitions/   the event-driven parts: players, tiers and the back end, in exact and fast mode
//   Results/      the record of a run, the accounts of its month, and the estimates that loop over the catalog

// CDNCaches: the code of CDNModel that runs for every request, object or file, and is therefore optimised.
//
//   Replay/      what a policy implements, and the replay of a trace: begin with EvictionPolicy.swift
//   Policies/    one eviction policy a file; Admission/, Formula/, Plugins/ and Video/ extend them
//   Registry/    the table of policies, with their parameters; it makes a copy of the loops for each policy
//   Edge/        the servers of a site, with Site/, Tiers/ and Keys/: what a platform owns
//   Placement/   forecasts of popularity, and the fills that follow from them
//   Trace/       request traces and their formats; Workload/ generates them
//   Analysis/    stack distances, samples and bounds
//   Cost/        contracts, and the rate that they bill
//
// Hot-title placement is not an eviction policy, so it is not in Policies/. Edge/PlacedTitles.swift has its rule, and
// Placement/PaybackPlan.swift chooses the copies that pay. PlatformCore's Caches/Placement/DailyPlacement.swift runs them each
// night. The files named Hot* belong to another feature, which routes hot titles to the CDN and the rest elsewhere.

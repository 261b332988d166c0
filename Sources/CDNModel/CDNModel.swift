// CDNModel: caches, their policies and the placement of titles.
//
//   Replay/      what a policy implements, and the replay of a trace: begin with EvictionPolicy.swift
//   Policies/    one eviction policy a file; Admission/, Formula/, Plugins/ and Video/ extend them
//   Registry/    policies by name, with their parameters
//   Edge/        the servers of a site, with Site/, Tiers/ and Keys/: what a platform owns
//   Placement/   forecasts of popularity, and the fills that follow from them
//   Trace/       request traces and their formats; Workload/ generates them
//   Analysis/    miss ratio curves and bounds
//   Study/       what `simrun cache` runs
//   Cost/        prices and contracts
//
// Hot-title placement is not an eviction policy, so it is not in Policies/. Edge/PlacedTitles.swift has its rule, and
// Placement/PaybackPlan.swift chooses the copies that pay. PlatformCore's Caches/Placement/DailyPlacement.swift runs them each
// night. The files named Hot* belong to another feature, which routes hot titles to the CDN and the rest elsewhere.

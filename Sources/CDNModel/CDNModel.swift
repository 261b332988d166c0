// CDNModel: caches, their policies and the placement of titles.
//
//   Replay/      what a policy implements, and the replay of a trace: begin with EvictionPolicy.swift
//   Policies/    one eviction policy a file; Admission/, Formula/, Plugins/ and Video/ extend them
//   Registry/    policies by name, with their parameters
//   Edge/        the servers of a site, with Site/, Tiers/ and Keys/: what a platform owns
//   Placement/   forecasts of popularity, and the fills that follow from them
//   Trace/       request traces and their formats; Workload/ generates them
//   Analysis/    miss ratio curves, bounds and approximations
//   Study/       what `simrun cache` runs
//   Cost/        prices and contracts

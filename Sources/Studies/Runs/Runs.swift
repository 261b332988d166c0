// Runs: schedules the runs of a study, stores them, and sums up what they found.
//
//   Scheduling/  requests for runs, their groups, threads and memory
//   Store/       checkpoints, and the reuse of finished runs
//   Results/     summaries over the runs, incidents and warnings
//   Tables/      the columns of the studies' tables

@_exported public import RunResults

// SelfChecks: simrun checks itself.
//
//   Verify/      `simrun verify`: two runs of a scenario give the same events
//   Swarm/       `simrun swarm`: random scenarios keep their invariants
//   Platforms/   the random platforms of the next two
//   Agreement/   `simrun swarm --agree`: each shortcut agrees with its reference
//   Laws/        `simrun swarm --laws`: bills, purchases and winners are consistent

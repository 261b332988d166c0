extension MonthAccounts {
  /// The byte hit ratio of the own sites; NaN if they send nothing.
  package var byteHitRatio: Double {
    let topology = events.topology
    let payload = traffic(.sent, of: Array(topology.sites)).gigabytes / topology.wireFactor
    return payload > 0 ? max(0, 1 - traffic(.fetched, of: Array(topology.sites)).gigabytes / payload) : .nan
  }
}

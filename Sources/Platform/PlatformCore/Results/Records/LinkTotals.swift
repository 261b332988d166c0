/// Totals of something that stands behind one link.
package protocol LinkTotals {
  /// Bytes that the link has carried.
  var carriedBytes: Int64 { get }
  /// Bytes that it could have carried, with its capacity as it was from moment to moment.
  var possibleBytes: Double { get }
}

extension LinkTotals {
  /// What the link carried of what it could have; 0 while it could carry nothing.
  package var linkUse: Double { possibleBytes > 0 ? Double(carriedBytes) / possibleBytes : 0 }
}

extension SiteCounters: LinkTotals {}
extension EgressObservation: LinkTotals {}

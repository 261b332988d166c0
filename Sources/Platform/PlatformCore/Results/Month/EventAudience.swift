package import Scenarios

/// The traffic of the viewers of one live event alone, at its first occurrence.
package struct EventAudience: Sendable {
  let first: Occurrence
  let accounts: TrafficAccounts

  package init(first: Occurrence, accounts: TrafficAccounts) {
    self.first = first
    self.accounts = accounts
  }
}

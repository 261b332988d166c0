import Testing

@testable import CDNCaches
@testable import CDNModel

/// Bills of providers against bills that were worked out by hand.
@Suite("Contracts of providers")
struct ContractTests {
  @Test("a month of 8640 samples is billed by the 433rd highest: 36 hours are free")
  func percentile() {
    let contract = DeliveryContract()
    // A day with three hours of 40 samples, from 1 to 36 Mbit/s, 30 times: every rate comes 30 times, 14 of them are free.
    let evening = (1...36).map { Double($0) }
    #expect(contract.billedRate(of: evening.map { ($0, 30) }) == 22)
    // On one day of the month alone, an evening of three hours costs nothing.
    #expect(contract.billedRate(of: evening.map { ($0, 1) }) == 0)
    // Slow and by hand: all samples of the month, sorted.
    let month =
      ([Double](repeating: 0, count: 8_640 - 36 * 30) + evening.flatMap { [Double](repeating: $0, count: 30) })
      .sorted(by: >)
    #expect(contract.billedRate(of: evening.map { ($0, 30) }) == month[432])
  }
}

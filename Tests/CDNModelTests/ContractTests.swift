import Testing

@testable import CDNModel

/// Bills of providers against bills that were worked out by hand.
@Suite("Contracts of providers")
struct ContractTests {
  /// 0.085 $ up to 10 TB, 0.08 up to 50 TB, 0.06 beyond.
  private static let steps: [DeliveryContract.Step] = [
    .init(aboveGB: 0, perGB: 0.085), .init(aboveGB: 10_000, perGB: 0.08), .init(aboveGB: 50_000, perGB: 0.06),
  ]

  private static let bills: [(Double, Double)] = [
    (0, 0), (5_000, 425), (10_000, 850), (30_000, 2_450), (60_000, 4_650),
  ]

  @Test("each GB has the price of its step", arguments: bills)
  func steps(gigabytes: Double, dollars: Double) {
    var contract = DeliveryContract()
    contract.steps = Self.steps
    #expect(abs(contract.volumePrice(gigabytes: gigabytes) - dollars) < 1e-6)
  }

  @Test("what was committed is paid for, used or not; what goes beyond is paid for as well")
  func commitment() {
    var contract = DeliveryContract()
    contract.steps = Self.steps
    contract.committedGB = 20_000
    #expect(abs(contract.volumePrice(gigabytes: 1) - 1_650) < 1e-6)
    #expect(abs(contract.volumePrice(gigabytes: 30_000) - 2_450) < 1e-6)
  }

  @Test("a month of 8640 samples is billed by the 433rd highest: 36 hours are free")
  func percentile() {
    let contract = DeliveryContract()
    // A day with three hours of 40 samples, from 1 to 36 Mbit/s, 30 times: every rate comes 30 times, 14 of them are free.
    let evening = (1...36).map { Double($0) }
    #expect(contract.billedRate(samples: evening, days: 30) == 22)
    // On one day of the month alone, an evening of three hours costs nothing.
    #expect(contract.billedRate(samples: evening, days: 1) == 0)
    // Slow and by hand: all samples of the month, sorted.
    let month =
      ([Double](repeating: 0, count: 8_640 - 36 * 30) + evening.flatMap { [Double](repeating: $0, count: 30) })
      .sorted(by: >)
    #expect(contract.billedRate(samples: evening, days: 30) == month[432])
  }

  @Test("a week of equal days is billed as one of them is", arguments: [1, 7, 30])
  func week(days: Int) {
    var contract = DeliveryContract()
    contract.steps = Self.steps
    contract.perMbps = 0.5
    let day = (0..<288).map { Double($0 % 100) }
    let week = (0..<7).flatMap { _ in day }
    let (one, seven) = (
      contract.monthlyBill(gigabytes: 1_000, samples: day, days: days),
      contract.monthlyBill(gigabytes: 7_000, samples: week, days: days)
    )
    #expect(one > 0 && abs(seven / one - 1) < 0.02, "\(one) \(seven)")
  }

  @Test("a month's bill is its volume and its rate")
  func month() {
    var contract = DeliveryContract()
    contract.steps = [.init(aboveGB: 0, perGB: 0.01)]
    contract.perMbps = 0.5
    contract.committedMbps = 100
    // 30 days of 200 GB cost 60 $; two samples a day are free, so the committed rate is paid: 50 $.
    #expect(abs(contract.monthlyBill(gigabytes: 200, samples: [900, 900], days: 30) - 110) < 1e-9)
    // Twenty samples a day are not.
    let busy = [Double](repeating: 900, count: 20)
    #expect(abs(contract.monthlyBill(gigabytes: 200, samples: busy, days: 30) - (60 + 450)) < 1e-9)
  }
}

import Testing

@testable import RunResults
@testable import Runs

@Suite("Memory that runs share")
struct MemoryBudgetTests {
  @Test("one run may take it all, several leave a quarter, and what is given back is there again")
  func sharing() {
    let budget = MemoryBudget(gigabytes: 16)
    #expect(budget.lending(15) { _ in !budget.take(1) })
    #expect((0..<4).map { _ in budget.take(4) } == [true, true, true, false])
  }

  @Test("a run that restarts holds the memory of the restart, and returns it")
  func restart() {
    let budget = MemoryBudget(gigabytes: 16)
    budget.lending(1) { reservation in
      reservation.change(to: 11)
      #expect(!budget.take(2))
    }
    #expect((0..<4).map { _ in budget.take(4) } == [true, true, true, false])
  }
}

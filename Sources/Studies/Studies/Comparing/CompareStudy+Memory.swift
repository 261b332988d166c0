import Findings
import Reporting
import Scenarios
import TextFormats

extension CompareStudy {
  /// GB that the results of all runs take; they are held until they are written.
  private var resultGigabytes: Double {
    configurations.reduce(0) { $0 + ResultMemory.gigabytes(of: $1.file.scenario) } * Double(replications)
  }

  /// The memory that is left for simulating.
  var memoryBudget: MemoryBudget { MemoryBudget(gigabytes: MemoryBudget.machine.gigabytes - resultGigabytes) }

  /// Refuses a comparison whose largest run does not fit beside the results.
  ///
  /// - Parameter needs: GB that a run of each configuration takes.
  func checkMemory(needs: [Double], of machine: MemoryBudget = .machine) throws {
    let files = configurations.map(\.file)
    let results = resultGigabytes
    let largest = needs.max() ?? 0
    guard results + largest > machine.gigabytes else { return }
    func rounded(_ value: Double) -> String { DisplayNumber.significant(value, digits: 2) }
    throw InputError(
      InputPlace(source: files[baseline].path),
      "\(files.count * replications) runs need about \(rounded(results + largest)) GB of memory, \(rounded(results)) of it "
        + "for their results, and this machine has \(rounded(machine.gigabytes)) for this process",
      suggestion: "compare fewer configurations or replications, lower scale.fraction, or lengthen output.interval")
  }
}

import Findings
import Reporting
import Scenarios
import TextFormats

extension CompareStudy {
  /// The memory that is left for simulating, beside the results of all runs, which are held until they are written.
  ///
  /// - Throws: `InputError` if the largest run does not fit into it.
  func memoryBudget(of machine: MemoryBudget = .machine) throws -> MemoryBudget {
    let files = withSharedViewers.map(\.file)
    let results = files.reduce(0) { $0 + ResultMemory.gigabytes(of: $1.scenario) } * Double(replications)
    let largest =
      try usesShadows && !files[baseline].scenario.runsCachesOnly
      ? ShadowComparison.memory(of: files, baseline: baseline) : files.map { try $0.memory() }.max() ?? 0
    guard results + largest > machine.gigabytes else { return MemoryBudget(gigabytes: machine.gigabytes - results) }
    func rounded(_ value: Double) -> String { DisplayNumber.significant(value, digits: 2) }
    throw InputError(
      InputPlace(source: files[baseline].path),
      "\(files.count * replications) runs need about \(rounded(results + largest)) GB of memory, \(rounded(results)) of it "
        + "for their results, and this machine has \(rounded(machine.gigabytes)) for this process",
      suggestion: "compare fewer configurations or replications, lower scale.fraction, or lengthen output.interval")
  }
}

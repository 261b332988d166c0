// Findings: makes metrics, tables and a bill of the record of a run. Begin with Results/PlatformResults.swift.
//
//   Metrics/      the declaration of every metric
//   Results/      the tables, the effects of failures and the incidents
//   Costs/        the bill
//   Capacity/     limits, and the hardware that the load needs
//   Explanation/  estimates without a run
//   Tables/       the columns of the CSV files

@_exported public import ResultRows

// Reporting: writes what studies find, as tables, result folders, a database and line charts.
// It re-exports ReportData, which has the loops over rows and points.

@_exported public import ReportData

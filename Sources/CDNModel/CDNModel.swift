// CDNModel: caches, their policies and the placement of titles. CDNCaches has the loops, and this module sets them up.
//
//   Registry/    policies and admission rules by name
//   Formula/     the parser of scoring formulas
//   Placement/   forecasters by name
//   Trace/       opens traces, and finds their format and columns
//   Study/       what `simrun cache` runs, and miss ratio curves
//   Cost/        prices and volumes

@_exported public import CDNCaches

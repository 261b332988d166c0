// ReportData: the code of Reporting that runs for every row or point, and is therefore optimised.
//
//   Tables/    rows on their way out, and rows found by the names of their columns
//   Files/     atomic files, and the metrics of a results folder
//   Database/  the connection to SQLite and its statements
//   Charts/    series, their places in pixels, and SVG
//   Run/       the signal handler, which must not allocate, as unoptimised code may

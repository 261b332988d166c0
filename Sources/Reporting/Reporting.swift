// Reporting: the module to import. It adds charts and pages to ReportingCore.
// These have no hot loops, so the Makefile compiles them unoptimised.
@_exported public import ReportingCore

// QuantEval: the module to import. It adds the studies, which only direct the computation, to QuantCore.
// These have no hot loops, so the Makefile compiles them unoptimised.
@_exported public import QuantCore

// ClusterModel: the module to import. It adds the scripts of `simrun cluster` to ClusterCore.
// These have no hot loops, so the Makefile compiles them unoptimised.
@_exported public import ClusterCore

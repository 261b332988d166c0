// TextFormats: what is done once for a file, a key or a message. It re-exports TextCoding, which has the loops.
//
//   Settings/    the codecs of values, suggestions for unknown keys, the JSON Schema and the documentation
//   JSON/        paths into a JSON text, and overrides
//   CSV/         the check of a header against the columns that are wanted
//   Input/       format versions and the sizes of inputs
//   Quantities/  the quantities of settings and options, and what is wrong with them
//   Throughput/  the search for the format of a trace

@_exported public import TextCoding

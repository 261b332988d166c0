// TextCoding: the code of TextFormats that runs for every byte, cell or row, and is therefore optimised.
//
//   Input/       files and compressed streams as bytes and lines
//   CSV/         the layout of a table, its rows, numbers and dates
//   JSON/        the parser and the writer
//   Quantities/  numbers with units
//   Settings/    the table of a group's keys, which decodes and encodes every item of a list
//   Tables/      tables in memory, and as text
//   Throughput/  the rows of recorded throughput traces

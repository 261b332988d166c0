// Reads what analytics tools export: sessions, daily plays, and concurrent viewers.
//
// This module has what runs once for a file, a column or a channel: the choice of columns and units, the order of the
// cleaning, and the messages. It is not optimised. The loops over rows are in ViewingRows.

@_exported public import ViewingRows

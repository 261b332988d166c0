// Parses, stores and cleans the rows of viewing exports, and turns them into sessions and curves of viewers.
//
// This module has what runs for every row or cell, and the types that this needs. ViewingExports re-exports it, and
// extends these types with what runs once for a file, such as choosing its columns.

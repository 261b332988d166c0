// Turns the lines of access logs into requests, objects, titles and sessions.
//
// This module has what runs for every line, request or object, and the types that this needs. AccessLogs re-exports it,
// and extends these types with what runs once for a file, such as opening it and finding its format.

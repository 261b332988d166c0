import CSQLite
package import TextFormats

/// An open SQLite file, which is closed when the last statement on it is gone.
package final class DatabaseFile {
  package let path: String
  package let connection: OpaquePointer

  /// Opens a file, or makes it.
  package init(_ path: String) throws(FileError) {
    self.path = path
    var opened: OpaquePointer?
    let code = sqlite3_open_v2(path, &opened, SQLITE_OPEN_READWRITE | SQLITE_OPEN_CREATE, nil)
    guard let opened else { throw FileError(.write, path: path, reason: "out of memory") }
    connection = opened
    guard code == SQLITE_OK else { throw failure() }
  }

  deinit { sqlite3_close_v2(connection) }

  /// The last error of the connection.
  package func failure() -> FileError {
    FileError(.write, path: path, reason: String(cString: sqlite3_errmsg(connection)))
  }
}

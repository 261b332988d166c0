import Glibc

/// The stored sizes of files that are read one after another, so that progress covers all of them.
package struct InputSizes: Sendable {
  private let sizes: [Int64]
  private let starts: [Int64]
  /// 0 if a size is unknown, as for a pipe.
  package let total: Int64

  package init(paths: [String]) {
    let known = paths.compactMap { path -> Int64? in
      var status = stat()
      let result = path == "-" ? fstat(STDIN_FILENO, &status) : stat(path, &status)
      return result == 0 && status.st_mode & S_IFMT == S_IFREG ? Int64(status.st_size) : nil
    }
    sizes = known.count == paths.count ? known : paths.map { _ in 0 }
    starts = sizes.reduce(into: [0]) { $0.append($0[$0.count - 1] + $1) }
    total = starts[sizes.count]
  }

  /// Returns the bytes of all earlier files plus those read of this one.
  package func position(inFile index: Int, read: Int64) -> Int64 { starts[index] + min(read, sizes[index]) }

  /// Returns the position as a share of the total, or 0 if the total is unknown.
  package func share(inFile index: Int, read: Int64) -> Double {
    Double(position(inFile: index, read: read)) / Double(max(total, 1))
  }
}

internal import CLzma
import Glibc
import Synchronization

/// An input file as it was when it was opened.
package final class OpenedFile: Sendable {
  package let path: String
  /// Whether only its headers are read, so that the checksum need not cover gigabytes of video.
  package let isMedia: Bool
  /// `nil` for a pipe or the standard input.
  private let stamp: FileStamp?
  private let streamed = Mutex<(bytes: Int, crc: UInt64)>((0, 0))

  private static let chunkBytes = 1 << 16
  /// The checksums of whole files and of media files, so that each is computed once.
  private static let known = Mutex<[Bool: [FileStamp: String]]>([:])

  init(path: String, stamp: FileStamp?, isMedia: Bool) {
    self.path = path
    self.stamp = stamp
    self.isMedia = isMedia
  }

  /// The regular file that is at a path now; `nil` if there is none.
  package convenience init?(at path: String, isMedia: Bool = false) {
    guard path != "-", let stamp = FileStamp(path: path) else { return nil }
    self.init(path: path, stamp: stamp, isMedia: isMedia)
  }

  /// Adds the next bytes of a pipe.
  func add(_ bytes: UnsafeRawBufferPointer) {
    streamed.withLock { state in
      state.bytes += bytes.count
      state.crc = lzma_crc64(bytes.bindMemory(to: UInt8.self).baseAddress, bytes.count, state.crc)
    }
  }

  /// The size and the CRC-64 of the content; of a media file, that of its first and last 64 KiB.
  ///
  /// A file that has changed since it was opened gets a value that no content has.
  package var checksum: String {
    guard let stamp else { return streamed.withLock { Self.text(bytes: $0.bytes, crc: $0.crc) } }
    return Self.known.withLock { known in
      let checksum = known[isMedia]?[stamp] ?? read(stamp) ?? "changed after \(stamp.modified)"
      known[isMedia, default: [:]][stamp] = checksum
      return checksum
    }
  }

  private func read(_ stamp: FileStamp) -> String? {
    let descriptor = open(path, O_RDONLY | O_CLOEXEC | O_NONBLOCK)
    guard descriptor >= 0 else { return nil }
    defer { close(descriptor) }
    var buffer = [UInt8](repeating: 0, count: Self.chunkBytes)
    var crc: UInt64 = 0
    var offset = 0
    while offset < stamp.bytes {
      let count = pread(descriptor, &buffer, buffer.count, off_t(offset))
      if count < 0, errno == EINTR { continue }
      guard count > 0 else { return nil }
      crc = lzma_crc64(buffer, count, crc)
      offset = max(offset + count, isMedia ? stamp.bytes - Self.chunkBytes : 0)
    }
    return FileStamp(descriptor: descriptor) == stamp ? Self.text(bytes: stamp.bytes, crc: crc) : nil
  }

  private static func text(bytes: Int, crc: UInt64) -> String { "\(bytes):\(String(crc, radix: 16))" }
}

/// Identifies one version of a regular file.
struct FileStamp: Hashable {
  struct Identity: Hashable {
    let device: UInt64
    let inode: UInt64
  }

  let identity: Identity
  let bytes: Int
  /// Nanoseconds since 1970.
  let modified: Int

  init?(descriptor: Int32) { self.init { fstat(descriptor, &$0) } }

  init?(path: String) { self.init { stat(path, &$0) } }

  private init?(_ query: (inout stat) -> Int32) {
    var status = stat()
    guard query(&status) == 0, status.st_mode & S_IFMT == S_IFREG else { return nil }
    identity = Identity(device: UInt64(status.st_dev), inode: UInt64(status.st_ino))
    bytes = Int(status.st_size)
    modified = status.st_mtim.tv_sec &* 1_000_000_000 &+ status.st_mtim.tv_nsec
  }
}

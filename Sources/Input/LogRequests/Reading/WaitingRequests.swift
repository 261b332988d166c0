/// Requests whose objects have no number yet.
///
/// The objects of a large log do not fit into the processor's caches, so that looking one up waits for memory. The look-ups
/// of some dozen lines are begun together, and wait together.
struct WaitingRequests: ~Copyable {
  struct Entry: BitwiseCopyable {
    var request: LoggedRequest
    /// Path and query of the cache key.
    var name: UnsafeRawBufferPointer
    var host: Int32
    /// Size of the whole response, and of the whole file, as the log says; -1 where it does not.
    var wholeBytes: Int64
    var fileBytes: Int64
    var hash: UInt64 = 0
  }

  private static let capacity = 48
  private let entries = UnsafeMutablePointer<Entry>.allocate(capacity: WaitingRequests.capacity)
  private var names = LineScratch()
  private(set) var count = 0
  var isFull: Bool { count == Self.capacity }

  deinit { entries.deallocate() }

  /// Adds the request that an interpreter read last.
  @inline(__always)
  mutating func add(_ request: LoggedRequest, from interpreter: borrowing LineInterpreter, keys: inout CacheKeys) {
    if count == 0 { names.reset(capacity: Self.capacity * (LineInterpreter.addressBytes + 1)) }
    let address = interpreter.address
    (entries + count).initialize(
      to: Entry(
        request: request, name: names.add { keys.write(address, into: $0) }, host: keys.number(ofHost: address.host),
        wholeBytes: interpreter.wholeBytes, fileBytes: interpreter.fileBytes))
    entries[count].request.variant = keys.variant
    count += 1
  }

  mutating func removeAll() { count = 0 }

  /// One of them, until `removeAll`.
  func at(_ index: Int) -> UnsafeMutablePointer<Entry> { entries + index }
}

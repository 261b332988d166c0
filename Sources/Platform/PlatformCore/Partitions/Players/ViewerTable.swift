import Glibc
import SimEngine

/// Names a viewer in events: the slot may be reused, the generation tells whether it has been.
///
/// Taken slots have odd generations.
struct ViewerRef: BitwiseCopyable, Equatable {
  var slot: UInt32
  var generation: UInt32

  /// The name in one word, as it travels through the cluster and back.
  var token: UInt64 { UInt64(slot) << 32 | UInt64(generation) }

  init(slot: UInt32, generation: UInt32) {
    self.slot = slot
    self.generation = generation
  }

  init(token: UInt64) {
    self.init(slot: UInt32(truncatingIfNeeded: token >> 32), generation: UInt32(truncatingIfNeeded: token))
  }
}

/// The viewers at a site in one slab; free slots are reused, last freed first.
///
/// Unlike `Slab` it returns handles, because a viewer is large and everything that happens changes one in place. A
/// copy of the table says who is there, but shares the records: `SiteCheckpoint` saves those.
struct ViewerTable {
  private final class Records {
    let first: UnsafeMutablePointer<Viewer>
    let capacity: Int

    /// The memory is mapped directly, so that an outgrown slab returns to the system instead of fragmenting the heap.
    init(capacity: Int) {
      let bytes = capacity * MemoryLayout<Viewer>.stride
      guard let block = mmap(nil, bytes, PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0),
        block != MAP_FAILED
      else { preconditionFailure("out of memory: \(bytes) bytes") }
      (first, self.capacity) = (block.bindMemory(to: Viewer.self, capacity: capacity), capacity)
    }

    deinit { munmap(first, capacity * MemoryLayout<Viewer>.stride) }
  }

  private var records = Records(capacity: 64)
  private var slots: UnsafeMutablePointer<Viewer>
  private var generations: [UInt32] = []
  private var used = 0
  private var free: [UInt32] = []
  /// Viewers at the site.
  private(set) var count = 0
  private let epoch = HandleEpoch()

  init() { slots = records.first }

  /// The viewer that an event names; `nil` if it has left.
  @inline(__always)
  subscript(ref: ViewerRef) -> ViewerHandle? { isPresent(ref) ? handle(ref) : nil }

  /// The viewer in a slot, for the link and the cache, which know viewers only by that number.
  @inline(__always)
  func viewer(inSlot slot: UInt32) -> ViewerHandle { handle(ViewerRef(slot: slot, generation: generations[Int(slot)])) }

  @inline(__always)
  private func handle(_ ref: ViewerRef) -> ViewerHandle { ViewerHandle(ref, at: slots + Int(ref.slot), epoch) }

  /// The place of the records until the next `insert`, for loading them ahead.
  @inline(__always) var addresses: ViewerAddresses { ViewerAddresses(first: slots) }

  /// Starts to load all that an event of a viewer reads here.
  @inline(__always)
  func prefetch(_ ref: ViewerRef) {
    generations.prefetch(Int(ref.slot))
    addresses.prefetch(slot: ref.slot)
  }

  /// Whether the viewer that an event names is still there.
  @inline(__always)
  func isPresent(_ ref: ViewerRef) -> Bool { generations[Int(ref.slot)] == ref.generation }

  /// Takes a slot for a new viewer.
  ///
  /// The records may move, so all earlier handles are stale afterwards.
  mutating func insert(_ viewer: Viewer) -> ViewerHandle {
    epoch.advance()
    let slot: UInt32
    if let reused = free.popLast() {
      slot = reused
    } else {
      if used == records.capacity { grow() }
      slot = UInt32(used)
      used += 1
      generations.append(0)
    }
    (slots + Int(slot)).initialize(to: viewer)

    generations[Int(slot)] &+= 1
    count += 1
    return self.viewer(inSlot: slot)
  }

  /// Frees a slot; events that name the viewer find them gone.
  mutating func remove(_ viewer: ViewerHandle) {
    viewer.stage = .gone
    generations[Int(viewer.slot)] &+= 1
    free.append(viewer.slot)
    count -= 1
  }

  /// The viewers at the site, in slot order.
  var present: [ViewerHandle] {
    var handles: [ViewerHandle] = []
    handles.reserveCapacity(count)
    for slot in 0..<UInt32(used) where generations[Int(slot)] & 1 == 1 { handles.append(viewer(inSlot: slot)) }
    return handles
  }

  private mutating func grow() {
    let larger = Records(capacity: records.capacity * 2)
    larger.first.initialize(from: slots, count: used)
    (records, slots) = (larger, larger.first)
  }
}

internal import CPrefetch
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
/// Unlike `Slab` it hands out pointers: a viewer is half a kilobyte, and everything that happens changes one in place.
struct ViewerTable: ~Copyable {
  private var slots: UnsafeMutablePointer<Viewer>
  /// What of them goes on from one border to the next.
  private var stretches: UnsafeMutablePointer<StretchCourse>
  /// Whether a stretch goes on over the border, by slot: its viewer is as when it began.
  var isInStretch: [Bool] = []
  private var generations: UnsafeMutablePointer<UInt32>
  private var capacity: Int
  private var used = 0
  private var free: [UInt32] = []
  /// Viewers at the site.
  private(set) var count = 0

  init() {
    // Memory that nobody has touched costs nothing; a table that grows leaves gaps behind.
    capacity = 16_384
    slots = .allocate(capacity: capacity)
    stretches = .allocate(capacity: capacity)
    generations = .allocate(capacity: capacity)
    generations.initialize(repeating: 0, count: capacity)
  }

  deinit {
    slots.deallocate()
    stretches.deallocate()
    generations.deallocate()
  }

  /// The viewer in a slot; the pointer is good until the next `insert`.
  ///
  /// - Precondition: the slot has been taken before.
  func at(_ slot: UInt32) -> UnsafeMutablePointer<Viewer> {
    precondition(Int(slot) < used, "no such viewer")
    return slots + Int(slot)
  }

  /// The stretch of a viewer who runs ahead of the clock; while it is under way, the viewer is as it was when it began.
  func stretch(_ slot: UInt32) -> UnsafeMutablePointer<StretchCourse> {
    precondition(Int(slot) < used, "no such viewer")
    return stretches + Int(slot)
  }

  /// Whether the viewer that an event names is still there.
  func isPresent(_ ref: ViewerRef) -> Bool { generations[Int(ref.slot)] == ref.generation }

  /// The name of the viewer in a slot.
  func ref(_ slot: UInt32) -> ViewerRef { ViewerRef(slot: slot, generation: generations[Int(slot)]) }

  /// Takes a slot for a new viewer.
  mutating func insert(_ viewer: Viewer) -> ViewerRef {
    let slot: UInt32
    if let reused = free.popLast() {
      slot = reused
    } else {
      if used == capacity { grow() }
      slot = UInt32(used)
      used += 1
      isInStretch.append(false)
    }
    (slots + Int(slot)).initialize(to: viewer)
    isInStretch[Int(slot)] = false
    generations[Int(slot)] &+= 1
    count += 1
    return ViewerRef(slot: slot, generation: generations[Int(slot)])
  }

  /// Frees a slot; events that name the viewer find them gone.
  mutating func remove(_ slot: UInt32) {
    slots[Int(slot)].stage = .gone
    generations[Int(slot)] &+= 1
    free.append(slot)
    count -= 1
  }

  /// Slots of the viewers at the site, in slot order.
  var presentSlots: [UInt32] { (0..<UInt32(used)).filter { generations[Int($0)] & 1 == 1 } }

  /// Who was there at a moment, viewers themselves aside.
  struct Mark {
    fileprivate let generations: [UInt32]
    fileprivate let isInStretch: [Bool]
    fileprivate let free: [UInt32]
    fileprivate let count: Int
  }

  /// Who is there now.
  var mark: Mark {
    Mark(
      generations: Array(UnsafeBufferPointer(start: generations, count: used)), isInStretch: isInStretch, free: free,
      count: count)
  }

  /// Those are there again who were at a mark.
  ///
  /// - Precondition: nobody has come since.
  mutating func goBack(to mark: Mark) {
    precondition(mark.generations.count == used, "viewers came after the mark")
    for (slot, generation) in mark.generations.enumerated() { generations[slot] = generation }
    isInStretch = mark.isInStretch
    free = mark.free
    count = mark.count
  }

  private mutating func grow() {
    let larger = UnsafeMutablePointer<Viewer>.allocate(capacity: capacity * 2)
    larger.moveInitialize(from: slots, count: used)
    slots.deallocate()
    slots = larger
    let largerStretches = UnsafeMutablePointer<StretchCourse>.allocate(capacity: capacity * 2)
    largerStretches.moveInitialize(from: stretches, count: used)
    stretches.deallocate()
    stretches = largerStretches
    let largerGenerations = UnsafeMutablePointer<UInt32>.allocate(capacity: capacity * 2)
    largerGenerations.moveInitialize(from: generations, count: capacity)
    (largerGenerations + capacity).initialize(repeating: 0, count: capacity)
    generations.deallocate()
    generations = largerGenerations
    capacity *= 2
  }
}

extension UnsafeMutablePointer {
  /// Has all that it points to fetched into the processor's cache.
  @inline(__always)
  func prefetch() {
    for line in 0...MemoryLayout<Pointee>.size / 64 { prefetch_line(UnsafeRawPointer(self) + line &* 64) }
  }
}

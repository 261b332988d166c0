internal import CPrefetch

extension Array {
  /// Loads an element into the processor's cache, if it exists.
  @inline(__always)
  func preload(_ index: Int) {
    withUnsafeBufferPointer { if $0.indices.contains(index) { load_line($0.baseAddress?.advanced(by: index)) } }
  }

  /// Starts to load an element, without waiting for it.
  @inline(__always)
  func prefetch(_ index: Int) { withUnsafeBufferPointer { prefetch_line($0.baseAddress?.advanced(by: index)) } }
}

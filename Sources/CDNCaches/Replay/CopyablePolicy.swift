/// A policy whose state can be copied, so that equal caches with equal histories are warmed up only once.
protocol CopyablePolicy: EvictionPolicy, ~Copyable {
  /// Takes over the state of a policy that was made from an equal set-up.
  mutating func copyState(of other: borrowing Self)
}

/// A store whose content can be copied.
protocol CopyableStore: AnyObject {
  var isCopyable: Bool { get }
  /// - Precondition: the other store was made from an equal set-up.
  func copyState(of other: any ReactiveStore)
}

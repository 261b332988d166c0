/// A large constant on the heap.
///
/// The compiler checks a noncopyable struct field by field, down to the last number, in each of its methods. A box is one field.
final class Boxed<Value: Sendable>: Sendable {
  let value: Value

  init(_ value: Value) { self.value = value }
}

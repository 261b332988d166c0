/// What the cache did with a request, as far as the log tells.
package enum LoggedAnswer: UInt8, Sendable, BitwiseCopyable {
  /// The log does not tell, or the request did not touch the cache.
  case unknown
  /// Answered from the cache.
  case hit
  /// Fetched from the origin.
  case miss
}

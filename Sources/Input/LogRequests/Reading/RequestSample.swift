/// The first requests of a log, for checking that its fields were understood.
package struct RequestSample {
  package private(set) var requests: [LoggedRequest] = []
  package var unreadableDurations = 0

  @inline(__always)
  mutating func note(_ request: LoggedRequest) {
    if requests.count < 5000 && request.status < 400 { requests.append(request) }
  }
}

/// What the user says about logs; it overrides detection.
package struct LogOptions: Sendable {
  package var format: LineFormat?
  package var columns: LogColumns?
  package var key: CacheKeyChoice?
  /// Whether the viewers matter, and not only the objects.
  package var readsViewers = false

  /// Options that leave all else to detection.
  package init(format: LineFormat? = nil) { self.format = format }
}

/// What `--columns` says about the fields of a log: `time=1,url=3,duration_ms=took,host=none`.
///
/// It overrides what was detected for the roles that it names, and leaves the others.
package struct LogColumns: Sendable {
  package var entries: [(key: String, role: FieldRole, column: String)] = []

  package init() {}
}

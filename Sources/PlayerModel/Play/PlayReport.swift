// The verb `play`: one session in the semantics of a profile, as a row and a log.

internal import SimEngine
package import TextFormats

/// A played session as a table: one row, and a log with a row a request.
package struct PlayReport: Sendable {
  /// Names of the columns of `row`.
  package let columns: [String]
  /// The session.
  package let row: [String]
  /// Names of the columns of `segments`.
  package let segmentColumns: [String]
  /// A row a request, or a chunk in the Pensieve profile.
  ///
  /// - Complexity: O(requests) on every access: the rows are formatted only when they are asked for.
  package var segments: [[String]] { formatSegments() }
  private let formatSegments: @Sendable () -> [[String]]
  /// Options and inputs that the profile did not follow, one line each.
  package private(set) var notes: [String] = []
  /// What the viewer saw; `nil` in the profiles of other simulators.
  package let quality: SessionQoE?
  /// Why the player stopped with a fatal error; `nil` if it did not.
  package private(set) var failure: String?
  /// The measured over the declared rate of the renditions that were played; `nil` in the profiles of other simulators.
  package private(set) var measuredShare: Double?
  /// `nil` in the profiles of other simulators.
  package var timeline: PlayedTimeline? { makeTimeline() }
  private var makeTimeline: @Sendable () -> PlayedTimeline? = { nil }

  /// Plays a title over a network.
  ///
  /// - Throws: `InputError` naming every option that the profile cannot follow.
  package init(title: PlayTitle, network: RecordedNetwork, options: PlayOptions) throws(InputError) {
    try options.check(title: title)
    let title = options.allowedPart(of: title.ordered(for: options.abr.name))
    switch options.profile {
    case .sabre:
      let (result, log) = SabreProfile.play(
        title: title, trace: network.trace, rule: options.abr.name, ruleOptions: options.ruleOptions,
        options: options.sabreOptions, keepsLog: true)
      columns = SabreResult.columns
      row = result.fields
      segmentColumns = SabreRequest.columns
      formatSegments = { log.map(\.fields) }
      quality = nil
      let count = options.movieSeconds.map { ($0 * 1000 / title.segmentMs).rounded(.up) } ?? Double(title.segmentCount)
      if let seek = options.seek, count < 2 || seek.whenSeconds * 1000 > (count - 1) * title.segmentMs {
        notes.append(
          "--seek had no effect: the sabre profile seeks only before a request, and the last one comes earlier")
      }
      if !title.starts.isEmpty {
        notes.append(
          "the sabre profile plays every segment for \(NumberText.shortest(title.segmentMs / 1000)) s, the longest duration"
        )
      }
    case .pensieve:
      let (result, log) = PensieveProfile.play(
        title: title, samples: network.samples.scaled(by: options.networkMultiplier), rule: options.abr.name,
        ruleOptions: options.ruleOptions)
      columns = PensieveResult.columns
      row = result.fields
      segmentColumns = PensieveChunk.columns
      formatSegments = { log.map(\.fields) }
      quality = nil
    case .platform:
      try options.checkBuffer(in: title)
      let session = try PlayedSession(playing: title, over: network.trace, options)
      columns = PlayedSession.columns + (session.live == nil ? [] : LivePlaces.columns)
      row = session.fields + (session.live?.fields ?? [])
      segmentColumns = TraceRequest.columns + (session.live == nil ? [] : LivePlaces.requestColumns)
      formatSegments = {
        session.requests.enumerated().map { index, request in
          request.fields + (session.live?.requestFields(index) ?? [])
        }
      }
      quality = session.qoe
      if let live = session.live, session.events.last?.event == .failed {
        let window = NumberText.shortest(live.window.milliseconds.rounded() / 1000)
        failure = "the next segment had left the live window of \(window) s"
      }
      makeTimeline = { PlayedTimeline(session) }
      measuredShare = session.measuredShare(of: title)
    }
  }
}

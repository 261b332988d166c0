package import SimEngine

extension IngestSettings {
  /// Up to so many tasks, each is simulated.
  private static let fewTasks = 1e6
  /// A weight leaves at least so many workers, and so many tasks for each variant of a typical title.
  private static let least = (workers: 100, stretches: 2.5)

  /// The encoding tasks of one variant of a title of mean length.
  private var meanStretches: Double {
    let shares: Double = source.lengths.reduce(0) { $0 + $1.share }
    let seconds: Double = source.lengths.reduce(0) { $0 + $1.share * $1.mean.seconds }
    return seconds / shares / ((chunks.shortest + chunks.longest).seconds / 2 * Double(chunks.perTask))
  }

  /// The encoding tasks of the regular uploads in some time.
  package func expectedTasks(in duration: SimDuration) -> Double {
    uploadsPerSecond * duration.seconds * Double(encoding.renditions.count * encoding.codecs.count) * meanStretches
  }

  /// `task_weight`, with 0 resolved for a cache run of some length.
  package func taskWeight(in duration: SimDuration) -> Int {
    guard taskWeight == 0 else { return taskWeight }
    // With fewer tasks, fewer titles would be lost to a task that fails every time.
    let lossPerTask = (0...scheduler.retries).reduce(1) { chance, _ in chance * scheduler.failure }
    guard expectedTasks(in: duration) > Self.fewTasks, lossPerTask < 1e-6 else { return 1 }
    let highest = min(workers.count / Self.least.workers, Int(min(1_000, meanStretches / Self.least.stretches)))
    return (1...max(1, highest)).last { workers.count % $0 <= workers.count / 200 } ?? 1
  }

  /// The same work for teams of so many workers, each of which encodes as many tasks at once.
  func inTeams(of weight: Int) -> IngestSettings {
    var teams = self
    teams.workers.count = (workers.count + weight / 2) / weight
    teams.chunks.perTask *= weight
    return teams
  }
}

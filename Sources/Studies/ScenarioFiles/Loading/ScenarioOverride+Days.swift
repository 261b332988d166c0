extension ScenarioOverride {
  /// What `--days` stands for; `--set` may change its warm-up and its history.
  package static func cacheRun(days: Int) -> [ScenarioOverride] {
    let warmupHours = days * 24 - min(7 * 24, days * 12)
    let settings = [
      ("fidelity", "caches"), ("duration", "\(days)d"), ("warmup", "\(warmupHours)h"), ("cdn.history", "null"),
    ]
    return settings.map { path, value in
      var override = ScenarioOverride(path: path, value: value, origin: "--days \(days)", cause: .days)
      override.isDefault = !["fidelity", "duration"].contains(path)
      return override
    }
  }
}

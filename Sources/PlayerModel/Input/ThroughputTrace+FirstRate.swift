package import TextFormats

extension ThroughputTrace {
  /// Warns if a table of times and rates loses a first rate that would matter.
  ///
  /// A rate holds up to its time, whereas a schedule written by hand usually means from its time. A dense recording
  /// loses only a moment, and gets no warning.
  package func warnOfUnusedFirstRate() {
    guard samples.count >= 2, samples[0].megabits != samples[1].megabits else { return }
    guard periods[0].durationMs >= min(10_000, durationMs / 20) else { return }
    let rates = samples.prefix(2).map { NumberText.shortest(($0.megabits * 1e6).rounded() / 1e6) }
    InputWarnings.post(
      InputPlace(source: source),
      "the first row's \(rates[0]) Mbit/s is not used: each rate holds up to its time, so the trace begins with "
        + "\(rates[1]) Mbit/s",
      suggestion: "give each rate its duration, under the header duration_s,bandwidth_mbps")
  }
}

extension Metrics {
  /// Short names that several components have, each with the component that release 8535bdf chose for it.
  static let componentOfShortName = [
    "requests": "cdn", "first_byte_p50_s": "cdn", "first_byte_p95_s": "cdn", "first_byte_p99_s": "cdn",
    "requests_per_s": "gateway", "failed_share": "gateway", "utilisation": "gateway", "waiting_mean": "gateway",
    "latency_mean_s": "gateway", "latency_p50_s": "gateway", "latency_p95_s": "gateway", "latency_p99_s": "gateway",
  ]
}

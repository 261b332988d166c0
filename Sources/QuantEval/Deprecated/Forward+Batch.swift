extension Forward {
  /// The most rows that are computed together, unless the network fixes its batch.
  @available(*, deprecated, message: "the batch size depends on the network; use forEachBatch")
  public static let batch = 64
}

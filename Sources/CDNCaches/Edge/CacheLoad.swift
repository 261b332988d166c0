/// What a cache will be asked for, as far as its set-up depends on that.
package struct CacheLoad: Sendable {
  /// The cache sees one in so many segments, and so its eviction policy and its memory get as small a part of their bytes.
  package var sampleRate: Int
  /// The mean size of an object in bytes.
  package var objectBytes: Double
  /// The number of objects that exist.
  package var objectCount: Int
  package var audio = AudioSampling()
  package var titles: (any TitleLengths)?
  package var sampleNumbers: SampleNumbers?
  /// Where a plug-in reports its failure.
  package var pluginFailure: PluginFailure?

  package init(sampleRate: Int = 1, objectBytes: Double = 1e6, objectCount: Int = 1 << 24) {
    (self.sampleRate, self.objectBytes, self.objectCount) = (sampleRate, objectBytes, objectCount)
  }

  /// The samples that a cache keeps a bitmap of: all, unless that takes more memory than the records of its content.
  func bitmapNumbers(for capacity: Int64) -> SampleNumbers {
    guard let sampleNumbers, capacity > 0, sampleNumbers.count / 4 <= 32 * objects(in: capacity) else {
      return SampleNumbers()
    }
    return sampleNumbers
  }

  /// The objects that a policy sizes its tables and sketches for.
  func objects(in capacity: Int64) -> Int {
    max(1_024, Int(min(Double(capacity) / objectBytes, Double(objectCount / sampleRate))))
  }
}

/// Audio segments are small, so a sampled cache sees fewer of them, each as much larger.
@usableFromInline
package struct AudioSampling: Sendable, Equatable {
  /// The files of a title from this number on are audio.
  @usableFromInline package var firstFile = Int.max
  /// The factor on their sampling rate and their sizes.
  @usableFromInline package var factor = 1

  package init() {}

  @inlinable @inline(__always)
  package func weight(ofFile file: Int) -> Int { file < firstFile ? 1 : factor }
}

/// Hits and misses of first and of later requests for objects.
package struct FirstRequests {
  package private(set) var (firstHits, firstMisses, laterHits, laterMisses) = (0, 0, 0, 0)

  package init(_ answers: [LoggedAnswer], objects: [UInt64]) {
    for (answer, earlier) in zip(answers, SampledSegments.previous(objects)) {
      switch (answer, earlier < 0) {
      case (.hit, true): firstHits += 1
      case (.miss, true): firstMisses += 1
      case (.hit, false): laterHits += 1
      case (.miss, false): laterMisses += 1
      case (.unknown, _): break
      }
    }
  }
}

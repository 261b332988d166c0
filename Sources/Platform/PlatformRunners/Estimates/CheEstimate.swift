package import PlatformCore
import SimEngine

/// What a cache is expected to hold and to miss over the course of a run.
///
/// Requests for a piece are a Poisson process of known mean. An LRU cache that was filled at the start holds, at time t,
///
///     what was asked for since s          where s is as early as the capacity allows,
///     and if that is since the start      the best of the files that it started with and nobody has asked for yet:
///                                         these leave in the order from the worst to the best.
///
/// The first line is the characteristic time of Che, Tung and Wang (Hierarchical web caching systems, JSAC 2002) for
/// demand that changes; the second one is its beginning. An edge site's disk turns over in hours, so that an evening is
/// mostly beginning unless a history goes before it.
package struct CheEstimate {
  /// Requests for a piece by each moment that one cache passes on.
  package private(set) var missed: [[Float]]
  /// Bytes asked for, and those of them that the cache has, between the moments `from` and the end.
  package private(set) var askedBytes = 0.0
  package private(set) var hitBytes = 0.0
  /// Since when everything that was asked for is there, at the middle of each step [s].
  package private(set) var since: [Double] = []

  /// Share of the bytes that the cache has.
  package var byteHitRatio: Double { askedBytes > 0 ? hitBytes / askedBytes : 1 }

  /// What asks a cache.
  package struct DownstreamClients {
    /// Requests of one asker by each moment.
    let asked: [[Float]]
    /// How many there are.
    let count: Double
    /// Since when each asker has everything that it was given, at the middle of each step; `nil` for viewers, who keep
    /// nothing.
    let keepSince: [Double]?

    package init(asked: [[Float]], count: Double, keepSince: [Double]?) {
      (self.asked, self.count, self.keepSince) = (asked, count, keepSince)
    }
  }

  /// The course of a cache of `capacity` bytes.
  ///
  /// - Parameters:
  ///   - start: first pieces of the files that it holds at the start, best first.
  ///   - observedFrom: when the observed time begins [s].
  package init(_ pieces: FilePieces, clients: DownstreamClients, capacity: Double, start: [Int], observedFrom: Double) {
    let moments = pieces.moments
    let count = pieces.bytes.count
    missed = [[Float]](repeating: [Float](repeating: 0, count: count), count: moments.count)
    let whole = Window(clients.asked, moments)
    for step in 0..<(moments.count - 1) {
      let middle = (moments[step] + moments[step + 1]) / 2
      let begins = Self.earliest(middle, whole, clients.count, pieces, capacity)
      since.append(begins)
      let window = whole.between(begins, middle)
      var isHeld = [Bool]()
      if begins == moments[0] { isHeld = Self.untouched(window, clients.count, pieces, capacity, start) }
      // What an asker has got it asks for again only when it has lost it.
      let own = clients.keepSince.map { whole.between(begins, max(begins, $0[step])) }
      let overlap = max(0, moments[step + 1] - max(moments[step], observedFrom)) / (moments[step + 1] - moments[step])
      for piece in 0..<count {
        let requests = Double(clients.asked[step + 1][piece] - clients.asked[step][piece])
        guard requests > 0 else {
          missed[step + 1][piece] = missed[step][piece]
          continue
        }
        let earlier =
          own.map { (clients.count - 1) * window.requests(piece) + $0.requests(piece) }
          ?? clients.count * window.requests(piece)
        let absent = !isHeld.isEmpty && isHeld[piece] ? 0 : DeterministicMath.exp(-earlier)
        missed[step + 1][piece] = missed[step][piece] + Float(requests * absent * clients.count)
        let bytes = requests * clients.count * pieces.bytes[piece] * overlap
        askedBytes += bytes
        hitBytes += bytes * (1 - absent)
      }
    }
  }

  /// The earliest moment since which all that was asked for fits into the capacity.
  private static func earliest(
    _ now: Double, _ whole: Window, _ clients: Double, _ pieces: FilePieces, _ capacity: Double
  ) -> Double {
    func content(since: Double) -> Double {
      let window = whole.between(since, now)
      var sum = 0.0
      for piece in pieces.bytes.indices {
        let requests = window.requests(piece)
        if requests > 0 { sum -= pieces.bytes[piece] * DeterministicMath.expm1(-clients * requests) }
      }
      return sum
    }
    var (fits, overflows) = (now, pieces.moments[0])
    if content(since: overflows) <= capacity { return overflows }
    for _ in 0..<12 {
      let middle = (fits + overflows) / 2
      if content(since: middle) <= capacity { fits = middle } else { overflows = middle }
    }
    return fits
  }

  /// Which pieces are there although nobody has asked for them.
  private static func untouched(
    _ window: Window.Part, _ clients: Double, _ pieces: FilePieces, _ capacity: Double, _ start: [Int]
  ) -> [Bool] {
    var room = capacity
    for piece in pieces.bytes.indices {
      let requests = window.requests(piece)
      if requests > 0 { room += pieces.bytes[piece] * DeterministicMath.expm1(-clients * requests) }
    }
    var isHeld = [Bool](repeating: false, count: pieces.bytes.count)
    for first in start {
      for piece in first..<(first + FilePieces.stretches) {
        room -= pieces.bytes[piece] * DeterministicMath.exp(-clients * window.requests(piece))
        guard room >= 0 else { return isHeld }
        isHeld[piece] = true
      }
    }
    return isHeld
  }
}

/// Requests by each moment, read between any two times.
private struct Window {
  private let asked: [[Float]]
  private let moments: [Double]

  init(_ asked: [[Float]], _ moments: [Double]) {
    self.asked = asked
    self.moments = moments
  }

  /// Requests for each piece between two times.
  struct Part {
    fileprivate let from: (lower: [Float], upper: [Float], weight: Float)
    fileprivate let to: (lower: [Float], upper: [Float], weight: Float)

    @inline(__always)
    func requests(_ piece: Int) -> Double {
      let end = to.lower[piece] + (to.upper[piece] - to.lower[piece]) * to.weight
      let begin = from.lower[piece] + (from.upper[piece] - from.lower[piece]) * from.weight
      return Double(max(0, end - begin))
    }
  }

  func between(_ from: Double, _ to: Double) -> Part { Part(from: place(from), to: place(to)) }

  private func place(_ time: Double) -> (lower: [Float], upper: [Float], weight: Float) {
    let step = moments.dropLast().lastIndex { $0 <= time } ?? 0
    let width = moments[step + 1] - moments[step]
    return (asked[step], asked[step + 1], Float((time - moments[step]) / width))
  }
}

import SimEngine

/// Fixes the number of a site's live arrivals, so that the sites together meet the stated audience.
///
/// Time is measured in expected arrivals, and cut into strata. The platform's total in each stratum is its expectation,
/// rounded. A large audience is divided among the sites by systematic sampling, and in a small one each viewer draws a site.
/// Within a stratum, the arrivals of a site are independent: a Poisson process conditioned on its count.
struct ArrivalQuota {
  /// The expected arrivals of the site up to the end of each stratum.
  private let ends: [Double]
  /// The site's part of the unit interval.
  private let part: Range<Double>
  /// All sites make the same draws from this stream.
  private var shared: RandomStream
  private let rounding: Double
  /// The root of the viewers' own draws; `nil` for a large audience.
  private let sites: StreamKey?
  private var nextStratum = 0
  private var platformCount = 0.0
  /// The arrivals that the current stratum still has, and the position of the last one.
  private var remaining = 0.0
  private var position = 0.0

  /// With more viewers at a site, chance hardly changes who shares a fetch.
  static let smallAudiencePerSite = 50.0

  /// - Parameters:
  ///   - times: the ends of the strata, in seconds.
  ///   - key: it is the same for all sites.
  init(
    _ rate: PiecewiseLinearRate, strataEndingAt times: [Double], part: Range<Double>, key: StreamKey,
    isSmall: Bool = false
  ) {
    let beforeRun = rate.expectedArrivals(until: 0)
    ends = part.isEmpty ? [] : times.map { max(0, rate.expectedArrivals(until: $0) - beforeRun) }
    self.part = part
    sites = isSmall ? key.child(0) : nil
    var stream = RandomStream(key)
    rounding = stream.uniform()
    shared = stream
  }

  /// Returns the distance to the next arrival, in expected arrivals; infinite after the last one.
  mutating func nextGap(_ stream: inout RandomStream) -> Double {
    let last = position
    while remaining < 1 {
      guard nextStratum < ends.count else { return .infinity }
      beginStratum()
    }
    // The least of n uniform numbers is 1 - exp(-E / n), where E is exponential.
    let least = 1 - DeterministicMath.exp(-stream.exponential(mean: 1) / remaining)
    position += (ends[nextStratum - 1] - position) * least
    remaining -= 1
    return position - last
  }

  private mutating func beginStratum() {
    let total = (ends[nextStratum] / (part.upperBound - part.lowerBound) + rounding).rounded(.down)
    let count = total - platformCount
    let offset = shared.uniform()
    func arrivals(below end: Double) -> Double {
      guard let sites else { return (count * end + offset).rounded(.down) }
      return Double(Self.points(of: Int(count), below: end, key: sites.child(UInt64(nextStratum))))
    }
    remaining = arrivals(below: part.upperBound) - arrivals(below: part.lowerBound)
    platformCount = total
    position = nextStratum > 0 ? ends[nextStratum - 1] : 0
    nextStratum += 1
  }

  /// How many of some uniform points in the unit interval lie below a value; the same key gives the same points.
  ///
  /// It halves the interval again and again, with one random bit for each point in it, and so never draws all points.
  private static func points(of count: Int, below value: Double, key: StreamKey) -> Int {
    guard value < 1 else { return count }
    var (inside, below, position, key) = (count, 0, value, key)
    while inside > 0, position > 0 {
      var stream = RandomStream(key)
      let lower = stride(from: inside, to: 0, by: -64).reduce(0) {
        $0 + (stream.next() >> max(0, 64 - $1)).nonzeroBitCount
      }
      let isUpper = position >= 0.5
      if isUpper { below += lower }
      inside = isUpper ? inside - lower : lower
      position = 2 * position - (isUpper ? 1 : 0)
      key = key.child(isUpper ? 1 : 0)
    }
    return below
  }
}

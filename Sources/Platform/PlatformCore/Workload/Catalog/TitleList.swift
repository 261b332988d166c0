import PlayerModel
import Scenarios
import SimEngine
import ViewingData

/// What differs from title to title, side by side, because every request reads it.
struct CatalogTitle {
  var segments: Int32
  var encode: Int32
  /// The position of its first segment in the encode's pattern.
  var patternStart: Int32 = 0
  /// Whether its segments were shortened so that it keeps its length.
  var isShortened = false
  /// Factor on the video bit rates; of generated titles, the mean by viewing time is 1.
  var complexity: Double
  /// Factor on the video sizes of the pattern that gives these rates.
  var sizeScale: Double
  var segmentDuration: SimDuration
  /// The same relative to the encode's segments: a factor on audio and video.
  var stretch: Double
}

/// Makes the titles of a catalog, in the order of their numbers.
struct TitleList {
  private(set) var titles: [CatalogTitle] = []
  /// The next episode of each title that has one.
  private(set) var nextEpisodes: [Int?] = []
  /// For each title beyond those of a table, the listed one that it is a copy of.
  private(set) var originals: [Int]
  /// The share of each regular title in the viewing time that is expected at the start of the run.
  private(set) var viewingShares: [Double] = []
  private let encodes: [Encode]
  private let sharedEncodes: Int

  /// The share by which whole segments may change the length of a title.
  private static let lengthTolerance = 0.02
  private static let shortestS = 0.1

  /// Listed titles come first, then their copies or generated titles, premieres, and live channels.
  init(_ inputs: CatalogInputs, encodes: [Encode], popularity: CatalogPopularity) {
    let listed = inputs.settings.listed
    self.encodes = encodes
    sharedEncodes = inputs.media.sharedEncodes
    originals = popularity.succession?.originals ?? []
    var stream = RandomStream(inputs.key("titles"))
    add(listed: listed, &stream)
    // Releases are like random titles of a table; like played ones where sessions are recorded, to keep their traffic.
    while !listed.isEmpty, titles.count + originals.count < popularity.titleCount {
      let drawn = inputs.record == nil ? stream.below(listed.count) : popularity.ranks.sample(&stream)
      originals.append(popularity.replacedTitles[titles.count + originals.count] ?? drawn)
    }
    for original in originals { titles.append(titles[original]) }
    let calibration = RateCalibration(inputs, popularity: popularity)
    draw(upTo: max(popularity.titleCount, calibration?.popularity.titleCount ?? 0), inputs.settings, &stream)
    let factors = calibration?.calibrated(titles.map(\.complexity)) {
      shares(ofViewing: $0, nextEpisodeShare: inputs.nextEpisodeShare)
    }
    for (title, factor) in (factors ?? []).enumerated() {
      (titles[title].complexity, titles[title].sizeScale) = (factor, factor)
    }
    titles.removeLast(titles.count - popularity.titleCount)
    viewingShares = shares(ofViewing: popularity.weights, nextEpisodeShare: inputs.nextEpisodeShare)
    if let premiere = inputs.premiere { add(premiere) }
    for premiere in inputs.regionalPremieres { add(premiere) }
    chooseScenes(inputs.key("offsets"))
    for channel in inputs.live { add(channel) }
  }

  /// Titles of a table have measured mean rates, so those that share an encode start anywhere in it.
  private mutating func add(listed: [ListedTitle], _ stream: inout RandomStream) {
    for title in listed {
      let encode = title.encode ?? titles.count % sharedEncodes
      let segment = title.segmentS.map { SimDuration.seconds($0) } ?? encodes[encode].ladder.segmentDuration
      add(encode, segments: (title.lengthS / segment.seconds - 1e-9).rounded(.up), of: segment, complexity: title.rate)
      keepLength(title.lengthS)
      let start = Int32(stream.below(UInt64(encodes[encode].table.rows)))
      if title.encode == nil { titles[titles.count - 1].patternStart = start }
    }
  }

  private mutating func draw(upTo count: Int, _ settings: CatalogSettings, _ stream: inout RandomStream) {
    nextEpisodes = Array(repeating: nil, count: settings.titles)
    let lengths = settings.drawnLengths
    let shares = lengths.reduce(0) { $0 + $1.share }
    // For each component of the lengths: its latest title, and how many it has had.
    var series = lengths.map { _ in (last: 0, count: 0) }
    for title in titles.count..<count {
      var pick = stream.uniform() * shares
      var index = 0
      while index + 1 < lengths.count, pick >= lengths[index].share {
        pick -= lengths[index].share
        index += 1
      }
      let component = lengths[index]
      if title < settings.titles, series[index].count % component.episodes > 0 {
        nextEpisodes[series[index].last] = title
      }
      series[index] = (title, series[index].count + 1)
      let lengthNs = stream.lognormal(mean: Double(component.mean.nanoseconds), cv: component.cv)
      add(title % sharedEncodes, lengthNs: lengthNs, complexity: stream.lognormal(mean: 1, cv: settings.complexityCV))
    }
  }

  private func shares(ofViewing weights: [Double], nextEpisodeShare: Double) -> [Double] {
    var shares = weights
    for case (let title, let next?) in nextEpisodes.enumerated() { shares[next] += shares[title] * nextEpisodeShare }
    shares.removeLast(max(0, shares.count - titles.count))
    shares.withUnsafeMutableBufferPointer { buffer in
      let shares = buffer
      var total = 0.0
      for title in shares.indices {
        shares[title] = shares[title] * Double(titles[title].segments) * titles[title].segmentDuration.seconds
        total += shares[title]
      }
      let divisor = max(total, .leastNormalMagnitude)
      for title in shares.indices { shares[title] /= divisor }
    }
    return shares
  }

  private mutating func add(_ premiere: PremiereSettings) {
    add(0, lengthNs: Double(premiere.length.nanoseconds), complexity: 1)
  }

  private mutating func add(_ channel: LiveStream) {
    add(encodes.count - 1, segments: 1, of: channel.segmentDuration, complexity: 1)
    titles[titles.count - 1].segments = Int32(channel.segmentCount)
  }

  /// Gives each title its own part of the scenes, and keeps its mean rate.
  ///
  /// Generated sizes are scaled to that rate. Real segments must keep their sizes, so their part is chosen to have it.
  private mutating func chooseScenes(_ key: StreamKey) {
    for (number, title) in titles.enumerated() where encodes[Int(title.encode)].sizeSequence != .repeated {
      let encode = encodes[Int(title.encode)]
      let table = encode.table
      let count = Int(title.segments)
      if encode.sizeSequence == .reordered {
        var stream = RandomStream(key.child(UInt64(number)))
        titles[number].patternStart = Int32(Self.startAtMeanRate(in: encode, count: count, &stream))
        continue
      }
      let start = Int(key.child(UInt64(number)).bits % UInt64(table.rows))
      let mean = table.sum(ofColumn: 0, position: start, count: count) / Double(count)
      titles[number].patternStart = Int32(start)
      titles[number].sizeScale *= table.mean(ofColumn: 0) / mean
    }
  }

  /// Draws a position from which `count` segments of the top rung have its mean rate, to within one segment and 5 %.
  ///
  /// Rejection sampling makes all such positions equally likely. A search for the best one would favour titles that begin
  /// with a large segment, and so start slowly.
  private static func startAtMeanRate(in encode: Encode, count: Int, _ stream: inout RandomStream) -> Int {
    let table = encode.table
    let top = encode.renditionCount - 1
    let mean = table.mean(ofColumn: top)
    let tolerance = mean * min(1, 0.05 * Double(count))
    // A title of very few segments may have no such position. It keeps the last draw, which is right on average.
    var position = 0
    for _ in 0..<1_000 {
      position = stream.below(table.rows)
      let bits = table.sum(ofColumn: top, position: position, count: count)
      if abs(bits - mean * Double(count)) <= tolerance { break }
    }
    return position
  }

  private mutating func add(_ encode: Int, lengthNs: Double, complexity: Double) {
    let segment = encodes[encode].ladder.segmentDuration
    add(encode, segments: (lengthNs / Double(segment.nanoseconds)).rounded(), of: segment, complexity: complexity)
    keepLength(lengthNs / 1e9)
  }

  /// Shortens the segments of the last title if whole ones miss its length; a film keeps its real segment sizes.
  private mutating func keepLength(_ seconds: Double) {
    var title = titles[titles.count - 1]
    let (lengthS, segmentS) = (max(Self.shortestS, seconds), title.segmentDuration.seconds)
    let errorS = abs(Double(title.segments) * segmentS - lengthS)
    // A larger error comes from the limit on the number of segments.
    guard errorS > Self.lengthTolerance * lengthS, errorS < segmentS else { return }
    let count = (lengthS / segmentS).rounded(.up)
    title.segments = Int32(count)
    title.segmentDuration = SimDuration(nanoseconds: Int64((lengthS * 1e9 / count).rounded(.up)))
    title.stretch *= title.segmentDuration.seconds / segmentS
    title.isShortened = true
    titles[titles.count - 1] = title
  }

  private mutating func add(_ encode: Int, segments: Double, of segment: SimDuration, complexity: Double) {
    titles.append(
      CatalogTitle(
        segments: Int32(max(1, min(1_000_000, segments))), encode: Int32(encode), complexity: complexity,
        sizeScale: complexity, segmentDuration: segment,
        stretch: segment.seconds / encodes[encode].ladder.segmentDuration.seconds))
  }
}

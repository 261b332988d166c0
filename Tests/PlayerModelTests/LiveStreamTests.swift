// When a live stream has what: the clock of segments and chunks, against counting them one by one.

@testable import AdaptivePlayers
@testable import PlayerModel
import SimEngine
import Testing

@Suite("Live streams")
struct LiveStreamTests {
  @Test("what is ready at a time is what has been made, chunk by chunk")
  func availability() {
    let stream = LiveStream(
      begins: .seconds(-7), segmentDuration: .seconds(2), chunkDuration: .milliseconds(500),
      delay: .milliseconds(300), window: .seconds(10), segmentCount: 12)
    for quarter in -40...200 {
      let time = SimTime.zero + .milliseconds(250) * Int64(quarter)
      // One by one: chunk k holds the pictures of half a second, and is handed out 300 ms after the last one.
      let made = (0..<48).filter { .seconds(-7) + .milliseconds(500) * Int64($0 + 1) + .milliseconds(300) <= time }
        .count
      #expect(stream.readyMedia(at: time) == .milliseconds(500) * Int64(made))
      #expect(stream.wholeSegments(at: time) == made / 4)
      let left = (0..<12).first { stream.ready(segment: $0) + .seconds(10) > time } ?? 12
      #expect(stream.firstInWindow(at: time) == left)
    }
    #expect(stream.isLowLatency && stream.chunksPerSegment == 4)
    #expect(stream.firstChunkReady(ofSegment: 3) == .seconds(-7 + 6 + 0.5 + 0.3))
  }

  @Test("what an encoder does not make while it is down is missing, and all else is there when it would have been")
  func gaps() {
    var stream = LiveStream(
      begins: .seconds(-7), segmentDuration: .seconds(2), chunkDuration: .milliseconds(500),
      delay: .milliseconds(300), window: .seconds(10), segmentCount: 40)
    // For long, for a moment, and once more before the next segment is there.
    let outages = [8.1...13.5, 30...30.1, 31...36]
    for outage in outages { stream.fail(from: .seconds(outage.lowerBound), to: .seconds(outage.upperBound)) }
    // One by one: lost is what was not complete when the encoder failed, and had begun when it came back.
    func taken(_ number: Int) -> SimTime { .seconds(-7) + .seconds(2) * Int64(number) }
    func ready(_ number: Int) -> SimTime { taken(number + 1) + .milliseconds(300) }
    let made = (0..<40).filter { number in
      !outages.contains { ready(number) > .seconds($0.lowerBound) && taken(number) < .seconds($0.upperBound) }
    }
    #expect(stream.segmentCount == made.count && made.count < 33)
    for (segment, number) in made.enumerated() {
      let start = stream.start(ofSegment: segment)
      #expect(stream.ready(segment: segment) == ready(number))
      #expect(stream.firstChunkReady(ofSegment: segment) == taken(number) + .milliseconds(800))
      #expect(stream.inChunks.ready(segment: segment * 4 + 2) == taken(number) + .milliseconds(1_800))
      #expect(stream.media(at: taken(number) + .milliseconds(700)) == start + .milliseconds(700))
      #expect(stream.latency(ofPlayhead: start, at: taken(number) + .seconds(5)) == .seconds(5))
      let before = segment > 0 ? made[segment - 1] : -1
      #expect(stream.pause(before: segment) == .seconds(2) * Int64(number - before - 1))
    }
    for quarter in -40...360 {
      let time = SimTime.zero + .milliseconds(250) * Int64(quarter)
      let whole = made.count { ready($0) <= time }
      #expect(stream.wholeSegments(at: time) == whole)
      let parts = made.dropFirst(whole).first.map { number in
        (1...3).count { taken(number) + .milliseconds(500) * Int64($0) + .milliseconds(300) <= time }
      }
      #expect(stream.readyMedia(at: time) == stream.start(ofSegment: whole) + .milliseconds(500) * Int64(parts ?? 0))
    }
  }

  @Test("a stream whose encoder does not return before its end has stopped, and is not over")
  func noReturn() {
    var stream = LiveStream(begins: .zero, segmentDuration: .seconds(2), segmentCount: 10)
    stream.fail(from: .seconds(9), to: .seconds(100))
    #expect(stream.segmentCount == 5 && stream.ready(segment: 3) == .seconds(8))
    #expect(stream.ready(segment: 4) == .seconds(102) && stream.wholeSegments(at: .seconds(99)) == 4)
  }

  @Test("a title cut anew has the same bytes", arguments: [500.0, 2000, 4000, 6000])
  func sizes(lengthMs: Double) throws {
    // The sizes that a session is given come from the table: those of whole rounds have to agree.
    var options = PlayOptions(abr: AbrSpecification(.fixed))
    var live = LiveOptions()
    live.segmentSeconds = lengthMs / 1000
    live.isLowLatency = false
    live.onAirSeconds = 0
    live.joinsBehindSeconds = .infinity
    live.durationSeconds = 120
    options.live = live
    let sizes = (0..<6).map { Double(100 + 37 * $0) * 1000 }
    let title = PlayTitle(source: "title", segmentMs: 2000, bitratesKbps: [100], sizesBits: sizes)
    let report = try PlayReport(
      title: title, network: .periods(NetworkTrace(source: "link", periods: [.fast])), options: options)
    let column = try #require(report.segmentColumns.firstIndex(of: "size_bytes"))
    let bytes = report.segments.compactMap { Double($0[column]) }
    let perRound = Int(12_000 / lengthMs)
    #expect(abs(bytes.prefix(perRound).reduce(0, +) - sizes.reduce(0, +) / 8) <= Double(perRound))
  }
}

extension NetworkTrace.Period {
  fileprivate static let fast = NetworkTrace.Period(durationMs: 1000, bandwidthKbps: 20_000, latencyMs: 20)
}

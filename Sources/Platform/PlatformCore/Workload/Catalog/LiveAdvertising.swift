import CDNModel
import PlayerModel
import Scenarios
import SimEngine

/// The advertising of one channel: which segment of which film a viewer gets in place of the channel's own.
///
/// Players notice nothing, because the server writes the films into their playlists at the pace of the channel. Caches do: the
/// films are objects of their own. All films of a channel are one title, one behind the other.
struct LiveAdvertising: Sendable {
  /// The place of the films among all live titles.
  private let place: Int
  /// The films, which are there all the time.
  let films: LiveStream
  private let filmCount: Int
  private let segmentsPerFilm: Int
  /// Segments of the channel that give way.
  private let breaks: [Range<Int>]

  /// - Parameters:
  ///   - channel: the stream that the films interrupt.
  ///   - moment: returns the simulated time of a time of day.
  init(_ settings: LiveAdvertisingSettings, place: Int, in channel: LiveStream, moment: (SimDuration) -> SimTime) {
    self.place = place
    let segment = channel.segmentDuration
    segmentsPerFilm = max(1, Int((settings.film.seconds / segment.seconds).rounded()))
    filmCount = settings.films
    let length = segment * Int64(segmentsPerFilm * filmCount)
    // Nothing of it has to be waited for, and nothing of it is ever too old.
    films = LiveStream(
      begins: .zero - length, segmentDuration: segment, chunkDuration: channel.chunkDuration, window: length,
      segmentCount: segmentsPerFilm * filmCount)
    breaks = settings.breaks.map { pause in
      let first = Int(max(.zero, channel.media(at: moment(pause.at))).nanoseconds / segment.nanoseconds)
      return first..<first + max(1, Int((pause.length.seconds / segment.seconds).rounded()))
    }
  }

  func interrupts(_ segments: Range<Int>) -> Bool { breaks.contains(where: segments.overlaps) }

  /// What a viewer gets in place of a segment; `nil` outside breaks.
  ///
  /// - Parameter firstTitle: the first of all live titles.
  func film(insteadOf key: SegmentKey, for viewer: UInt64, behind firstTitle: Int) -> SegmentKey? {
    guard let pause = breaks.first(where: { $0.contains(key.segment) }) else { return nil }
    let (number, segment) = (key.segment - pause.lowerBound).quotientAndRemainder(dividingBy: segmentsPerFilm)
    let draw = StreamKey.mixed(viewer &+ UInt64(pause.lowerBound + number * segmentsPerFilm) &* 0x9E37_79B9_7F4A_7C15)
    let film = Int(draw % UInt64(filmCount))
    return SegmentKey(
      title: firstTitle + place, representation: key.representation, segment: film * segmentsPerFilm + segment)
  }
}

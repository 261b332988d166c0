import CDNModel
import Glibc
import SimEngine

/// Pipes the made-up access log of an LRU cache into a shell command.
///
/// It has nginx's combined format, with the cache status and the request time. Over three hours, each viewer loads a
/// manifest, and then the video and audio of 150 segments on average.
func writeAccessLog(command: String, lines: Int) throws {
  let (titles, segments, segmentS) = (max(10, lines / 1_000), 600, 4.0)
  let tracks = [("360p", 600), ("540p", 1_500), ("720p", 3_000), ("1080p", 6_000), ("audio", 128)]
  let popularity = ZipfMandelbrot(count: titles, exponent: 1)
  var random = RandomStream(StreamKey(seed: 1, replication: 0, entity: "simbench", purpose: "log"))
  // The manifest has no track.
  var requests: [(second: Double, viewer: Int, title: Int, track: Int?, segment: Int)] = []
  var viewer = 0
  while requests.count < lines {
    let (start, title) = (random.uniform(from: 0, to: 10_800), popularity.sample(&random))
    let video = [0, 1, 2, 2, 3, 3, 3][random.below(7)]
    requests.append((start, viewer, title, nil, 0))
    for segment in 0..<5 + random.below(290) {
      // The first segments fill the buffer.
      let second = start + 0.2 + max(0.3 * Double(segment), segmentS * Double(segment - 5)) + 0.1 * random.uniform()
      requests += [(second, viewer, title, video, segment), (second + 0.05, viewer, title, tracks.count - 1, segment)]
    }
    viewer += 1
  }
  requests.removeLast(requests.count - lines)
  requests.sort { $0.second < $1.second }

  guard let pipe = popen(command, "w") else { throw BenchmarkFailure("cannot run \(command)") }
  let diskBytes = Int64(lines) * 100_000
  var distances = StackDistances(objects: titles * (tracks.count + 1) * segments, ignoringSizes: false)
  for (second, viewer, title, track, segment) in requests {
    let object = (title * (tracks.count + 1) + (track ?? tracks.count)) * segments + segment
    let bytes = track.map { tracks[$0].1 * Int(segmentS) * (110 + object * 7 % 30) } ?? 900
    let isHit = distances.note(Int32(object), bytes: Int64(bytes)).map { $0 <= diskBytes } ?? false
    let file = track.map { "\(tracks[$0].0)/seg-\(segment + 1).m4s" } ?? "manifest.mpd"
    let clock = [19 + Int(second) / 3_600, Int(second) / 60 % 60, Int(second) % 60].map { $0 < 10 ? "0\($0)" : "\($0)" }
    let milliseconds = String(1_001 + bytes / 5_000 + (isHit ? 0 : 40)).dropFirst()
    let text =
      "10.\(viewer / 62_500).\(viewer / 250 % 250).\(viewer % 250 + 1) - - [11/Dec/2026:\(clock.joined(separator: ":")) +0000] "
      + "\"GET /vod/film-\(title)/\(file) HTTP/1.1\" 200 \(bytes) \"https://www.example.com/\" "
      + "\"Mozilla/5.0 (X11; Linux x86_64; rv:145.0) Gecko/20100101 Firefox/145.0\" \(isHit ? "HIT" : "MISS") 0.\(milliseconds)\n"
    fputs(text, pipe)
  }
  guard pclose(pipe) == 0 else { throw BenchmarkFailure("\(command) failed") }
}

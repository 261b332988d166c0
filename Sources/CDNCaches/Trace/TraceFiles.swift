extension RequestTrace {
  /// Gives each object the segment that `name` returns for its number; the trace gets none if no object has a title.
  ///
  /// A title is as long as its last requested segment. Where positions are not known, its length is the number of objects
  /// in the file.
  package mutating func setVideos(by name: (Int) -> VideoSegment) {
    videos = (0..<objectCount).map(name)
    guard let lastTitle = videos.lazy.map(\.title).max(), lastTitle >= 0 else { return videos = [] }
    let files = files
    var lengths = [Int32](repeating: 0, count: Int(lastTitle) + 1)
    var objects = [Int32](repeating: 0, count: Int(files.max() ?? 0) + 1)
    for (video, file) in zip(videos, files) where video.title >= 0 {
      lengths[Int(video.title)] = max(lengths[Int(video.title)], min(video.segment, .max - 1) + 1)
      objects[Int(file)] += 1
    }
    for (object, video) in videos.enumerated() where video.title >= 0 {
      videos[object].segments = video.segment >= 0 ? lengths[Int(video.title)] : objects[Int(files[object])]
    }
  }

  /// The file of each object, numbered from 0; one without a title is a file by itself.
  ///
  /// - Complexity: O(objects).
  package var files: [Int32] {
    var (numbers, count) = ([SIMD2<Int32>: Int32](), Int32(0))
    return videos.map { video in
      let name = SIMD2(video.title, video.rendition)
      if let known = numbers[name] { return known }
      if video.title >= 0 { numbers[name] = count }
      count += 1
      return count - 1
    }
  }

  /// Adds the time and the video of a request, as far as the trace has them.
  @inline(__always)
  func addVideo(to request: inout CacheRequest) {
    if !videos.isEmpty { request.video = videos[Int(request.id)] }
    if !times.isEmpty { request.time = times[Int(request.index)] }
  }

  /// Whether the object ids look like the `SegmentKey`s that `simrun export` and `simrun cache generate` write.
  ///
  /// They do if they fall into several files of several segments each, and no segment number is large.
  package var hasSegmentKeys: Bool {
    guard keys.allSatisfy({ $0 >> 58 == 0 && $0 & 0xFF_FFFF < 100_000 }) else { return false }
    let files = Set(keys.lazy.map { $0 >> 24 }).count
    return files > 1 && 2 * files <= keys.count
  }

  /// Gives each object the title, rendition and position that are listed for its key.
  package mutating func setVideos(byKey videosByKey: [UInt64: VideoSegment]) {
    let keys = keys
    setVideos { videosByKey[keys[$0]] ?? VideoSegment() }
  }

  /// Takes titles, renditions and positions from keys that are those of segments.
  package mutating func setVideosFromSegmentKeys() {
    let keys = keys
    var titles = NameNumbers()
    setVideos { object in
      var video = VideoSegment(SegmentKey(rawValue: keys[object]), in: nil)
      video.title = titles.number(UInt64(video.title))
      return video
    }
  }
}

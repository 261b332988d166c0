/// How good a rendition looks: an opinion score from 1 to 5, or the same on the scale of VMAF.
package enum PictureScore {
  /// The display on which pictures are judged, in pixels, and pictures a second.
  static let displayPixels = 1_920.0 * 1_080
  static let framesPerSecond = 25.0

  /// A score from 0 to 100 as an opinion score.
  ///
  /// VMAF is trained on ratings that lie on its scale from 20 (bad) to 100 (excellent), as its authors say (J. Ozer,
  /// "Finding the Just Noticeable Difference with Netflix VMAF", 2017).
  package static func opinion(quality: Double) -> Double { min(max(1 + (quality - 20) / 20, 1), 5) }

  /// An opinion score on the scale from 20 to 100.
  package static func quality(opinion: Double) -> Double { 20 + (opinion - 1) * 20 }

  /// The estimated VMAF of H.264 at a bit rate, as an opinion score.
  ///
  /// - Parameter pixels: pixels of a picture; `nil` for what is usual at the bit rate.
  static func expected(kbps: Double, pixels: Double? = nil) -> Double {
    opinion(quality: quality(kbps: kbps, pixels: pixels))
  }

  /// The VMAF of a rung whose bit rate is multiplied by a factor, while its picture size stays.
  ///
  /// - Parameter stated: its measured VMAF at `kbps`; `nil` estimates it.
  package static func quality(kbps: Double, pixels: Double?, stated: Double? = nil, rateFactor: Double = 1) -> Double {
    let size = min(1, pixels.map { $0 / displayPixels } ?? kbps / fullSizeKbps)
    let changed = distortion(kbps: kbps * rateFactor, size: size)
    guard let stated else { return 100 / (1 + changed) }
    guard rateFactor != 1 else { return stated }
    let anchor = min(stated, highestAnchor)
    let growth = changed / distortion(kbps: kbps, size: size)
    let moved: Double = 100 * anchor / (anchor + (100 - anchor) * growth)
    return min(100, moved + stated - anchor)
  }

  /// `100 / VMAF - 1`, for a picture that has a share of the display's pixels.
  ///
  /// Both constants are fitted to the measurements of AVT-VQDB-UHD-1 (Rao et al., ISM 2019; Robitza et al., MHV 2022).
  private static func distortion(kbps: Double, size: Double) -> Double {
    halfQualityKbps / kbps + upscalingDistortion * (1 / size - 1)
  }

  private static let halfQualityKbps = 310.0
  private static let upscalingDistortion = 0.04
  /// A picture of unknown size is assumed to grow with its bit rate, and to fill the display from this rate on.
  private static let fullSizeKbps = 4_500.0
  /// A stated quality above this moves as this one does, because 100 has no distortion that could grow.
  private static let highestAnchor = 99.0

  /// The picture size that P.1203 gets where a title has none: that of H.264 at this bit rate in Apple's "HLS Authoring
  /// Specification for Apple Devices".
  static func usualPixels(kbps: Double) -> Double {
    let ladder: [(kbps: Double, pixels: Double)] = [
      (6_000, 1_920 * 1_080), (3_000, 1_280 * 720), (2_000, 960 * 540), (730, 768 * 432), (365, 640 * 360),
    ]
    return ladder.first { kbps >= $0.kbps }?.pixels ?? 416 * 234
  }
}

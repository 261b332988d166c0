package import MediaFormats
import TextFormats

extension PlayTitle {
  /// The attributes by which players sort and choose HLS variants.
  package struct Variant {
    let height: Int
    let frameRate: Double
    /// The declared average, or the peak if there is none.
    let averageKbps: Double

    package init(_ rung: MediaLadder.Representation, peakKbps: Double) {
      height = rung.height
      frameRate = rung.variantFrameRate
      averageKbps = rung.averageBandwidth.map { Double($0) / 1000 } ?? peakKbps
    }
  }

  /// The declared average of each quality; empty unless the title is HLS.
  var averagesKbps: [Double] { variants.count == bitratesKbps.count ? variants.map(\.averageKbps) : [] }

  /// The lowest declared peak, which need not be the first in a player's order.
  var lowestKbps: Double { bitratesKbps.reduce(.infinity, min) }

  /// The title with its HLS variants in the order of a player, in which `bitratesKbps` need not ascend.
  ///
  /// hls.js sorts in controller/level-controller.ts.
  package func ordered(for abr: AbrName) -> PlayTitle {
    guard variants.count == bitratesKbps.count else { return self }
    func rank(_ quality: Int) -> (height: Int, frameRate: Double, average: Double, peak: Double) {
      let variant = variants[quality]
      return switch abr {
      case .hlsJs: (variant.height, variant.frameRate, variant.averageKbps, bitratesKbps[quality])
      default: (0, 0, 0, bitratesKbps[quality])
      }
    }
    return keeping(variants.indices.sortedOutOfLine { rank($0) < rank($1) })
  }

  /// The title with some of its qualities, in the given order.
  package func keeping(_ order: [Int]) -> PlayTitle {
    let count = bitratesKbps.count
    func reordered<Value>(_ values: [Value]) -> [Value] {
      values.count == count ? order.map { values[$0] } : values
    }
    var title = self
    title.bitratesKbps = reordered(bitratesKbps)
    title.variants = reordered(variants)
    title.variantAudioKbps = reordered(variantAudioKbps)
    title.pixels = reordered(pixels)
    title.sizesBits = (0..<segmentCount).flatMap { row in order.map { sizesBits[row * count + $0] } }
    return title
  }
}

// What BOLA maximises. BOLA itself counts utilities from 0; BOLA-E and the BolaRule of dash.js 5 count them from 1.

/// BOLA's objective with utilities from 1 (Spiteri, Sitaraman, Sparacio, MMSys 2018, section 4).
///
/// Of all qualities the one with the largest `(Vp (u[q] + gp) - level) / b[q]` is taken; levels are in milliseconds.
/// 16 bytes.
struct BolaObjective: BitwiseCopyable {
  /// `gp`: weight of a stall against utility.
  let gammaP: Double
  /// `Vp`: milliseconds of buffer a unit of utility.
  let controlMs: Double

  /// The buffer level below which the lowest quality is wanted, in milliseconds.
  static let minimumBufferMs = 10_000.0
  /// Buffer added per quality, in milliseconds.
  static let bufferPerQualityMs = 2_000.0

  /// An objective by its weights.
  init(gammaP: Double, controlMs: Double) {
    self.gammaP = gammaP
    self.controlMs = controlMs
  }

  /// The objective that wants the lowest quality at 10 s and the highest at `bufferMs`, at least 10 s + 2 s a quality.
  init(bufferMs: Double, ladder: LadderView) {
    let topUtility = ladder.utilityFromOne(ladder.top)
    let targetMs = max(Self.minimumBufferMs + Self.bufferPerQualityMs * Double(ladder.count), bufferMs)
    gammaP = (topUtility - 1) / (targetMs / Self.minimumBufferMs - 1)
    controlMs = Self.minimumBufferMs / gammaP
  }

  /// The quality with the highest score at a level.
  ///
  /// - Parameter lowest: the utility of the lowest quality. Sabre's figures depend on the order of these sums.
  func best(levelMs: Double, _ ladder: LadderView, utilitiesFrom lowest: Double = 1) -> Int {
    let offset = lowest - ladder.logarithms[0]
    var quality = 0
    var best = -Double.infinity
    for candidate in 0..<ladder.count {
      let utility = ladder.logarithms[candidate] + offset
      let score = (controlMs * (utility + gammaP) - levelMs) / ladder.bitrateKbps(candidate)
      if score > best {
        best = score
        quality = candidate
      }
    }
    return quality
  }

  /// The quality to request instead of a running one of which `remaining` bits are to come; `nil` to let it run.
  ///
  /// Each is rated by the bits that it still needs, and none is taken that needs as many as are left.
  ///
  /// - Parameter lowest: as for ``best(levelMs:_:utilitiesFrom:)``.
  func instead(
    of progress: DownloadProgress, remaining: Double, levelMs: Double, utilitiesFrom lowest: Double = 1
  ) -> Int? {
    let ladder = progress.ladder
    let offset = lowest - ladder.logarithms[0]
    func score(_ quality: Int, _ bits: Double) -> Double {
      (controlMs * (gammaP + (ladder.logarithms[quality] + offset)) - levelMs) / bits
    }
    let currentKbps = ladder.bitrateKbps(progress.quality)
    var best = score(progress.quality, remaining)
    var target: Int?
    for candidate in 0..<progress.quality {
      let bits = progress.sizeBits * ladder.bitrateKbps(candidate) / currentKbps
      let candidateScore = score(candidate, bits)
      if bits < remaining, candidateScore > best {
        best = candidateScore
        target = candidate
      }
    }
    return target
  }

  /// The lowest level at which `quality` wins over every lower one, in milliseconds.
  func lowestLevel(for quality: Int, _ ladder: LadderView) -> Double {
    var level = 0.0
    let kbps = ladder.bitrateKbps(quality)
    let utility = ladder.utilityFromOne(quality)
    for lower in 0..<quality {
      let lowerKbps = ladder.bitrateKbps(lower)
      let lowerUtility = ladder.utilityFromOne(lower)
      let crossing =
        controlMs * (gammaP + (kbps * lowerUtility - lowerKbps * utility) / (kbps - lowerKbps))
      level = max(level, crossing)
    }
    return level
  }

  /// The level at which the objective of `quality` falls to zero, in milliseconds.
  func highestLevel(for quality: Int, _ ladder: LadderView) -> Double {
    controlMs * (ladder.utilityFromOne(quality) + gammaP)
  }
}

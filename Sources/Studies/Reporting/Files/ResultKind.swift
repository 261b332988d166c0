/// The command that a file is the output of.
///
/// One kind of result does not replace another.
package struct ResultKind: Hashable, Sendable {
  /// The command after `simrun`, as the checksum file stores it.
  let command: String

  package static let run = Self(command: "run")
  package static let find = Self(command: "run --find")
  package static let compare = Self(command: "compare")
  package static let whatIf = Self(command: "what-if")
  package static let headroom = Self(command: "headroom")
  package static let runbook = Self(command: "runbook")
  package static let sweepDesign = Self(command: "sweep plan")
  package static let sweep = Self(command: "sweep collect")
  package static let fit = Self(command: "fit")
  package static let fingerprint = Self(command: "fingerprint")
  package static let play = Self(command: "play")
  package static let quantEval = Self(command: "quant eval")
  package static let quantCompare = Self(command: "quant compare")
  /// A file that the user named, such as a trace, a plot or a model.
  static let singleFile = Self(command: "")
}

import CommandSupport
import QuantEval

/// The rows that a pruned network is scored on, and those that it may be trained on: never the same.
struct PruningRows {
  /// The rows that are scored; `nil` without data.
  let scored: DataRows?
  let train: DataRows?

  init(_ invocation: Invocation, _ network: Network) throws {
    guard invocation.text("data") != nil else {
      (scored, train) = (nil, nil)
      return
    }
    let rows = try QuantData.rows(invocation, for: network, apartFrom: invocation.text("train-rows"))
    if let split = invocation.text("train-rows") {
      (scored, train) = (rows, try QuantData.rows(invocation, for: network, split: split))
    } else if let path = invocation.text("train") {
      (scored, train) = (rows, try QuantData.rows(path, labels: invocation.text("train-labels"), invocation, network))
    } else if invocation.isGiven("fine-tune") || invocation.text("method") == "l0", rows.count >= 10 {
      complain("simrun: no --train-rows: every fifth row is scored, the others are trained on")
      (scored, train) = (rows.parted.test, rows.parted.training)
    } else {
      (scored, train) = (rows, nil)
    }
  }

  /// The rows to train on.
  func training(_ invocation: Invocation) throws -> DataRows {
    guard let train, train.labels.count == train.count else {
      throw invocation.error("data", "training needs rows with labels")
    }
    return train
  }
}

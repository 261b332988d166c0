// What every plan comes to: masters with their slots, and slots that change hands.

import TextFormats

/// A master and the slots that it serves, as plans see it.
package struct SlotOwner: Sendable, Equatable {
  /// Its name.
  package var name: String
  /// The slots that it serves.
  package var slots: SlotSet

  /// A master with its slots.
  package init(name: String, slots: SlotSet = SlotSet()) {
    self.name = name
    self.slots = slots
  }
}

/// One slot that changes hands; owners are positions in the list that the plan was made for.
package struct SlotMove: Sendable, Equatable {
  /// The slot's number.
  var slot: Int
  /// Who serves it now.
  package var source: Int
  /// Who will serve it.
  package var destination: Int
}

/// A run of neighbouring slots that make the same move.
package struct SlotMoveRange: Sendable, Equatable {
  /// The slots' numbers.
  package var slots: ClosedRange<Int>
  /// Who serves them now.
  package var source: Int
  /// Who will serve them.
  package var destination: Int
}

/// Slots that change hands, in the order in which they are to be moved.
package struct SlotPlan: Sendable, Equatable {
  /// The moves in order.
  package var moves: [SlotMove] = []

  /// The moves as maximal ranges in the order of slots.
  package var ranges: [SlotMoveRange] {
    var ranges: [SlotMoveRange] = []
    for move in moves.sortedOutOfLine(by: { $0.slot < $1.slot }) {
      if let last = ranges.last, last.slots.upperBound == move.slot - 1, last.source == move.source,
        last.destination == move.destination
      {
        ranges[ranges.count - 1].slots = last.slots.lowerBound...move.slot
      } else {
        ranges.append(
          SlotMoveRange(slots: move.slot...move.slot, source: move.source, destination: move.destination))
      }
    }
    return ranges
  }

  /// Lets every move happen.
  func apply(to owners: inout [SlotOwner]) {
    for move in moves {
      owners[move.source].slots.remove(move.slot)
      owners[move.destination].slots.insert(move.slot)
    }
  }
}

/// Why a plan cannot be made.
public struct PlanRefusal: Error, Equatable, Sendable, CustomStringConvertible {
  /// The reason, as a phrase.
  public let description: String

  /// A refusal.
  init(_ reason: String) { description = reason }
}

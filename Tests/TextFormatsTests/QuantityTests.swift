@testable import TextCoding
@testable import TextFormats
import Testing

@Suite("Quantities") struct QuantityTests {
  @Test(
    "quantities are read exactly",
    arguments: [
      (QuantityKind.duration, "250ms", 250_000_000 as Int64), (.duration, "4s", 4_000_000_000),
      (.duration, "0.1s", 100_000_000), (.duration, "1.5 h", 5_400_000_000_000),
      (.duration, "1h30min", 5_400_000_000_000),
      (.duration, "1e-9s", 1), (.duration, "0s", 0), (.duration, "1d", 86_400_000_000_000),
      (.duration, "9223372036854775807ns", .max), (.duration, "0.30000000000000000000s", 300_000_000),
      (.duration, "1.5ns", 2), (.clockTime, "21:00", 75_600_000_000_000), (.clockTime, "0:00:00.25", 250_000_000),
      (.clockTime, "23:59:59.999999999", 86_399_999_999_999), (.bitRate, "25Mbit/s", 25_000_000),
      (.bitRate, "0.5kbit/s", 500), (.bitRate, "1.5e1Gbit/s", 15_000_000_000), (.byteSize, "20TB", 20_000_000_000_000),
      (.byteSize, "1.5GiB", 1_610_612_736), (.byteSize, "0.1GiB", 107_374_182), (.byteSize, "7B", 7),
    ])
  func exact(kind: QuantityKind, text: String, expected: Int64) throws {
    #expect(try Quantity.baseUnits(text, kind) == expected)
  }

  @Test("rates are per second, fractions of one")
  func numbers() throws {
    #expect(try Quantity.perSecond("40/h") == 40.0 / 3600)
    #expect(try Quantity.perSecond("200 /min") == 200.0 / 60)
    #expect(try Quantity.fraction("20%") == 0.2)
    #expect(try Quantity.fraction("0.07%") == 0.0007)
    #expect(try Quantity.fraction("0.2") == 0.2)
  }

  @Test(
    "what is no quantity of the kind is refused with what was probably meant",
    arguments: [
      (QuantityKind.duration, "4", "'4' has no unit (for example 4s, 250ms or 15min)"),
      (.duration, "5MB", "'5MB' is a byte size, not a duration (for example 4s, 250ms or 15min)"),
      (.duration, "5m", "'m' in '5m' is not a unit of a duration (did you mean 'min'?)"),
      (.duration, "5 Sec", "'Sec' in '5 Sec' is not a unit of a duration (did you mean 's'?)"),
      (.duration, "-4s", "'-4s' is negative (for example 4s, 250ms or 15min)"),
      (.duration, "NaN", "'NaN' is not a duration (for example 4s, 250ms or 15min)"),
      (.duration, "1e10d", "'1e10d' is too large (at most 106751d)"),
      (.duration, "200000d200000d", "'200000d200000d' is too large (at most 106751d)"),
      (.duration, "0.1ns", "'0.1ns' is less than 1ns"),
      (.duration, "20%", "'20%' is a fraction, not a duration (for example 4s, 250ms or 15min)"),
      (.bitRate, "25Mbits/s", "'Mbits/s' in '25Mbits/s' is not a unit of a bit rate (did you mean 'Mbit/s'?)"),
      (.bitRate, "3GB", "'3GB' is a byte size, not a bit rate (for example 25Mbit/s, 800kbit/s or 10Gbit/s)"),
      (.byteSize, "1gb", "'gb' in '1gb' is not a unit of a byte size (did you mean 'GB'?)"),
      (.byteSize, "", "'' is not a byte size (for example 20TB, 500MB or 1.5GiB)"),
      (.clockTime, "24:00", "'24:00' is not a time of day (for example 21:00 or 06:30:15)"),
      (.clockTime, "4s", "'4s' is not a time of day (for example 21:00 or 06:30:15)"),
      (
        .byteSize, "1.23456789012345678901234GB",
        "the number in '1.23456789012345678901234GB' is malformed or has more than 22 digits "
          + "(for example 20TB, 500MB or 1.5GiB)"
      ),
    ])
  func refused(kind: QuantityKind, text: String, expected: String) {
    do throws(QuantityError) {
      Issue.record("\(text) was read as \(try Quantity.baseUnits(text, kind))")
    } catch {
      #expect(error.description == expected)
    }
  }

  @Test("the schema takes the times of day that are read, and no others")
  func clockPattern() throws {
    let pattern = try Regex(QuantityKind.clockTime.pattern)
    for text in ["7:00", "07:00", "0:5", "23:59:59.999999999", "21:00:7", "24:00", "7", "7:60", "7:00:60", "007:00"] {
      let isRead = (try? Quantity.clockNanoseconds(text)) != nil
      #expect(isRead == (text.wholeMatch(of: pattern) != nil), "\(text)")
    }
  }

  @Test("a quantity printed reads as the same value")
  func roundTrip() throws {
    var random = TestRandom(state: 3)
    for kind in [QuantityKind.duration, .bitRate, .byteSize] {
      for round in 0..<2000 {
        var value = Int64(random.next() >> (1 + random.next() % 62))
        for _ in 0..<(round % 12) where value < .max / 60 { value *= [10, 60, 1024][round % 3] > 60 ? 2 : 10 }
        #expect(try Quantity.baseUnits(Quantity.text(baseUnits: value, kind), kind) == value)
      }
    }
    for _ in 0..<2000 {
      let clock = Int64(random.next() % 86_400_000_000_000)
      #expect(try Quantity.clockNanoseconds(Quantity.text(baseUnits: clock, .clockTime)) == clock)
      let number = Double(random.next() % 10_000_000) / [1, 60, 3600, 86400, 7919][Int(random.next() % 5)]
      #expect(try Quantity.perSecond(Quantity.text(number: number, .rate)) == number)
      #expect(try Quantity.fraction(Quantity.text(number: number, .fraction)) == number)
    }
  }

  @Test(
    "quantities are printed in the unit that a person would take",
    arguments: [
      (QuantityKind.duration, 90_000_000_000 as Int64, "90s"), (.duration, 7_200_000_000_000, "2h"),
      (.duration, 0, "0s"), (.duration, 1_050_000_000, "1.05s"), (.byteSize, 1536 << 20, "1536MiB"),
      (.byteSize, 1 << 30, "1GiB"), (.byteSize, 20_000_000_000_000, "20TB"),
      (.bitRate, 25_000_000, "25Mbit/s"), (.bitRate, 2_500_000, "2.5Mbit/s"),
      (.clockTime, 75_630_000_000_000, "21:00:30"),
    ])
  func printed(kind: QuantityKind, value: Int64, expected: String) {
    #expect(Quantity.text(baseUnits: value, kind) == expected)
  }
}

@Suite("Names") struct NameSuggestionTests {
  @Test(
    "the nearest name within two slips is suggested",
    arguments: [
      ("polcy", "policy"), ("ploicy", "policy"), ("Policy", "policy"), ("hot_title", "hotTitle"), ("seedd", "seed"),
      ("seats", nil), ("x", nil), ("", nil), ("edgee", "edge"),
    ])
  func nearest(name: String, expected: String?) {
    #expect(NameSuggestion.closest(to: name, in: ["policy", "hotTitle", "seed", "edge", "on"]) == expected)
  }

  @Test("the distance is the fewest edits, as an exhaustive search finds them")
  func distance() {
    // Breadth-first search over all words of two letters up to length 4.
    let letters = Array("ab")
    func neighbours(_ word: [Character]) -> [[Character]] {
      var found: [[Character]] = []
      for index in 0...word.count {
        for letter in letters where word.count < 5 { found.append(word[..<index] + [letter] + word[index...]) }
        guard index < word.count else { continue }
        found.append(Array(word[..<index] + word[(index + 1)...]))
        for letter in letters { found.append(word[..<index] + [letter] + word[(index + 1)...]) }
        if index + 1 < word.count {
          found.append(word[..<index] + [word[index + 1], word[index]] + word[(index + 2)...])
        }
      }
      return found
    }
    for start in ["", "a", "ab", "abb", "baba"].map({ Array($0) }) {
      var reached: [[Character]: Int] = [start: 0]
      var frontier = [start]
      while let word = frontier.first {
        frontier.removeFirst()
        let steps = reached[word, default: 0] + 1
        for next in neighbours(word) where reached[next] == nil {
          reached[next] = steps
          frontier.append(next)
        }
      }
      for (word, steps) in reached where word.count <= 4 { #expect(NameSuggestion.distance(start, word) == steps) }
    }
  }
}

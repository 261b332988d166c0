// The short forms in which tables are written, one for each kind of value.

extension SettingsTable {
  /// A number of things, or the name of a table that lists them; the name is empty where a number is given.
  package func countOrTable(
    _ key: String, _ count: SettingsPath<Group, Int>, _ table: SettingsPath<Group, String>,
    _ range: ClosedRange<Int>, _ summary: String
  ) -> SettingsTable {
    let integer = SettingsCodec<Int>.integer(range)
    var described = self.value(key, count, integer, summary)
    let last = described.entries.count - 1
    described.entries[last].shape = .countOrTable(Int64(range.lowerBound)...Int64(range.upperBound), list: nil)
    described.entries[last].decode = { node, group, findings in
      if case .text(let name) = node.content, !name.isEmpty {
        group[keyPath: table] = name
      } else if let value = integer.decode(node, group[keyPath: count], &findings) {
        group[keyPath: count] = value
        group[keyPath: table] = ""
      }
    }
    described.entries[last].encode = { group in
      group[keyPath: table].isEmpty ? integer.encode(group[keyPath: count]) : .text(group[keyPath: table])
    }
    return described
  }

  /// A number of equal things, a list that describes each, or the name of a table with the same columns.
  ///
  /// Whoever reads the table puts its rows in the place of its name; see `list(fromTable:source:)`.
  package func countTableOrList<Item: SettingsGroup>(
    _ key: String, _ count: SettingsPath<Group, Int>, _ table: SettingsPath<Group, String>,
    _ items: SettingsPath<Group, [Item]>, _ range: ClosedRange<Int>, _ summary: String
  ) -> SettingsTable {
    let list = SettingsCodec<[Item]>.list(.group, range, initial: Item())
    var described = countOrTable(key, count, table, range, summary)
    let last = described.entries.count - 1
    let (decode, encode) = (described.entries[last].decode, described.entries[last].encode)
    described.entries[last].shape = .countOrTable(
      Int64(range.lowerBound)...Int64(range.upperBound), list: list.shape)
    described.entries[last].decode = { node, group, findings in
      group[keyPath: items] = []
      guard case .array = node.content else { return decode(node, &group, &findings) }
      guard let listed = list.decode(node, [], &findings) else { return }
      group[keyPath: items] = listed
      group[keyPath: count] = listed.count
      group[keyPath: table] = ""
    }
    described.entries[last].encode = { group in
      group[keyPath: items].isEmpty || !group[keyPath: table].isEmpty
        ? encode(group) : list.encode(group[keyPath: items])
    }
    return described
  }

  /// One text, or a list of them; `list` is empty in the first case.
  package func textOrList(
    _ key: String, _ text: SettingsPath<Group, String>, _ list: SettingsPath<Group, [String]>,
    _ count: ClosedRange<Int>, _ summary: String
  ) -> SettingsTable {
    let codec = SettingsCodec<[String]>.list(.text, count, initial: "")
    var described = self.text(key, text, summary)
    let last = described.entries.count - 1
    let single = described.entries[last]
    described.entries[last].shape = .textOrList(codec.shape)
    described.entries[last].decode = { node, group, findings in
      group[keyPath: list] = []
      guard case .array = node.content else { return single.decode(node, &group, &findings) }
      group[keyPath: list] = codec.decode(node, [], &findings) ?? []
    }
    described.entries[last].encode = { $0[keyPath: list].isEmpty ? single.encode($0) : codec.encode($0[keyPath: list]) }
    return described
  }

  /// A whole number without a unit, such as a count.
  package func integer<Value: FixedWidthInteger & Sendable>(
    _ key: String, _ path: SettingsPath<Group, Value>, _ range: ClosedRange<Value>, _ summary: String
  ) -> SettingsTable {
    value(key, path, .integer(range), summary)
  }

  /// A number without a unit.
  package func number(
    _ key: String, _ path: SettingsPath<Group, Double>, _ range: ClosedRange<Double>, _ summary: String
  ) -> SettingsTable {
    value(key, path, .number(range), summary)
  }

  /// A duration (`"4s"`), held in nanoseconds.
  package func duration(
    _ key: String, _ path: SettingsPath<Group, Int64>, _ range: ClosedRange<Int64>, _ summary: String
  ) -> SettingsTable {
    value(key, path, .quantity(.duration, range), summary)
  }

  /// An amount of data (`"20TB"`), held in bytes.
  package func bytes(
    _ key: String, _ path: SettingsPath<Group, Int64>, _ range: ClosedRange<Int64>, _ summary: String
  ) -> SettingsTable {
    value(key, path, .quantity(.byteSize, range), summary)
  }

  /// A bit rate (`"25Mbit/s"`), held in bits per second.
  package func bitRate(
    _ key: String, _ path: SettingsPath<Group, Int64>, _ range: ClosedRange<Int64>, _ summary: String
  ) -> SettingsTable {
    value(key, path, .quantity(.bitRate, range), summary)
  }

  /// A time of day (`"21:00"`), held in nanoseconds since midnight.
  package func clock(
    _ key: String, _ path: SettingsPath<Group, Int64>, _ summary: String
  ) -> SettingsTable {
    value(key, path, .quantity(.clockTime, 0...86_399_999_999_999), summary)
  }

  /// A rate (`"40/h"`), held per second; the range too is per second.
  package func rate(
    _ key: String, _ path: SettingsPath<Group, Double>, _ range: ClosedRange<Double>, _ summary: String
  ) -> SettingsTable {
    value(key, path, .rate(range), summary)
  }

  /// A share (`0.2` or `"20%"`).
  package func fraction(
    _ key: String, _ path: SettingsPath<Group, Double>, _ range: ClosedRange<Double>, _ summary: String
  ) -> SettingsTable {
    value(key, path, .fraction(range), summary)
  }

  /// A share from 0 to 1.
  package func fraction(
    _ key: String, _ path: SettingsPath<Group, Double>, _ summary: String
  ) -> SettingsTable {
    value(key, path, .fraction(0...1), summary)
  }

  /// `true` or `false`.
  package func flag(
    _ key: String, _ path: SettingsPath<Group, Bool>, _ summary: String
  ) -> SettingsTable {
    value(key, path, .flag, summary)
  }

  /// Text without control characters.
  package func text(
    _ key: String, _ path: SettingsPath<Group, String>, _ summary: String
  ) -> SettingsTable {
    value(key, path, .text, summary)
  }

  /// One of the cases of an enumeration.
  package func choice<Value: RawRepresentable & CaseIterable & Sendable>(
    _ key: String, _ path: SettingsPath<Group, Value>, _ summary: String
  ) -> SettingsTable where Value.RawValue == String {
    value(key, path, .choice, summary)
  }

  /// An array of numbers without a unit.
  package func numbers(
    _ key: String, _ path: SettingsPath<Group, [Double]>, count: ClosedRange<Int>,
    _ range: ClosedRange<Double>, _ summary: String
  ) -> SettingsTable {
    value(key, path, .list(.number(range), count, initial: range.lowerBound), summary)
  }

  /// An array of texts.
  package func texts(
    _ key: String, _ path: SettingsPath<Group, [String]>, _ count: ClosedRange<Int>, _ summary: String
  ) -> SettingsTable {
    value(key, path, .list(.text, count, initial: ""), summary)
  }

  /// A nested group.
  package func group<Value: SettingsGroup>(
    _ key: String, _ path: SettingsPath<Group, Value>, _ summary: String
  ) -> SettingsTable {
    value(key, path, .group, summary)
  }

  /// A nested group that may be absent; when it is given, its other keys have the defaults of its `init()`.
  package func optionalGroup<Value: SettingsGroup>(
    _ key: String, _ path: SettingsPath<Group, Value?>, _ summary: String
  ) -> SettingsTable {
    value(key, path, .optional(.group, initial: Value()), summary)
  }

  /// An array of groups; each starts from the defaults of its `init()`.
  package func list<Value: SettingsGroup>(
    _ key: String, _ path: SettingsPath<Group, [Value]>, _ count: ClosedRange<Int>, _ summary: String
  ) -> SettingsTable {
    value(key, path, .list(.group, count, initial: Value()), summary)
  }

  /// One of several forms, named by the only key of an object: `{"lognormal": {"mean": 42, "cv": 0.35}}`.
  func variant<Value: SettingsVariant>(
    _ key: String, _ path: SettingsPath<Group, Value>, _ summary: String
  ) -> SettingsTable {
    value(key, path, .variant, summary)
  }
}

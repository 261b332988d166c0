package import TextFormats

// The loops over lines that the recognition of a format needs.
extension LineFormat {
  /// How many of some lines it reads.
  package func readableCount(of lines: [[UInt8]]) -> Int {
    let cutter = LineCutter(self)
    var interpreter = LineInterpreter()
    var request = LoggedRequest()
    return lines.count { line in
      line.withUnsafeBytes {
        cutter.cut($0) && interpreter.request(cutter, into: &request) != .unreadable
          || interpreter.takeAmbiguousDate() != nil
      }
    }
  }

  /// The texts that hold the dates of some lines.
  package func dates(in lines: [[UInt8]]) -> [String] {
    let cutter = LineCutter(self)
    let role: FieldRole = has([.time]) ? .time : .date
    return lines.compactMap { line in
      line.withUnsafeBytes { cutter.cut($0) ? String(decoding: cutter.slices[role], as: UTF8.self) : nil }
    }
  }

  /// The order of day and month in the first of some lines that shows it.
  package func order(shownIn lines: [[UInt8]]) -> DateOrder? {
    dates(in: lines).lazy.compactMap { $0.withBytes(DateOrder.init) }.first
  }

  /// For each field that was empty in the first lines, up to 40 values in later ones.
  package func lateValues(in lines: [[UInt8]]) -> [[String]] {
    let cutter = LineCutter(self, slotsBySource: true)
    let blank = sources.indices.filter { sources[$0].wasEmpty }
    var values = [[String]](repeating: [], count: sources.count)
    for line in lines {
      line.withUnsafeBytes { line in
        guard cutter.cut(line) else { return }
        for index in blank where values[index].count < 40 && !cutter.slices[slot: index].isEmpty {
          values[index].append(String(decoding: cutter.slices[slot: index], as: UTF8.self))
        }
      }
    }
    return values
  }

  /// The keys that lead to the values of JSON lines.
  package static func keyPaths(in lines: [[UInt8]]) -> [[String]] {
    var paths: [[String]] = []
    var seen: Set<[String]> = []
    func collect(_ object: UnsafeRawBufferPointer, parents: [String]) {
      var scanner = ObjectScanner(object)
      while paths.count < 1000, let member = scanner.next() {
        let path = parents + [String(decoding: member.key, as: UTF8.self)]
        if member.isObject {
          if path.count < LineCutter.jsonDepth { collect(member.value, parents: path) }
        } else if seen.insert(path).inserted {
          paths.append(path)
        }
      }
    }
    for line in lines { line.withUnsafeBytes { collect($0, parents: []) } }
    return paths
  }

  /// The labels of LTSV; `nil` if most lines are something else.
  package static func labels(inMostOf lines: [[UInt8]]) -> [String]? {
    let labelled = lines.compactMap(Self.labels(in:))
    guard labelled.count * 2 > lines.count else { return nil }
    var seen: Set<String> = []
    return Array(labelled.joined().filter { seen.insert($0).inserted }.prefix(1000))
  }

  private static func labels(in line: [UInt8]) -> [String]? {
    var labels: [String] = []
    for field in line.split(separator: 0x09).map({ $0.drop { $0 == 0x20 } }) where !field.isEmpty {
      let label = field.prefix { ($0 | 0x20) &- 0x61 < 26 || $0 &- 0x30 <= 9 || "_.-".utf8.contains($0) }
      guard !label.isEmpty, field.dropFirst(label.count).first == UInt8(ascii: ":") else { return nil }
      labels.append(String(decoding: label, as: UTF8.self))
    }
    return labels.count >= 2 ? labels : nil
  }
}

/// Finds the description of the box at an index of a tree; nil if the box is opaque.
package typealias FieldTypeLookup = @Sendable (_ index: Int) -> (any BoxFields.Type)?

extension BoxTree {
  /// Bytes of a box that its own fields may use: the payload up to the first child box.
  package func fieldRange(of index: Int) -> Range<Int> {
    let record = records[index]
    let next = index + 1
    guard next < Int(record.subtreeEnd) else { return record.payload }
    return record.payload.lowerBound..<records[next].offset
  }

  /// The fields of a box; a fault names the box.
  package func fields<B: BoxFields>(_ type: B.Type, at index: Int, in source: MediaBytes) throws(MediaError) -> B {
    do {
      return try B(source, fieldRange(of: index))
    } catch {
      throw located(error, at: index)
    }
  }

  /// A fault with the path of the box that it was found in.
  func located(_ error: MediaError, at index: Int) -> MediaError {
    guard error.path.isEmpty else { return error }
    var error = error
    error.path = path(of: index)
    return error
  }

}

/// Reads every described box once and reports what it finds.
///
/// Faults in boxes that playback does not need become findings, but for counts that the bytes around them cannot hold;
/// all others end the reading. Fragment boxes are left to `FragmentReader`, which reads them anyway.
struct BoxValidator {
  let source: MediaBytes
  let tree: BoxTree
  let fieldType: FieldTypeLookup
  var log: DiagnosticLog

  mutating func validate() throws(MediaError) {
    for index in tree.records.indices {
      let type = tree.records[index].type
      if type == "mdat" || BoxCatalog.isContainer(type) || isReadByFragments(index, type) { continue }
      guard let fields = fieldType(index) else { continue }
      do {
        try validate(fields, at: index)
      } catch {
        let located = tree.located(error, at: index)
        guard BoxCatalog.isAuxiliary(type), located.fault != .count else { throw located }
        log.violation(at: located.offset, path: located.path, located.message)
      }
    }
  }

  /// True for the boxes of a fragment at their proper place.
  private func isReadByFragments(_ index: Int, _ type: FourCC) -> Bool {
    let record = tree.records[index]
    if type == "mfhd" { return record.depth == 1 && tree.records[Int(record.parent)].type == "moof" }
    guard type == "trun" || type == "tfhd" || type == "tfdt", record.depth == 2 else { return false }
    let parent = tree.records[Int(record.parent)]
    return parent.type == "traf" && tree.records[Int(parent.parent)].type == "moof"
  }

  private mutating func validate<B: BoxFields>(_ type: B.Type, at index: Int) throws(MediaError) {
    var box = B()
    var decoder = FieldDecoder(source, tree.fieldRange(of: index))
    try box.visit(&decoder)
    for finding in decoder.violations {
      log.violation(at: finding.offset, path: tree.path(of: index), finding.message)
    }
    if decoder.remaining > 0 {
      log.report(
        .remark, at: decoder.position, path: tree.path(of: index), "\(decoder.remaining) bytes after the last field")
    }
    if let box = box as? ElementaryStreamBox {
      _ = try ElementaryStreamDescriptor(source, box)
    } else if let list = box as? EntryListBox {
      let entries = tree.children(of: index).reduce(0) { count, _ in count + 1 }
      let room = tree.records[index].payload.count - 8
      if Int(list.entryCount) > room / 8 {
        throw MediaError(
          .count, at: tree.records[index].offset, path: tree.path(of: index),
          "entry_count is \(list.entryCount), but \(room) bytes are left for the entries")
      }
      if entries != Int(list.entryCount) {
        log.violation(
          at: tree.records[index].offset, path: tree.path(of: index),
          "entry_count is \(list.entryCount), but there are \(entries) entries")
      }
    }
  }
}

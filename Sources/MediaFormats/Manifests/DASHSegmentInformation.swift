import TextFormats

/// Segment information of one representation after inheritance (ISO/IEC 23009-1 section 5.3.9.1): the innermost
/// element that has an attribute or child gives it.
struct DASHSegmentInformation {
  /// How segments are named.
  enum Kind: String {
    case template = "SegmentTemplate"
    case list = "SegmentList"
    case base = "SegmentBase"
  }

  private(set) var kind = Kind.base
  /// Elements of every kind, innermost first.
  private var inherited: [XMLNode] = []
  /// Those of `kind`.
  private var elements: [XMLNode] = []

  /// The information inside a Period, an AdaptationSet or a Representation.
  func inside(_ node: XMLNode) -> DASHSegmentInformation {
    let own = [Kind.template, .list, .base].compactMap { node.first($0.rawValue) }
    guard let name = own.first?.name, let kind = Kind(rawValue: name) else { return self }
    let all = own + inherited
    return DASHSegmentInformation(kind: kind, inherited: all, elements: all.filter { $0.name == name })
  }

  /// The innermost element, for error places.
  var node: XMLNode? { elements.first }

  func text(_ attribute: String) -> String? { owner(attribute)?[attribute] }

  func unsigned(_ attribute: String) throws(InputError) -> UInt64? { try owner(attribute)?.unsigned(attribute) }

  func ticks(_ attribute: String) throws(InputError) -> Int64? { try owner(attribute)?.ticks(attribute) }

  func timescale() throws(InputError) -> Int64 { try owner("timescale")?.timescale("timescale") ?? 1 }

  /// The innermost child element of a name.
  func child(_ name: String) -> XMLNode? {
    for element in elements {
      if let child = element.first(name) { return child }
    }
    return nil
  }

  /// All children of a name of the innermost element that has any.
  func children(_ name: String) -> [XMLNode] {
    for element in elements {
      let list = element.all(name)
      if !list.isEmpty { return list }
    }
    return []
  }

  /// Number of the elements that describe segments, which every representation that inherits them reads.
  var entryCount: Int { elements.reduce(child("SegmentTimeline")?.children.count ?? 0) { $0 + $1.children.count } }

  private func owner(_ attribute: String) -> XMLNode? { elements.first { $0[attribute] != nil } }
}

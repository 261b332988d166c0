package import TextFormats

/// Which columns of a text trace are read, and in which unit: as given, as its header and values say, or by their position.
package struct TraceLayout {
  package var columns = TraceColumns()
  package var unitsPerSecond = 1.0
  /// By column, counted from 0: the unit that its heading states for sizes, unless that is the byte.
  package var sizeUnits: [Int: StatedUnit] = [:]
  package var dateOrder: DateOrder?
  /// The columns of the title, the rendition and the segment, with 0 for none; empty without a title, or unless asked for.
  package var videoColumns: [Int] = []
  package var ranges: RangeColumns?
  /// For the user, with every guess marked.
  package var summary = ""

  /// The layout of a trace without a header.
  package init() {}
}

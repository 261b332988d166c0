internal import CExpat
import TextFormats

/// Reads an XML document into nodes with libexpat.
///
/// Nothing outside the document is read, and entities can expand it only by a bounded amount.
final class XMLParser {
  /// Deepest nesting; manifests use 6 levels.
  static let depthLimit = 64
  /// Most attributes of one element; manifests use two dozen.
  static let attributeLimit = 256
  /// Most elements; a manifest with the most segments has half as many.
  static let elementLimit = 4_000_000
  /// Most entity declarations; libexpat resolves nested entities recursively.
  static let entityLimit = 64

  private let parser: XML_Parser
  private let source: String
  /// Blank lines before the document, which libexpat is not shown.
  private let skippedLines: Int
  /// Bytes of names, values and text that may still be delivered.
  private var budget: Int
  private var (entities, elements) = (0, 0)
  private var open: [XMLNode] = []
  private var root: XMLNode?
  private var failure: InputError?

  /// The root element of a document in UTF-8, UTF-16 or, if it declares that, ISO-8859-1.
  ///
  /// - Throws: `InputError` with line and column.
  static func parse(_ text: [UInt8], source: String) throws(InputError) -> XMLNode {
    // Servers often write a blank line before the XML declaration, and players accept that.
    let document = text.dropFirst(text.starts(with: "\u{FEFF}".utf8) ? 3 : 0)
    let blank = document.prefix { [0x20, 0x09, 0x0A, 0x0D].contains($0) }
    // Editors convert the bytes and leave the declaration alone. Told "UTF-8", libexpat ignores it, but detects UTF-16.
    let isUnicode = text.prefix(4).contains(0) || String(validating: text, as: UTF8.self) != nil
    guard text.count <= Int32.max, let parser = isUnicode ? XML_ParserCreate("UTF-8") : XML_ParserCreate(nil) else {
      throw InputError(InputPlace(source: source), "\(text.count) bytes are too many for a manifest")
    }
    defer { XML_ParserFree(parser) }
    let reader = XMLParser(parser, source: source, skippedLines: blank.count { $0 == 0x0A }, size: text.count)
    return try reader.read(document.dropFirst(blank.count))
  }

  private init(_ parser: XML_Parser, source: String, skippedLines: Int, size: Int) {
    self.parser = parser
    self.source = source
    self.skippedLines = skippedLines
    budget = 4 * size + 1 << 20
    XML_SetUserData(parser, Unmanaged.passUnretained(self).toOpaque())
    XML_SetElementHandler(
      parser, { XMLParser.reader($0)?.start($1, attributes: $2) }, { data, _ in XMLParser.reader(data)?.end() })
    XML_SetCharacterDataHandler(parser) { XMLParser.reader($0)?.text($1, count: Int($2)) }
    XML_SetEntityDeclHandler(parser) { data, _, _, value, _, _, _, _, _ in
      XMLParser.reader(data)?.declareEntity(isExternal: value == nil)
    }
    XML_SetNotStandaloneHandler(parser) { data in
      XMLParser.reader(data)?.stop("the document type refers to external declarations, which are not read")
      return 0
    }
  }

  /// The parser that a callback belongs to; `nil` once it has failed.
  private static func reader(_ data: UnsafeMutableRawPointer?) -> XMLParser? {
    let reader = data.map { Unmanaged<XMLParser>.fromOpaque($0).takeUnretainedValue() }
    return reader?.failure == nil ? reader : nil
  }

  private func read(_ bytes: ArraySlice<UInt8>) throws(InputError) -> XMLNode {
    let status = bytes.withUnsafeBytes {
      XML_Parse(parser, $0.baseAddress?.assumingMemoryBound(to: CChar.self), Int32($0.count), 1)
    }
    if let failure { throw failure }
    if status == XML_STATUS_OK, let root { return root }
    let code = XML_GetErrorCode(parser)
    let rest = bytes.dropFirst(max(0, Int(XML_GetCurrentByteIndex(parser))))
    let isStray =
      code == XML_ERROR_INVALID_TOKEN && rest.first ?? 0 >= 0x80 && String(validating: rest, as: UTF8.self) == nil
    if isStray || code == XML_ERROR_UNKNOWN_ENCODING || code == XML_ERROR_INCORRECT_ENCODING {
      throw ForeignFormat.notUTF8("the text is not UTF-8", source: source, line: line)
    }
    let inside = open.last.map { " inside <\($0.name.prefix(40))>" } ?? ""
    let suggestion: String? =
      switch code {
      case XML_ERROR_INVALID_TOKEN: "write & as &amp; and < as &lt;"
      case XML_ERROR_NO_ELEMENTS, XML_ERROR_UNCLOSED_TOKEN: "the file may be cut off"
      default: nil
      }
    throw InputError(place, "invalid XML\(inside): \(String(cString: XML_ErrorString(code)))", suggestion: suggestion)
  }

  private var line: Int { Int(clamping: XML_GetCurrentLineNumber(parser)) + skippedLines }
  private var column: Int { Int(clamping: XML_GetCurrentColumnNumber(parser)) + 1 }
  private var place: InputPlace { InputPlace(source: source, line: line, column: column) }

  private func stop(_ message: String) {
    failure = failure ?? InputError(place, message)
    XML_StopParser(parser, 0)
  }

  private func spend(_ bytes: Int) {
    budget -= bytes
    if budget < 0 { stop("entities expand the document to more than four times its size plus 1 MiB") }
  }

  // MARK: Callbacks

  private func start(_ name: UnsafePointer<CChar>?, attributes list: UnsafeMutablePointer<UnsafePointer<CChar>?>?) {
    guard let name = name.map({ String(cString: $0) }), var list else { return }
    guard open.count < Self.depthLimit else { return stop("elements are nested deeper than \(Self.depthLimit)") }
    elements += 1
    guard elements <= Self.elementLimit else {
      return stop("more than \(Self.elementLimit) elements, which is the limit")
    }
    // Beside its segments, a list has a few other children.
    guard open.last?.children.count ?? 0 < SegmentSequence.limit + 100 else {
      return stop("more than \(SegmentSequence.limit) segments or other elements in one list, which is the limit")
    }
    var attributes: [(name: String, value: String)] = []
    while let key = list[0], let value = list[1] {
      guard attributes.count < Self.attributeLimit else {
        return stop("an element has more than \(Self.attributeLimit) attributes")
      }
      attributes.append((String(cString: key), String(cString: value)))
      list += 2
    }
    spend(attributes.reduce(name.utf8.count + 3) { $0 + $1.name.utf8.count + $1.value.utf8.count })
    open.append(
      XMLNode(
        name: name.utf8.lastIndex(of: UInt8(ascii: ":")).map { String(name[name.utf8.index(after: $0)...]) } ?? name,
        attributes: attributes, source: source, line: Int32(clamping: line), column: Int32(clamping: column)))
  }

  private func end() {
    guard let node = open.popLast() else { return }
    if open.isEmpty { root = node } else { open[open.count - 1].children.append(node) }
  }

  private func text(_ characters: UnsafePointer<CChar>?, count: Int) {
    guard !open.isEmpty else { return }
    spend(count)
    open[open.count - 1].text += String(
      decoding: UnsafeRawBufferPointer(start: characters, count: count), as: UTF8.self)
  }

  private func declareEntity(isExternal: Bool) {
    entities += 1
    if isExternal { stop("the document declares an external entity, which is not read") }
    if entities > Self.entityLimit { stop("the document declares more than \(Self.entityLimit) entities") }
  }
}

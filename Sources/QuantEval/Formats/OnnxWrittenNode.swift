// What stands in a written file.

/// An attribute of a node in a file.
enum OnnxWrittenAttribute {
  case integer(String, Int)
  case integers(String, [Int])
  case float(String, Float)
  case text(String, String)
}

/// A node as it is written.
struct OnnxWrittenNode {
  var type: String
  var name: String
  var inputs: [String]
  /// Names of its outputs; those that nobody wants are empty.
  var outputs: [String]
  var attributes: [OnnxWrittenAttribute] = []
  /// `nil` for a standard operator.
  var domain: String?
}

extension OnnxWrittenNode {
  func write(to graph: inout WireWriter) {
    graph.message(1) { message in
      for input in inputs { message.text(1, input) }
      for output in outputs { message.text(2, output) }
      message.text(3, name)
      message.text(4, type)
      if let domain { message.text(7, domain) }
      for attribute in attributes {
        message.message(5) { field in
          switch attribute {
          case .integer(let name, let value):
            field.text(1, name)
            field.integer(3, Int64(value))
            field.integer(20, 2)
          case .integers(let name, let values):
            field.text(1, name)
            for value in values { field.integer(8, Int64(value)) }
            field.integer(20, 7)
          case .float(let name, let value):
            field.text(1, name)
            field.float(2, value)
            field.integer(20, 1)
          case .text(let name, let value):
            field.text(1, name)
            field.text(4, value)
            field.integer(20, 3)
          }
        }
      }
    }
  }
}

import Glibc
import Testing
import TextFormats

@testable import QuantEval
@testable import QuantKernels

@Suite("External tensor data stay in the model's folder")
struct ExternalDataTests {
  @Test("links are followed within the folder and within a Hugging Face cache, and nowhere else")
  func links() throws {
    let root = "/tmp/simrun-links-\(getpid())/"
    mkdir(root, 0o755)
    let folders = ["blobs", "snapshot", "snapshot-2"]
    let files = ["blobs/a", "blobs/b", "snapshot/own.bin", "snapshot/plain.onnx", "snapshot-2/other"]
    let links = [
      ("snapshot/cached.onnx", "../blobs/a"), ("snapshot/cached.bin", "../blobs/b"), ("snapshot/near.bin", "own.bin"),
      ("snapshot/far.bin", "../snapshot-2/other"), ("snapshot/door", "../snapshot-2"),
    ]
    defer { for name in links.map(\.0) + files + ["snapshot/pipe"] + folders + [""] { remove(root + name) } }
    for name in folders { mkdir(root + name, 0o755) }
    for name in files {
      let file = try #require(fopen(root + name, "w"))
      fputs("12345678", file)
      fclose(file)
    }
    for (name, target) in links { #expect(symlink(target, root + name) == 0) }
    mkfifo(root + "snapshot/pipe", 0o644)
    func outcome(_ model: String, _ location: String, offset: Int = 0) -> String {
      do {
        let data = ExternalData(location: location, offset: offset)
        return String(decoding: try data.bytes(4, source: root + "snapshot/" + model, tensor: "w"), as: UTF8.self)
      } catch { return "\(error)" }
    }
    #expect(outcome("plain.onnx", "near.bin") == "1234" && outcome("cached.onnx", "cached.bin", offset: 4) == "5678")
    for (model, location) in [("plain.onnx", "cached.bin"), ("plain.onnx", "door/other"), ("cached.onnx", "far.bin")] {
      #expect(outcome(model, location).contains("leads out of the model's folder"), "\(model) \(location)")
    }
    #expect(outcome("plain.onnx", "own.bin", offset: .max).contains("to 9223372036854775811 of 'own.bin'"))
    #expect(outcome("plain.onnx", "pipe").contains("not a regular file"))
  }
}

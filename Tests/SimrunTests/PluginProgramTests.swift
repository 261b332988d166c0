import Foundation
import Testing

@Suite("Plug-ins as ordinary programs")
struct PluginProgramTests {
  private static let replay =
    "printf '1,1,5\\n2,2,5\\n3,1,5\\n' > t.csv; simrun cache t.csv --size 10 --policy plugin:mine"

  /// A folder with mine.py, whose base class is in policy.py.
  private static func folder(_ code: String) throws -> Scratch {
    let scratch = try Scratch.withInputs()
    _ = try scratch.write(
      """
      class Fifo:
          def __init__(self, capacity): self.ids = []
          def on_hit(self, request): pass
          def on_miss(self, request): self.ids.append(request.id)
          def evict(self, request): return self.ids.pop(0)
      """, to: "policy.py")
    _ = try scratch.write("import atexit, os, pickle, time\nfrom policy import Fifo\n\(code)\n", to: "mine.py")
    return scratch
  }

  @Test("a class imports its siblings, loads what it pickled as a script, and has time to save")
  func python() throws {
    let scratch = try Self.folder(
      """
      class Model: pass
      class Mine(Fifo):
          def __init__(self, capacity):
              super().__init__(capacity)
              self.model = pickle.load(open("trained", "rb"))
              atexit.register(self.save)
          def save(self):
              time.sleep(2.5)
              with open("saved", "wb") as file: pickle.dump(self, file)
      if __name__ == "__main__":
          with open("trained", "wb") as file: pickle.dump(Model(), file)
      """)
    let result = try scratch.shell(
      """
      python3 mine.py; \(Self.replay) --plugin mine.py > rows
      python3 -c 'import pickle; print(len(pickle.load(open("saved", "rb")).ids))'
      """)
    #expect(result.output == "2\n", "\(result.errors)")
  }

  @Test(
    "a program can open its streams by name, and a bad ending is reported",
    arguments: [("exit 0", ""), ("exit 3", "with exit status 3 after"), ("exec sleep 60", "was killed")])
  func program(ending: String, warning: String) throws {
    let scratch = try Scratch()
    _ = try scratch.write(
      """
      #!/bin/sh
      exec < /dev/stdin > /dev/stdout
      while read kind rest; do case $kind in simrun-policy) echo ready;; request) echo skip;; esac; done
      \(ending)
      """, to: "mine")
    let result = try scratch.shell("chmod +x mine; \(Self.replay) --plugin ./mine --plugin-timeout 2s")
    #expect(result.status == 0 && result.output.contains(",10,0,3,3,"), "\(result.errors)")
    #expect(warning.isEmpty ? !result.errors.contains("last request") : result.errors.contains(warning))
  }

  @Test("the regenerated page keeps the reason why a plug-in was left out")
  func failure() throws {
    let scratch = try Self.folder("class Mine(Fifo):\n    def evict(self, request): raise ValueError('no victim')")
    _ = try scratch.shell(
      "simrun compare base.json --days 1 --plugin mine.py --vary cdn.edge.policy=lru,plugin:mine --no-html -o o; simrun report o"
    )
    #expect(try scratch.files("o")["report.html"]?.contains("no victim") == true)
  }

  @Test("an interrupted comparison with a plug-in does not claim to have saved runs")
  func interrupted() throws {
    let scratch = try Self.folder("class Mine(Fifo): pass\nos.kill(os.getppid(), 2)")
    let result = try scratch.shell(
      "simrun compare base.json --days 1 --set cdn.edge.sites=1 --plugin mine.py --vary cdn.edge.policy=lru,plugin:mine"
    )
    #expect(result.status == 130 && result.errors.contains("Nothing was kept"), "\(result.errors)")
  }
}

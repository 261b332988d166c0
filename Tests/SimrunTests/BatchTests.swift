import Foundation
import Testing

@Suite("Batch clusters and limits")
struct BatchTests {
  @Test(
    "a signal ends a command that waits for input",
    arguments: ["cache pipe --size 1GB", "fit pipe -o f/e.json", "run pipe", "logs pipe"], ["TERM", "INT"])
  func signalWhileReading(command: String, signal: String) throws {
    // Opening the pipe returns once simrun has opened it too. The pipe stays open, so only the signal can end simrun.
    let result = try Scratch().shell(
      """
      mkfifo pipe; timeout -s KILL 120 sh -c 'echo $$ > pid; exec simrun \(command)' &
      exec 3> pipe; kill -\(signal) $(cat pid); wait $!; echo $?; find . -name .lock
      """)
    #expect(result.output == "130\n", "\(result.errors)")
  }

  @Test(
    "a failed write to the standard output gives status 74", arguments: ["man", "completions bash", "schema", "init"])
  func fullOutput(command: String) throws {
    #expect(try Scratch().shell("simrun \(command) > /dev/full").status == 74)
  }

  @Test(
    "what is too large is refused",
    arguments: [
      ("truncate -s 5G big.json; simrun validate big.json", "big.json"),
      ("simrun tiny.json --set viewers.memberships=2000000000 --set viewers.sessions_per_day=50", "memory"),
      ("simrun tiny.json --set cdn.edge.sites=50000", "memory"),
      (
        "simrun compare tiny.json --vary catalog.titles=$(seq -s, 2000) --vary viewers.memberships=$(seq -s, 2000)",
        "4000000 configurations"
      ),
      ("simrun sweep plan tiny.json --vary seed=1,2,3 --replications 1000000 -o s", "3000000 runs"),
    ])
  func tooLarge(command: String, message: String) throws {
    let result = try Scratch.withReleases().shell("ulimit -v 2000000; \(command)")
    #expect(result.status == 65 && result.errors.contains(message), "\(result.errors)")
  }

  @Test("small sites take little address space")
  func addressSpace() throws {
    let result = try Scratch.withReleases().shell(
      "ulimit -v 2000000; simrun tiny.json -q --no-html --set cdn.edge.sites=250")
    #expect(result.status == 0, "\(result.errors)")
  }

  @Test("the Slurm script runs every line once, in arrays below MaxArraySize")
  func slurmArrays() throws {
    let scratch = try Scratch()
    _ = try scratch.write("#!/bin/sh\necho 'MaxArraySize = 4'\n", to: "scontrol")
    _ = try scratch.write(
      """
      #!/bin/sh
      last=${1#--array=1-}; shift
      [ "$last" -lt 4 ] || exit 1
      for task in $(seq "$last"); do SLURM_ARRAY_TASK_ID=$task "$@"; done
      """, to: "sbatch")
    let result = try scratch.shell(
      "chmod +x s*; seq 7 > design.txt; PATH=$PWD:$PATH SIMRUN=echo '\(Tool.path("scripts/slurm/sweep.sbatch"))' .")
    #expect(result.output == (1...7).map { "run --from ./design.txt --line \($0)\n" }.joined(), "\(result.errors)")
  }
}

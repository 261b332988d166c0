import Foundation
import Testing

/// Runs the Makefile and its scripts on a made-up system, whose programs only record that they were called.
@Suite("Build scripts")
struct BuildScriptTests {
  private let scratch: Scratch

  init() throws {
    scratch = try Scratch()
    let tools = "bash sh env make sed grep cat mktemp mkdir rm tee sort"
    let setup = try Tool.shell(
      "mkdir bin && for tool in \(tools); do ln -s \"$(command -v $tool)\" bin/; done "
        + "&& cp -r '\(Tool.path("Makefile"))' '\(Tool.path("scripts"))' .", in: scratch.path)
    try #require(setup.status == 0, "\(setup.errors)")
    try install("uname", "echo Linux")
    try install("id", "echo 0")
    try install("nproc", "echo 8")
    try install("pkg-config", "exit 1")
    try installCompiler(lacking: [])
    try installSwift("swift-6.3.1-RELEASE")
  }

  private func install(_ name: String, _ script: String) throws {
    let path = try scratch.write("#!/bin/sh\n\(script)\n", to: "bin/\(name)")
    try FileManager.default.setAttributes([.posixPermissions: 0o755], ofItemAtPath: path)
  }

  /// A C compiler that cannot link these libraries until apt-get has run.
  private func installCompiler(lacking libraries: [String]) throws {
    let checks = libraries.map { "case \" $* \" in *' -l\($0) '*) exit 1 ;; esac" }
    try install("cc", (["[ -e apt.log ] && exit 0"] + checks + ["exit 0"]).joined(separator: "\n"))
  }

  private func installSwift(_ tag: String) throws {
    try install("swift", "if [ \"$1\" = --version ]; then echo 'Swift version 6 (\(tag))'; else echo \"swift $*\"; fi")
  }

  private func call(_ command: String) throws -> Tool.Result {
    try Tool.shell("bin/env -i PATH=\"$PWD/bin\" \(command)", in: scratch.path)
  }

  @Test("with all libraries, make goes on to the compiler, and does not call apt-get for mimalloc")
  func librariesPresent() throws {
    #expect(try call("make -s build").output.hasPrefix("swift build "))
    try install("apt-get", "echo \"$*\" >> apt.log")
    #expect(try call("make -s build").status == 0)
    #expect(!FileManager.default.fileExists(atPath: scratch.path + "/apt.log"))
  }

  @Test("without apt-get, the missing libraries are named with their packages")
  func librariesMissing() throws {
    try installCompiler(lacking: ["gsl", "lzma"])
    let result = try call("make -s build")
    #expect(result.status != 0 && result.output.isEmpty)
    #expect(result.errors.contains("development files of: GSL, xz."))
    #expect(result.errors.contains("dnf install gsl-devel xz-devel\n") && result.errors.contains("pacman -S gsl xz\n"))
  }

  @Test("apt-get installs only what is missing, and mimalloc may fail")
  func installsWithApt() throws {
    try installCompiler(lacking: ["bz2"])
    try install("apt-get", "echo \"$*\" >> apt.log; case \"$*\" in *mimalloc*) exit 100 ;; esac")
    #expect(try call("make -s build").output.hasPrefix("swift build "))
    #expect(try call("grep -c 'recommends libbz2-dev$' apt.log").output == "1\n")
  }

  @Test("the tests install the compressors that they call, if one is missing")
  func installsTestTools() throws {
    try install("apt-get", "echo \"$*\" >> apt.log")
    for tool in ["zstd", "bzip2", "xz"] { try install(tool, "") }
    #expect(try call("make -s test-build").status == 0)
    #expect(!FileManager.default.fileExists(atPath: scratch.path + "/apt.log"))
    #expect(try call("rm bin/xz").status == 0 && call("make -s test-build").status == 0)
    #expect(try call("grep -c 'recommends zstd bzip2 xz-utils$' apt.log").output == "1\n")
  }

  @Test("another system than Linux gets the command for the container")
  func otherSystem() throws {
    try install("uname", "echo Darwin")
    let result = try call("make test")
    #expect(result.status != 0 && !result.output.contains("swift build"))
    #expect(result.output.contains("docker run ") && result.output.contains("&& make test; "))
    #expect(result.output.contains(" PATH=/simrun/.build/release:$PATH exec bash'\n"))
  }

  @Test(
    "the deprecated flag is the default only on a tested toolchain",
    arguments: [
      ("swift-6.3.1-RELEASE", "", true), ("swift-6.3.1-RELEASE", "PARALLEL=0", false),
      ("swift-6.3.10-RELEASE", "", false), ("LLVM 1a2b, Swift 3c4d", "", false),
      ("swift-6.3-RELEASE", "PARALLEL=1", true),
    ])
  func deprecatedFlag(tag: String, variable: String, isUsed: Bool) throws {
    try installSwift(tag)
    let command = try call("make -s build \(variable)").output
    #expect(command.hasPrefix("swift build ") && command.contains("--use-integrated-swift-driver") == isUsed)
  }

  @Test(
    "only a tested toolchain gets the hidden flags, and VERIFY=1 keeps the verifier",
    arguments: [
      ("swift-6.3.1-RELEASE", "VERIFY=0", true, true), ("swift-6.3.1-RELEASE", "VERIFY=1", true, false),
      ("swift-6.3.10-RELEASE", "VERIFY=0", false, false),
    ])
  func hiddenFlags(tag: String, variable: String, skipsPass: Bool, skipsVerifier: Bool) throws {
    try installSwift(tag)
    let command = try call("make -s build \(variable)").output
    #expect(command.contains("-sil-disable-pass") == skipsPass)
    #expect(command.contains("-disable-llvm-verify") == skipsVerifier)
  }

  @Test("the executable and the tests share their flags", arguments: ["", "WERROR=1", "CI=true"])
  func sharedFlags(variable: String) throws {
    let commands = try call("\(variable) make -s build test-build JOBS=3").output.split(separator: "\n")
    let flags = Set(commands.map { $0.components(separatedBy: " --jobs 3 ")[0] })
    #expect(commands.count >= 2 && flags.count == 1)
    #expect(flags.first?.contains("-warnings-as-errors") == (variable == "WERROR=1"))
  }

  @Test(
    "only a tier or a filter enables the long tests, and a run without tests fails",
    arguments: [("test", ""), ("test FILTER=Live", "1"), ("test-slow", "1"), ("test-release", "1")])
  func tiers(target: String, variable: String) throws {
    let total = "echo '✔ Test run with 1 test in 1 suite passed after 0.1 seconds.'"
    try install("swift", "echo \"✔ Test long=$SIMRUN_LONG_TESTS passed after 0.1 seconds.\"; \(total)")
    let ran = try call("make -s -o test-build \(target)")
    #expect(ran.status == 0 && ran.output.hasPrefix("✔ Test run with 1 test") && !ran.output.contains("long="))
    #expect(try call("cat .build/test.log").output.contains("long=\(variable) passed"))
    try install("swift", "echo '➜ Test one() skipped.'; \(total)")
    let skipped = try call("make -s \(target)")
    #expect(skipped.status != 0 && skipped.errors.contains("no test ran"))
  }

  @Test("a test has the condition of the long tiers exactly if its name has a tier")
  func tierNames() throws {
    let declaration = #"(?s)(?<=\n) *@Test\b.*?\bfunc \w+"#
    let tests = try Tool.shell("grep -rhzoP --include='*.swift' '\(declaration)' Tests", in: Tool.root.path)
      .output.split(separator: "\0")
    #expect(tests.count > 1_000)
    for test in tests {
      let hasTier = ["slow", "release"].contains { test.contains("func \($0)Tier") }
      #expect((test.contains(" .long,") || test.contains(" .long)")) == hasTier, "\(test)")
    }
  }

  @Test(
    "CI lists slow expressions, and fails on other warnings",
    arguments: [("expression took 1500ms to type-check (limit: 1000ms)", 0), ("variable x was never used", 1)])
  func warnings(text: String, status: Int) throws {
    let line = "/a/B.swift:3:7: warning: \(text)"
    try install("swift", "echo '\(line)'")
    let result = try call("scripts/check/check-warnings swift")
    #expect(Int(result.status) == status)
    #expect(result.output.hasSuffix("explicit types\n\(status == 0 ? line : "none")\n"))
  }

  @Test("a switch with another value than 0 or 1 is refused")
  func wrongSwitch() throws {
    #expect(try call("make -s build PARALLEL=no").errors.contains("PARALLEL is 0 or 1, not 'no'"))
  }

  @Test(
    "the jobs are limited by the processors, the available memory and the control group",
    arguments: [(64, "max", 10), (4, "max", 3), (1, "max", 1), (64, "2700000000", 2)])
  func jobs(gigabytes: Int, limit: String, expected: Int) throws {
    for folder in ["proc/self", "sys/fs/cgroup/job/step"] {
      try FileManager.default.createDirectory(atPath: "\(scratch.path)/\(folder)", withIntermediateDirectories: true)
    }
    _ = try scratch.write("MemTotal: 99000000 kB\nMemAvailable:   \(gigabytes)000000 kB\n", to: "proc/meminfo")
    _ = try scratch.write("0::/job/step\n", to: "proc/self/cgroup")
    _ = try scratch.write(limit + "\n", to: "sys/fs/cgroup/job/memory.max")
    #expect(try call("scripts/build/build-jobs \"$PWD\"").output == "\(expected)\n")
  }
}

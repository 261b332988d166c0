// swift-tools-version: 6.3
import PackageDescription

/// Set by `make test-debug`: nothing is optimised, so an edit recompiles only the files that it affects.
let isUnoptimised = Context.environment["SIMRUN_UNOPTIMISED"] == "1"

/// Settings of every Swift target.
let features: [SwiftSetting] = [
  .enableUpcomingFeature("ExistentialAny"),
  .enableUpcomingFeature("MemberImportVisibility"),
  .enableUpcomingFeature("InternalImportsByDefault"),
]

/// For hot loops: optimised in both configurations, and without run-time checks of exclusive access.
///
/// SwiftPM expects an object file for each source file, which whole-module optimisation writes only with threads.
let hot: [SwiftSetting] = [
  .unsafeFlags(["-enforce-exclusivity=unchecked"]),
  .unsafeFlags(
    ["-O", "-whole-module-optimization", "-disable-batch-mode", "-num-threads", "2"], .when(configuration: .debug)),
]

/// For code that computes little: no optimisation, which compiles in a quarter of the time.
let cold: [SwiftSetting] = [.unsafeFlags(["-Onone"], .when(configuration: .release))]

func settings(isCold: Bool) -> [SwiftSetting] {
  features + (isUnoptimised ? [.define("UNOPTIMISED")] : isCold ? cold : hot)
}

/// A module in Sources, or in one of its groups.
///
/// It has the name of its folder, unless it is given another.
///
/// A cold module has no hot loops, and is never optimised. Code that runs once for every request, log line or table row
/// does not belong in one. In other modules, long functions that run rarely have `@_optimize(none)`.
func module(_ path: String, name: String? = nil, _ dependencies: [Target.Dependency], isCold: Bool = false) -> Target {
  .target(
    name: name ?? String(path.split(separator: "/").last ?? ""), dependencies: dependencies, path: "Sources/\(path)",
    swiftSettings: settings(isCold: isCold))
}

/// The module map of a C library, and the Debian package that has it.
func systemLibrary(_ name: String, pkgConfig: String? = nil, apt: String) -> Target {
  .systemLibrary(name: name, path: "Sources/System/\(name)", pkgConfig: pkgConfig, providers: [.apt([apt])])
}

func tests(_ name: String, _ dependencies: [Target.Dependency]) -> Target {
  // A separate job for the interface would expand all test macros a second time. SwiftPM's test discovery needs an
  // index of the tests, but none of the system's modules.
  let lessWork = SwiftSetting.unsafeFlags(
    ["-no-emit-module-separately-wmo", "-index-ignore-system-modules"], .when(configuration: .release))
  return .testTarget(
    name: name, dependencies: dependencies + ["TestTiers"], swiftSettings: settings(isCold: true) + [lessWork])
}

let package = Package(
  name: "simrun",
  products: [
    .executable(name: "simrun", targets: ["simrun"]),
    .library(name: "SimEngine", targets: ["SimEngine"]),
    .library(name: "MediaFormats", targets: ["MediaFormats"]),
    .library(name: "QuantEval", targets: ["QuantEval"]),
    .library(
      name: "StreamingModels",
      targets: ["NetModel", "CDNModel", "ClusterModel", "PlayerModel", "Scenarios", "Platform", "Findings"]),
  ],
  targets: [
    systemLibrary("CGSL", pkgConfig: "gsl", apt: "libgsl-dev"),
    systemLibrary("CZlib", pkgConfig: "zlib", apt: "zlib1g-dev"),
    systemLibrary("CZstd", pkgConfig: "libzstd", apt: "libzstd-dev"),
    systemLibrary("CBzip2", apt: "libbz2-dev"),
    systemLibrary("CLzma", pkgConfig: "liblzma", apt: "liblzma-dev"),
    systemLibrary("CMinizip", apt: "libminizip-dev"),
    systemLibrary("CMD", apt: "libmd-dev"),
    systemLibrary("CSQLite", pkgConfig: "sqlite3", apt: "libsqlite3-dev"),
    systemLibrary("CExpat", pkgConfig: "expat", apt: "libexpat1-dev"),
    systemLibrary("CBLAS", pkgConfig: "openblas", apt: "libopenblas-dev"),
    .systemLibrary(name: "CPrefetch", path: "Sources/System/CPrefetch"),
    // Loops over bytes for which processors have instructions that Swift does not reach; plain C, no flags.
    .target(name: "CIntegerKernels", path: "Sources/System/CIntegerKernels"),
    // For executables only: keeps OpenBLAS from starting threads.
    .target(name: "CBLASStartup", path: "Sources/System/CBLASStartup"),

    module("SimEngine", ["CGSL"]),

    // Input, formats and numerics: know no clock.
    module("Input/TextCoding", ["CZlib", "CZstd", "CBzip2", "CLzma", "CMD"]),
    module("Input/TextFormats", ["TextCoding"], isCold: true),
    module("Input/LogRequests", ["TextFormats"]),
    module("Input/AccessLogs", ["LogRequests", "TextFormats"], isCold: true),
    module("Input/ViewingData", ["SimEngine", "TextFormats"]),
    module("Input/ViewingRows", ["ViewingData", "AccessLogs", "SimEngine", "TextFormats"]),
    module("Input/ViewingExports", ["ViewingRows"], isCold: true),
    module("MediaContainers", ["TextFormats"]),
    module("MediaFormats", ["MediaContainers", "TextFormats", "CExpat"], isCold: true),
    module("QuantKernels", ["SimEngine", "TextFormats", "CBLAS", "CIntegerKernels"]),
    module("QuantEval", ["QuantKernels", "SimEngine", "TextFormats", "CMinizip"], isCold: true),

    // Models: never import each other.
    module("NetModel", ["SimEngine", "TextFormats", "CPrefetch"]),
    module("CDNCaches", ["SimEngine", "TextFormats", "AccessLogs", "CZlib", "CZstd", "CPrefetch"]),
    module("CDNModel", ["CDNCaches"], isCold: true),
    module("ClusterModel", ["SimEngine", "TextFormats"]),
    module("AdaptivePlayers", ["SimEngine", "TextFormats", "MediaFormats"]),
    module("PlayerModel", ["AdaptivePlayers"], isCold: true),
    module("Platform/BackendModel", ["SimEngine", "TextFormats"]),
    module("Platform/IngestModel", ["SimEngine", "TextFormats", "MediaFormats"]),

    // What a scenario file says.
    module(
      "Platform/Scenarios",
      [
        "SimEngine", "TextFormats", "NetModel", "CDNModel", "ClusterModel", "PlayerModel", "BackendModel",
        "IngestModel", "ViewingData",
      ], isCold: true),

    // The streaming platform assembled from the models.
    module(
      "Platform/PlatformCore",
      [
        "Scenarios", "SimEngine", "TextFormats", "MediaFormats", "NetModel", "CDNModel", "ClusterModel", "PlayerModel",
        "BackendModel", "IngestModel", "ViewingData", "CPrefetch",
      ]),

    // Whole runs, the extra runs for the bill, headroom, and the estimates of their cost.
    module("Platform/PlatformRunners", ["PlatformCore"], isCold: true),

    // The metrics, tables and bill of a run. ResultRows has the code that runs for every row.
    module("Platform/ResultRows", ["PlatformCore"]),
    module("Platform/Findings", ["ResultRows", "PlatformRunners"], isCold: true),

    // What library users import.
    module(
      "Platform/Library", name: "Platform", ["PlatformCore", "Scenarios", "Findings", "PlayerModel", "SimEngine"],
      isCold: true),

    // Studies load, run, decide and report. Each of these modules may also import what the ones before it depend on.
    module("Studies/ReportData", ["TextFormats", "CSQLite"]),
    module("Studies/Reporting", ["ReportData", "SimEngine", "TextFormats", "CSQLite"], isCold: true),
    module("Studies/PageLayout", ["Reporting"], isCold: true),
    module(
      "Studies/ScenarioFiles",
      [
        "Findings", "Platform", "Scenarios", "CDNModel", "NetModel", "PlayerModel", "PageLayout", "SimEngine",
        "TextFormats", "ViewingData", "ViewingExports",
      ], isCold: true),
    module("Studies/RunResults", ["ScenarioFiles"]),
    module("Studies/Runs", ["RunResults"], isCold: true),
    module("Studies/Advice", ["Runs"], isCold: true),
    module("Studies/Workflows", name: "Studies", ["Advice"], isCold: true),

    // Turns access logs and exports into a scenario. FitMeasures has its loops over requests and sessions.
    module("Studies/FitMeasures", ["Studies", "AccessLogs"]),
    module("Studies/Fitting", ["FitMeasures"], isCold: true),

    // The scripts and layout files of `simrun cluster`.
    module("Studies/ClusterStudies", ["ClusterModel"], isCold: true),

    // `simrun verify` and `simrun swarm`.
    module(
      "Studies/SelfChecks",
      ["Studies", "Findings", "Platform", "Scenarios", "CDNModel", "Reporting", "SimEngine", "TextFormats"],
      isCold: true),

    // The command line: its parser and output, and the `quant` commands with their training loops.
    module("Commands/CommandSupport", ["PageLayout", "TextFormats"], isCold: true),
    module("Commands/QuantTraining", ["ScenarioFiles", "QuantEval"]),
    module("Commands/QuantCommands", ["CommandSupport", "QuantTraining", "Studies"], isCold: true),

    .executableTarget(
      name: "simrun",
      dependencies: [
        "QuantCommands", "SelfChecks", "Fitting", "Studies", "Reporting", "Findings", "Platform", "Scenarios",
        "NetModel", "CDNModel",
        "ClusterStudies", "PlayerModel", "MediaFormats", "QuantEval", "AccessLogs", "TextFormats", "SimEngine",
        "CBLASStartup",
      ],
      resources: [.embedInCode("policy_host.py")],
      swiftSettings: settings(isCold: true)),
    .executableTarget(
      name: "simbench",
      dependencies: [
        "SimEngine", "NetModel", "CDNModel", "ClusterModel", "PlayerModel", "MediaFormats", "AccessLogs", "QuantEval",
        "Reporting", "ReferenceData", "Studies", "TextFormats", "CBLASStartup",
      ],
      path: "Benchmarks/simbench",
      swiftSettings: settings(isCold: false)),

    // Ground truth: its files, and the one place that knows where they lie.
    .target(
      name: "ReferenceData", dependencies: ["TextFormats"], path: "Tests/Reference",
      exclude: ["README.md", "measurements.md", "cache", "logs", "media", "net", "player", "quant", "real", "redis"],
      swiftSettings: settings(isCold: false)),
    .target(name: "TestTiers", path: "Tests/TestTiers", swiftSettings: settings(isCold: true)),

    tests("SimEngineTests", ["SimEngine", "ReferenceData", "CGSL"]),
    tests("TextFormatsTests", ["TextFormats"]),
    tests("MediaFormatsTests", ["MediaFormats", "ReferenceData", "TextFormats"]),
    tests("AccessLogsTests", ["AccessLogs", "ReferenceData", "TextFormats"]),
    tests("NetModelTests", ["NetModel", "ReferenceData", "SimEngine", "TextFormats"]),
    tests("CDNModelTests", ["CDNModel", "ReferenceData", "SimEngine", "TextFormats"]),
    tests("ClusterModelTests", ["ClusterStudies", "ReferenceData", "SimEngine", "TextFormats"]),
    tests("BackendModelTests", ["BackendModel", "Scenarios", "ReferenceData", "SimEngine", "TextFormats"]),
    tests("PlayerModelTests", ["PlayerModel", "ReferenceData", "SimEngine", "TextFormats", "MediaFormats"]),
    tests("IngestModelTests", ["IngestModel", "Scenarios", "SimEngine", "TextFormats", "MediaFormats"]),
    tests(
      "PlatformTests", ["Findings", "Platform", "PlatformCore", "Scenarios", "NetModel", "SimEngine", "TextFormats"]),
    tests("QuantEvalTests", ["QuantEval", "ReferenceData", "SimEngine", "TextFormats"]),
    tests("ReportingTests", ["PageLayout", "TextFormats", "CSQLite"]),
    tests(
      "StudiesTests",
      [
        "SelfChecks", "Fitting", "Studies", "Findings", "Platform", "Scenarios", "CDNModel", "PlayerModel", "Reporting",
        "ReferenceData", "SimEngine", "TextFormats",
      ]),
    tests("SimrunTests", ["simrun", "Studies", "Reporting", "TextFormats", "CSQLite"]),
  ],
  swiftLanguageModes: [.v6],
  cLanguageStandard: .c11
)

// The Makefile's parallel build recompiles a module only when a direct dependency changes, but its code also depends on
// the layout of the types below those. So each target lists all Swift modules that it reaches.
// This relies on `targets` having each module after its dependencies.
var reached: [String: [String]] = [:]
for target in package.targets {
  var names: [String] = []
  for case .byNameItem(let name, _) in target.dependencies { names.append(name) }
  for name in names.flatMap({ reached[$0] ?? [] }) where !names.contains(name) {
    names.append(name)
    target.dependencies.append(.byName(name: name))
  }
  if target.swiftSettings != nil { reached[target.name] = names.filter { reached[$0] != nil } }
}

// `make test ONLY=PlatformTests` builds these tests with what they need, and nothing else.
if let only = Context.environment["SIMRUN_ONLY"], !only.isEmpty {
  var wanted = only.split(separator: ",").map(String.init)
  var kept: Set<String> = []
  while let name = wanted.popLast() {
    guard let target = package.targets.first(where: { $0.name == name }) else {
      fatalError("Package.swift has no target '\(name)'")
    }
    guard kept.insert(name).inserted else { continue }
    for case .byNameItem(let need, _) in target.dependencies { wanted.append(need) }
  }
  package.targets.removeAll { !kept.contains($0.name) }
  package.products = []
}

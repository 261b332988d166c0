// swift-tools-version: 6.2
import PackageDescription

/// Settings of every Swift target.
///
/// SwiftPM refuses unsafe flags in a dependency, so libraries get them only where the Makefile asks for them through the
/// environment. Hot generic types are `@inlinable` instead.
let settings: [SwiftSetting] = [
  .enableUpcomingFeature("ExistentialAny"),
  .enableUpcomingFeature("MemberImportVisibility"),
  .enableUpcomingFeature("InternalImportsByDefault"),
  .treatAllWarnings(as: .error),
]

/// Executables run the hot loops as written: exclusivity is proved by the type system (values passed `inout`).
let executableSettings: [SwiftSetting] =
  settings + [.unsafeFlags(["-enforce-exclusivity=unchecked"], .when(configuration: .release))]

/// What computes little is built without optimisation, in a quarter of the time, also where all else is optimised; and
/// its interface in the same pass as its code, as the compiler does by itself where it optimises.
let unoptimised: [SwiftSetting] = [
  .unsafeFlags(["-Onone", "-no-emit-module-separately-wmo"], .when(configuration: .release))
]

/// Set by `make test`.
let isBuiltForTests = Context.environment["SIMRUN_TESTS"] != nil

/// Settings of modules without hot loops: `unoptimised` when the Makefile builds them, optimised in a client's package.
let cold = isBuiltForTests || Context.environment["SIMRUN_MAKE"] != nil ? unoptimised : []

/// The Makefile's executable does without the run-time checks of exclusive access, which the tests keep.
let unchecked: [SwiftSetting] =
  Context.environment["SIMRUN_MAKE"] == nil ? [] : [.unsafeFlags(["-enforce-exclusivity=unchecked"])]

/// No function's body stands in the interface, so that what imports the module is not built again when one changes.
let opaque: [SwiftSetting] = [.unsafeFlags(["-disable-cmo", "-no-emit-module-separately-wmo"])]

/// Where `make test ONLY=…` or `FILTER=…` chooses some tests, a changed line costs its file, and not the module.
///
/// What is built so runs slower, which does not pay for all tests.
let fileByFile: [SwiftSetting]? =
  ["SIMRUN_ONLY", "SIMRUN_FILTER"].allSatisfy { Context.environment[$0, default: ""].isEmpty }
  ? nil : [.unsafeFlags(["-disable-cmo", "-no-whole-module-optimization", "-incremental", "-num-threads", "0"])]

/// - Parameter whenTested: further settings where it `isBuiltForTests`.
func module(_ name: String, _ dependencies: [Target.Dependency] = [], whenTested: [SwiftSetting] = []) -> Target {
  .target(name: name, dependencies: dependencies, swiftSettings: settings + (isBuiltForTests ? whenTested : unchecked))
}

/// A module without hot loops.
///
/// Code that runs once for every request, log line or table row does not belong in one.
func coldModule(_ name: String, _ dependencies: [Target.Dependency]) -> Target {
  .target(name: name, dependencies: dependencies, swiftSettings: settings + cold)
}

func tests(_ name: String, _ dependencies: [Target.Dependency], computesMuch: Bool = false) -> Target {
  .testTarget(
    name: name, dependencies: dependencies, swiftSettings: settings + (computesMuch ? [] : unoptimised))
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
      targets: [
        "NetModel", "CDNModel", "ClusterModel", "PlayerModel", "BackendModel", "IngestModel", "Scenarios", "Platform",
        "Findings",
      ]),
  ],
  targets: [
    // System libraries: a module map each.
    .systemLibrary(name: "CGSL", pkgConfig: "gsl", providers: [.apt(["libgsl-dev"])]),
    .systemLibrary(name: "CZlib", pkgConfig: "zlib", providers: [.apt(["zlib1g-dev"])]),
    .systemLibrary(name: "CZstd", pkgConfig: "libzstd", providers: [.apt(["libzstd-dev"])]),
    .systemLibrary(name: "CBzip2", providers: [.apt(["libbz2-dev"])]),
    .systemLibrary(name: "CLzma", pkgConfig: "liblzma", providers: [.apt(["liblzma-dev"])]),
    .systemLibrary(name: "CSQLite", pkgConfig: "sqlite3", providers: [.apt(["libsqlite3-dev"])]),
    .systemLibrary(name: "CExpat", pkgConfig: "expat", providers: [.apt(["libexpat1-dev"])]),
    .systemLibrary(name: "CPrefetch"),
    .systemLibrary(name: "CBLAS", pkgConfig: "openblas", providers: [.apt(["libopenblas-dev"])]),

    // Loops over bytes for which processors have instructions that Swift does not reach; plain C, no flags.
    .target(name: "CIntegerKernels"),
    // For executables only: keeps OpenBLAS from starting threads.
    .target(name: "CBLASStartup"),

    // Ground floor: the clock, and the text that people write.
    module("SimEngine", ["CGSL"]),
    module("TextFormats", ["CZlib", "CZstd", "CBzip2", "CLzma"]),
    coldModule("Arguments", ["TextFormats"]),

    // Formats and numerics: know no clock.
    module("MediaFormats", ["TextFormats", "CExpat"], whenTested: unoptimised),
    module("LogValues"),
    module("AccessLogs", ["LogValues", "TextFormats"]),
    module("ViewingData", ["SimEngine", "TextFormats"]),
    module("ViewingExports", ["ViewingData", "AccessLogs", "SimEngine", "TextFormats"]),
    module("QuantCore", ["SimEngine", "TextFormats", "CBLAS", "CIntegerKernels", "CZlib"]),
    coldModule("QuantEval", ["QuantCore", "SimEngine", "TextFormats"]),

    // Models: never import each other.
    module("NetModel", ["SimEngine", "TextFormats"]),
    module("CDNCore", ["SimEngine", "TextFormats", "LogValues", "CZlib", "CZstd", "CPrefetch"]),
    module("CDNModel", ["CDNCore", "TextFormats", "AccessLogs"]),
    module("ClusterCore", ["SimEngine", "TextFormats"]),
    coldModule("ClusterModel", ["ClusterCore", "SimEngine", "TextFormats"]),
    module("PlayerModel", ["SimEngine", "TextFormats", "MediaFormats"]),
    module("BackendModel", ["SimEngine", "TextFormats"]),
    module("IngestModel", ["SimEngine", "TextFormats", "MediaFormats"]),

    // What a scenario file says.
    coldModule(
      "Scenarios",
      [
        "SimEngine", "TextFormats", "NetModel", "CDNCore", "ClusterModel", "PlayerModel", "BackendModel",
        "IngestModel", "ViewingData",
      ]),

    // The streaming platform assembled from the models.
    module(
      "PlatformCore",
      [
        "Scenarios", "SimEngine", "TextFormats", "MediaFormats", "NetModel", "CDNCore", "ClusterModel", "PlayerModel",
        "BackendModel", "IngestModel", "ViewingData", "CPrefetch",
      ], whenTested: fileByFile ?? opaque),

    // What a run found, as figures and tables; and what it should find, worked out without one.
    coldModule(
      "Findings",
      [
        "PlatformCore", "Scenarios", "SimEngine", "TextFormats", "CDNCore", "ClusterModel", "PlayerModel",
        "BackendModel",
        "IngestModel",
      ]),

    // What library users import.
    coldModule("Platform", ["PlatformCore", "Scenarios", "Findings", "PlayerModel", "SimEngine"]),

    // Studies run the platform; Reporting writes what they find.
    module("ReportingCore", ["SimEngine", "TextFormats", "CSQLite"], whenTested: unoptimised),
    coldModule("Reporting", ["ReportingCore", "SimEngine", "TextFormats"]),
    coldModule(
      "Studies",
      [
        "Findings", "Platform", "Scenarios", "CDNCore", "NetModel", "PlayerModel", "Reporting",
        "SimEngine", "TextFormats",
      ]),

    // Turns access logs into a scenario.
    module(
      "Fitting",
      [
        "Studies", "Findings", "Platform", "Scenarios", "CDNModel", "NetModel", "AccessLogs", "Reporting", "SimEngine",
        "TextFormats", "ViewingData", "ViewingExports",
      ], whenTested: unoptimised),

    // What commands share, and the commands of QuantEval.
    coldModule("Commands", ["Arguments", "Reporting", "TextFormats"]),
    coldModule(
      "QuantCommands",
      [
        "Arguments", "Commands", "QuantEval", "Studies", "Reporting", "Findings", "Platform", "Scenarios",
        "CDNModel", "PlayerModel", "SimEngine", "TextFormats",
      ]),

    .executableTarget(
      name: "simrun",
      dependencies: [
        "Arguments", "Commands", "QuantCommands", "Fitting", "Studies", "Reporting", "Findings", "Platform",
        "Scenarios",
        "NetModel", "CDNModel", "ClusterModel", "PlayerModel", "MediaFormats", "AccessLogs", "TextFormats", "SimEngine",
        "CBLASStartup",
      ],
      resources: [.embedInCode("policy_host.py")],
      swiftSettings: executableSettings + cold),
    .executableTarget(
      name: "simbench",
      dependencies: [
        "SimEngine", "NetModel", "CDNModel", "ClusterModel", "PlayerModel", "MediaFormats", "AccessLogs", "QuantEval",
        "Reporting", "ReferenceData", "Studies", "TextFormats", "CBLASStartup",
      ],
      path: "Benchmarks/simbench",
      swiftSettings: executableSettings),

    // Ground truth: its files, and the one place that knows where they lie.
    .target(
      name: "ReferenceData", dependencies: ["TextFormats"], path: "Tests/Reference",
      exclude: ["README.md", "cache", "logs", "media", "net", "player", "quant", "real", "redis"],
      swiftSettings: settings),

    tests("SimEngineTests", ["SimEngine", "ReferenceData", "CGSL"], computesMuch: true),
    tests("TextFormatsTests", ["TextFormats"]),
    tests("ArgumentsTests", ["Arguments", "TextFormats"]),
    tests("MediaFormatsTests", ["MediaFormats", "ReferenceData", "TextFormats"]),
    tests("AccessLogsTests", ["AccessLogs", "ReferenceData", "TextFormats"]),
    tests("NetModelTests", ["NetModel", "ReferenceData", "SimEngine", "TextFormats"], computesMuch: true),
    tests("CDNModelTests", ["CDNModel", "ReferenceData", "SimEngine", "TextFormats"], computesMuch: true),
    tests("ClusterModelTests", ["ClusterModel", "ReferenceData", "SimEngine", "TextFormats"]),
    tests("BackendModelTests", ["BackendModel", "ReferenceData", "SimEngine", "TextFormats"], computesMuch: true),
    tests("PlayerModelTests", ["PlayerModel", "ReferenceData", "SimEngine", "TextFormats", "MediaFormats"]),
    tests("IngestModelTests", ["IngestModel", "SimEngine", "TextFormats", "MediaFormats"], computesMuch: true),
    tests(
      "PlatformTests", ["Findings", "Platform", "PlatformCore", "Scenarios", "NetModel", "SimEngine", "TextFormats"]),
    tests("QuantEvalTests", ["QuantEval", "ReferenceData", "SimEngine", "TextFormats"]),
    tests("ReportingTests", ["Reporting", "TextFormats", "CSQLite"]),
    tests(
      "StudiesTests",
      [
        "Fitting", "Studies", "Findings", "Platform", "Scenarios", "CDNModel", "PlayerModel", "Reporting",
        "ReferenceData",
        "SimEngine", "TextFormats",
      ]),
    tests("SimrunTests", ["simrun", "Studies", "TextFormats", "CSQLite"]),
  ],
  swiftLanguageModes: [.v6],
  cLanguageStandard: .c11
)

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

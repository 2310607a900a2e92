// swift-tools-version:6.2
import PackageDescription

let strict: [SwiftSetting] = [
    .swiftLanguageMode(.v6),
    .enableUpcomingFeature("ExistentialAny"),
    .enableUpcomingFeature("InternalImportsByDefault"),
    .enableUpcomingFeature("MemberImportVisibility"),
    .treatAllWarnings(as: .error),
]

/// The folders of `Sources`. docs/architecture.md says what each may import, and `make lint` checks it.
enum Floor: String {
    case core = "Core"
    case plumbing = "Plumbing"
    case kubernetes = "Kubernetes"
    case cloud = "Cloud"
    case reports = "Reports"
    case controller = "Controller"
    case commands = "Commands"
    case development = "Development"
}

func module(
    _ name: String, on floor: Floor, imports: [Target.Dependency] = [], exclude: [String] = [],
    swiftSettings: [SwiftSetting] = [], linkerSettings: [LinkerSetting]? = nil
) -> Target {
    .target(
        name: name, dependencies: imports, path: "Sources/\(floor.rawValue)/\(name)", exclude: exclude,
        swiftSettings: strict + swiftSettings, linkerSettings: linkerSettings)
}

func executable(_ name: String, on floor: Floor, imports: [Target.Dependency]) -> Target {
    .executableTarget(
        name: name, dependencies: imports, path: "Sources/\(floor.rawValue)/\(name)", swiftSettings: strict)
}

func tests(_ name: String, imports: [Target.Dependency], exclude: [String] = [], resources: [Resource]? = nil) -> Target
{
    .testTarget(name: name, dependencies: imports, exclude: exclude, resources: resources, swiftSettings: strict)
}

let package = Package(
    name: "berth",
    products: [
        .executable(name: "berth", targets: ["Berth"]),
        .executable(name: "fake-apiserver", targets: ["FakeAPIServerCommand"]),
        .executable(name: "berth-loop", targets: ["LoopCommand"]),
    ],
    dependencies: [
        .package(url: "https://github.com/apple/swift-argument-parser", from: "1.8.0")
    ],
    targets: [
        .systemLibrary(name: "CCSV", path: "Sources/Plumbing/CCSV", providers: [.apt(["libcsv-dev"])]),
        .systemLibrary(name: "CCurl", path: "Sources/Plumbing/CCurl", providers: [.apt(["libcurl4-openssl-dev"])]),
        .systemLibrary(name: "CExpat", path: "Sources/Plumbing/CExpat", providers: [.apt(["libexpat1-dev"])]),
        .systemLibrary(name: "CMalloc", path: "Sources/Plumbing/CMalloc"),
        .systemLibrary(
            name: "CMicroHTTPD", path: "Sources/Plumbing/CMicroHTTPD", providers: [.apt(["libmicrohttpd-dev"])]),
        .systemLibrary(name: "COpenSSL", path: "Sources/Plumbing/COpenSSL", providers: [.apt(["libssl-dev"])]),
        .systemLibrary(name: "CYaml", path: "Sources/Plumbing/CYaml", providers: [.apt(["libyaml-dev"])]),
        .systemLibrary(name: "CZlib", path: "Sources/Plumbing/CZlib", providers: [.apt(["zlib1g-dev"])]),
        .target(
            name: "CBuildInfo", path: "Sources/Plumbing/CBuildInfo",
            cSettings: [.define("BERTH_COMMIT", to: "\"\(Context.environment["BERTH_COMMIT"] ?? "unknown")\"")]),
        .target(
            name: "CJSONDocument", path: "Sources/Plumbing/CJSONDocument", linkerSettings: [.linkedLibrary("simdjson")]),
        .target(name: "CPageFiles", path: "Sources/Plumbing/CPageFiles"),
        .target(name: "CRegex", path: "Sources/Plumbing/CRegex", linkerSettings: [.linkedLibrary("re2")]),

        module("Primitives", on: .core),
        module("SchedulingModel", on: .core, imports: ["Primitives"]),
        module(
            "PlacementSolver", on: .core, imports: ["SchedulingModel"],
            // Square roots and rounding, for executables that link nothing else of the C library.
            linkerSettings: [.linkedLibrary("m", .when(platforms: [.linux]))]),
        module("PlacementVerifier", on: .core, imports: ["SchedulingModel"]),
        module("SchedulingCycle", on: .core, imports: ["PlacementSolver", "PlacementVerifier", "SchedulingModel"]),
        module("CapacityPlanner", on: .core, imports: ["SchedulingCycle", "SchedulingModel"]),
        module(
            "ControlLoop", on: .core,
            imports: [
                "CapacityPlanner", "PlacementSolver", "PlacementVerifier", "Primitives", "SchedulingCycle",
                "SchedulingModel",
            ]),
        module("ExtenderDecisions", on: .core, imports: ["ControlLoop", "PlacementSolver", "SchedulingModel"]),
        module("NodeOrders", on: .core),
        module("KueueAdmission", on: .core, imports: ["SchedulingModel"]),
        module(
            "ServingAdvisor", on: .core,
            imports: ["CapacityPlanner", "Primitives", "SchedulingCycle", "SchedulingModel"]),

        module("KubernetesAPI", on: .kubernetes, imports: ["CJSONDocument", "CYaml", "Primitives"]),
        module("CEL", on: .kubernetes, imports: ["CRegex", "KubernetesAPI"]),
        module("HTTPTransport", on: .plumbing, imports: ["CCurl"]),
        module("KubernetesClient", on: .kubernetes, imports: ["HTTPTransport", "KubernetesAPI"]),
        module("BerthSettings", on: .kubernetes, imports: ["KubernetesAPI", "SchedulingModel"]),
        module(
            "ClusterImport", on: .kubernetes,
            imports: ["BerthSettings", "CEL", "KubernetesAPI", "KueueAdmission", "Primitives", "SchedulingModel"]),
        module(
            "LoopImport", on: .kubernetes,
            imports: [
                "BerthSettings", "CapacityPlanner", "ClusterImport", "ControlLoop", "KubernetesAPI", "Primitives",
                "SchedulingCycle", "SchedulingModel",
            ]),
        module(
            "ClusterReading", on: .kubernetes,
            imports: [
                "ClusterImport", "ControlLoop", "KubernetesAPI", "KubernetesClient", "LoopImport", "SchedulingModel",
            ]),

        module("Digests", on: .plumbing, imports: ["COpenSSL"]),
        module(
            "CloudProviders", on: .cloud,
            imports: [
                "BerthSettings", "CExpat", "Digests", "HTTPTransport", "KubernetesAPI", "KubernetesClient",
                "NodeOrders", "Primitives", "SchedulingModel",
            ]),

        module("PlanReport", on: .reports, imports: ["KueueAdmission", "Primitives", "SchedulingModel"]),
        module("PlanPage", on: .reports, imports: ["CPageFiles"], exclude: ["Page"]),
        module("AuditLog", on: .reports, imports: ["Digests", "KubernetesAPI"]),
        module("PrometheusClient", on: .reports, imports: ["HTTPTransport", "KubernetesAPI"]),
        module("GPUUsage", on: .reports, imports: ["PrometheusClient", "SchedulingModel"]),
        module("Services", on: .plumbing),
        module("CSV", on: .commands, imports: ["CCSV", "ServingAdvisor"]),
        module("HTTPServing", on: .plumbing, imports: ["CMicroHTTPD", "COpenSSL", "Services"]),
        module(
            "SchedulerExtender", on: .controller,
            imports: [
                "ClusterImport", "ControlLoop", "ExtenderDecisions", "KubernetesAPI", "LoopImport", "SchedulingModel",
            ]),
        module(
            "AdmissionWebhook", on: .controller,
            imports: ["HTTPServing", "KubernetesAPI", "KubernetesClient", "Services"]),
        module(
            "Controller", on: .controller,
            imports: [
                "AuditLog", "CMalloc", "CapacityPlanner", "CloudProviders", "ClusterImport", "ClusterReading",
                "ControlLoop", "HTTPTransport", "KubernetesAPI", "KubernetesClient", "KueueAdmission", "LoopImport",
                "PlanReport", "Primitives", "SchedulingCycle", "SchedulingModel",
            ]),
        module(
            "CommandIO", on: .reports,
            imports: [
                "BerthSettings", "CZlib", "HTTPTransport", "KubernetesAPI", "KubernetesClient", "PlanReport",
                "Primitives", "PrometheusClient",
            ]),
        module(
            "ClusterHistory", on: .controller, imports: ["CommandIO", "ControlLoop", "PlanReport", "SchedulingModel"]),
        module(
            "Inspection", on: .commands,
            imports: [
                "AuditLog", "BerthSettings", "CapacityPlanner", "CloudProviders", "ClusterImport", "ClusterReading",
                "CommandIO", "ControlLoop", "Controller", "GPUUsage", "HTTPTransport", "KubernetesAPI",
                "KubernetesClient", "KueueAdmission", "LoopImport", "PlacementVerifier", "PlanPage", "PlanReport",
                "Primitives", "PrometheusClient", "SchedulingCycle", "SchedulingModel",
            ]),
        module(
            "Operating", on: .commands,
            imports: [
                "ClusterReading", "CommandIO", "Inspection", "KubernetesAPI", "KubernetesClient", "Primitives",
                "SchedulingModel",
            ]),
        module(
            "Uninstalling", on: .commands,
            imports: [
                "ClusterImport", "ClusterReading", "CommandIO", "ControlLoop", "KubernetesAPI", "KubernetesClient",
                "LoopImport", "Primitives", "SchedulingModel",
            ]),
        module(
            "Advising", on: .commands,
            imports: [
                "BerthSettings", "CSV", "ClusterImport", "CommandIO", "KubernetesAPI", "KubernetesClient", "PlanReport",
                "Primitives", "PrometheusClient", "SchedulingModel", "ServingAdvisor",
            ]),
        module(
            "ControllerServices", on: .controller,
            imports: [
                "AdmissionWebhook", "BerthSettings", "CZlib", "CloudProviders", "ClusterHistory", "ClusterImport",
                "ClusterReading", "CommandIO", "ControlLoop", "Controller",
                "ExtenderDecisions", "GPUUsage", "HTTPServing", "HTTPTransport", "KubernetesAPI", "KubernetesClient",
                "LoopImport", "PlanPage", "PlanReport", "Primitives", "PrometheusClient", "SchedulerExtender",
                "SchedulingModel",
                "Services",
            ]),
        module(
            "TraceReplay", on: .commands,
            imports: [
                "CSV", "CapacityPlanner", "ControlLoop", "KubernetesAPI", "SchedulingCycle", "SchedulingModel",
                "ServingAdvisor",
            ]),
        module(
            "TraceRuns", on: .commands,
            imports: [
                "BerthSettings", "CapacityPlanner", "ClusterImport", "CommandIO", "ControlLoop", "KubernetesAPI",
                "LoopImport", "PlanReport", "Primitives", "SchedulingCycle", "SchedulingModel", "TraceReplay",
            ]),
        module(
            "Comparing", on: .commands,
            imports: [
                "BerthSettings", "CapacityPlanner", "ClusterHistory", "ClusterImport", "CommandIO", "ControlLoop",
                "LoopImport", "PlanPage", "PlanReport", "Primitives", "SchedulingCycle", "SchedulingModel",
                "TraceReplay",
            ]),
        executable(
            "Berth", on: .commands,
            imports: [
                "Advising", "AuditLog", "CBuildInfo", "ClusterHistory", "ClusterImport", "CommandIO",
                "Comparing", "Controller", "ControllerServices", "HTTPServing", "HTTPTransport", "Inspection",
                "KubernetesAPI", "KubernetesClient", "Operating", "Primitives", "SchedulingModel", "Services",
                "ServingAdvisor", "TraceRuns", "Uninstalling",
                .product(name: "ArgumentParser", package: "swift-argument-parser"),
            ]),

        module(
            "Simulation", on: .development,
            imports: [
                "CapacityPlanner", "ControlLoop", "ExtenderDecisions", "NodeOrders",
                "SchedulingCycle", "SchedulingModel",
            ],
            // Its tests also run in the release build, whose other modules do not allow `@testable`.
            swiftSettings: [.unsafeFlags(["-enable-testing"], .when(configuration: .release))]),
        module(
            "ChaosBatches", on: .development,
            imports: [
                "SchedulingModel", "Simulation", .product(name: "ArgumentParser", package: "swift-argument-parser"),
            ]),
        module("ScenarioSupport", on: .development, imports: ["SchedulingModel"]),
        module(
            "LoopTranscripts", on: .development,
            imports: ["ControlLoop", "ScenarioSupport", "SchedulingCycle", "SchedulingModel"]),
        module(
            "OpenbReplay", on: .development,
            imports: [
                "CommandIO", "ControlLoop", "PlacementSolver", "PlanReport", "SchedulingCycle", "SchedulingModel",
                "TraceReplay", "TraceRuns",
            ]),
        executable(
            "LoopCommand", on: .development,
            imports: [
                "ChaosBatches", "CommandIO", "LoopTranscripts", "OpenbReplay",
                .product(name: "ArgumentParser", package: "swift-argument-parser"),
            ]),
        module("SimulatedProvider", on: .development, imports: ["CloudProviders", "SchedulingModel"]),
        module("BenchmarkSupport", on: .development),
        executable(
            "BerthBenchmarks", on: .development,
            imports: [
                "BenchmarkSupport", "CapacityPlanner", "ControlLoop", "PlacementSolver", "PlacementVerifier",
                "SchedulerExtender", "SchedulingCycle", "SchedulingModel",
            ]),
        executable(
            "ClientBenchmarks", on: .development,
            imports: [
                "BenchmarkSupport", "ClusterImport", "Controller", "HTTPTransport", "KubernetesAPI", "KubernetesClient",
                "SchedulingModel",
            ]),
        executable("DecodingBenchmarks", on: .development, imports: ["BenchmarkSupport", "KubernetesAPI"]),
        module("TestSupport", on: .development, imports: ["PlacementVerifier", "ScenarioSupport", "SchedulingModel"]),
        module("FakeKubernetesAPI", on: .development, imports: ["HTTPTransport", "KubernetesAPI", "Primitives"]),
        executable(
            "FakeAPIServerCommand", on: .development,
            imports: [
                "COpenSSL", "FakeKubernetesAPI", "HTTPServing", "HTTPTransport", "KubernetesAPI", "Services",
                .product(name: "ArgumentParser", package: "swift-argument-parser"),
            ]),

        tests(
            "AdmissionWebhookTests",
            imports: [
                "AdmissionWebhook", "HTTPServing", "HTTPTransport", "KubernetesAPI",
                "KubernetesClient", "Services",
            ]),
        tests("AuditLogTests", imports: ["AuditLog", "KubernetesAPI"]),
        tests(
            "BerthTests",
            imports: [
                "Advising", "AuditLog", "Berth", "BerthSettings", "CapacityPlanner", "ClusterHistory", "ClusterImport",
                "CommandIO",
                "Comparing", "ControlLoop", "Controller", "ControllerServices", "FakeAPIServerCommand",
                "FakeKubernetesAPI", "HTTPServing", "HTTPTransport", "Inspection", "KubernetesAPI", "KubernetesClient",
                "LoopImport", "OpenbReplay", "PlacementVerifier", "PlanReport", "PrometheusClient", "SchedulerExtender",
                "SchedulingCycle", "SchedulingModel", "ServingAdvisor", "TestSupport", "TraceReplay", "TraceRuns",
                .product(name: "ArgumentParser", package: "swift-argument-parser"),
            ], exclude: ["KubeScheduler", "SavedInputs"]),
        tests("CELTests", imports: ["CEL", "KubernetesAPI"]),
        tests(
            "CapacityPlannerTests", imports: ["CapacityPlanner", "SchedulingCycle", "SchedulingModel", "TestSupport"],
            resources: [.copy("Instances")]),
        tests(
            "CapacityRequestsTests",
            imports: [
                "CapacityPlanner", "ControlLoop", "SchedulingCycle", "SchedulingModel",
                "TestSupport",
            ]),
        tests(
            "CloudProvidersTests",
            imports: [
                "CloudProviders", "ClusterImport", "FakeKubernetesAPI", "HTTPTransport", "KubernetesAPI",
                "KubernetesClient", "Primitives", "SchedulingModel", "SimulatedProvider",
            ]),
        tests("ClusterImportTests", imports: ["ClusterImport", "KubernetesAPI", "SchedulingModel", "TestSupport"]),
        tests(
            "ComparingTests",
            imports: [
                "BerthSettings", "CapacityPlanner", "ClusterHistory", "CommandIO", "Comparing", "ControlLoop",
                "PlanReport",
                "SchedulingCycle", "SchedulingModel", "TestSupport",
            ]),
        tests(
            "ControlLoopTests",
            imports: [
                "CapacityPlanner", "ControlLoop", "LoopTranscripts", "SchedulingCycle", "SchedulingModel",
                "TestSupport",
            ],
            exclude: ["Scenarios"]),
        tests(
            "ControllerTests",
            imports: [
                "AuditLog", "CloudProviders", "ClusterImport", "ClusterReading", "ControlLoop", "Controller",
                "FakeKubernetesAPI", "HTTPTransport", "KubernetesAPI", "KubernetesClient", "LoopImport", "PlanReport",
                "SchedulingCycle", "SchedulingModel", "SimulatedProvider", "TestSupport",
            ]),
        tests(
            "FakeKubernetesAPITests", imports: ["CEL", "FakeKubernetesAPI", "HTTPTransport", "KubernetesAPI"],
            exclude: ["Recordings"]),
        tests(
            "GPUUsageTests",
            imports: ["GPUUsage", "HTTPTransport", "Inspection", "PrometheusClient", "SchedulingModel", "TestSupport"]),
        tests(
            "HTTPServingTests",
            imports: [
                "FakeAPIServerCommand", "FakeKubernetesAPI", "HTTPServing", "HTTPTransport", "KubernetesAPI",
                "KubernetesClient",
            ], exclude: ["Scripts"]),
        tests("HTTPTransportTests", imports: ["HTTPTransport"]),
        tests("KubernetesAPITests", imports: ["KubernetesAPI"]),
        tests(
            "KubernetesClientTests",
            imports: ["FakeKubernetesAPI", "HTTPTransport", "KubernetesAPI", "KubernetesClient"]),
        tests("KueueAdmissionTests", imports: ["KueueAdmission", "SchedulingModel"]),
        tests(
            "KueueTests",
            imports: [
                "CloudProviders", "ClusterImport", "CommandIO", "ControlLoop", "Controller",
                "FakeKubernetesAPI", "HTTPTransport", "Inspection", "KubernetesAPI", "KubernetesClient", "PlanReport",
                "SchedulingModel", "SimulatedProvider",
            ]),
        tests(
            "LoopImportTests",
            imports: ["ClusterImport", "ControlLoop", "KubernetesAPI", "LoopImport", "SchedulingModel", "TestSupport"]),
        tests(
            "PlacementSolverTests", imports: ["PlacementSolver", "SchedulingModel", "TestSupport"],
            resources: [.copy("GangInstances.txt")]),
        tests("PlacementVerifierTests", imports: ["PlacementVerifier", "SchedulingModel", "TestSupport"]),
        tests("PlanPageTests", imports: ["PlanPage"]),
        tests("PlanReportTests", imports: ["PlanReport", "SchedulingModel"], exclude: ["Golden"]),
        tests("PrimitivesTests", imports: ["Primitives"]),
        tests("PrometheusClientTests", imports: ["HTTPTransport", "PrometheusClient"]),
        tests(
            "SchedulerExtenderTests",
            imports: [
                "ClusterImport", "ControlLoop", "ExtenderDecisions", "KubernetesAPI", "SchedulerExtender",
                "SchedulingCycle", "SchedulingModel", "TestSupport",
            ]),
        tests(
            "SchedulingCycleTests",
            imports: ["PlacementSolver", "PlacementVerifier", "SchedulingCycle", "SchedulingModel", "TestSupport"],
            resources: [.copy("Scenarios")]),
        tests("SchedulingModelTests", imports: ["SchedulingModel", "TestSupport"]),
        tests("ServicesTests", imports: ["Services"]),
        tests(
            "ServingAdvisorTests",
            imports: ["CSV", "CapacityPlanner", "SchedulingModel", "ServingAdvisor", "TestSupport"]),
        tests(
            "SimulationTests",
            imports: ["ControlLoop", "SchedulingModel", "Simulation", "TestSupport"]),
        tests(
            "TraceReplayTests",
            imports: ["ControlLoop", "SchedulingCycle", "SchedulingModel", "TestSupport", "TraceReplay"]),
        tests(
            "OperatingTests",
            imports: ["CommandIO", "FakeKubernetesAPI", "KubernetesAPI", "KubernetesClient", "Operating"]),
        tests(
            "UninstallingTests",
            imports: ["CommandIO", "FakeKubernetesAPI", "KubernetesAPI", "KubernetesClient", "Uninstalling"]),
    ],
    cxxLanguageStandard: .cxx17
)

// `BERTH_STATIC_RUNTIME=1` links the Swift runtime into `berth`. `--static-swift-stdlib` would compile every module again.
// The main module then imports the static Foundation, which tells the linker the other libraries that it needs.
if Context.environment["BERTH_STATIC_RUNTIME"] == "1", let berth = package.targets.first(where: { $0.name == "Berth" })
{
    berth.swiftSettings =
        strict + [.unsafeFlags(["-static-stdlib", "-Xfrontend", "-import-module", "-Xfrontend", "Foundation"])]
    berth.linkerSettings = [.unsafeFlags(["-static-stdlib"])]
}

// `BERTH_NO_BENCHMARKS=1` leaves out the benchmarks, because SwiftPM builds every target for the tests.
if Context.environment["BERTH_NO_BENCHMARKS"] == "1" { package.targets.removeAll { $0.name.contains("Benchmark") } }

// `BERTH_NO_OPENB=1` builds `berth-loop` without `openb`, whose readers of files need most of the modules outside the core.
if Context.environment["BERTH_NO_OPENB"] == "1", let loop = package.targets.first(where: { $0.name == "LoopCommand" }) {
    loop.dependencies = [
        "ChaosBatches", "LoopTranscripts", .product(name: "ArgumentParser", package: "swift-argument-parser"),
    ]
    loop.swiftSettings = strict + [.define("WITHOUT_OPENB")]
}

// `BERTH_TARGETS="ControlLoopTests Simulation"` reduces the package to these targets and what they import. SwiftPM links
// all tests into one program, so this is the only way to run a module's tests without building every other module.
// Unused packages stay declared, at the price of a warning: SwiftPM would otherwise delete their checkouts and pins.
if let wanted = Context.environment["BERTH_TARGETS"]?.split(separator: " ").map(String.init) {
    var (kept, open) = (Set<String>(), wanted)
    while let name = open.popLast() {
        guard kept.insert(name).inserted else { continue }
        guard let target = package.targets.first(where: { $0.name == name }) else {
            fatalError("BERTH_TARGETS: there is no target \(name)")
        }
        for case .byNameItem(let name, _) in target.dependencies { open.append(name) }
    }
    package.targets.removeAll { !kept.contains($0.name) }
    package.products.removeAll { !kept.isSuperset(of: ($0 as? Product.Executable)?.targets ?? []) }
}

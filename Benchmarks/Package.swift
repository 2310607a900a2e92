// swift-tools-version:6.2
import PackageDescription

// The benchmarks are a separate package, so that Berth does not depend on the packages they use.
let package = Package(
    name: "berth-benchmarks",
    dependencies: [.package(name: "berth", path: "..")],
    targets: [
        .target(
            name: "BenchmarkSupport",
            swiftSettings: [.swiftLanguageMode(.v6), .treatAllWarnings(as: .error)]),
        .executableTarget(
            name: "BerthBenchmarks",
            dependencies: [
                "BenchmarkSupport",
                .product(name: "BerthCore", package: "berth"),
                .product(name: "SchedulerExtender", package: "berth"),
            ],
            swiftSettings: [
                .swiftLanguageMode(.v6), .treatAllWarnings(as: .error),
                // `OnlinePlacer` is the only public way to learn from pods that are only assumed.
                .treatWarning("DeprecatedDeclaration", as: .warning),
            ]),
        .executableTarget(
            name: "DecodingBenchmarks",
            dependencies: ["BenchmarkSupport", .product(name: "KubernetesAPI", package: "berth")],
            swiftSettings: [.swiftLanguageMode(.v6), .treatAllWarnings(as: .error)]),
        .executableTarget(
            name: "ClientBenchmarks",
            dependencies: ["BenchmarkSupport", .product(name: "ClusterDoor", package: "berth")],
            swiftSettings: [.swiftLanguageMode(.v6), .treatAllWarnings(as: .error)]),
    ]
)

import ClusterImport
import SchedulingModel

/// Pools at list prices, for users without a `berth.yaml`.
enum DefaultPools {
    /// Machines without GPUs: cores, GiB, and dollars per hour on demand and on spot.
    ///
    /// Prices are for us-east-1. On demand: aws/karpenter-provider-aws, 2026-01-19. Spot: SkyPilot catalogue v8,
    /// undated (2025-08 or later), the median of the zones. Prices of machines with GPUs are those of Berth's
    /// catalogue.
    private static let generalMachines: [(name: String, cpu: Int, memoryGiB: Int, onDemand: Double, spot: Double)] = [
        ("m7i.large", 2, 8, 0.1008, 0.0396), ("m7i.xlarge", 4, 16, 0.2016, 0.085),
        ("m7i.2xlarge", 8, 32, 0.4032, 0.1832),
        ("m7i.4xlarge", 16, 64, 0.8064, 0.374), ("m7i.8xlarge", 32, 128, 1.6128, 0.8558),
        ("m7i.12xlarge", 48, 192, 2.4192, 0.7736), ("m7i.16xlarge", 64, 256, 3.2256, 1.3535),
        ("m7i.24xlarge", 96, 384, 4.8384, 1.6244), ("m7i.48xlarge", 192, 768, 9.6768, 3.2998),
    ]

    private static var general: String {
        let machines = self.generalMachines.map { machine in
            "  - {name: \(machine.name), cpu: \(machine.cpu), memoryMiB: \(machine.memoryGiB * 1024)}\n"
        }
        let prices = self.generalMachines.flatMap { machine in
            [("on-demand", machine.onDemand), ("spot", machine.spot)].map { terms, price in
                "  - {instanceType: \(machine.name), capacityType: \(terms), usdPerHour: \(price)}\n"
            }
        }
        return self.pool("aws", self.generalMachines.map(\.name), zone: "us-east-1a") + "  machineTypes:\n"
            + machines.joined() + "  prices:\n" + prices.joined()
    }

    static func text(machine: String?, gpuCount: Int) -> String {
        let needsGPU = gpuCount > 0
        // A replica with several GPUs uses the same pools as training.
        if machine == nil, gpuCount > 1 { return self.training(machine: nil) }
        let pools: String
        if let machine, !machine.hasPrefix("m7i.") {
            pools = Self.pool("named", [machine], zone: Self.zone(of: machine))
        } else if needsGPU {
            // Models that share a GPU need the cores and memory of the larger sizes.
            let aws = ["g4dn", "g5", "g6", "g6e"].flatMap { ["\($0).xlarge", "\($0).2xlarge", "\($0).4xlarge"] }
            let google = [4, 8, 12, 16, 32].map { "g2-standard-\($0)" }
            pools =
                Self.pool("aws", aws + ["p5.4xlarge"], zone: "us-east-1a")
                + Self.pool("google", google + ["a2-highgpu-1g"], zone: "us-central1-a")
        } else {
            pools = Self.general
        }
        return Self.head + pools
    }

    /// Pools for training, which may also use whole machines with many GPUs.
    static func training(machine: String?) -> String {
        guard machine == nil else { return self.text(machine: machine, gpuCount: 1) }
        return Self.head
            + Self.pool(
                "aws",
                [
                    "g4dn.xlarge", "g5.xlarge", "g6.xlarge", "g6e.xlarge", "g6e.12xlarge", "g6e.48xlarge",
                    "p4d.24xlarge", "p4de.24xlarge", "p5.48xlarge",
                ],
                zone: "us-east-1a")
            + Self.pool(
                "google",
                [
                    "g2-standard-4", "a2-highgpu-1g", "a2-highgpu-2g", "a2-highgpu-4g", "a2-highgpu-8g",
                    "a2-ultragpu-1g",
                ],
                zone: "us-central1-a")
    }

    private static let head = "apiVersion: berth.dev/v1alpha1\nkind: BerthConfiguration\npools:\n"

    private static func pool(_ name: String, _ types: [String], zone: String) -> String {
        """
        - name: \(name)
          instanceTypes: [\(types.map { "\"\($0)\"" }.joined(separator: ", "))]
          zones: [\(zone)]
          capacityTypes: [on-demand, spot]
          maxNodes: 1000000

        """
    }

    /// A default zone in the cloud that sells the machine type. Azure's type names begin with `Standard_`; Google's
    /// contain a hyphen and no dot; all others count as AWS.
    private static func zone(of machine: String) -> String {
        if machine.hasPrefix("Standard_") { return "eastus-1" }
        return machine.contains("-") && !machine.contains(".") ? "us-central1-a" : "us-east-1a"
    }
}

extension DefaultPools {
    static func pools(_ text: String) -> [NodePool] {
        let configuration = BerthConfiguration.read(text, file: "default pools").configuration
        return NodePoolBuilder(configuration: configuration, topology: Topology()).pools().pools
    }
}

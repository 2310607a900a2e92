import SchedulingModel

extension MachineType {
    /// Karpenter sets it to `true` on machines with NVIDIA's GPUs, and on no others.
    static let gpuPresentLabel: String = "nvidia.com/gpu.present"

    /// Node labels by which NodePools and pods select machines, as Karpenter's providers write them.
    var karpenterLabels: [String: String] {
        var labels = [
            "node.kubernetes.io/instance-type": self.name, "kubernetes.io/arch": self.architecture,
            "kubernetes.io/os": "linux",
        ]
        if self.deviceResource == .nvidiaGPU { labels[Self.gpuPresentLabel] = "true" }
        var facts = ["cpu": String(self.cpuCount), "memory": String(self.memoryMiB)]
        if let vendor = self.deviceResource.flatMap({ AcceleratorVendor.of($0)?.manufacturer }) {
            facts["gpu-count"] = String(self.deviceCount)
            facts["gpu-manufacturer"] = vendor
            facts["gpu-memory"] = self.memoryMiBPerDevice.map(String.init)
        }
        switch self.cloud {
        case .aws:
            facts.merge(self.awsFacts) { $1 }
            for (key, value) in facts {
                labels["karpenter.k8s.aws/instance-\(key)"] = value
                labels["eks.amazonaws.com/instance-\(key)"] = value
            }
        case .azure:
            for (key, value) in facts.merging(self.azureFacts, uniquingKeysWith: { $1 }) {
                labels["karpenter.azure.com/sku-\(key)"] = value
            }
        case .gcp, nil: break
        }
        return labels
    }

    private var awsFacts: [String: String] {
        let parts = self.name.split(separator: ".", maxSplits: 1).map(String.init)
        let family = parts.first ?? ""
        var facts = ["family": family, "tenancy": "default"]
        facts["size"] = parts.count > 1 ? parts[1] : nil
        facts["category"] = String(family.prefix { $0.isLetter })
        facts["generation"] = String(family.drop { $0.isLetter }.prefix { $0.isNumber })
        let words = DeviceMemoryTable.product(instanceType: self.name)?.split(separator: "-")
        facts["gpu-name"] = words?.first { !["NVIDIA", "Tesla"].contains($0) }?.lowercased()
        return facts.merging(self.facts.filter { $0.key != "neuroncores" }) { $1 }
    }

    /// Azure's labels follow from the name: `Standard_NC24ads_A100_v4` has the family N, the series `NCads_v4` and the
    /// GPU A100.
    private var azureFacts: [String: String] {
        var parts = self.name.split(separator: "_").dropFirst()
        let size = parts.popFirst() ?? ""
        let version = parts.last.flatMap { $0.hasPrefix("v") ? $0 : nil }
        if version != nil { parts.removeLast() }
        let letters = String(size.filter(\.isLetter))
        var facts = [
            "name": self.name, "family": String(size.prefix(1)), "series": letters + (version.map { "_\($0)" } ?? ""),
            "version": String(version?.dropFirst() ?? "1"), "storage-premium-capable": String(letters.contains("s")),
        ]
        facts["gpu-name"] = parts.last.map(String.init)
        return facts
    }

    /// Whether the machine certainly has no such label if `karpenterLabels` lacks it.
    func isKnownToLack(_ key: String) -> Bool {
        if key == Self.gpuPresentLabel { return true }
        if self.cloud == .azure { return key == "karpenter.azure.com/sku-gpu-name" }
        guard self.cloud == .aws, let fact = key.firstRange(of: "/instance-").map({ key[$0.upperBound...] }) else {
            return false
        }
        return fact.hasPrefix("gpu-") && !self.facts.isEmpty || fact.hasPrefix("accelerator-")
            || fact == "local-nvme" && !self.facts.isEmpty
    }

    /// The labels that Karpenter gives to a node of this machine type and node class.
    func karpenterLabels(of claims: ProviderSetting.NodeClaims) -> [String: String] {
        let group = claims.nodeClass.group
        var labels = self.karpenterLabels.filter { $0.key.hasPrefix("\(group)/") }
        labels["\(group)/\(claims.nodeClass.kind.lowercased())"] = claims.nodeClass.name
        labels["karpenter.sh/registered"] = "true"
        labels["karpenter.sh/initialized"] = "true"
        if group == "eks.amazonaws.com" { labels["eks.amazonaws.com/compute-type"] = "auto" }
        return labels
    }
}

import KubernetesAPI
import SchedulingModel

/// A GPU as a node agent (HAMi, Volcano, Koordinator) registers it on the node object.
struct RegisteredDevice: Hashable, Sendable {
    var uuid: String
    var clients: Int64
    var memoryMiB: Int64
    var product: String?
    var isHealthy: Bool
    var numaNode: Int64?
    /// Whether the GPU accepts no new pods. Running pods stay.
    var isCordoned = false

    /// Nil if the id, the number of clients or the memory is missing.
    init?(uuid: String?, clients: Int64?, memoryMiB: Int64?, product: String?, isHealthy: Bool) {
        guard let uuid, let clients, clients > 0, let memoryMiB, memoryMiB > 0 else { return nil }
        self.uuid = uuid
        self.clients = clients
        self.memoryMiB = min(memoryMiB, BerthConfiguration.deviceMemoryMiBLimit)
        self.product = product
        self.isHealthy = isHealthy
    }
}

extension DevicePoolReader {
    // MARK: HAMi

    static let hamiRegister = "hami.io/node-nvidia-register"
    /// The node annotation with the IDs of GPUs that accept no new pods.
    private static let hamiCordon = "hami.io/device-cordon"

    /// Reads the GPUs that HAMi's agent lists in a node annotation. HAMi shares them under the usual resource name,
    /// `nvidia.com/gpu`, and limits the memory of each client.
    mutating func readHAMi() {
        guard let text = self.facts.annotations[Self.hamiRegister] else { return }
        var registered = self.registered(text, annotation: Self.hamiRegister, healthField: 6, productField: 4)
        let cordoned = self.facts.annotations[Self.hamiCordon]?.split(separator: ",").map {
            $0.filter { !$0.isWhitespace }
        }
        for index in registered.indices where cordoned?.contains(registered[index].uuid) ?? false {
            registered[index].isCordoned = true
        }
        self.addRegistered(registered, resource: .nvidiaGPU)
        let healthy = Int64(registered.count { $0.isHealthy })
        guard healthy > 0, self.devices.pools.contains(where: { $0.resource == .nvidiaGPU }) else { return }
        let total = registered.filter(\.isHealthy).reduce(Int64(0)) { $0.addingSaturated($1.memoryMiB) }
        let offered: [(String, Int64)] = [
            ("nvidia.com/gpumem", total), ("nvidia.com/gpumem-percentage", healthy * 100),
            ("nvidia.com/gpucores", healthy * 100),
        ]
        for (name, amount) in offered where self.facts.allocatable[ResourceName(name)] == 0 {
            self.devices.agentAllocatable[ResourceName(name)] = amount
        }
    }

    /// Reads the Ascend cards that HAMi's agent lists, in one node annotation for each model. The node's allocatable
    /// amount counts clients, not cards.
    mutating func readAscend() {
        for entry in self.facts.allocatable.entries where entry.name.isAscend {
            let annotation = "hami.io/node-register-\(entry.name.rawValue.trimmingPrefix("huawei.com/"))"
            guard let text = self.facts.annotations[annotation] else { continue }
            let cards = self.registered(text, annotation: annotation, healthField: 6, productField: 4)
            self.addRegistered(cards, resource: entry.name)
        }
    }

    /// Parses entries of `uuid,clients,MiB,…,healthy`, each ended by a colon, or the JSON array that newer agents
    /// write.
    private mutating func registered(
        _ text: String, annotation: String, healthField: Int, productField: Int
    ) -> [RegisteredDevice] {
        let entries: [(text: String, device: RegisteredDevice?)] =
            text.hasPrefix("[")
            ? Self.registeredObjects(text)
            : text.split(separator: ":").map { entry in
                (String(entry), Self.registeredFields(entry, healthField: healthField, productField: productField))
            }
        for entry in entries where entry.device == nil {
            self.devices.problems.append(
                .warning(
                    Problem.annotation(annotation), found: "\"\(entry.text.prefix(80))\"",
                    expected: "an id, a number of clients and the memory in MiB for each device"))
        }
        return entries.compactMap(\.device)
    }

    private static func registeredFields(
        _ entry: Substring, healthField: Int, productField: Int
    ) -> RegisteredDevice? {
        let fields = entry.split(separator: ",", omittingEmptySubsequences: false).map(String.init)
        guard fields.count >= 3 else { return nil }
        var device = RegisteredDevice(
            uuid: fields[0], clients: Int64(fields[1]), memoryMiB: Int64(fields[2]),
            product: fields.count > productField ? fields[productField] : nil,
            isHealthy: fields.count > healthField ? fields[healthField] != "false" : true)
        // Only HAMi's entries have a NUMA node field, between the product and the health.
        if healthField == productField + 2, fields.count > healthField {
            device?.numaNode = Int64(fields[productField + 1])
        }
        return device
    }

    private static func registeredObjects(_ text: String) -> [(text: String, device: RegisteredDevice?)] {
        let parsed = Array(text.utf8).withUnsafeBytes { try? JSONDocument(parsing: $0) }
        guard let root = parsed?.root, root.kind == .array else { return [(text, nil)] }
        return root.elements.map { entry in
            var device = RegisteredDevice(
                uuid: entry["id"]?.string, clients: entry["count"]?.integer, memoryMiB: entry["devmem"]?.integer,
                product: entry["type"]?.string, isHealthy: entry["health"]?.boolean ?? true)
            device?.numaNode = entry["numa"]?.integer
            return (text, device)
        }
    }

    /// Adds one pool with all healthy devices.
    private mutating func addRegistered(_ registered: [RegisteredDevice], resource: ResourceName) {
        let healthy = registered.filter(\.isHealthy).prefix(Int(NodeDevices.deviceCountLimit))
        guard let first = healthy.first else { return }
        for (index, device) in healthy.enumerated() { self.devices.indexByUUID[device.uuid] = index }
        self.devices.cards += healthy
        let clients = healthy.map(\.clients).min() ?? 1
        let sizes = healthy.map(\.memoryMiB)
        var pool = DevicePool(
            resource: resource, kind: .shared(slotsPerDevice: NodeDevices.slots(clients), isolation: .declared),
            product: first.product, deviceCount: 0, memoryMiBPerDevice: sizes.max(), chooser: .planner)
        if Set(sizes).count > 1 { pool.memoryMiBByDevice = sizes }
        self.devices.add(pool, healthyDevices: Int64(healthy.count))
    }

    // MARK: Volcano vGPU

    static let volcanoNumber = ResourceName("volcano.sh/vgpu-number")
    static let volcanoMemory = ResourceName("volcano.sh/vgpu-memory")
    static let volcanoCores = ResourceName("volcano.sh/vgpu-cores")
    static let volcanoRegister = "volcano.sh/node-vgpu-register"
    /// The plugin's default number of clients per GPU.
    private static let volcanoClients: Int64 = 10

    mutating func readVolcano() {
        let number = self.facts.allocatable[Self.volcanoNumber]
        guard number > 0 else { return }
        if let text = self.facts.annotations[Self.volcanoRegister] {
            let registered = self.registered(text, annotation: Self.volcanoRegister, healthField: 4, productField: 3)
            if registered.contains(where: \.isHealthy) {
                return self.addRegistered(registered, resource: Self.volcanoNumber)
            }
        }
        let cores = self.facts.allocatable[Self.volcanoCores]
        let count = cores >= 100 ? cores / 100 : number.dividedRoundingUp(by: Self.volcanoClients)
        let memory = self.facts.allocatable[Self.volcanoMemory]
        let pool = DevicePool(
            resource: Self.volcanoNumber,
            kind: .shared(slotsPerDevice: NodeDevices.slots(number.dividedRoundingUp(by: count)), isolation: .declared),
            product: self.label("nvidia.com/gpu.product"), deviceCount: 0,
            memoryMiBPerDevice: memory > 0 ? min(memory / count, BerthConfiguration.deviceMemoryMiBLimit) : nil,
            chooser: .planner)
        self.devices.add(pool, healthyDevices: count)
    }

    // MARK: gpushare

    static let gpushareMemory = ResourceName("aliyun.com/gpu-mem")
    static let gpushareCount = ResourceName("aliyun.com/gpu-count")

    /// A client uses at least one unit of memory, so a GPU has as many slots as units.
    mutating func readGPUShare() {
        let units = self.facts.allocatable[Self.gpushareMemory]
        guard units > 0 else { return }
        var count = self.facts.allocatable[Self.gpushareCount]
        if count <= 0 {
            self.devices.problems.append(
                .warning(
                    "status.allocatable[\(Self.gpushareCount)]", found: "nothing",
                    expected: "the number of GPUs; 1 is assumed"))
            count = 1
        }
        let unitsPerDevice = max(1, units / count)
        let memory = unitsPerDevice.multipliedSaturated(by: self.rules.gpushareUnitMiB)
        let pool = DevicePool(
            resource: Self.gpushareMemory,
            kind: .shared(slotsPerDevice: NodeDevices.slots(unitsPerDevice), isolation: .declared),
            product: self.label("aliyun.accelerator/nvidia_name"), deviceCount: 0,
            memoryMiBPerDevice: min(memory, BerthConfiguration.deviceMemoryMiBLimit), chooser: .planner)
        self.devices.add(pool, healthyDevices: count)
    }

    // MARK: Koordinator

    static let koordinatorGPU = ResourceName("koordinator.sh/gpu")
    static let koordinatorCore = ResourceName("koordinator.sh/gpu-core")
    static let koordinatorRatio = ResourceName("koordinator.sh/gpu-memory-ratio")
    static let koordinatorMemory = ResourceName("koordinator.sh/gpu-memory")

    /// Koordinator counts GPUs in hundredths. If NVIDIA's plugin reports the same GPUs, the plugin's pool is reused.
    /// Otherwise a pool is added under `nvidia.com/gpu`, the name that Koordinator's requests are also mapped to.
    mutating func readKoordinator() {
        let hundredths = [Self.koordinatorCore, Self.koordinatorGPU, Self.koordinatorRatio]
            .map { self.facts.allocatable[$0] }.first { $0 >= 100 }
        guard let hundredths else { return }
        let count = hundredths / 100
        let memoryMiB = self.facts.allocatable[Self.koordinatorMemory] / count / (1 << 20)
        if let known = self.devices.pools.firstIndex(where: { $0.resource == .nvidiaGPU }) {
            if memoryMiB > 0, self.devices.pools[known].memoryMiBPerDevice == nil {
                self.devices.pools[known].memoryMiBPerDevice = min(memoryMiB, BerthConfiguration.deviceMemoryMiBLimit)
            }
            return
        }
        let pool = DevicePool(
            resource: .nvidiaGPU, kind: .exclusive,
            product: self.label("node.koordinator.sh/gpu-model") ?? self.label("nvidia.com/gpu.product"),
            deviceCount: 0,
            memoryMiBPerDevice: memoryMiB > 0 ? min(memoryMiB, BerthConfiguration.deviceMemoryMiBLimit) : nil,
            chooser: .planner)
        self.devices.add(pool, healthyDevices: count)
    }
}

import SchedulingCycle
import SchedulingModel
import TestSupport

/// Time-sliced nodes with a `Placer`, and a model of NVIDIA's device plugin. The placer never learns a pod's card.
///
/// A placed pod gets its cards only when the test starts it. The plugin counts slots, and breaks ties by chance.
struct SlicedCluster {
    static let cardMiB: Int64 = 15_360
    static let slots = 4

    var generator: SeededGenerator
    private var cluster = PlacedCluster()
    private let cards: Int
    private let chooser: DevicePool.Chooser
    private var podCount = 0
    /// The real card of each container of the started pods.
    private var containers: [(pod: String, node: NodeName, card: Int, memoryMiB: Int64)] = []
    /// The most memory that any card has held.
    private(set) var peakMiB: Int64 = 0

    init(nodes: Int = 1, cards: Int, chooser: DevicePool.Chooser = .pluginDistributed, seed: UInt64) throws {
        self.generator = SeededGenerator(seed: seed)
        self.cards = cards
        self.chooser = chooser
        try self.cluster.change {
            $0.nodes = (0..<nodes).map {
                .shared("n\($0)", cards: cards, slots: Self.slots, memoryMiBPerDevice: Self.cardMiB, chooser: chooser)
            }
        }
    }

    var pods: [PodState] { self.cluster.snapshot.pods }

    /// The pods that have a node and no card yet.
    var starting: [String] { self.pods.filter { $0.node != nil && $0.runTime.startSeconds == nil }.map(\.key.name) }

    var usedMiB: Int64 { self.containers.reduce(0) { $0 + $1.memoryMiB } }

    func node(of name: String) -> String? { self.cluster[name]?.node?.rawValue }

    func pods(onCard card: Int) -> [String] { self.containers.filter { $0.card == card }.map(\.pod) }

    /// Creates a pod with one container for each request, and returns its name.
    @discardableResult
    mutating func create(_ requests: DeviceRequest...) throws -> String {
        self.podCount += 1
        let pod = PodState.pod("p\(self.podCount)", requests: requests, created: Int64(self.podCount))
        try self.cluster.change { $0.pods = [pod] }
        return pod.key.name
    }

    /// Creates a pod, and starts it if it gets a node.
    @discardableResult
    mutating func run(_ memoryMiB: Int64) throws -> String {
        let name = try self.create(.slot(memoryMiB: memoryMiB))
        try self.start(name)
        return name
    }

    /// Does nothing if the pod has no node.
    mutating func start(_ name: String) throws {
        guard var pod = self.cluster[name], let node = pod.node else { return }
        for request in pod.deviceRequests {
            let share = request.thousandthsPerDevice.map { Self.cardMiB * Int64($0) / 1000 }
            let memory = request.memoryMiBPerDevice ?? share ?? Self.cardMiB / Int64(Self.slots)
            let card = self.nextCard(on: node)
            self.containers.append((name, node, card, memory))
            let onCard = self.containers.filter { $0.node == node && $0.card == card }
            self.peakMiB = max(self.peakMiB, onCard.reduce(0) { $0 + $1.memoryMiB })
        }
        pod.runTime.startSeconds = Int64(self.podCount)
        try self.cluster.change { $0.pods = [pod] }
    }

    mutating func end(_ name: String) throws {
        self.containers.removeAll { $0.pod == name }
        try self.cluster.change { $0.removedPods = [PodKey(namespace: "ml", name: name)] }
    }

    private mutating func nextCard(on node: NodeName) -> Int {
        let counts = (0..<self.cards).map { card in self.containers.count { $0.node == node && $0.card == card } }
        let open = counts.filter { $0 < Self.slots }
        let preferred = self.chooser == .pluginPacked ? open.max() : open.min()
        return self.generator.pick(counts.indices.filter { counts[$0] == preferred })
    }
}

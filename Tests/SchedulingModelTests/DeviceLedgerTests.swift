import SchedulingModel
import TestSupport
import Testing

/// A ledger that allocates the chosen devices at once, like a device plugin.
private struct Node {
    var ledger: DeviceLedger

    init(
        cards: Int, slots: Int? = nil, isolation: DevicePool.Isolation = .timeSlicing,
        chooser: DevicePool.Chooser = .pluginDistributed, memoryMiB: Int64? = nil, migProfile: String? = nil
    ) {
        self.ledger = DeviceLedger(
            pool: DevicePool(
                resource: .nvidiaGPU,
                kind: slots.map { .shared(slotsPerDevice: $0, isolation: isolation) } ?? .exclusive,
                migProfile: migProfile, deviceCount: cards, memoryMiBPerDevice: memoryMiB, chooser: chooser))
    }

    /// Allocates devices for `request` and returns them; nil if it does not fit.
    mutating func add(_ request: DeviceRequest, avoiding avoided: Set<Int> = []) -> [Int]? {
        guard let indices = self.ledger.choose(request, avoiding: avoided) else { return nil }
        self.ledger.assignments(request, at: indices).forEach { self.ledger.take($0) }
        self.ledger.checkInvariants()
        return indices
    }

    /// Marks memory of a device as used without checking any rules.
    mutating func hold(_ index: Int, memoryMiB: Int64? = nil, kind: DeviceRequest.Kind = .slot) {
        self.ledger.take(DeviceAssignment(resource: .nvidiaGPU, index: index, kind: kind, memoryMiB: memoryMiB))
    }
}

@Suite("Choosing devices")
struct DeviceLedgerChoosingTests {
    @Test("whole devices are taken by lowest index, and no more than exist")
    func whole() {
        var node = Node(cards: 4)
        #expect(node.add(.whole(3)) == [0, 1, 2])
        #expect(node.add(.whole(2)) == nil)
        #expect(node.add(.whole(1)) == [3])
        #expect(node.add(.whole(1)) == nil)
        #expect(node.ledger.idleCount == 0)
    }

    @Test("whole devices skip those that are in use")
    func gaps() {
        var node = Node(cards: 4)
        node.hold(1, kind: .whole)
        #expect(node.add(.whole(2)) == [0, 2])
    }

    @Test("a request for nothing, or for more devices than the node has, does not fit", arguments: [-1, 0, 5])
    func counts(_ count: Int) {
        #expect(Node(cards: 4).ledger.choose(.whole(count)) == nil)
    }

    @Test("a distributing plugin gives the card with the fewest clients, lowest index first")
    func distributed() {
        var node = Node(cards: 2, slots: 2)
        #expect(node.add(.slot()) == [0])
        #expect(node.add(.slot()) == [1])
        #expect(node.add(.slot()) == [0])
        #expect(node.add(.slot()) == [1])
        #expect(node.add(.slot()) == nil)
    }

    @Test("a packing plugin gives the card with the most clients that has a free slot")
    func packed() {
        var node = Node(cards: 2, slots: 2, chooser: .pluginPacked)
        #expect(node.add(.slot()) == [0])
        #expect(node.add(.slot()) == [0])
        #expect(node.add(.slot()) == [1])
    }

    @Test("if the planner chooses, the fullest suitable card is used")
    func planner() {
        var node = Node(cards: 3, slots: 4, isolation: .declared, chooser: .planner, memoryMiB: 10_000)
        node.hold(1, memoryMiB: 4_000)
        node.hold(2, memoryMiB: 7_000)
        #expect(node.add(.fraction(memoryMiB: 3_000)) == [2])
        #expect(node.add(.fraction(memoryMiB: 3_000)) == [1])
        #expect(node.add(.fraction(memoryMiB: 9_000)) == [0])
        #expect(node.add(.fraction(memoryMiB: 9_000)) == nil)
    }

    @Test("if the planner chooses, two slots are on two cards")
    func distinct() {
        var node = Node(cards: 3, slots: 4, isolation: .declared, chooser: .planner, memoryMiB: 10_000)
        #expect(node.add(.slot(memoryMiB: 4_000, count: 2)) == [0, 1])
        #expect(node.add(.slot(count: 2)) == nil, "an agent gives all of a card to a client that declares nothing")
    }

    @Test("every card that the plugin may choose needs enough memory, even if another one has it")
    func everyOpenCard() {
        var node = Node(cards: 2, slots: 4, memoryMiB: 16_000)
        node.hold(0, memoryMiB: 12_000)
        node.hold(1, memoryMiB: 4_000)
        #expect(node.add(.slot(memoryMiB: 6_000)) == nil)
        #expect(node.add(.slot(memoryMiB: 4_000)) == [0])
    }

    @Test("a client must fit beside the largest, because the cards of the others are only assumed")
    func assumedCards() {
        var node = Node(cards: 2, slots: 4, memoryMiB: 15_360)
        for size: Int64 in [9_000, 1_000, 1_000] { #expect(node.add(.slot(memoryMiB: size)) != nil) }
        #expect(node.add(.slot(memoryMiB: 6_361)) == nil)
        #expect(node.add(.slot(memoryMiB: 6_360)) == [1])
    }

    @Test("if the cards' memory is unknown, declared thousandths have the same budget")
    func assumedThousandths() {
        func slot(_ thousandths: Int) -> DeviceRequest {
            DeviceRequest(resource: .nvidiaGPU, kind: .slot, count: 1, thousandthsPerDevice: thousandths)
        }
        var node = Node(cards: 2, slots: 4)
        for size in [600, 100, 100] { #expect(node.add(slot(size)) != nil) }
        #expect(node.add(slot(401)) == nil)
        #expect(node.add(slot(400)) == [1])
    }

    @Test("cards that the plugin cannot choose now are ignored")
    func closedCards() {
        var node = Node(cards: 2, slots: 4, memoryMiB: 16_000)
        node.hold(0, memoryMiB: 16_000)
        #expect(node.add(.slot(memoryMiB: 16_000)) == [1])
    }

    @Test("no card's declared memory is ever exceeded, however many slots are free")
    func budget() {
        var node = Node(cards: 2, slots: 4, memoryMiB: 15_360)
        for expected in [0, 1, 0, 1] { #expect(node.add(.slot(memoryMiB: 7_000)) == [expected]) }
        #expect(node.add(.slot(memoryMiB: 7_000)) == nil)
        #expect(node.ledger.freeSlotCount == 4)
        #expect(node.ledger.loads.allSatisfy { $0.memoryMiB == 14_000 })
    }

    @Test("a client without declared memory counts with its equal share of the card")
    func undeclared() {
        var node = Node(cards: 1, slots: 4, memoryMiB: 16_000)
        #expect(node.add(.slot()) == [0])
        #expect(node.ledger.loads[0].memoryMiB == 4_000)
        #expect(node.add(.slot(memoryMiB: 12_001)) == nil)
        #expect(node.add(.slot(memoryMiB: 12_000)) == [0])
        #expect(node.add(.slot()) == nil)
    }

    @Test("under MPS a client never gets more than its share of an empty card")
    func mps() {
        var node = Node(cards: 2, slots: 4, isolation: .mps, memoryMiB: 23_028)
        #expect(node.add(.slot(memoryMiB: 7_000)) == nil)
        #expect(node.add(.slot(memoryMiB: 5_757)) == [0])
    }

    @Test("a request for memory does not fit on a card with unknown memory", arguments: [nil, 2])
    func unknownMemory(slots: Int?) {
        var node = Node(cards: 2, slots: slots)
        #expect(node.add(.slot(memoryMiB: 1)) == nil)
        #expect(node.add(.slot()) == [0])
    }

    @Test("members of one group get different cards")
    func groupMembers() {
        var node = Node(cards: 2, slots: 4)
        #expect(node.add(.slot(), avoiding: []) == [0])
        #expect(node.add(.slot(), avoiding: [0]) == [1])
        #expect(node.add(.slot(), avoiding: [0, 1]) == nil)
    }

    @Test("if the plugin might choose the card of another member, the node is refused")
    func siblingMightBeChosen() {
        var node = Node(cards: 2, slots: 4)
        node.hold(1)
        #expect(node.ledger.choose(.slot(), avoiding: [0]) == nil)
        node.hold(0)
        node.hold(0)
        #expect(node.ledger.choose(.slot(), avoiding: [0]) == [1])
    }

    @Test("a slot on an unshared card uses it completely")
    func slotOnCard() {
        var node = Node(cards: 2, memoryMiB: 24_000)
        #expect(node.add(.slot(memoryMiB: 20_000)) == [0])
        #expect(node.add(.slot(memoryMiB: 1_000)) == [1])
        #expect(node.add(.slot(memoryMiB: 1_000)) == nil)
        #expect(Node(cards: 2, memoryMiB: 24_000).ledger.choose(.slot(memoryMiB: 24_001)) == nil)
    }

    @Test("fractions fill one card before they use another, and exclude whole requests from it")
    func fractions() {
        var node = Node(cards: 2, memoryMiB: 10_000)
        #expect(node.add(.fraction(thousandths: 500)) == [0])
        #expect(node.add(.fraction(thousandths: 300)) == [0])
        #expect(node.add(.fraction(thousandths: 300)) == [1])
        #expect(node.add(.fraction(thousandths: 200)) == [0])
        #expect(node.add(.whole(1)) == nil)
        #expect(node.add(.slot()) == nil)
    }

    @Test("a fraction in memory and one in thousandths share the same card's total")
    func mixedFractions() {
        var node = Node(cards: 1, memoryMiB: 10_000)
        #expect(node.add(.fraction(memoryMiB: 6_000)) == [0])
        #expect(node.add(.fraction(thousandths: 500)) == nil)
        #expect(node.add(.fraction(thousandths: 400)) == [0])
    }

    @Test("fractions are never placed on a card with a whole request")
    func fractionBesideWhole() {
        var node = Node(cards: 1, memoryMiB: 10_000)
        #expect(node.add(.whole(1)) == [0])
        #expect(node.add(.fraction(thousandths: 1)) == nil)
    }

    @Test("several fractions of one pod are on several cards")
    func fractionCount() {
        var node = Node(cards: 2, memoryMiB: 10_000)
        #expect(node.add(.fraction(thousandths: 400, count: 2)) == [0, 1])
        #expect(node.add(.fraction(thousandths: 400, count: 3)) == nil)
    }

    @Test("choosing changes nothing")
    func purity() {
        let ledger = Node(cards: 2, slots: 4).ledger
        let before = ledger
        _ = ledger.choose(.slot())
        #expect(ledger == before)
    }
}

@Suite("Booking devices")
struct DeviceLedgerBookingTests {
    @Test(
        "a release undoes a booking exactly",
        arguments: [
            DeviceRequest.whole(2), .slot(memoryMiB: 300), .fraction(thousandths: 300), .fraction(memoryMiB: 700),
        ])
    func inverse(_ request: DeviceRequest) throws {
        var ledger = Node(cards: 2, memoryMiB: 1_000).ledger
        let before = ledger
        let assignments = ledger.assignments(request, at: try #require(ledger.choose(request)))
        assignments.forEach { ledger.take($0) }
        #expect(ledger != before)
        assignments.forEach { ledger.giveBack($0) }
        #expect(ledger == before)
    }

    @Test("the free slots of shared cards are counted, and none of a card that is used as a whole")
    func freeSlots() {
        var shared = Node(cards: 2, slots: 4)
        _ = shared.add(.slot())
        #expect(shared.ledger.freeSlotCount == 7)
        var cards = Node(cards: 2)
        _ = cards.add(.whole(1))
        #expect(cards.ledger.freeSlotCount == 1)
    }

    @Test("only the planner's own choice on a shared card, or of a fraction, is more than an assumption")
    func assumed() {
        let plugin = Node(cards: 1, slots: 2).ledger
        let planner = Node(cards: 1, slots: 2, isolation: .declared, chooser: .planner).ledger
        let cards = Node(cards: 1, chooser: .planner, memoryMiB: 100).ledger
        #expect(plugin.assignments(.slot(), at: [0]).map(\.isAssumed) == [true])
        #expect(planner.assignments(.slot(), at: [0]).map(\.isAssumed) == [false])
        #expect(cards.assignments(.whole(1), at: [0]).map(\.isAssumed) == [true])
        #expect(cards.assignments(.fraction(thousandths: 5), at: [0]).map(\.isAssumed) == [false])
    }

    @Test("a slot on an unshared card is recorded as the whole card, one on a slice as a slot")
    func kinds() {
        #expect(Node(cards: 1).ledger.assignments(.slot(), at: [0]).map(\.kind) == [.whole])
        #expect(Node(cards: 1, migProfile: "1g.5gb").ledger.assignments(.slot(), at: [0]).map(\.kind) == [.slot])
    }

    @Test("an index that the node does not have is ignored, because annotations may be outdated")
    func staleIndex() {
        var node = Node(cards: 1)
        let before = node.ledger
        node.hold(7)
        node.hold(-1)
        #expect(node.ledger == before)
    }
}

@Suite("Where running pods are assumed to be")
struct AssumeHeldTests {
    @Test("a distributing plugin spread them, without regard to memory")
    func distributed() {
        var node = Node(cards: 2, slots: 4, memoryMiB: 1_000)
        node.hold(0, memoryMiB: 10)
        node.hold(1, memoryMiB: 1_000)
        #expect(node.ledger.assumeHeld(.slot(memoryMiB: 900)) == [0])
        node.hold(0, memoryMiB: 900)
        #expect(node.ledger.assumeHeld(.slot(memoryMiB: 900)) == [1])
    }

    @Test("a packing plugin packed them on the lowest card with the most clients")
    func packed() {
        var node = Node(cards: 3, slots: 2, chooser: .pluginPacked)
        #expect(node.ledger.assumeHeld(.slot()) == [0])
        node.hold(2)
        #expect(node.ledger.assumeHeld(.slot()) == [2])
        node.hold(2)
        #expect(node.ledger.assumeHeld(.slot()) == [0])
    }

    @Test("fractions are assumed on a shared card before an idle one")
    func fractions() {
        var node = Node(cards: 2, memoryMiB: 1_000)
        node.hold(1, memoryMiB: 300, kind: .fraction)
        #expect(node.ledger.assumeHeld(.fraction(memoryMiB: 300)) == [1])
        #expect(node.ledger.assumeHeld(.fraction(memoryMiB: 800)) == [0])
    }

    @Test("an overcommitted node gives fewer devices than requested")
    func overcommitted() {
        var node = Node(cards: 2)
        node.hold(0, kind: .whole)
        #expect(node.ledger.assumeHeld(.whole(2)) == [1])
        node.hold(1, kind: .whole)
        #expect(node.ledger.assumeHeld(.whole(1)) == [])
    }
}

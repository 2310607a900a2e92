import SchedulingModel

/// The domains of one label key. Unlike in `AxisDomains`, a domain keeps its number for as long as it has a node.
struct LabelDomains {
    let key: String
    /// -1 for a node without the label.
    private(set) var domainByNode: [Int32] = []
    private var domains: [(value: String, nodeCount: Int)] = []
    private var numbers: [String: Int32] = [:]
    private var vacantNumbers: [Int32] = []

    init(key: String, nodes: [NodeState]) {
        self.key = key
        self.domainByNode = nodes.map { self.enterDomain($0) }
    }

    /// Vacant numbers count too.
    var domainCount: Int { self.domains.count }

    mutating func apply(_ shift: IndexShift, _ nodes: [NodeState]) {
        if !shift.isInsertion { self.leaveDomain(shift.index) }
        shift.apply(to: &self.domainByNode, inserting: -1)
        if shift.isInsertion { self.update(shift.index, to: nodes[shift.index]) }
    }

    /// Records a changed node.
    mutating func update(_ index: Int, to node: NodeState) {
        self.leaveDomain(index)
        self.domainByNode[index] = self.enterDomain(node)
    }

    private mutating func enterDomain(_ node: NodeState) -> Int32 {
        guard let value = node.labels[self.key] else { return -1 }
        if let known = self.numbers[value] {
            self.domains[Int(known)].nodeCount += 1
            return known
        }
        let number = self.vacantNumbers.popLast() ?? Int32(self.domains.count)
        if number == self.domains.count {
            self.domains.append((value, 1))
        } else {
            self.domains[Int(number)] = (value, 1)
        }
        self.numbers[value] = number
        return number
    }

    private mutating func leaveDomain(_ index: Int) {
        let number = Int(self.domainByNode[index])
        guard number >= 0 else { return }
        self.domains[number].nodeCount -= 1
        guard self.domains[number].nodeCount == 0 else { return }
        self.numbers[self.domains[number].value] = nil
        self.vacantNumbers.append(Int32(number))
    }
}

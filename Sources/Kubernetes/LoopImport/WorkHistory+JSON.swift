import ControlLoop
import KubernetesAPI
import SchedulingModel

/// The entries `losses` and `moves` of the stored holds.
extension WorkHistory {
    /// The most elements of each entry. The newest are kept.
    private static let storedLimit: Int = 800

    var storedLosses: JSONTree {
        let ofPods = self.inherited.sorted { $0.key < $1.key }.map { ($1, $0.namespace, "pod", $0.name) }
        let awaited = self.expected.flatMap { key, all in all.map { ($0, key.namespace, "controller", key.name) } }
        return Self.newest(
            (ofPods + awaited).map { losses, namespace, kind, name in
                var json: JSONTree = ["namespace": .string(namespace), "time": .integer(losses.stopSeconds)]
                json[kind] = .string(name)
                json["evictions"] = .integer(Int64(losses.evictionCount))
                json["runs"] = .integer(losses.hasLostRun ? 1 : 0)
                json["since"] = losses.waitingSinceSeconds.map(JSONTree.integer)
                return json
            })
    }

    var storedMoves: JSONTree {
        func json(_ workload: StandIn.Workload, _ seconds: Int64, pauses purpose: MovePurpose?) -> JSONTree {
            var json: JSONTree = workload.json
            json["time"] = .integer(seconds)
            json["pauses"] = purpose.map { .string($0.rawValue) }
            return json
        }
        return Self.newest(
            self.lastMoves.map { json($0, $1, pauses: nil) }
                + self.pauses.map { json($0.workload, $1, pauses: $0.purpose) })
    }

    /// Unreadable elements are skipped.
    init(losses: [JSONTree], moves: [JSONTree]) {
        self.init()
        for json in losses {
            guard let namespace = json["namespace"]?.string, let time = json["time"]?.seconds else { continue }
            var entry: Losses = Losses(atSeconds: time)
            entry.evictionCount = Int(UInt16(clamping: json["evictions"]?.integer ?? 0))
            entry.hasLostRun = json["runs"]?.integer ?? 0 > 0
            entry.waitingSinceSeconds = json["since"]?.seconds
            if let pod = json["pod"]?.string {
                self.inherited[PodKey(namespace: namespace, name: pod)] = entry
            } else if case .controller(let controller)? = StandIn.Workload(json) {
                self.expected[controller, default: []].append(entry)
            }
        }
        for json in moves {
            guard let workload = StandIn.Workload(json), let time = json["time"]?.seconds else { continue }
            if json["pauses"] == nil { self.lastMoves[workload] = time }
            if let purpose = json["pauses"]?.string.flatMap(MovePurpose.init) {
                self.pauses[Pause(of: workload, from: purpose)] = time
            }
        }
    }

    private static func newest(_ all: [JSONTree]) -> JSONTree {
        .array(all.sorted { $0["time"]?.integer ?? 0 < $1["time"]?.integer ?? 0 }.suffix(Self.storedLimit))
    }
}

extension StandIn.Workload {
    var json: JSONTree {
        var json: JSONTree = ["namespace": .string(self.namespace)]
        json[self.gang == nil ? "controller" : "gang"] = .string(self.name)
        return json
    }

    init?(_ json: JSONTree) {
        guard let namespace = json["namespace"]?.string, let name = (json["gang"] ?? json["controller"])?.string else {
            return nil
        }
        self =
            json["gang"] == nil
            ? .controller(ControllerKey(namespace: namespace, name: name))
            : .gang(PodGroupKey(namespace: namespace, name: name))
    }
}

extension JSONTree {
    /// Nil for a number that could overflow as a time.
    fileprivate var seconds: Int64? { self.integer.flatMap { (0..<1 << 40).contains($0) ? $0 : nil } }
}

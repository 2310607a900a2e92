import SchedulingModel

/// The order in which the members of a leaf group are placed.
enum MemberOrder {
    /// The pending members of a leaf group, grouped by shape. Shapes with required affinity to other kinds of pods come
    /// last. Otherwise the order is: most selective claims, most devices, most device memory, most CPU, most memory.
    /// Pods of one shape are in ring order: by rank, then by key.
    static func runs(of group: Int, _ state: inout SolverState) -> [[Int]] {
        var runs: [(shape: Int, pods: [Int])] = []
        var positions: [Int: Int] = [:]
        for pod in state.groups.membersByGroup[group] where state.isPlaceable(pod) {
            let shape = state.shape(of: pod)
            // Most members have the same shape as the previous one.
            if runs.last?.shape == shape {
                runs[runs.count - 1].pods.append(pod)
            } else if let known = positions[shape] {
                runs[known].pods.append(pod)
            } else {
                positions[shape] = runs.count
                runs.append((shape, [pod]))
            }
        }
        if runs.count == 1 { return [runs[0].pods] }
        let sizes = runs.map { Self.size(of: $0.pods[0], state) }
        return runs.indices.sorted { lhs, rhs in
            sizes[lhs] != sizes[rhs] ? sizes[lhs].precedes(sizes[rhs]) : runs[lhs].shape < runs[rhs].shape
        }.map { runs[$0].pods }
    }

    private struct MemberSize: Equatable {
        let followsOthers: Int
        /// The number of selectors and constraints in the member's claims. Selective members go first, because a member
        /// that accepts any device could take the only one that suits another member.
        let conditions: Int
        let devices: Int
        let deviceMemory: Int64
        let cpuMillis: Int64
        let memoryBytes: Int64

        func precedes(_ other: MemberSize) -> Bool {
            (
                self.followsOthers, -self.conditions, -self.devices, -self.deviceMemory, -self.cpuMillis,
                -self.memoryBytes
            )
                < (
                    other.followsOthers, -other.conditions, -other.devices, -other.deviceMemory, -other.cpuMillis,
                    -other.memoryBytes
                )
        }
    }

    private static func size(of pod: Int, _ state: SolverState) -> MemberSize {
        let member = state.snapshot.pods[pod]
        let isNearItself = member.constraints.requiredPodAffinity.allSatisfy {
            $0.matches(namespace: member.key.namespace, labels: member.labels)
        }
        return MemberSize(
            followsOthers: isNearItself ? 0 : 1,
            conditions: member.constraints.deviceClaims.reduce(0) { $0 + $1.conditionCount },
            devices: member.deviceCount,
            deviceMemory: member.deviceRequests.compactMap(\.memoryMiBPerDevice).max() ?? 0,
            cpuMillis: member.requests[.cpu], memoryBytes: member.requests[.memory])
    }
}

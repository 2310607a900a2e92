extension History {
    /// This history until `newer` begins, and `newer` from then on, within the limits.
    ///
    /// A node or pod that both know keeps one record. If this history ends earlier, the time between is a gap. If the
    /// modes differ, only the longest dry run remains of this one. Joining the result with `newer` again changes nothing.
    ///
    /// - Complexity: O(*n* log *n*) for *n* records.
    package func followed(by newer: History, limits: Limits = Limits()) -> History {
        var joined: History = self.continued(placing: newer.isAfterSwitch)
        let dryRun: History? = Self.longest(of: (newer.earlier ?? []) + (joined.earlier ?? []))
        if (1..<max(1, newer.startSeconds)).contains(joined.startSeconds) {
            joined.joinGaps(of: newer)
            joined.joinNodes(of: newer)
            joined.joinPods(of: newer)
            (joined.endSeconds, joined.levels) = (newer.endSeconds, newer.levels)
            _ = joined.trim(to: limits)
        } else {
            joined = newer
        }
        joined.earlier = dryRun.map { [$0] }
        return joined
    }

    private mutating func joinGaps(of newer: History) {
        let seam: Int64 = newer.startSeconds
        self.gaps = (self.gaps + [Gap(startSeconds: self.endSeconds, endSeconds: seam)])
            .filter { $0.startSeconds < seam }
            .map { Gap(startSeconds: $0.startSeconds, endSeconds: min($0.endSeconds, seam)) }
        self.gaps += newer.gaps
    }

    private mutating func joinNodes(of newer: History) {
        let seam: Int64 = newer.startSeconds
        self.nodes.removeAll { $0.startSeconds >= seam }
        var lastIndexes: [String: Int] = [:]
        for index in self.nodes.indices {
            self.nodes[index].endSeconds = min(self.nodes[index].endSeconds ?? seam, seam)
            lastIndexes[self.nodes[index].name] = index
        }
        for var node in newer.nodes where node.endSeconds ?? seam >= seam {
            if let index = lastIndexes.removeValue(forKey: node.name), let end = self.nodes[index].endSeconds {
                if end == seam, node.startSeconds <= seam, node.facts == self.nodes[index].facts {
                    node.startSeconds = self.nodes[index].startSeconds
                    self.nodes[index] = node
                    continue
                }
                node.startSeconds = max(node.startSeconds, end)
            }
            self.nodes.append(node)
        }
    }

    private mutating func joinPods(of newer: History) {
        let seam: Int64 = newer.startSeconds
        self.pods.removeAll { $0.submitSeconds >= seam }
        var lastIndexes: [String: Int] = [:]
        for index in self.pods.indices {
            self.pods[index].end(atLatest: seam)
            lastIndexes[self.pods[index].uid] = index
        }
        var known: [PodShape: Int] = Dictionary(zip(self.shapes, 0...)) { $1 }
        let shapeIndexes: [Int] = newer.shapes.map { shape in
            if let index = known[shape] { return index }
            known[shape] = self.shapes.count
            self.shapes.append(shape)
            return self.shapes.count - 1
        }
        for var pod in newer.pods where pod.endSeconds ?? seam >= seam {
            pod.shapeIndex = shapeIndexes[pod.shapeIndex]
            // A pod that was never bound may be submitted again, and then has another record.
            if let index = lastIndexes.removeValue(forKey: pod.uid),
                self.pods[index].node != nil || self.pods[index].endSeconds == seam && pod.submitSeconds <= seam
            {
                self.pods[index].goOn(as: pod)
            } else {
                self.pods.append(pod)
            }
        }
    }
}

extension RecordedPod {
    /// Forgets what happened from that time on.
    fileprivate mutating func end(atLatest seconds: Int64) {
        self.endSeconds = min(self.endSeconds ?? seconds, seconds)
        if let bound = self.boundSeconds, bound >= seconds { (self.boundSeconds, self.node) = (nil, nil) }
    }

    /// Keeps the first shape, because later changes follow from the placement. But a gang may be declared late.
    fileprivate mutating func goOn(as later: RecordedPod) {
        if self.gang == nil, later.gang != nil { (self.gang, self.shapeIndex) = (later.gang, later.shapeIndex) }
        if self.node == nil {
            (self.node, self.boundSeconds) = (later.node, later.boundSeconds.map { max($0, self.submitSeconds) })
        }
        self.endSeconds = later.endSeconds
    }
}

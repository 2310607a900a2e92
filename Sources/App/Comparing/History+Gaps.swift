import ClusterHistory

extension History {
    /// The history on a clock that stands still during the gaps, and with no time before the start.
    ///
    /// The history shows no job that starts or ends in a gap. A replay that went on in that time would look better.
    var withoutGaps: History {
        func time(_ seconds: Int64) -> Int64 {
            self.gaps.reduce(max(seconds, self.startSeconds)) {
                $0 - max(0, min(seconds, $1.endSeconds) - $1.startSeconds)
            }
        }
        var result = self
        (result.gaps, result.endSeconds) = ([], time(self.endSeconds))
        for (index, node) in self.nodes.enumerated() {
            result.nodes[index].startSeconds = time(node.startSeconds)
            result.nodes[index].endSeconds = node.endSeconds.map(time)
        }
        for (index, pod) in self.pods.enumerated() {
            result.pods[index].submitSeconds = time(pod.submitSeconds)
            result.pods[index].boundSeconds = pod.boundSeconds.map(time)
            result.pods[index].endSeconds = pod.endSeconds.map(time)
        }
        return result
    }

    /// The real time of a time of `withoutGaps`.
    func realSeconds(of seconds: Int64) -> Int64 {
        self.gaps.reduce(seconds) { $0 > $1.startSeconds ? $0 + $1.endSeconds - $1.startSeconds : $0 }
    }
}

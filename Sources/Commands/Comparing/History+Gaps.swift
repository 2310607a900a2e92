import ClusterHistory
import TraceReplay

extension History {
    /// The loop's clock is ahead of a script's times. Without this shift, the pools' schedules would be a day off.
    private var shiftSeconds: Int64 {
        self.startSeconds > 2 * ReplayScript.epochSeconds ? ReplayScript.epochSeconds : 0
    }

    /// The history on a clock that stands still during the gaps, and with no time before the start.
    ///
    /// The history shows no job that starts or ends in a gap. A replay that went on in that time would look better.
    var withoutGaps: History {
        func time(_ seconds: Int64) -> Int64 {
            self.gaps.reduce(max(seconds, self.startSeconds) - self.shiftSeconds) {
                $0 - max(0, min(seconds, $1.endSeconds) - $1.startSeconds)
            }
        }
        var result = self
        (result.gaps, result.startSeconds, result.endSeconds) = ([], time(self.startSeconds), time(self.endSeconds))
        for (index, node) in self.nodes.enumerated() {
            result.nodes[index].startSeconds = time(node.startSeconds)
            result.nodes[index].endSeconds = node.endSeconds.map(time)
        }
        for (index, pod) in self.pods.enumerated() {
            result.pods[index].creationSeconds = max(0, pod.creationSeconds) - self.shiftSeconds
            result.pods[index].submitSeconds = time(pod.submitSeconds)
            result.pods[index].boundSeconds = pod.boundSeconds.map(time)
            result.pods[index].endSeconds = pod.endSeconds.map(time)
        }
        return result
    }

    /// The real time of a time of `withoutGaps`.
    func realSeconds(of seconds: Int64) -> Int64 {
        self.gaps.reduce(seconds + self.shiftSeconds) {
            $0 > $1.startSeconds ? $0 + $1.endSeconds - $1.startSeconds : $0
        }
    }
}

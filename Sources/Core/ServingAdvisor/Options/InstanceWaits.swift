import SchedulingModel

/// Calculates how long requests wait for a busy instance on a platform that charges for whole instances.
///
/// Such a platform runs as many instances as the average load needs, and the cost estimate covers only these. Requests
/// that happen to overlap therefore get no extra instance: they wait, as in an M/M/c queue, at most until a new
/// instance would have started.
enum InstanceWaits {
    /// Five minutes: long enough for a queue to reach its usual length.
    private static let stepsPerPeriod = 20
    private static let drawCount = 2000

    /// Returns `sample` with the expected share of its requests replaced by requests that wait for a busy instance. The
    /// share of cold starts stays the same.
    ///
    /// - Parameters:
    ///   - cold: The latencies of the cold starts in `sample`.
    ///   - load: The load of one model.
    static func adding(
        to sample: LatencySample, cold: LatencySample, _ instances: InstanceTimes, _ rules: InstanceQueue.Rules,
        _ load: Load, _ arrivals: Arrivals
    ) -> LatencySample {
        let waits = self.waits(instances, rules, load)
        guard !waits.isEmpty else { return sample }
        let times = arrivals.requestSeconds
        var random = SeededGenerator(seed: arrivals.seed)
        let waiting = waits.map { wait in
            var part = LatencySample()
            for draw in 0..<Self.drawCount {
                part.add(min(rules.startSeconds, wait.meanSeconds * random.exponential()) + times[draw % times.count])
            }
            return (part, wait.share * (1 - sample.coldShare))
        }
        let replaced = min(1, waits.reduce(0) { $0 + $1.share })
        return LatencySample.merged(waiting + [(sample, 1 - replaced), (cold, replaced * sample.coldShare)])
    }

    /// The requests that wait, grouped by their mean wait, shortest first. Within a group, the mean waits differ by
    /// less than a factor of two. `share` is the group's part of all requests.
    private static func waits(
        _ instances: InstanceTimes, _ rules: InstanceQueue.Rules, _ load: Load
    ) -> [(share: Double, meanSeconds: Double)] {
        var groups: [Int: (requests: Double, seconds: Double)] = [:]
        for start in stride(from: 0, to: load.work.count, by: Self.stepsPerPeriod) {
            var (requests, work, seconds, placeSeconds) = (0.0, 0.0, 0.0, 0.0)
            for step in start..<min(start + Self.stepsPerPeriod, load.work.count) where instances.counts[step] > 0 {
                requests += load.requests[step]
                work += load.work[step]
                seconds += load.seconds(of: step)
                placeSeconds += Double(instances.counts[step] * rules.concurrency) * load.seconds(of: step)
            }
            guard work > 0 else { continue }
            let (busy, places) = (work / seconds, (placeSeconds / seconds).rounded(.up))
            // Erlang's delay formula (Erlang C), computed from the loss formula (Erlang B).
            let loss = ColdStarts.chanceThatAllAreBusy(Int(places), busy)
            let chance = min(1, loss / (1 - busy / places * (1 - loss)))
            guard chance > 0 else { continue }
            // If all requests take the same time, the mean wait is half as long (Pollaczek-Khinchine formula).
            let mean = work / requests / (load.hasEqualRequests ? 2 : 1) / max(places - busy, 1e-3)
            groups[mean.exponent, default: (0, 0)].requests += requests * chance
            groups[mean.exponent, default: (0, 0)].seconds += requests * chance * mean
        }
        return groups.sorted { $0.key < $1.key }.map {
            ($0.value.requests / load.requestCount, $0.value.seconds / $0.value.requests)
        }
    }
}

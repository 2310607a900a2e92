import PrometheusClient

/// Computes evenly spaced quantiles of a Prometheus histogram, from the smallest to the largest.
enum HistogramQuantiles {
    /// - Parameter buckets: One series for each bucket, with its upper bound in the label `le` and its cumulative
    ///   count.
    /// - Returns: Empty for an empty histogram. Values are assumed to be evenly distributed within a bucket.
    static func values(_ buckets: [PrometheusClient.Series], count: Int) -> [Double] {
        let bounds = buckets.compactMap { series -> (bound: Double, count: Double)? in
            guard let text = series.labels["le"], let bound = text == "+Inf" ? .infinity : Double(text),
                let value = series.samples.last?.value
            else { return nil }
            return (bound, value)
        }.sorted { $0.bound < $1.bound }
        guard let total = bounds.last?.count, total > 0 else { return [] }
        var (lower, below, index) = (0.0, 0.0, 0)
        return (0..<count).map { position in
            let wanted = (Double(position) + 0.5) / Double(count) * total
            while index < bounds.count - 1, bounds[index].count < wanted {
                (lower, below) = (bounds[index].bound, max(below, bounds[index].count))
                index += 1
            }
            let bucket = bounds[index]
            guard bucket.bound.isFinite, bucket.count > below else { return lower }
            return lower + (bucket.bound - lower) * min(1, (wanted - below) / (bucket.count - below))
        }
    }
}

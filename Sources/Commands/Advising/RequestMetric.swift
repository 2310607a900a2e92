/// A counter of requests, as exported by services, gateways and service meshes, with the labels by which it names a
/// service.
struct RequestMetric {
    /// A metric with the total time of all requests.
    struct Time {
        var sum: String
        var count: String
        /// The number of the metric's units per second.
        var perSecond = 1.0
        /// Metrics for the part of this time that requests spend in a queue, tried in order.
        var queues: [Time] = []
    }

    /// Metrics about the output tokens of a language model.
    struct Tokens {
        var counter: String
        /// A histogram with the number of tokens per response.
        var lengths: String
        /// Metrics with the time per token, tried in order. The metric's name depends on the model server's version.
        var times: [Time]
    }

    var name: String
    /// Label matchers with the placeholders `NAMESPACE` and `NAME`. A series that matches several of them counts once.
    var selectors: [String]
    var time: Time?
    var tokens: Tokens?
    /// A metric with the time without any queue, which is preferred to `time`.
    var workTime: Time?
    /// Gauges of the requests that a replica processes, and of those in its queue.
    var gauges: (running: String, waiting: String)?

    /// Whether each replica exports series of its own.
    var isOfReplicas: Bool { self.selectors == Self.ofPods }

    /// PromQL expressions for the series of a counter that belong to a service.
    func series(of counter: String, _ service: ServiceName) -> [String] {
        self.selectors.map { "\(counter){\(service.filled(into: $0))}" }
    }

    /// Matchers for metrics scraped from the service's own pods, with the labels that a ServiceMonitor, a PodMonitor or
    /// annotation-based discovery adds.
    private static let ofPods = [
        #"namespace="NAMESPACE",service="NAME""#, #"namespace="NAMESPACE",pod=~"PODS""#,
        #"kubernetes_namespace="NAMESPACE",kubernetes_pod_name=~"PODS""#,
    ]

    private static func histogram(_ name: String, perSecond: Double = 1) -> Time {
        Time(sum: "\(name)_sum", count: "\(name)_count", perSecond: perSecond)
    }

    /// The first metric that has series for the service is used. More informative ones come first.
    static let all: [RequestMetric] = [
        RequestMetric(
            name: "vllm:request_success_total", selectors: ofPods,
            time: Time(
                sum: "vllm:time_to_first_token_seconds_sum", count: "vllm:time_to_first_token_seconds_count",
                queues: [histogram("vllm:request_queue_time_seconds"), histogram("vllm:time_in_queue_requests")]),
            tokens: Tokens(
                counter: "vllm:generation_tokens_total", lengths: "vllm:request_generation_tokens_bucket",
                times: ["vllm:inter_token_latency_seconds", "vllm:time_per_output_token_seconds"].map {
                    histogram($0)
                }), workTime: histogram("vllm:request_prefill_time_seconds"),
            gauges: ("vllm:num_requests_running", "vllm:num_requests_waiting")),
        RequestMetric(
            name: "nv_inference_request_success", selectors: ofPods,
            time: Time(
                sum: "nv_inference_request_duration_us", count: "nv_inference_request_success", perSecond: 1e6,
                queues: [
                    Time(sum: "nv_inference_queue_duration_us", count: "nv_inference_request_success", perSecond: 1e6)
                ])),
        RequestMetric(
            name: "istio_requests_total",
            selectors: [
                #"reporter=~"destination|waypoint",destination_service_namespace="NAMESPACE",destination_service_name="NAME""#
            ], time: histogram("istio_request_duration_milliseconds", perSecond: 1000)),
        RequestMetric(
            name: "istio_requests_total",
            selectors: [
                #"reporter="source",destination_service_namespace="NAMESPACE",destination_service_name="NAME""#
            ], time: histogram("istio_request_duration_milliseconds", perSecond: 1000)),
        RequestMetric(
            name: "revision_app_request_count",
            selectors: [#"namespace_name="NAMESPACE",configuration_name=~"NAME(-predictor)?(-default)?""#],
            time: histogram("revision_app_request_latencies", perSecond: 1000)),
        RequestMetric(
            name: "nginx_ingress_controller_requests",
            selectors: [
                #"exported_namespace="NAMESPACE",exported_service="NAME""#, #"namespace="NAMESPACE",service="NAME""#,
            ], time: histogram("nginx_ingress_controller_request_duration_seconds")),
        RequestMetric(
            name: "envoy_cluster_upstream_rq_total",
            selectors: [
                #"envoy_cluster_name=~"(.*/)?NAMESPACE[/_]NAME([/_].*)?|outbound[|].*[|]NAME[.]NAMESPACE[.]svc[.].*""#
            ], time: histogram("envoy_cluster_upstream_rq_time", perSecond: 1000)),
        RequestMetric(
            name: "request_predict_seconds_count", selectors: ofPods, time: histogram("request_predict_seconds")),
        RequestMetric(
            name: "http_requests_total", selectors: ofPods, time: histogram("http_request_duration_seconds")),
        RequestMetric(
            name: "http_request_duration_seconds_count", selectors: ofPods,
            time: histogram("http_request_duration_seconds")),
        RequestMetric(
            name: "http_server_request_duration_seconds_count", selectors: ofPods,
            time: histogram("http_server_request_duration_seconds")),
        RequestMetric(
            name: "http_server_requests_seconds_count", selectors: ofPods,
            time: histogram("http_server_requests_seconds")),
    ]
}

/// The `namespace/name` of a Service.
package struct ServiceName: Hashable, CustomStringConvertible {
    package let namespace: String
    let name: String

    /// Nil if the text is not a valid name. Valid names need no quoting in a query's strings.
    package init?(_ text: String) {
        let parts = text.split(separator: "/", omittingEmptySubsequences: false)
        let isName = { (part: Substring) in
            !part.isEmpty && part.utf8.count <= 253
                && part.utf8.allSatisfy { (97...122).contains($0) || (48...57).contains($0) || $0 == 45 || $0 == 46 }
        }
        guard parts.count == 2, parts.allSatisfy(isName) else { return nil }
        self.namespace = String(parts[0])
        self.name = String(parts[1])
    }

    package var description: String { "\(self.namespace)/\(self.name)" }

    /// Matches the pods of a Deployment, StatefulSet, Knative Service or InferenceService with this name.
    private static let pods =
        #"NAME(-predictor)?(-default)?(-[0-9]{5}-deployment)?-([0-9]+|[a-z0-9]{5,10}-[a-z0-9]{5})"#

    func filled(into template: String) -> String {
        let pods = Self.pods.replacing("NAME", with: self.name.replacing(".", with: "[.]"))
        return template.replacing("PODS", with: pods).replacing("NAMESPACE", with: self.namespace)
            .replacing("NAME", with: self.name)
    }
}

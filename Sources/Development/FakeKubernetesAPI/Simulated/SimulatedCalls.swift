import HTTPTransport
import KubernetesAPI

extension FakeAPIServer {
    /// Sends a request for a simulated component. `PATCH` uses a merge patch.
    @discardableResult
    mutating func perform(_ method: String, _ path: String, _ body: JSONTree?) -> Reply {
        let kind = method == "PATCH" ? "application/merge-patch+json" : "application/json"
        var request = HTTPRequest(method: method, target: path, headers: ["Content-Type": kind])
        if let body { request.body = body.bytes }
        return self.handle(request)
    }
}

extension JSONTree {
    /// The pairs in an annotation of the form `a=b,c=d`.
    func annotatedPairs(_ annotation: String) -> [String: String] {
        let text = self[path: ["metadata", "annotations", annotation]]?.string ?? ""
        let pairs = text.split(separator: ",").map { $0.split(separator: "=", maxSplits: 1).map(String.init) }
        return Dictionary(pairs.filter { $0.count == 2 }.map { ($0[0], $0[1]) }) { $1 }
    }
}

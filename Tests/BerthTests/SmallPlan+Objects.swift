extension SmallPlan {
    static func machine(_ offers: String, name: String = "a", metadata: String = "", status: String = "") -> String {
        """
        {apiVersion: v1, kind: Node, metadata: {name: \(name), \(metadata)},
          status: {allocatable: {cpu: 64, memory: 64Gi, pods: 99, \(offers)}, \(status)}}
        """
    }

    static func consumer(_ name: String, _ limits: String, metadata: String = "", spec: String = "") -> String {
        """
        {apiVersion: v1, kind: Pod, metadata: {name: \(name), \(metadata)},
          spec: {containers: [{name: c, image: x, resources: {limits: {\(limits)}}}], \(spec)}}
        """
    }
}

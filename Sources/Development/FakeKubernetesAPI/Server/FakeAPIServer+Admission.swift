import KubernetesAPI

/// Sets fields that depend on other objects: service accounts, priorities and runtime classes.
extension FakeAPIServer {
    mutating func admit(_ kind: ResourceKind, _ object: inout JSONTree, _ name: String) throws(APIFailure) {
        switch kind.builtInKind {
        case "Pod":
            try self.mountToken(&object, name)
            try self.setPriority(&object, name)
            Self.addTolerations(&object)
            try self.applyRuntimeClass(&object, name)
            self.copyZone(of: object[path: ["spec", "nodeName"]]?.string ?? "", to: &object)
        case "PriorityClass": try self.checkOnlyDefault(object, name)
        default: break
        }
    }

    static func admitUpdate(of pod: inout JSONTree, old: JSONTree) {
        Self.addTolerations(&pod)
        for field in ["priority", "preemptionPolicy"] where pod[path: ["spec", field]] == nil {
            pod[path: ["spec", field]] = old[path: ["spec", field]]
        }
    }

    // MARK: Pods

    /// Adds the default tolerations, so that pods survive a short failure of their node.
    private static func addTolerations(_ pod: inout JSONTree) {
        var tolerations = pod[path: ["spec", "tolerations"]]?.elements ?? []
        for key in ["node.kubernetes.io/not-ready", "node.kubernetes.io/unreachable"] {
            let isTolerated = tolerations.contains { toleration in
                (toleration["key"]?.string ?? key) == key && ["NoExecute", nil].contains(toleration["effect"])
            }
            guard !isTolerated else { continue }
            tolerations.append(
                ["key": .string(key), "operator": "Exists", "effect": "NoExecute", "tolerationSeconds": 300])
        }
        pod[path: ["spec", "tolerations"]] = .array(tolerations)
    }

    /// Sets `priority` and `preemptionPolicy` from the pod's PriorityClass. Values that the pod already has must equal
    /// those of the class.
    private func setPriority(_ pod: inout JSONTree, _ name: String) throws(APIFailure) {
        var named = pod[path: ["spec", "priorityClassName"]]?.string
        if named == nil {
            // If there are several default classes, the one with the lowest value is used.
            named =
                self.store.objects(of: .priorityClasses).filter { $0.value["globalDefault"] == .boolean(true) }
                .min { $0.value["value"]?.integer ?? 0 < $1.value["value"]?.integer ?? 0 }?.key.name
            if let named { pod[path: ["spec", "priorityClassName"]] = .string(named) }
        }
        let found = named.map { self.store.objects[ObjectStore.Key(kind: .priorityClasses, namespace: "", name: $0)] }
        if let named, found == .some(nil) {
            throw .forbidden(.pods, name, "no PriorityClass with name \(named) was found")
        }
        for (field, value) in [
            ("priority", found??["value"] ?? 0),
            ("preemptionPolicy", found??["preemptionPolicy"] ?? "PreemptLowerPriority"),
        ] {
            if let written = pod[path: ["spec", field]], written != value {
                throw .forbidden(
                    .pods, name,
                    "the \(field) (\(written.text)) must not be provided in pod spec; the priority admission controller computed "
                        + "\(value.text) from the given PriorityClass name")
            }
            pod[path: ["spec", field]] = value
        }
    }

    /// Refuses a second default class.
    private func checkOnlyDefault(_ object: JSONTree, _ name: String) throws(APIFailure) {
        guard object["globalDefault"] == .boolean(true),
            let preset = self.store.objects(of: .priorityClasses).first(where: {
                $0.value["globalDefault"] == .boolean(true)
            })
        else { return }
        let why = "PriorityClass \(preset.key.name) is already marked as default. Only one default can exist"
        throw .forbidden(.priorityClasses, name, why)
    }

    /// Checks that are made only after the object itself has been validated.
    static func checkAdmitted(_ kind: ResourceKind, _ object: JSONTree, _ name: String) throws(APIFailure) {
        guard kind == .pods, object[path: ["spec", "overhead"]] != nil,
            object[path: ["spec", "runtimeClassName"]] == nil
        else { return }
        throw .forbidden(
            .pods, name, "pod rejected: Pod Overhead set without corresponding RuntimeClass defined Overhead")
    }

    /// Applies the overhead, node selector and tolerations of the pod's RuntimeClass, which must exist.
    private func applyRuntimeClass(_ pod: inout JSONTree, _ name: String) throws(APIFailure) {
        guard let named = pod[path: ["spec", "runtimeClassName"]]?.string else { return }
        let found = self.kinds.first { $0.kind == "RuntimeClass" }.flatMap { kind in
            self.store.objects[ObjectStore.Key(kind: kind, namespace: "", name: named)]
        }
        guard let found else {
            throw .forbidden(.pods, name, "pod rejected: RuntimeClass \"\(named)\" not found")
        }
        let overhead = found[path: ["overhead", "podFixed"]]
        if let written = pod[path: ["spec", "overhead"]], written != overhead {
            throw .forbidden(.pods, name, "pod rejected: Pod's Overhead doesn't match RuntimeClass's defined Overhead")
        }
        pod[path: ["spec", "overhead"]] = overhead
        for label in found[path: ["scheduling", "nodeSelector"]]?.members ?? [] {
            let there = pod[path: ["spec", "nodeSelector", label.key]]
            guard there == nil || there == label.value else {
                throw .forbidden(
                    .pods, name, "conflict: runtimeClass.scheduling.nodeSelector[\(label.key)] = \(label.value.text)")
            }
            pod[path: ["spec", "nodeSelector", label.key]] = label.value
        }
        let tolerations = pod[path: ["spec", "tolerations"]]?.elements ?? []
        let further = (found[path: ["scheduling", "tolerations"]]?.elements ?? []).filter { !tolerations.contains($0) }
        if !further.isEmpty { pod[path: ["spec", "tolerations"]] = .array(tolerations + further) }
    }

    // MARK: Service accounts

    private static let tokenPath = "/var/run/secrets/kubernetes.io/serviceaccount"

    /// Sets the pod's service account, which must exist, and mounts its token into each container. The pod or the
    /// account can disable the mount.
    private mutating func mountToken(_ pod: inout JSONTree, _ name: String) throws(APIFailure) {
        let namespace = pod["metadata"]?["namespace"]?.string ?? ""
        let accountName = pod[path: ["spec", "serviceAccountName"]]?.string ?? "default"
        for field in ["serviceAccountName", "serviceAccount"] { pod[path: ["spec", field]] = .string(accountName) }
        let key = ObjectStore.Key(kind: .serviceAccounts, namespace: namespace, name: accountName)
        guard let account = self.store.objects[key] else {
            throw .forbidden(
                .pods, name,
                "error looking up service account \(namespace)/\(accountName): serviceaccount \"\(accountName)\" not found"
            )
        }
        let wish = pod[path: ["spec", "automountServiceAccountToken"]] ?? account["automountServiceAccountToken"]
        guard wish != .boolean(false) else { return }
        let volume = JSONTree.string("kube-api-access-\(self.makeSuffix())")
        var isMounted = false
        for list in ["containers", "initContainers"] {
            Defaults.eachElement(&pod, ["spec", list]) { container in
                let mounts = container["volumeMounts"]?.elements ?? []
                guard !mounts.contains(where: { $0["mountPath"]?.string == Self.tokenPath }) else { return }
                isMounted = true
                container["volumeMounts"] = .array(
                    mounts + [["name": volume, "readOnly": .boolean(true), "mountPath": .string(Self.tokenPath)]])
            }
        }
        guard isMounted else { return }
        let sources: JSONTree = [
            ["serviceAccountToken": ["expirationSeconds": 3607, "path": "token"]],
            ["configMap": ["name": "kube-root-ca.crt", "items": [["key": "ca.crt", "path": "ca.crt"]]]],
            [
                "downwardAPI": [
                    "items": [
                        ["path": "namespace", "fieldRef": ["apiVersion": "v1", "fieldPath": "metadata.namespace"]]
                    ]
                ]
            ],
        ]
        pod[path: ["spec", "volumes"]] = .array(
            (pod[path: ["spec", "volumes"]]?.elements ?? [])
                + [["name": volume, "projected": ["sources": sources, "defaultMode": 420]]])
    }

    /// Creates the default service account of a new namespace, like the service account controller.
    mutating func addDefaultAccount(to namespace: String) {
        let key = ObjectStore.Key(kind: .serviceAccounts, namespace: namespace, name: "default")
        guard self.store.objects[key] == nil else { return }
        self.store.write(
            [
                "kind": "ServiceAccount", "apiVersion": "v1",
                "metadata": [
                    "name": "default", "namespace": .string(namespace), "uid": .string(self.makeUID()),
                    "creationTimestamp": self.timestamp,
                ],
            ], at: key)
    }
}

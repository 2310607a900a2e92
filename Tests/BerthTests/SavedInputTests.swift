import Testing

@testable import CommandIO
@testable import Inspection

/// Files with mistakes that occur when people save, copy or edit exports.
@Suite("exported files with common mistakes")
struct SavedInputTests {
    @Test("two joined lists are read as two lists, and the pods of both keep their GPUs")
    func joined() throws {
        let answer = try SavedPlan("joined-yaml-lists", "snapshot.yaml", "new.yaml")
        #expect(answer.response.status == .somethingPending)
        #expect(answer.nodeCount == 2)
        #expect(answer.pending == ["ml/next"])
    }

    @Test("a truncated list is reported at the top of the plan and by the exit code")
    func truncated() throws {
        let answer = try SavedPlan("truncated-pod-list", "nodes.json", "pods.json", "new.yaml")
        #expect(answer.response.status == .incompleteInput)
        #expect(answer.warnings["UnreadableInput"]?.contains("pods.json") == true)
    }

    @Test("an export of one namespace is planned, with a warning about the missing pods")
    func oneNamespace() throws {
        let answer = try SavedPlan("one-namespace-exported", "snapshot.json", "new.yaml")
        #expect(answer.response.status == .success)
        #expect(answer.warnings["MissingPods"]?.contains("kubectl get pods -A") == true)
    }

    @Test("nodes of two clusters are not merged by name")
    func twoClusters() throws {
        let answer = try SavedPlan("two-clusters", "east.yaml", "west.yaml")
        #expect(answer.response.status == .incompleteInput)
        #expect(answer.warnings["SeveralClusters"]?.contains("Node worker-1") == true)
        #expect(answer.response.standardError.contains("UID"))
    }

    @Test("exports of two clouds are not one cluster, although no node has the name of another")
    func twoClouds() throws {
        let answer = try SavedPlan("two-clouds", "eks.yaml", "gke.yaml", "j.yaml")
        #expect(answer.response.status == .incompleteInput)
        #expect(answer.warnings["SeveralClusters"]?.contains("(aws; gce)") == true)
    }

    @Test(
        "GPUs of unknown controllers are found in patches, annotations and Volcano's resource",
        arguments: ["argo-patch.yaml", "rollout-fraction.yaml", "rollout-vgpu.yaml"])
    func unknownControllers(file: String) throws {
        #expect(try SavedPlan("unknown-controllers", "cluster.yaml", file).warnings["UnplannedWorkloads"] != nil)
    }

    @Test(
        "a tab on an empty line or after a dash is reported with its line",
        arguments: [("blank-line.yaml", 7), ("after-dash.yaml", 8)])
    func otherTabs(file: String, line: Int) throws {
        let message: String = try SavedPlan("tab-in-manifest", "nodes.yaml", file).response.standardError
        #expect(message.contains("at line \(line), expected") && message.contains("tabs"))
    }

    @Test("a kind in lower case is corrected")
    func lowerCase() throws {
        let answer = try SavedPlan("kind-in-lower-case", "nodes.yaml", "pod.yaml")
        #expect(answer.placed.keys.contains("ml/typed"))
        #expect(answer.response.standardError.contains("found v1 pod, expected v1 Pod"))
    }

    @Test(
        "workloads whose pods are not planned are named",
        arguments: [
            ("suspended-job", "job.yaml", "UnplannedWorkloads", ["Job team-a/pretrain-x7k2p", "suspended"]),
            (
                "kserve-and-notebook", "workloads.yaml", "UnplannedWorkloads",
                ["Notebook study"]
            ),
            ("volcano-job", "job.yaml", "UnplannedPods", ["scheduler volcano", "schedulerNames"]),
        ])
    func unplanned(folder: String, file: String, code: String, words: [String]) throws {
        let answer = try SavedPlan(folder, "nodes.yaml", file)
        for word in words { #expect(answer.warnings[code]?.contains(word) == true) }
    }

    @Test("a tab in the indentation is reported with its line")
    func tab() throws {
        let answer = try SavedPlan("tab-in-manifest", "nodes.yaml", "pod.yaml")
        #expect(answer.response.status == .incompleteInput)
        #expect(answer.response.standardError.contains(/at line 11, expected .* tabs/))
    }

    @Test(
        "text that was copied together with a manifest is refused with a line",
        arguments: [
            ("no-break-space", "pod.yaml"), ("pasted-from-issue", "fence.yaml"), ("pasted-from-issue", "prompt.yaml"),
        ])
    func pasted(folder: String, file: String) throws {
        let answer = try SavedPlan(folder, "nodes.yaml", file)
        #expect(answer.response.status == .incompleteInput && answer.placed.isEmpty)
        #expect(answer.response.standardError.contains(/at line \d+, expected YAML or JSON/))
    }

    @Test("UTF-16 is read, as written by Windows PowerShell")
    func powerShell() throws {
        #expect(try SavedPlan("powershell-utf16", "snapshot.yaml").placed == ["ml/next": "gpu-2"])
    }

    @Test(
        "kubectl's output without objects is refused, with the option that prints objects",
        arguments: ["described.txt", "list.txt"])
    func forPeople(file: String) throws {
        let answer = try SavedPlan("kubectl-describe", file)
        #expect(answer.response.status == .badInput)
        #expect(answer.response.standardError.contains("kubectl get -o yaml"))
    }

    @Test("a quoted number is accepted in the configuration")
    func quotedNumber() throws {
        let answer = try SavedPlan("quoted-number-in-config", "cluster.yaml", configuration: "berth.yaml")
        #expect(answer.purchaseCount == 1)
        #expect(answer.response.standardError == "")
    }

    @Test("new pods get what the API server adds, existing pods do not")
    func admission() throws {
        #expect(try SavedPlan("toleration-at-admission", "nodes.yaml", "deployment.yaml").placed.count == 2)
        #expect(try SavedPlan("toleration-of-live-pod", "cluster.yaml").pending == ["pipelines/train-step"])
        #expect(try SavedPlan("runtime-class-overhead", "cluster.json").pending == ["plain/p6"])
    }

    @Test("the autoscaler's container counts towards the head of a RayCluster")
    func rayHead() throws {
        #expect(
            try SavedPlan("ray-autoscaler-sidecar", "nodes.yaml", "raycluster.yaml").pending == ["default/tight-head"])
    }
}

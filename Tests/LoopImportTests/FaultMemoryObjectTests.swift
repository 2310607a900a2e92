import ClusterImport
import ControlLoop
import KubernetesAPI
import LoopImport
import SchedulingModel
import Testing

@Suite("The stored faults")
struct FaultMemoryObjectTests {
    @Test("the stored memory is read back, without the lines that make no sense")
    func memory() {
        let faults = [
            MachineFault(signal: "A", startSeconds: 1_000_000, endSeconds: 1_000_500),
            MachineFault(signal: "B", startSeconds: 2_000_000),
        ]
        let memory = FaultMemory([MachineID("i-1"): faults])
        var object: JSONTree = [
            "apiVersion": "v1", "kind": "ConfigMap", "data": FaultMemoryObject.data(of: memory),
            "metadata": ["name": "faults", "labels": ["berth.dev/fault-memory": "true"]],
        ]
        let lines = object[path: ["data", "faults"]]?.string ?? ""
        object[path: ["data", "faults"]] = .string("i-2 A yesterday -\ni-3 A 2026-01-01T00:00:00Z soon\nx\n" + lines)
        let read = ManifestReader.read(object.bytes, file: "m").objects
        #expect(read.filter(FaultMemoryObject.isMemory).map { FaultMemoryObject.memory($0.value) } == [memory])
    }
}

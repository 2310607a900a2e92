// Scripts/test/fuzz.sh builds this file together with the modules that it imports, all with fuzzing instrumentation.
@testable import KubernetesAPI

/// Parses the input as JSON. A valid document is read, copied, written and parsed again, and must keep its content.
@_cdecl("LLVMFuzzerTestOneInput")
public func fuzzJSON(_ start: UnsafePointer<UInt8>?, _ count: Int) -> Int32 {
    let bytes = UnsafeRawBufferPointer(start: start, count: count)
    let document: JSONDocument
    do { document = try JSONDocument(parsing: bytes) } catch {
        blackHole("\(error)")
        return 0
    }
    let text = document.root.text
    let copy = JSONDocument(copying: document.root, keeping: .everything)
    precondition(copy.root.text == text, "a copy differs")
    guard let again = text.withUnsafeBytes({ try? JSONDocument(parsing: $0) }) else {
        preconditionFailure("what was written is no JSON: \(String(decoding: text, as: UTF8.self))")
    }
    precondition(again.root.text == text, "what was written reads otherwise")
    let tree = JSONTree(document.root)
    blackHole(tree.text)
    // The controller keeps different parts of pods, of nodes and of other objects.
    for (apiVersion, kind) in [("v1", "Pod"), ("v1", "Node"), ("batch/v1", "Job")] where document.root.isObject {
        let object = ManifestObject(
            apiVersion: apiVersion, kind: kind, value: document.root, origin: ManifestOrigin(file: "fuzz"))
        let trimmed = object.trimmed(sharing: SharedValues())
        precondition(trimmed.key == object.key && trimmed.uid == object.uid, "a trimmed object has another name")
        precondition(trimmed.trimmed().value.text == trimmed.value.text, "trimming twice is not trimming once")
        // Only objects of an API server are trimmed, and these have a UID.
        if !object.uid.isEmpty { compare(object, trimmed) }
    }
    return 0
}

/// Checks that a pod or node is decoded in the same way before and after unused fields were removed.
private func compare(_ object: ManifestObject, _ trimmed: ManifestObject) {
    var findings: [Finding] = []
    precondition(
        object.read(Pod.self, into: &findings) == trimmed.read(Pod.self, into: &findings) || object.kind != "Pod",
        "a trimmed pod reads otherwise")
    precondition(
        object.read(Node.self, into: &findings) == trimmed.read(Node.self, into: &findings) || object.kind != "Node",
        "a trimmed node reads otherwise")
}

/// Prevents the optimiser from removing computations whose results are not used.
@inline(never)
private func blackHole<Value>(_: Value) {}

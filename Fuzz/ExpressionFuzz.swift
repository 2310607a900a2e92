// Scripts/test/fuzz.sh builds this file together with the modules that it imports, all with fuzzing instrumentation.
import CEL
import KubernetesAPI

/// Parses the input as a CEL expression. A valid expression is evaluated twice with a cost limit and must give the same
/// result.
@_cdecl("LLVMFuzzerTestOneInput")
public func fuzzExpression(_ start: UnsafePointer<UInt8>?, _ count: Int) -> Int32 {
    let text = String(decoding: UnsafeBufferPointer(start: start, count: count), as: UTF8.self)
    let expression: CELExpression
    do { expression = try CELExpression(parsing: text) } catch {
        blackHole("\(error)")
        return 0
    }
    let variables: [String: CELValue] = ["device": device, "self": device]
    let outcome = "\(expression.evaluate(variables, costLimit: 20_000))"
    precondition(outcome == "\(expression.evaluate(variables, costLimit: 20_000))", "another outcome the second time")
    return 0
}

private let device = CELValue(
    [
        "driver": "gpu.example.com", "allowMultipleAllocations": .boolean(false),
        "attributes": ["gpu.example.com": ["model": "H100", "numa": 1, "list": ["a", "b"]]],
    ] as JSONTree)

/// Prevents the optimiser from removing computations whose results are not used.
@inline(never)
private func blackHole<Value>(_: Value) {}

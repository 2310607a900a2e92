import KubernetesAPI
import KubernetesClient
import Testing

@testable import Controller

@Suite("Changes that arrive while the controller is busy")
struct WatchInboxTests {
    @Test("a watch reads on up to the limit, and the controller takes all changes at once, in their order")
    func batch() throws {
        let inbox = WatchInbox()
        let names = (0..<WatchInbox.limit).map { "p\($0)" }
        let changes = try names.map { name in
            let value = try JSONDocument.parse(#"{"metadata": {"name": "\#(name)"}}"#).root
            return ReflectorChange.upserted(
                ManifestObject(apiVersion: "v1", kind: "Pod", value: value, origin: .init(file: "watch")))
        }
        let duties = changes.map { inbox.add($0, of: .pods) }
        #expect(duties.first == .notify && duties.last == .wait && Set(duties.dropFirst().dropLast()) == [.nothing])
        #expect(inbox.takeAll().map { if case .upserted(let pod) = $0.change { pod.key.name } else { "" } } == names)
        #expect(inbox.add(changes[0], of: .pods) == .notify)
    }
}

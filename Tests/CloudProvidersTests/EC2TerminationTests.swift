import CloudProviders
import HTTPTransport
import SchedulingModel
import Synchronization
import Testing

/// Simulates TerminateInstances: a call fails as a whole if one of its instances does not exist or is protected.
private final class Machines: HTTPTransport {
    struct State {
        var running: Set<String>
        /// New instances that TerminateInstances does not find yet.
        var unseen: Set<String> = []
        var protected: Set<String> = []
    }

    let state: Mutex<State>

    init(_ state: State) { self.state = Mutex(state) }

    func send(_ request: HTTPRequest) async throws(HTTPTransportError) -> HTTPResponse {
        let form = String(decoding: request.body, as: UTF8.self).split(separator: "&").map {
            $0.split(separator: "=").map(String.init)
        }
        let ids = Set(
            form.filter { $0[0].hasPrefix("InstanceId.") || $0[0].hasPrefix("Filter.2.Value.") }.map { $0[1] })
        let action = form.first { $0[0] == "Action" }?[1]
        let (status, body) = self.state.withLock { state -> (Int, String) in
            switch action {
            case "CreateFleet":
                let items = state.running.map { "<item>\($0)</item>" }.joined()
                return (
                    200, "<R><fleetInstanceSet><item><instanceIds>\(items)</instanceIds></item></fleetInstanceSet></R>"
                )
            case "DescribeInstances":
                let items = ids.intersection(state.running).map { "<item><instanceId>\($0)</instanceId></item>" }
                return (
                    200,
                    "<R><reservationSet><item><instancesSet>\(items.joined())</instancesSet></item>"
                        + "</reservationSet></R>"
                )
            default:
                guard ids.isSubset(of: state.running.subtracting(state.unseen)) else {
                    return Self.error("InvalidInstanceID.NotFound")
                }
                guard ids.isDisjoint(with: state.protected) else { return Self.error("OperationNotPermitted") }
                state.running.subtract(ids)
                return (200, "<R/>")
            }
        }
        let bytes = Mutex<[UInt8]?>(Array(body.utf8))
        return HTTPResponse(
            status: status,
            body: HTTPBody { () async throws(HTTPTransportError) in
                bytes.withLock { bytes in
                    defer { bytes = nil }
                    return bytes
                }
            })
    }

    private static func error(_ code: String) -> (Int, String) {
        (400, "<R><Errors><Error><Code>\(code)</Code><Message>m</Message></Error></Errors></R>")
    }
}

@Suite("Terminating EC2 machines")
struct EC2TerminationTests {
    private func provider(_ machines: Machines) throws -> EC2FleetProvider {
        let keys = AWSCredentials(accessKeyID: "AKIDEXAMPLE", secretAccessKey: "secret")
        let environment = AWSEnvironment(
            variables: [:], readFile: { _ in nil }, connect: { _ throws(HTTPTransportError) in machines },
            now: { 1_440_938_160 })
        return try EC2FleetProvider(
            account: AWSAccount(
                region: "us-east-1", credentials: StaticAWSCredentials(keys), environment: environment),
            cluster: "test", templates: ["gpus": .init(launchTemplateID: "lt-1", subnets: ["a": "subnet-a"])])
    }

    private static let names = (1...7).map { "i-\($0)" }

    @Test("missing machines do not prevent the termination of others")
    func gone() async throws {
        let machines = Machines(.init(running: ["i-2", "i-3", "i-7"]))
        try await self.provider(machines).delete(Self.names.map { MachineID($0) }, of: "gpus")
        #expect(machines.state.withLock { $0.running } == [])
    }

    @Test("a machine that is not found but still runs is not treated as terminated")
    func unseen() async throws {
        let machines = Machines(.init(running: Set(Self.names), unseen: ["i-4"]))
        let provider = try self.provider(machines)
        await #expect(throws: NodePoolError(.transient)) {
            try await provider.delete(Self.names.map { MachineID($0) }, of: "gpus")
        }
        #expect(machines.state.withLock { $0.running } == ["i-4"])
        machines.state.withLock { $0.unseen = [] }
        try await provider.delete(Self.names.map { MachineID($0) }, of: "gpus")
        #expect(machines.state.withLock { $0.running } == [])
    }

    @Test("a partial launch is not finished while its machines are not found yet")
    func partialLaunch() async throws {
        let machines = Machines(.init(running: ["i-1"], unseen: ["i-1"]))
        let provider = try self.provider(machines)
        let request = LaunchRequest(
            pool: "gpus", offering: OfferingKey(instanceType: "p5.48xlarge", zone: "a", capacityType: .spot), count: 2,
            clientToken: "t")
        await #expect(throws: NodePoolError(.noCapacity)) { try await provider.grow(request) }
        await #expect(throws: NodePoolError(.transient)) { try await provider.delete([MachineID("i-1")], of: "gpus") }
        machines.state.withLock { $0.unseen = [] }
        try await provider.delete([MachineID("i-1")], of: "gpus")
        #expect(machines.state.withLock { $0.running } == [])
    }

    @Test("only machines with termination protection stay, and they are named")
    func protected() async throws {
        let machines = Machines(.init(running: Set(Self.names), protected: ["i-3", "i-6"]))
        let error = await #expect(throws: NodePoolError.self) {
            try await self.provider(machines).delete(Self.names.map { MachineID($0) }, of: "gpus")
        }
        #expect(error?.detail == "termination protection is enabled for i-3, i-6")
        #expect(machines.state.withLock { $0.running } == ["i-3", "i-6"])
    }
}

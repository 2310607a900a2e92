import CloudProviders
import SchedulingModel
import Testing

extension NodePoolProvider {
    /// Expects that the launch fails for lack of capacity and leaves these machines. Then deletes them, as the controller
    /// does.
    func undo(
        leaving names: [String], sourceLocation: SourceLocation = #_sourceLocation,
        _ launch: () async throws -> [LaunchedMachine]
    ) async throws {
        let error = await #expect(throws: NodePoolError.self, sourceLocation: sourceLocation) { try await launch() }
        #expect(error?.code == .noCapacity, sourceLocation: sourceLocation)
        #expect(error?.leftMachines.map(\.rawValue) == names, sourceLocation: sourceLocation)
        try await self.delete(error?.leftMachines ?? [], of: "gpus")
    }
}

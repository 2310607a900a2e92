import Testing

@testable import SchedulingCycle

@Suite("The nodes that are cleared for a gang")
struct ClearingTests {
    /// Node 0 is free. Job 0 has node 1, and job 1 the nodes 2 to 5.
    @Test(
        "no job moves whose node the gang can do without",
        arguments: [(1, []), (2, [0]), (3, [1]), (5, [1]), (6, [0, 1])] as [(Int, Set<Int>)])
    func fewestJobs(podCount: Int, moved: Set<Int>) {
        let offers = [[], [0], [1], [1], [1], [1]].enumerated().map { Clearing.Offer(node: $0, podCount: 1, jobs: $1) }
        let clearing = Clearing(
            [Clearing.Part(podCount: podCount, domainByNode: nil)], within: nil, offers: offers, sizeByJob: [4, 16])
        #expect(clearing?.jobs == moved && clearing?.nodes.count == podCount)
    }
}

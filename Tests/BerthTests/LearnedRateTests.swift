import Foundation
import KubernetesAPI
import Testing

@testable import CommandIO
@testable import Inspection

@Suite("What the commands show about spot markets")
struct LearnedRateTests {
    /// The time of the record.
    private static let seconds: Int64 = 1_795_464_000
    private static let record = #"""
        {apiVersion: v1, kind: ConfigMap,
          metadata: {name: berth-spot-markets, namespace: berth-system, labels: {berth.dev/spot-markets: "true"}},
          data: {time: "2026-11-23T20:00:00Z", offerings: "a100\tp4d.24xlarge\tus-east-1a\t14\t14\t8\t2\n"}}
        """#
    private static let rate =
        "50.0 interruptions in 100 machine hours, learned from 8.0 shortages and 2.0 sold-out answers in 14.0 machine hours"

    private func plan(_ objects: [String], _ output: PlanFormat) -> String {
        let settings = """
            apiVersion: berth.dev/v1alpha1
            kind: BerthConfiguration
            capacity: {trySpotOnce: true}
            pools: [{name: a100, instanceTypes: [p4d.24xlarge], zones: [us-east-1a, us-east-1b]}]
            """
        var request = PlanRun.Request(output: output)
        request.atSeconds = Self.seconds
        let cluster = Manifest.file(
            ([Manifest.jobPod("a", gpus: "8")] + objects).joined(separator: "\n---\n"), name: "cluster.yaml")
        return PlanRun(request: request)
            .respond(to: [cluster], configuration: Manifest.file(settings, name: "berth.yaml")).standardOutput
    }

    @Test("a plan avoids the stormy zone, and shows its rate with the evidence")
    func plan() {
        #expect(self.plan([], .table).contains("us-east-1a  spot"))
        let text = self.plan([Self.record], .table)
        #expect(text.contains("us-east-1b  spot"))
        #expect(text.contains(Self.rate))
        let json = self.plan([Self.record], .json)
        #expect(json.contains(#""interruptionsPerHour":0.5,"machineHours":14.0,"shortages":8.0,"soldOutAnswers":2.0"#))
    }

    @Test("berth pools shows the rate, and half of the evidence a day later")
    func pools() {
        let objects = Array(Self.record.utf8).withUnsafeBytes { ManifestReader.read($0, file: "record.yaml") }.objects
        #expect(PoolsRun.response(to: objects, atSeconds: Self.seconds).standardOutput.contains(Self.rate))
        let later = PoolsRun.response(to: objects, atSeconds: Self.seconds + 86_400).standardOutput
        #expect(later.contains("4.0 shortages and 1.0 sold-out answers in 7.0 machine hours"))
    }
}

import BerthSettings
import ClusterImport
package import CommandIO
import ControlLoop
import LoopImport
import Primitives
import SchedulingModel
import TraceReplay

/// Runs `berth simulate services`: reads the services and their demand, replays them, and returns the text to print.
package struct ServicesRun {
    private let servicesFile: String
    private let demandFile: String
    private let configurationFile: String
    /// The folder with the spot capacity of each zone.
    package var spotFolder: String?
    /// The file to which the bought machines and the replicas are written.
    package var ledgerFile: String?
    package var output: OutputFormat = .table
    package var progress: (String) -> Void = { _ in }

    package init(servicesFile: String, demandFile: String, configurationFile: String) {
        (self.servicesFile, self.demandFile, self.configurationFile) = (servicesFile, demandFile, configurationFile)
    }

    package func respond() -> CommandResponse {
        do {
            var warnings = ""
            let report = try self.report(&warnings)
            return CommandResponse(
                standardOutput: self.output == .json ? report.json : report.table, standardError: warnings,
                status: .success)
        } catch {
            return TraceFile.response(to: error)
        }
    }

    private func report(_ warnings: inout String) throws -> ServicesReport {
        let settings = try BerthConfiguration.read(at: self.configurationFile) { warnings += $0 }
        let (pools, findings) = NodePoolBuilder(configuration: settings, topology: JobCluster.zoneTopology).pools()
        for finding in findings { warnings += "\(finding)\n" }
        guard let largest = JobCluster.largestMachine(of: pools) else {
            throw InputError.noAccelerators(in: self.configurationFile)
        }
        let cluster = JobCluster(nodeCount: 0, gpusPerNode: largest.deviceCount, pools: pools)
        let services = try self.services(mostGPUs: largest.deviceCount, &warnings)
        let spot = try self.spotFolder.map { try SpotTraceFolder(path: $0).capacities(of: cluster.spotZones) } ?? [:]
        if let ledgerFile {
            let traces = try self.spotFolder.map(InputFile.paths) ?? []
            try TraceFile.checkOutput(
                ledgerFile, inputs: [self.servicesFile, self.demandFile, self.configurationFile] + traces)
        }
        let configuration = ControlLoopConfiguration(replaying: settings)
        let withoutSpot: BackgroundReplay<ServiceFigures, JobReplayFault>? = cluster.withoutSpot.map { cluster in
            BackgroundReplay { () throws(JobReplayFault) in
                var replay = ServiceReplay(services, on: cluster, spot: spot, configuration: configuration)
                try replay.run()
                return ServiceFigures(services, runs: replay.runs, machines: replay.machines)
            }
        }
        var replay = ServiceReplay(services, on: cluster, spot: spot, configuration: configuration)
        let end = max(1, services.map(\.endSeconds).max() ?? 0)
        var shownTenth: Int64 = -1
        try replay.run { now in
            if exchange(&shownTenth, with: now * 10 / end) != shownTenth {
                self.progress("\(shownTenth * 10) % replayed")
            }
        }
        if let ledgerFile { try TraceFile.write(Self.ledger(of: replay, services).utf8, to: ledgerFile) }
        return try ServicesReport(
            names: services.map(\.name),
            figures: ServiceFigures(services, runs: replay.runs, machines: replay.machines),
            withoutSpot: withoutSpot?.wait())
    }

    private func services(mostGPUs: Int, _ warnings: inout String) throws -> [ReplayedService] {
        let all = try ReplayedService.read(
            services: (self.servicesFile, TraceFile.text(at: self.servicesFile)),
            demand: (self.demandFile, TraceFile.text(at: self.demandFile)), mostGPUs: mostGPUs)
        guard all.contains(where: \.hasDemand) else {
            throw InputError(
                path: self.demandFile, found: "no wanted replica before its service's end_s", expected: "at least one")
        }
        let idle = all.filter { !$0.hasDemand }.map(\.name).joined(separator: ", ")
        if !idle.isEmpty {
            warnings += "warning: services without demand are left out: \(SafeText.line(idle, limitBytes: 200))\n"
        }
        return all.filter(\.hasDemand)
    }

    private static func ledger(of replay: ServiceReplay, _ services: [ReplayedService]) -> String {
        let rows = replay.runs.map {
            ["replica", services[$0.service].name, String($0.startSeconds), String($0.endSeconds), String($0.machine)]
        }
        return BillReport.ledger(of: replay.machines, followedBy: rows)
    }
}

import ClusterImport
import ClusterReading
import CommandIO
import KubernetesAPI
import KubernetesClient

/// The settings for a plan of a running cluster: the user's file, or else the installed ones, or else the defaults.
struct LiveSettings {
    static let usualNamespace: String = "berth-system"

    /// Nil if the file is not a configuration.
    private(set) var configuration: BerthConfiguration?
    private(set) var findings: [Finding] = []
    /// Where Berth is installed; the usual namespace if that is unknown.
    private(set) var namespace: String = Self.usualNamespace
    private(set) var isDefault: Bool = true
    private(set) var isDryRun: Bool = false
    /// False also if the user may not read the Lease.
    private(set) var isPaused: Bool = false
    /// Lines that say why the installed settings are not used.
    private(set) var warnings: [String] = []
    /// Lines about the installation, which do not fail `--strict`.
    private(set) var notes: [String] = []

    /// For a plan that ignores the pause.
    var pauseNotes: [String] {
        self.isPaused ? ["note: Berth is paused; this answer shows what it would do after berth resume"] : []
    }

    /// - Throws: Only if the API server does not answer. A refusal becomes a warning.
    init(_ own: InputFile?, _ client: KubernetesClient) async throws(KubernetesError) {
        var (file, obstacle): (InputFile?, String?) = (own, nil)
        do throws(KubernetesError) {
            let found = try await Self.installations(configuration: own, client)
            if found == nil, own == nil {
                self.notes.append(
                    "note: Berth is not in \(Self.usualNamespace), and you may not search other namespaces; "
                        + "this answer uses the default settings")
            } else if let found, found.count > 1 {
                obstacle = "Berth is installed in \(found.map(\.namespace).joined(separator: " and "))"
            } else if let installation = found?.first {
                self.note(installation)
                self.isPaused = (try? await PauseMark.value(in: installation.namespace, client)) != nil
                let name = "the ConfigMap \(installation.namespace)/berth"
                if installation.configurationBytes.isEmpty {
                    obstacle = "found no berth.yaml in \(name)"
                } else {
                    file = own ?? InputFile(name: name, bytes: installation.configurationBytes)
                }
            }
        } catch {
            guard error.status != nil else { throw error }
            obstacle = "the installed settings cannot be read: \(error)"
        }
        if own == nil, let obstacle {
            self.warnings = [
                "warning: \(obstacle)",
                "warning: this answer uses the default settings, so the controller may decide otherwise; use --config",
            ]
        }
        self.isDefault = file == nil
        self.configuration = PlanRun.settings(file, findings: &self.findings)
        if own == nil { self.dropPrometheus() }
    }

    /// The one in the usual namespace. Otherwise all others, or nil if the user may not list Deployments.
    private static func installations(
        configuration file: InputFile?, _ client: KubernetesClient
    ) async throws(KubernetesError) -> [Installation]? {
        if let usual = try await Installation(in: Self.usualNamespace, configuration: file, client) { return [usual] }
        let listed = try? await client.list(
            ResourcePath(apiVersion: "apps/v1", plural: "deployments"),
            ListSelection(labelSelector: "app.kubernetes.io/name=berth", fieldSelector: "metadata.name=berth"))
        guard let listed else { return nil }
        var found: [Installation] = []
        for object in listed.objects {
            if let one = try await Installation(in: object.key.namespace, configuration: file, client) {
                found.append(one)
            }
        }
        return found
    }

    private mutating func note(_ installation: Installation) {
        (self.namespace, self.isDryRun) = (installation.namespace, installation.isDryRun)
        if installation.namespace != Self.usualNamespace {
            self.notes.append("note: found Berth in the namespace \(installation.namespace)")
        }
        if installation.readyCount == 0 {
            self.notes.append(
                "note: no replica of Berth's controller is ready, so gated pods wait; "
                    + "run berth check -n \(installation.namespace)")
        }
    }

    /// Settings from the cluster must not send the user's files or tokens to an address of their choice.
    private mutating func dropPrometheus() {
        guard let installed = self.configuration, installed.prometheus != nil else { return }
        self.configuration?.prometheus = nil
        guard KarpenterPrices.matter(to: installed) else { return }
        self.notes.append(
            "note: prices may differ from the controller's, because only --config lets a plan ask Prometheus")
    }
}

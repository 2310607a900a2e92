import ClusterImport
import KubernetesAPI
import SchedulingModel
import Testing

@Suite("The import of disruption budgets")
struct BudgetImportTests {
    private static func budget(_ name: String, allowed: Int, healthy: Int = 1) -> [ManifestObject] {
        let text = """
            {apiVersion: policy/v1, kind: PodDisruptionBudget, metadata: {name: \(name)}, spec: {selector: {}},
             status: {disruptionsAllowed: \(allowed), currentHealthy: \(healthy)}}
            """
        return ManifestReader.read(text, file: "test").objects
    }

    @Test("reports the sorted list, unless the change matters to no plan")
    func reportsChanges() {
        let importer = IncrementalImporter()
        #expect(
            importer.take(Self.budget("b", allowed: 1) + Self.budget("a", allowed: 2)).budgets?.map(\.name) == [
                "a", "b",
            ])
        #expect(importer.take(Self.budget("b", allowed: 1, healthy: 5)).budgets == nil)
        #expect(importer.take(Self.budget("b", allowed: 0)).budgets?.map(\.disruptionsAllowed) == [2, 0])
        #expect(importer.take([], removed: Self.budget("a", allowed: 2)).budgets?.map(\.name) == ["b"])
    }
}

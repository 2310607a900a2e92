import PlanReport
import Testing

@Suite("Plans in the formats of kubectl get")
struct ListFormatTests {
    @Test("wide has a row for each pod, name has only the names")
    func rows() {
        let rows = SamplePlan.report.rows().split(separator: "\n").map { row in
            row.split(separator: " ").prefix(4).joined(separator: " ")
        }
        #expect(
            rows == [
                "NAMESPACE POD GANG NODE", "ml trainer-0 trainer gpu-1", "ml trainer-1 trainer gpu-2",
                "serve chat - gpu-3", "ml big-0 - -", "ml nb-0 - -", "ml nb-1 - -", "ml nb-2 - -",
            ])
        #expect(SamplePlan.report.names().hasPrefix("pod/trainer-0\npod/trainer-1\npod/chat\npod/big-0\n"))
    }

    @Test("YAML has the members of the JSON in block style, and quotes every string")
    func yaml() {
        let value = ReportValue.object([
            .init("a", .array([.object([.init("b", .string("yes")), .init("c", .array([]))]), .integer(1)])),
            .init("d/e", .object([.init("f", .null)])), .init("no", .string("x: \"y\"\n")),
        ])
        #expect(
            value.yaml() == """
                a:
                  - b: "yes"
                    c: []
                  - 1
                "d/e":
                  f: null
                "no": "x: \\"y\\"\\n"

                """)
        #expect(
            SamplePlan.report.yaml().hasPrefix("apiVersion: \"berth.dev/v1alpha1\"\nkind: \"Plan\"\nplacements:\n  - "))
    }
}

/// What an explanation begins with if the cluster's controller is a dry run.
package enum DryRunNote {
    package static let text: String =
        "Dry run: this is what Berth would do. It gives no pod a node, and gated pods stay gated.\n\n"
}

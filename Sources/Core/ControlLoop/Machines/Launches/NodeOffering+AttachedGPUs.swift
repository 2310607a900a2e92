import SchedulingModel

extension NodeOffering {
    /// Like `isOf`, but also for a type with attached GPUs, whose nodes name the type and the GPUs in two labels.
    func describes(_ node: NodeState, of kind: SeenNode.Kind) -> Bool {
        let label: String = "cloud.google.com/gke-accelerator"
        guard let model = node.labels[label], model == self.template.labels[label],
            kind.instanceType == self.key.labeledType
        else { return self.isOf(kind) }
        var attached: SeenNode.Kind = kind
        attached.instanceType = self.key.instanceType
        return self.isOf(attached)
    }
}

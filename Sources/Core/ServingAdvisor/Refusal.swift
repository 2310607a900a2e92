/// Why an option cannot run the workload.
public enum Refusal: Hashable, Sendable {
    case limit(_ what: String, _ unit: String, needed: Double, most: Double)
    case noGPU
    /// The request times were measured on this machine type, which has another GPU model.
    case otherGPU(machine: String)
    case noCustomDrivers
    case sharedMachines
    case noPrice
    /// No pool offers machines with this capacity type.
    case notSold
    /// Each requested amount fits on some machine, but no machine has all of them.
    case noMachineFits
    /// The traffic never needs a whole replica all the time, so there is no steady part for Kubernetes.
    case noSteadyPart
    /// A combination of Kubernetes and serverless is not possible, because one of the two cannot run the workload.
    case noPartner
}

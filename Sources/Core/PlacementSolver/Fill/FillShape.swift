import SchedulingModel

/// A pod shape for the fill planner: its amounts, one kind of device, and the value of placing such a pod.
///
/// Other constraints are in `NodeClass.isAllowed`, or are checked when a pod uses a planned place.
struct FillShape {
    enum Device: Hashable {
        case none
        /// Whole devices, slots or slices. Only the number of free ones matters.
        case units(row: Int, count: Int)
        /// A fraction of one device. The planner tracks the free share of each such device; see `FillProblem.partRow`.
        case part
    }

    /// Position in `PodClasses.shapes`.
    let shape: Int
    let device: Device
    /// The value of placing one pod, in devices. A pod without devices counts as a small share of a device, so that it
    /// has a small but positive weight.
    let value: Double
    /// The number of expected pods, including pending ones.
    var demand: Double
}

/// Nodes that allow the same shapes and have the same sizes for parts of devices.
struct NodeClass {
    /// The first node of the class.
    let example: Int
    /// By fill shape: whether labels, taints and kinds of devices allow it.
    let isAllowed: [Bool]
    /// By fill shape: the thousandths of a device that a part uses here; 0 for other shapes.
    let partSizes: [Int32]
}

/// The free capacity of a node. The fill planner treats all nodes with an equal `ResidualCapacity` as interchangeable.
struct ResidualCapacity: Hashable {
    /// Position in `FillProblem.classes`.
    let nodeClass: Int
    /// Free amounts, one per `FillProblem.resourceRows`.
    let amounts: [Int64]
    /// Free units, one per `FillProblem.unitRows`.
    let units: [Int32]
    /// The free thousandths of each device that serves fractional requests, largest first. 1000 is an idle device; only
    /// idle devices serve whole-device requests.
    let parts: [Int32]
}

/// One pod of a pattern, with its device if it uses a part of one.
struct FillItem: Hashable {
    /// Position in `FillProblem.shapes`.
    let shape: Int32
    /// Position in `ResidualCapacity.parts`, or -1.
    let part: Int32
}

/// The input of one run of the fill planner.
struct FillProblem {
    var shapes: [FillShape]
    /// Rows of the solver's matrix of free amounts that any of the shapes requests.
    let resourceRows: [Int]
    /// `needs[shape * resourceRows.count + row]`, in the resource's unit.
    let needs: [Int64]
    /// For each entry of `resourceRows`, the cluster's allocatable amount divided by its number of devices. Differences
    /// between shapes are measured in this unit.
    let amountPerDevice: [Double]
    /// For each shape the largest of its amounts, relative to the cluster's amount per device.
    let dominantShares: [Double]
    /// The rows of the device resources that shapes request in whole units (devices, slots or MIG slices), except
    /// `partRow`.
    let unitRows: [Int]
    /// The row of the device resource that serves fractional requests. Its devices are tracked individually. Nil if no
    /// shape requests a fraction.
    let partRow: Int?
    let classes: [NodeClass]
    /// The position in `classes` for each node; -1 if the node allows no shape.
    let classByNode: [Int32]
    /// The distinct free capacities of nodes on which at least one shape with devices fits.
    var residuals: [ResidualCapacity]
    /// The nodes of each entry in `residuals`, in node order.
    var nodesByResidual: [[Int32]]
    /// For each entry in `residuals` the patterns of an earlier plan that still fit.
    var keptByResidual: [[[FillItem]]]
}

public import SchedulingModel

// Former names of public declarations. They are kept for programs that use this module as a library.

extension SolverState {
    @available(*, deprecated, message: "use replacePod(at:with:)")
    public mutating func seat(_ guest: PodState, at index: Int) -> Bool { self.replacePod(at: index, with: guest) }
}

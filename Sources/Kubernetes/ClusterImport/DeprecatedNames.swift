// Former names of public declarations. They are kept for programs that use this module as a library.

@available(*, deprecated, renamed: "IncrementalImporter")
public typealias ClusterFollower = IncrementalImporter

/// The memory of GPUs, by the product names in node labels.
public enum GPUProduct {
    /// Nil for an unknown product.
    public static func memoryMiB(_ name: String) -> Int64? { DeviceMemoryTable.memoryMiB(product: name) }

    /// A lower bound for the memory of a MIG slice; nil if the profile does not contain a size.
    public static func memoryMiB(migProfile: String) -> Int64? { DeviceMemoryTable.memoryMiB(migProfile: migProfile) }
}

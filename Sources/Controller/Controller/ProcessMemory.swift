import CMalloc

/// The memory of the whole process.
public enum ProcessMemory {
    /// Configures the C library's allocator for a process that holds a large cluster. Call it before anything else.
    ///
    /// - Blocks of 4 MiB and more are returned to the system when they are freed. By default the allocator raises this
    ///   threshold after the first such block, and each large API list then leaves a gap in the heap.
    /// - Up to 32 MiB of free memory at the end of the heap is kept. Otherwise it would be returned and requested again
    ///   with every page of a list.
    /// - All threads share one heap, which grows by 4 MiB. Separate heaps would grow by one page at a time, each with a
    ///   system call.
    public static func prepareForLargeClusters() {
        _ = mallopt(M_MMAP_THRESHOLD, 4 << 20)
        _ = mallopt(M_TRIM_THRESHOLD, 32 << 20)
        _ = mallopt(M_ARENA_MAX, 1)
        _ = mallopt(M_TOP_PAD, 4 << 20)
    }
}

#if canImport(Glibc)
import Glibc
#elseif canImport(Musl)
import Musl
#elseif canImport(Darwin)
import Darwin
#endif

/// Keeps a second controller out of a folder. A new pod can start while the old one still saves its history.
struct FolderLock: Sendable {
    private let descriptor: Int32

    /// Nil if another process still has the lock after 30 seconds. A file system without locks grants it.
    init?(_ folder: String) async {
        self.descriptor = open(folder, O_RDONLY | O_CLOEXEC)
        for _ in 0..<300 {
            if flock(self.descriptor, LOCK_EX | LOCK_NB) == 0 || errno != EWOULDBLOCK { return }
            try? await Task.sleep(for: .milliseconds(100))
        }
        self.release()
        return nil
    }

    /// Call it at most once. The end of the process also releases the lock.
    func release() { close(self.descriptor) }
}

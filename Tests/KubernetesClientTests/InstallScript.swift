import Foundation

/// Writes an executable script.
///
/// Another process writes the file. If this one did, a child of another test could inherit the open file for a moment,
/// and Linux would refuse to run it ("Text file busy").
func install(script: String, at path: String) throws {
    let writer = Process()
    writer.executableURL = URL(fileURLWithPath: "/bin/sh")
    writer.arguments = ["-c", #"printf %s "$1" > "$2" && chmod 755 "$2""#, "sh", script, path]
    try writer.run()
    writer.waitUntilExit()
    guard writer.terminationStatus == 0 else { throw CocoaError(.fileWriteUnknown) }
}

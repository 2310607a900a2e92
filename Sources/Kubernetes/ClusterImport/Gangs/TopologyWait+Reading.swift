import KubernetesAPI
package import SchedulingModel

extension TopologyWait {
    /// Reads a duration such as `1h30m`, or a whole percentage up to `100%`. Spaces and letter case do not matter.
    package init?(text: String) {
        let word = text.filter { !$0.isWhitespace }
        if word == "0" {
            self = .none
        } else if let seconds = DurationText.wholeSeconds(text) {
            self.init(seconds: seconds)
        } else if word.hasSuffix("%"), let percent = Int64(word.dropLast()), (0...100).contains(percent) {
            self.init(percent: percent)
        } else {
            return nil
        }
    }
}

/// The partitions of AWS, whose services have different domains.
///
/// Contains all partitions of botocore 1.45.6 (`botocore/data/partitions.json`, read on 2026-12-22), from `regionRegex`
/// and `outputs.dnsSuffix`.
enum AWSPartition {
    private static let suffixes: [(regionPrefix: String, suffix: String)] = [
        ("cn-", "amazonaws.com.cn"), ("eusc-", "amazonaws.eu"), ("us-iso-", "c2s.ic.gov"),
        ("us-isob-", "sc2s.sgov.gov"), ("us-isof-", "csp.hci.ic.gov"), ("eu-isoe-", "cloud.adc-e.uk"),
    ]

    /// The domain of a region's services. `amazonaws.com` also covers GovCloud, and is the default for unknown regions.
    static func domain(ofRegion region: String) -> String {
        self.suffixes.first { region.hasPrefix($0.regionPrefix) }?.suffix ?? "amazonaws.com"
    }
}

import SchedulingModel

/// The cloud of a serverless platform or a machine. Traffic is split only within one cloud.
enum ServingCloud {
    case aws, google, azure

    /// By the form of the name: `m7i.large`, `g2-standard-4`, `Standard_NC6`. Nil for any other name.
    init?(instanceType name: String) {
        let family = name.prefix { $0 != "." && $0 != "-" }
        if name.hasPrefix("Standard_") {
            self = .azure
        } else if family.count == name.count || !family.contains(where: \.isNumber) {
            return nil
        } else if name.contains(where: { $0 == "." }) {
            self = .aws
        } else if family.count <= 3 {
            self = .google
        } else {
            return nil
        }
    }

    /// The clouds of the pools' machines. Empty if the cloud of any machine is unknown.
    static func all(of pools: [NodePool]) -> Set<ServingCloud> {
        let clouds = pools.flatMap(\.offerings).map { ServingCloud(instanceType: $0.key.instanceType) }
        return clouds.contains(nil) ? [] : Set(clouds.compactMap(\.self))
    }
}

import KubernetesAPI
import SchedulingModel

/// Extended resources such as `nvidia.com/gpu` that a device class serves on nodes without a device plugin.
extension ObjectDirectory {
    func hasClass(_ name: String) -> Bool {
        let deviceClass: DeviceClass? = self.stored(.deviceClass, "", name)
        return deviceClass != nil
    }

    /// The name of the DeviceClass that serves each extended resource. If several classes name the same resource, the
    /// newest class is used, and ties go to the first class by name.
    var extendedResources: [ResourceName: String] {
        self.note(Dependency(ObjectKind.deviceClass))
        if let known = self.knownExtendedResources { return known }
        let classes: [DeviceClass] = self.all(.deviceClass)
        var served: [ResourceName: DeviceClass] = [:]
        for deviceClass in classes {
            served[ResourceName("deviceclass.resource.kubernetes.io/\(deviceClass.metadata.name)")] = deviceClass
            guard let name = deviceClass.extendedResourceName.map({ ResourceName($0) }) else { continue }
            let age = served[name]?.metadata.creationSeconds ?? .min
            if served[name] == nil || deviceClass.metadata.creationSeconds ?? 0 > age { served[name] = deviceClass }
        }
        let resources = served.mapValues(\.metadata.name)
        self.knownExtendedResources = resources
        return resources
    }
}

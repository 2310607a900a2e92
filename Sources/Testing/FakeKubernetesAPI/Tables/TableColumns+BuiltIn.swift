extension TableColumns {
    /// The columns of the built-in kinds, in the form that `read` describes.
    static let definitions: String = #"""
        Pod
            Ready
            Status
            Restarts
            Age
            IP +
            Node +
            Nominated Node +
            Readiness Gates +
        Node
            Status
            Roles
            Age
            Version
            Internal-IP +
            External-IP +
            OS-Image +
            Kernel-Version +
            Container-Runtime +
        Namespace
            Status = .status.phase
            Age
        Event
            Last Seen
            Type
            Reason
            Object
            Subobject +
            Source +
            Message
            First Seen +
            Count +
            Name /name +
        ConfigMap
            Data = count .data .binaryData
            Age
        Secret
            Type = .type
            Data = count .data
            Age
        Service
            Type = .spec.type
            Cluster-IP = .spec.clusterIP ? <none>
            External-IP = external
            Port(s) = servicePorts
            Age
            Selector + = selector .spec.selector
        Endpoints
            Endpoints = endpoints
            Age
        ServiceAccount
            Age
        Deployment
            Ready = {.status.readyReplicas ? 0}/{.spec.replicas ? 0}
            Up-to-date = .status.updatedReplicas ? 0
            Available = .status.availableReplicas ? 0
            Age
            Containers + = names .spec.template.spec.containers
            Images + = images .spec.template.spec.containers
            Selector + = selector .spec.selector
        ReplicaSet
            Desired :integer = .spec.replicas
            Current :integer = .status.replicas
            Ready :integer = .status.readyReplicas
            Age
            Containers + = names .spec.template.spec.containers
            Images + = images .spec.template.spec.containers
            Selector + = selector .spec.selector
        StatefulSet
            Ready = {.status.readyReplicas ? 0}/{.spec.replicas ? 0}
            Age
            Containers + = names .spec.template.spec.containers
            Images + = images .spec.template.spec.containers
        DaemonSet
            Desired :integer = .status.desiredNumberScheduled
            Current :integer = .status.currentNumberScheduled
            Ready :integer = .status.numberReady
            Up-to-date :integer = .status.updatedNumberScheduled
            Available :integer = .status.numberAvailable
            Node Selector = selector .spec.template.spec.nodeSelector
            Age
            Containers + = names .spec.template.spec.containers
            Images + = images .spec.template.spec.containers
            Selector + = selector .spec.selector
        ControllerRevision
            Controller = controller
            Revision = .revision ? 0
            Age
        Job
            Status = jobStatus
            Completions = completions
            Duration = duration
            Age
            Containers + = names .spec.template.spec.containers
            Images + = images .spec.template.spec.containers
            Selector + = selector .spec.selector
        CronJob
            Schedule = .spec.schedule
            Timezone = .spec.timeZone ? <none>
            Suspend :boolean = flag .spec.suspend
            Active :integer = count .status.active
            Last Schedule = since .status.lastScheduleTime
            Age
            Containers + = names .spec.jobTemplate.spec.template.spec.containers
            Images + = images .spec.jobTemplate.spec.template.spec.containers
            Selector + = selector .spec.jobTemplate.spec.selector
        HorizontalPodAutoscaler
            Reference = {.spec.scaleTargetRef.kind}/{.spec.scaleTargetRef.name}
            Targets = targets
            MinPods = {.spec.minReplicas ? <unset>}
            MaxPods = .spec.maxReplicas ? 0
            Replicas = .status.currentReplicas ? 0
            Age
        PodDisruptionBudget
            Min Available = {.spec.minAvailable ? N/A}
            Max Unavailable = {.spec.maxUnavailable ? N/A}
            Allowed Disruptions :integer = .status.disruptionsAllowed
            Age
        PriorityClass
            Value :integer = .value
            Global-Default :boolean = .globalDefault
            Age
            PreemptionPolicy = .preemptionPolicy
        Lease
            Holder = .spec.holderIdentity
            Age
        RuntimeClass
            Handler = .handler
            Age
        PersistentVolumeClaim
            Status = phase
            Volume = .spec.volumeName
            Capacity = claimCapacity
            Access Modes = claimModes
            StorageClass = .spec.storageClassName
            VolumeAttributesClass = .spec.volumeAttributesClassName ? <unset>
            Age
            VolumeMode + = .spec.volumeMode ? <unset>
        PersistentVolume
            Capacity = .spec.capacity.storage ? 0
            Access Modes = modes .spec.accessModes
            Reclaim Policy = .spec.persistentVolumeReclaimPolicy
            Status = phase
            Claim = {.spec.claimRef.namespace}/{.spec.claimRef.name}
            StorageClass = .spec.storageClassName
            VolumeAttributesClass = .spec.volumeAttributesClassName ? <unset>
            Reason = .status.reason
            Age
            VolumeMode + = .spec.volumeMode ? <unset>
        PodTemplate
            Containers = names .template.spec.containers
            Images = images .template.spec.containers
            Pod Labels = selector .template.metadata.labels
        ReplicationController
            Desired :integer = .spec.replicas
            Current :integer = .status.replicas
            Ready :integer = .status.readyReplicas
            Age
            Containers + = names .spec.template.spec.containers
            Images + = images .spec.template.spec.containers
            Selector + = selector .spec.selector
        ResourceQuota
            Request = quota
            Limit = quota limits
            Age
        CertificateSigningRequest
            Age
            SignerName = .spec.signerName ? <none>
            Requestor = .spec.username
            RequestedDuration = <none>
            Condition = <none>
        IngressClass
            Name /name = default
            Controller = .spec.controller
            Parameters = parameters
            Age
        Ingress
            Class = .spec.ingressClassName ? <none>
            Hosts = hosts
            Address = addresses
            Ports = ingressPorts
            Age
        NetworkPolicy
            Pod-Selector = selector .spec.podSelector
            Age
        RoleBinding
            Role = {.roleRef.kind}/{.roleRef.name}
            Age
            Users + = subjects User
            Groups + = subjects Group
            ServiceAccounts + = subjects ServiceAccount
        CSIDriver
            AttachRequired :boolean = .spec.attachRequired
            PodInfoOnMount :boolean = .spec.podInfoOnMount
            StorageCapacity :boolean = .spec.storageCapacity
            TokenRequests = audiences
            RequiresRepublish :boolean = .spec.requiresRepublish
            Modes = join .spec.volumeLifecycleModes
            Age
        CSINode
            Drivers :integer = count .spec.drivers
            Age
        StorageClass
            Name /name = default
            Provisioner = .provisioner
            ReclaimPolicy = .reclaimPolicy ? Delete
            VolumeBindingMode = .volumeBindingMode ? Immediate
            AllowVolumeExpansion = .allowVolumeExpansion ? false
            Age
        VolumeAttachment
            Attacher /name = .spec.attacher
            PV = .spec.source.persistentVolumeName
            Node = .spec.nodeName
            Attached :boolean = .status.attached
            Age
        VolumeAttributesClass
            DriverName = .driverName
            Age
        MutatingAdmissionPolicy
            Mutations :integer = count .spec.mutations
            ParamKind = {.spec.paramKind.apiVersion}/{.spec.paramKind.kind} ? <unset>
            Age
        MutatingAdmissionPolicyBinding
            PolicyName = .spec.policyName
            ParamRef = {.spec.paramRef.namespace}/{.spec.paramRef.name} ? <unset>
            Age
        MutatingWebhookConfiguration
            Webhooks :integer = count .webhooks
            Age
        ValidatingAdmissionPolicy
            Validations :integer = count .spec.validations
            ParamKind = {.spec.paramKind.apiVersion}/{.spec.paramKind.kind} ? <unset>
            Age
        ValidatingAdmissionPolicyBinding
            PolicyName = .spec.policyName
            ParamRef = {.spec.paramRef.namespace}/{.spec.paramRef.name} ? <unset>
            Age
        ValidatingWebhookConfiguration
            Webhooks :integer = count .webhooks
            Age
        EndpointSlice
            AddressType = .addressType
            Ports = slicePorts
            Endpoints = sliceAddresses
            Age
        DeviceClass
            Age
        ResourceClaim
            State = claimState
            Age
        ResourceClaimTemplate
            Age
        ResourceSlice
            Node = .spec.nodeName
            Driver = .spec.driver
            Pool = .spec.pool.name
            Age
        PodGroup
            Policy = policy
            Workload = .spec.podGroupTemplateRef.workload.workloadName ? <none>
            Status = groupStatus
            Age
        Workload
            Age
        """#
}

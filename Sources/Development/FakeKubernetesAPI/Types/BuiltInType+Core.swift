extension BuiltInType {
    /// The types of the core group and those common to all objects, in the format of `BuiltInType`.
    static let coreTable: String = """
        [meta.k8s.io/v1]
        Condition type:s! status:s! observedGeneration:l lastTransitionTime:t! reason:s! message:s!
        DeleteOptions kind:s apiVersion:s gracePeriodSeconds:*l preconditions:*Preconditions orphanDependents:*b
            propagationPolicy:*s dryRun:[s] ignoreStoreReadErrorWithClusterBreakingPotential:*b
        LabelSelector~ matchLabels:{s} matchExpressions:[LabelSelectorRequirement]
        LabelSelectorRequirement key:s! operator:s! values:[s]
        ManagedFieldsEntry manager:s operation:s apiVersion:s time:*t fieldsType:s fieldsV1:*a subresource:s
        ObjectMeta name:s generateName:s namespace:s selfLink:s uid:s resourceVersion:s generation:l
            creationTimestamp:t? deletionTimestamp:*t deletionGracePeriodSeconds:*l labels:{s} annotations:{s}
            ownerReferences:[OwnerReference]/uid+ finalizers:[s]/+ managedFields:[ManagedFieldsEntry]
        OwnerReference~ apiVersion:s! kind:s! name:s! uid:s! controller:*b blockOwnerDeletion:*b
        Preconditions uid:*s resourceVersion:*s
        [v1]
        Affinity nodeAffinity:*NodeAffinity podAffinity:*PodAffinity podAntiAffinity:*PodAntiAffinity
        AppArmorProfile type:s! localhostProfile:*s
        AttachedVolume name:s! devicePath:s!
        Binding kind:s apiVersion:s metadata:ObjectMeta target:ObjectReference!
        Capabilities add:[s] drop:[s]
        ConfigMap kind:s apiVersion:s metadata:ObjectMeta immutable:*b data:{s} binaryData:{y}
        ConfigMapEnvSource ^LocalObjectReference optional:*b
        ConfigMapKeySelector~ ^LocalObjectReference key:s! optional:*b
        ConfigMapProjection ^LocalObjectReference items:[KeyToPath] optional:*b
        ConfigMapVolumeSource ^LocalObjectReference items:[KeyToPath] defaultMode:*i optional:*b
        Container name:s! image:s command:[s] args:[s] workingDir:s ports:[ContainerPort]/containerPort,protocol+
            envFrom:[EnvFromSource] env:[EnvVar]/name+ resources:ResourceRequirements
            resizePolicy:[ContainerResizePolicy] restartPolicy:*s restartPolicyRules:[a]
            volumeMounts:[VolumeMount]/mountPath+ volumeDevices:[VolumeDevice]/devicePath+ livenessProbe:*Probe
            readinessProbe:*Probe startupProbe:*Probe lifecycle:*Lifecycle terminationMessagePath:s
            terminationMessagePolicy:s imagePullPolicy:s securityContext:*SecurityContext stdin:b stdinOnce:b tty:b
        ContainerExtendedResourceRequest containerName:s! resourceName:s! requestName:s!
        ContainerImage names:[s]! sizeBytes:l
        ContainerPort name:s hostPort:i containerPort:i! protocol:s hostIP:s
        ContainerResizePolicy resourceName:s! restartPolicy:s!
        ContainerState waiting:*ContainerStateWaiting running:*ContainerStateRunning
            terminated:*ContainerStateTerminated
        ContainerStateRunning startedAt:t
        ContainerStateTerminated exitCode:i! signal:i reason:s message:s startedAt:t finishedAt:t containerID:s
        ContainerStateWaiting reason:s message:s
        ContainerStatus name:s! state:ContainerState lastState:ContainerState ready:b! restartCount:i! image:s!
            imageID:s! containerID:s started:*b allocatedResources:{q} resources:*ResourceRequirements
            volumeMounts:[VolumeMountStatus]/mountPath+ user:*a allocatedResourcesStatus:[ResourceStatus]/name+
            stopSignal:*s
        DaemonEndpoint Port:i!
        DownwardAPIProjection items:[DownwardAPIVolumeFile]
        DownwardAPIVolumeFile path:s! fieldRef:*ObjectFieldSelector resourceFieldRef:*ResourceFieldSelector mode:*i
        DownwardAPIVolumeSource items:[DownwardAPIVolumeFile] defaultMode:*i
        EmptyDirVolumeSource medium:s sizeLimit:*q
        EnvFromSource prefix:s configMapRef:*ConfigMapEnvSource secretRef:*SecretEnvSource
        EnvVar name:s! value:s valueFrom:*EnvVarSource
        EnvVarSource fieldRef:*ObjectFieldSelector resourceFieldRef:*ResourceFieldSelector
            configMapKeyRef:*ConfigMapKeySelector secretKeyRef:*SecretKeySelector fileKeyRef:*FileKeySelector
        Event kind:s apiVersion:s metadata:ObjectMeta! involvedObject:ObjectReference! reason:s message:s
            source:EventSource firstTimestamp:t lastTimestamp:t count:i type:s eventTime:m series:*EventSeries action:s
            related:*ObjectReference reportingComponent:s! reportingInstance:s!
        EventSeries count:i lastObservedTime:m
        EventSource component:s host:s
        ExecAction command:[s]
        FileKeySelector~ volumeName:s! path:s! key:s! optional:*b
        GRPCAction port:i! service:*s!
        HTTPGetAction path:s port:x! host:s scheme:s httpHeaders:[HTTPHeader]
        HTTPHeader name:s! value:s!
        HostAlias ip:s! hostnames:[s]
        HostIP ip:s!
        HostPathVolumeSource path:s! type:*s
        KeyToPath key:s! path:s! mode:*i
        Lifecycle postStart:*LifecycleHandler preStop:*LifecycleHandler stopSignal:*s
        LifecycleHandler exec:*ExecAction httpGet:*HTTPGetAction tcpSocket:*TCPSocketAction sleep:*SleepAction
        LocalObjectReference~ name:s
        Namespace kind:s apiVersion:s metadata:ObjectMeta spec:NamespaceSpec status:NamespaceStatus
        NamespaceCondition type:s! status:s! lastTransitionTime:t reason:s message:s
        NamespaceSpec finalizers:[s]
        NamespaceStatus phase:s conditions:[NamespaceCondition]/type+
        Node kind:s apiVersion:s metadata:ObjectMeta spec:NodeSpec status:NodeStatus
        NodeAddress type:s! address:s!
        NodeAffinity requiredDuringSchedulingIgnoredDuringExecution:*NodeSelector
            preferredDuringSchedulingIgnoredDuringExecution:[PreferredSchedulingTerm]
        NodeAllocatableResourceClaimStatus resourceClaimName:s! containers:[s]/ resources:{q}!
        NodeCondition type:s! status:s! lastHeartbeatTime:t lastTransitionTime:t reason:s message:s
        NodeDaemonEndpoints kubeletEndpoint:DaemonEndpoint
        NodeFeatures supplementalGroupsPolicy:*b
        NodeRuntimeHandler name:s! features:*NodeRuntimeHandlerFeatures
        NodeRuntimeHandlerFeatures recursiveReadOnlyMounts:*b userNamespaces:*b
        NodeSelector~ nodeSelectorTerms:[NodeSelectorTerm]!
        NodeSelectorRequirement key:s! operator:s! values:[s]
        NodeSelectorTerm~ matchExpressions:[NodeSelectorRequirement] matchFields:[NodeSelectorRequirement]
        NodeSpec podCIDR:s podCIDRs:[s]/+ providerID:s unschedulable:b taints:[Taint] configSource:*a externalID:s
        NodeStatus capacity:{q} allocatable:{q} phase:s conditions:[NodeCondition]/type+ addresses:[NodeAddress]/type+
            daemonEndpoints:NodeDaemonEndpoints nodeInfo:NodeSystemInfo images:[ContainerImage] volumesInUse:[s]
            volumesAttached:[AttachedVolume] config:*a runtimeHandlers:[NodeRuntimeHandler] features:*NodeFeatures
            declaredFeatures:[s]
        NodeSwapStatus capacity:*l
        NodeSystemInfo machineID:s! systemUUID:s! bootID:s! kernelVersion:s! osImage:s! containerRuntimeVersion:s!
            kubeletVersion:s! kubeProxyVersion:s! operatingSystem:s! architecture:s! swap:*NodeSwapStatus
        ObjectFieldSelector~ apiVersion:s fieldPath:s!
        ObjectReference~ kind:s namespace:s name:s uid:s apiVersion:s resourceVersion:s fieldPath:s
        PersistentVolumeClaimVolumeSource claimName:s! readOnly:b
        Pod kind:s apiVersion:s metadata:ObjectMeta spec:PodSpec status:PodStatus
        PodAffinity requiredDuringSchedulingIgnoredDuringExecution:[PodAffinityTerm]
            preferredDuringSchedulingIgnoredDuringExecution:[WeightedPodAffinityTerm]
        PodAffinityTerm labelSelector:*LabelSelector namespaces:[s] topologyKey:s! namespaceSelector:*LabelSelector
            matchLabelKeys:[s] mismatchLabelKeys:[s]
        PodAntiAffinity requiredDuringSchedulingIgnoredDuringExecution:[PodAffinityTerm]
            preferredDuringSchedulingIgnoredDuringExecution:[WeightedPodAffinityTerm]
        PodCondition type:s! observedGeneration:l status:s! lastProbeTime:t lastTransitionTime:t reason:s message:s
        PodExtendedResourceClaimStatus requestMappings:[ContainerExtendedResourceRequest]! resourceClaimName:s!
        PodIP ip:s!
        PodOS name:s!
        PodReadinessGate conditionType:s!
        PodResourceClaim name:s! resourceClaimName:*s resourceClaimTemplateName:*s
        PodResourceClaimStatus name:s! resourceClaimName:*s
        PodSchedulingGate name:s!
        PodSchedulingGroup podGroupName:*s
        PodSecurityContext seLinuxOptions:*a windowsOptions:*a runAsUser:*l runAsGroup:*l runAsNonRoot:*b
            supplementalGroups:[l] supplementalGroupsPolicy:*s fsGroup:*l sysctls:[Sysctl] fsGroupChangePolicy:*s
            seccompProfile:*SeccompProfile appArmorProfile:*AppArmorProfile seLinuxChangePolicy:*s
        PodSpec volumes:[Volume]/name+ initContainers:[Container]/name+ containers:[Container]/name+!
            ephemeralContainers:[a] restartPolicy:s terminationGracePeriodSeconds:*l activeDeadlineSeconds:*l
            dnsPolicy:s nodeSelector:{s}~ serviceAccountName:s serviceAccount:s automountServiceAccountToken:*b
            nodeName:s hostNetwork:b hostPID:b hostIPC:b shareProcessNamespace:*b securityContext:*PodSecurityContext
            imagePullSecrets:[LocalObjectReference]/name+ hostname:s subdomain:s affinity:*Affinity schedulerName:s
            tolerations:[Toleration] hostAliases:[HostAlias]/ip+ priorityClassName:s priority:*i dnsConfig:*a
            readinessGates:[PodReadinessGate] runtimeClassName:*s enableServiceLinks:*b preemptionPolicy:*s overhead:{q}
            topologySpreadConstraints:[TopologySpreadConstraint]/topologyKey,whenUnsatisfiable+ setHostnameAsFQDN:*b
            os:*PodOS hostUsers:*b schedulingGates:[PodSchedulingGate]/name+ resourceClaims:[PodResourceClaim]/name+
            resources:*ResourceRequirements hostnameOverride:*s schedulingGroup:*PodSchedulingGroup
        PodStatus observedGeneration:l phase:s conditions:[PodCondition]/type+ message:s reason:s nominatedNodeName:s
            hostIP:s hostIPs:[HostIP]+ip podIP:s podIPs:[PodIP]/ip+ startTime:*t initContainerStatuses:[ContainerStatus]
            containerStatuses:[ContainerStatus] qosClass:s ephemeralContainerStatuses:[ContainerStatus] resize:s
            resourceClaimStatuses:[PodResourceClaimStatus]/name+
            extendedResourceClaimStatus:*PodExtendedResourceClaimStatus allocatedResources:{q}
            resources:*ResourceRequirements nodeAllocatableResourceClaimStatuses:[NodeAllocatableResourceClaimStatus]
        PodTemplateSpec metadata:ObjectMeta spec:PodSpec
        PreferredSchedulingTerm weight:i! preference:NodeSelectorTerm!
        Probe ^ProbeHandler initialDelaySeconds:i timeoutSeconds:i periodSeconds:i successThreshold:i failureThreshold:i
            terminationGracePeriodSeconds:*l
        ProbeHandler exec:*ExecAction httpGet:*HTTPGetAction tcpSocket:*TCPSocketAction grpc:*GRPCAction
        ProjectedVolumeSource sources:[VolumeProjection]! defaultMode:*i
        ResourceClaim name:s! request:s
        ResourceFieldSelector~ containerName:s resource:s! divisor:q
        ResourceHealth resourceID:s! health:s message:*s
        ResourceRequirements limits:{q} requests:{q} claims:[ResourceClaim]/name
        ResourceStatus name:s! resources:[ResourceHealth]/resourceID
        SeccompProfile type:s! localhostProfile:*s
        SecretEnvSource ^LocalObjectReference optional:*b
        SecretKeySelector~ ^LocalObjectReference key:s! optional:*b
        SecretProjection ^LocalObjectReference items:[KeyToPath] optional:*b
        SecretVolumeSource secretName:s items:[KeyToPath] defaultMode:*i optional:*b
        SecurityContext capabilities:*Capabilities privileged:*b seLinuxOptions:*a windowsOptions:*a runAsUser:*l
            runAsGroup:*l runAsNonRoot:*b readOnlyRootFilesystem:*b allowPrivilegeEscalation:*b procMount:*s
            seccompProfile:*SeccompProfile appArmorProfile:*AppArmorProfile
        ServiceAccount kind:s apiVersion:s metadata:ObjectMeta secrets:[ObjectReference]/name+
            imagePullSecrets:[LocalObjectReference] automountServiceAccountToken:*b
        ServiceAccountTokenProjection audience:s expirationSeconds:*l path:s!
        SleepAction seconds:l!
        Sysctl name:s! value:s!
        TCPSocketAction port:x! host:s
        Taint key:s! value:s effect:s! timeAdded:*t
        Toleration key:s operator:s value:s effect:s tolerationSeconds:*l
        TopologySpreadConstraint maxSkew:i! topologyKey:s! whenUnsatisfiable:s! labelSelector:*LabelSelector
            minDomains:*i nodeAffinityPolicy:*s nodeTaintsPolicy:*s matchLabelKeys:[s]
        Volume name:s! ^VolumeSource
        VolumeDevice name:s! devicePath:s!
        VolumeMount name:s! readOnly:b recursiveReadOnly:*s mountPath:s! subPath:s mountPropagation:*s subPathExpr:s
        VolumeMountStatus name:s! mountPath:s! readOnly:b recursiveReadOnly:*s volumeStatus:*a
        VolumeProjection secret:*SecretProjection downwardAPI:*DownwardAPIProjection configMap:*ConfigMapProjection
            serviceAccountToken:*ServiceAccountTokenProjection clusterTrustBundle:*a podCertificate:*a
        VolumeSource hostPath:*HostPathVolumeSource emptyDir:*EmptyDirVolumeSource gcePersistentDisk:*a
            awsElasticBlockStore:*a gitRepo:*a secret:*SecretVolumeSource nfs:*a iscsi:*a glusterfs:*a
            persistentVolumeClaim:*PersistentVolumeClaimVolumeSource rbd:*a flexVolume:*a cinder:*a cephfs:*a flocker:*a
            downwardAPI:*DownwardAPIVolumeSource fc:*a azureFile:*a configMap:*ConfigMapVolumeSource vsphereVolume:*a
            quobyte:*a azureDisk:*a photonPersistentDisk:*a projected:*ProjectedVolumeSource portworxVolume:*a
            scaleIO:*a storageos:*a csi:*a ephemeral:*a image:*a
        WeightedPodAffinityTerm weight:i! podAffinityTerm:PodAffinityTerm!
        """
}

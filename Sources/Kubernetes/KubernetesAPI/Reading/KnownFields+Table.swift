extension KnownFields {
    /// The Kubernetes release that these fields are from.
    static let release = "1.37"

    /// One type per line: its fields, each with the type of its value if that has fields, too.
    ///
    /// Written by `Scripts/generate/kubernetes_fields.py` on 2026-12-23 from kubernetes-37.0.3,
    /// the client that the Kubernetes project generates from its API (Apache 2.0).
    static let table = """
        AWSElasticBlockStoreVolumeSource: fsType partition readOnly volumeID
        Affinity: nodeAffinity=NodeAffinity podAffinity=PodAffinity podAntiAffinity=PodAntiAffinity
        AppArmorProfile: localhostProfile type
        AzureDiskVolumeSource: cachingMode diskName diskURI fsType kind readOnly
        AzureFilePersistentVolumeSource: readOnly secretName secretNamespace shareName
        AzureFileVolumeSource: readOnly secretName shareName
        CELDeviceSelector: expression
        CSIPersistentVolumeSource: controllerExpandSecretRef=SecretReference controllerPublishSecretRef=SecretReference \
         driver fsType nodeExpandSecretRef=SecretReference nodePublishSecretRef=SecretReference \
         nodeStageSecretRef=SecretReference readOnly volumeAttributes volumeHandle
        CSIVolumeSource: driver fsType nodePublishSecretRef=LocalObjectReference readOnly volumeAttributes
        Capabilities: add drop
        CapacityRequirements: requests
        CephFSPersistentVolumeSource: monitors path readOnly secretFile secretRef=SecretReference user
        CephFSVolumeSource: monitors path readOnly secretFile secretRef=LocalObjectReference user
        CinderPersistentVolumeSource: fsType readOnly secretRef=SecretReference volumeID
        CinderVolumeSource: fsType readOnly secretRef=LocalObjectReference volumeID
        ClusterTrustBundleProjection: labelSelector=LabelSelector name optional path signerName user
        ConfigMapEnvSource: name optional
        ConfigMapKeySelector: key name optional
        ConfigMapProjection: items=KeyToPath name optional
        ConfigMapVolumeSource: defaultMode defaultUser items=KeyToPath name optional
        Container: args command env=EnvVar envFrom=EnvFromSource image imagePullPolicy lifecycle=Lifecycle \
         livenessProbe=Probe name ports=ContainerPort readinessProbe=Probe resizePolicy=ContainerResizePolicy \
         resources=ResourceRequirements restartPolicy restartPolicyRules=ContainerRestartRule \
         securityContext=SecurityContext startupProbe=Probe stdin stdinOnce terminationMessagePath \
         terminationMessagePolicy tty volumeDevices=VolumeDevice volumeMounts=VolumeMount workingDir
        ContainerPort: containerPort hostIP hostPort name protocol
        ContainerResizePolicy: resourceName restartPolicy
        ContainerResourceMetricSource: container name target=MetricTarget
        ContainerRestartRule: action exitCodes=ContainerRestartRuleOnExitCodes
        ContainerRestartRuleOnExitCodes: operator values
        CoreResourceClaim: name request
        CronJob: apiVersion kind metadata=ObjectMeta spec=CronJobSpec
        CronJobSpec: concurrencyPolicy failedJobsHistoryLimit jobTemplate=JobTemplateSpec schedule \
         startingDeadlineSeconds successfulJobsHistoryLimit suspend timeZone
        CrossVersionObjectReference: apiVersion kind name
        DaemonSet: apiVersion kind metadata=ObjectMeta spec=DaemonSetSpec
        DaemonSetSpec: minReadySeconds revisionHistoryLimit selector=LabelSelector template=PodTemplateSpec \
         updateStrategy=DaemonSetUpdateStrategy
        DaemonSetUpdateStrategy: rollingUpdate=RollingUpdateDaemonSet type
        Deployment: apiVersion kind metadata=ObjectMeta spec=DeploymentSpec
        DeploymentSpec: minReadySeconds paused progressDeadlineSeconds replicas revisionHistoryLimit \
         selector=LabelSelector strategy=DeploymentStrategy template=PodTemplateSpec
        DeploymentStrategy: rollingUpdate=RollingUpdateDeployment type
        DeviceClaim: config=DeviceClaimConfiguration constraints=DeviceConstraint requests=DeviceRequest
        DeviceClaimConfiguration: opaque=OpaqueDeviceConfiguration requests
        DeviceClass: apiVersion kind metadata=ObjectMeta spec=DeviceClassSpec
        DeviceClassConfiguration: opaque=OpaqueDeviceConfiguration
        DeviceClassSpec: config=DeviceClassConfiguration extendedResourceName selectors=DeviceSelector
        DeviceConstraint: distinctAttribute matchAttribute requests
        DeviceDerivedAttribute: expression name
        DeviceRequest: exactly=ExactDeviceRequest firstAvailable=DeviceSubRequest name
        DeviceSelector: cel=CELDeviceSelector
        DeviceSubRequest: allocationMode capacity=CapacityRequirements count derivedAttributes=DeviceDerivedAttribute \
         deviceClassName name selectors=DeviceSelector tolerations=DeviceToleration
        DeviceToleration: effect key operator tolerationSeconds value
        DownwardAPIProjection: items=DownwardAPIVolumeFile
        DownwardAPIVolumeFile: fieldRef=ObjectFieldSelector mode path resourceFieldRef=ResourceFieldSelector user
        DownwardAPIVolumeSource: defaultMode defaultUser items=DownwardAPIVolumeFile
        EmptyDirVolumeSource: medium mode sizeLimit
        EnvFromSource: configMapRef=ConfigMapEnvSource prefix secretRef=SecretEnvSource
        EnvVar: name value valueFrom=EnvVarSource
        EnvVarSource: configMapKeyRef=ConfigMapKeySelector fieldRef=ObjectFieldSelector fileKeyRef=FileKeySelector \
         resourceFieldRef=ResourceFieldSelector secretKeyRef=SecretKeySelector
        EphemeralContainer: args command env=EnvVar envFrom=EnvFromSource image imagePullPolicy lifecycle=Lifecycle \
         livenessProbe=Probe name ports=ContainerPort readinessProbe=Probe resizePolicy=ContainerResizePolicy \
         resources=ResourceRequirements restartPolicy restartPolicyRules=ContainerRestartRule \
         securityContext=SecurityContext startupProbe=Probe stdin stdinOnce targetContainerName terminationMessagePath \
         terminationMessagePolicy tty volumeDevices=VolumeDevice volumeMounts=VolumeMount workingDir
        EphemeralVolumeSource: volumeClaimTemplate=PersistentVolumeClaimTemplate
        EvictionResponder: name priority
        ExactDeviceRequest: adminAccess allocationMode capacity=CapacityRequirements count \
         derivedAttributes=DeviceDerivedAttribute deviceClassName selectors=DeviceSelector tolerations=DeviceToleration
        ExecAction: command
        ExternalMetricSource: metric=MetricIdentifier target=MetricTarget
        FCVolumeSource: fsType lun readOnly targetWWNs wwids
        FileKeySelector: key optional path volumeName
        FlexPersistentVolumeSource: driver fsType options readOnly secretRef=SecretReference
        FlexVolumeSource: driver fsType options readOnly secretRef=LocalObjectReference
        FlockerVolumeSource: datasetName datasetUUID
        GCEPersistentDiskVolumeSource: fsType partition pdName readOnly
        GRPCAction: mode port service
        GitRepoVolumeSource: directory repository revision
        GlusterfsPersistentVolumeSource: endpoints endpointsNamespace path readOnly
        GlusterfsVolumeSource: endpoints path readOnly
        HPAScalingPolicy: periodSeconds type value
        HPAScalingRules: policies=HPAScalingPolicy selectPolicy stabilizationWindowSeconds tolerance
        HTTPGetAction: host httpHeaders=HTTPHeader path port protocol scheme
        HTTPHeader: name value
        HorizontalPodAutoscaler: apiVersion kind metadata=ObjectMeta spec=HorizontalPodAutoscalerSpec
        HorizontalPodAutoscalerBehavior: scaleDown=HPAScalingRules scaleUp=HPAScalingRules
        HorizontalPodAutoscalerSpec: behavior=HorizontalPodAutoscalerBehavior maxReplicas metrics=MetricSpec minReplicas \
         scaleTargetRef=CrossVersionObjectReference
        HostAlias: hostnames ip
        HostPathVolumeSource: path type
        ISCSIPersistentVolumeSource: chapAuthDiscovery chapAuthSession fsType initiatorName iqn iscsiInterface lun \
         portals readOnly secretRef=SecretReference targetPortal
        ISCSIVolumeSource: chapAuthDiscovery chapAuthSession fsType initiatorName iqn iscsiInterface lun portals \
         readOnly secretRef=LocalObjectReference targetPortal
        ImageVolumeSource: pullPolicy reference
        Job: apiVersion kind metadata=ObjectMeta spec=JobSpec
        JobSchedulingConfiguration: disruptionMode=WorkloadPodGroupDisruptionMode \
         resourceClaims=WorkloadPodGroupResourceClaim schedulingConstraints=WorkloadPodGroupSchedulingConstraints \
         schedulingPolicy=WorkloadPodGroupSchedulingPolicy
        JobSpec: activeDeadlineSeconds backoffLimit backoffLimitPerIndex completionMode completions managedBy \
         manualSelector maxFailedIndexes parallelism podFailurePolicy=PodFailurePolicy podReplacementPolicy \
         scheduling=JobSchedulingConfiguration selector=LabelSelector successPolicy=SuccessPolicy suspend \
         template=PodTemplateSpec ttlSecondsAfterFinished
        JobTemplateSpec: metadata=ObjectMeta spec=JobSpec
        KeyToPath: key mode path user
        LabelSelector: matchExpressions=LabelSelectorRequirement matchLabels
        LabelSelectorRequirement: key operator values
        Lifecycle: postStart=LifecycleHandler preStop=LifecycleHandler stopSignal
        LifecycleHandler: exec=ExecAction httpGet=HTTPGetAction sleep=SleepAction tcpSocket=TCPSocketAction
        LimitRange: apiVersion kind metadata=ObjectMeta spec=LimitRangeSpec
        LimitRangeItem: default defaultRequest max maxLimitRequestRatio min type
        LimitRangeSpec: limits=LimitRangeItem
        LocalObjectReference: name
        LocalVolumeSource: fsType path
        MetricIdentifier: name selector=LabelSelector
        MetricSpec: containerResource=ContainerResourceMetricSource external=ExternalMetricSource \
         object=ObjectMetricSource pods=PodsMetricSource resource=ResourceMetricSource type
        MetricTarget: averageUtilization averageValue type value
        NFSVolumeSource: path readOnly server
        NodeAffinity: preferredDuringSchedulingIgnoredDuringExecution=PreferredSchedulingTerm \
         requiredDuringSchedulingIgnoredDuringExecution=NodeSelector
        NodeSelector: nodeSelectorTerms=NodeSelectorTerm
        NodeSelectorRequirement: key operator values
        NodeSelectorTerm: matchExpressions=NodeSelectorRequirement matchFields=NodeSelectorRequirement
        ObjectFieldSelector: apiVersion fieldPath
        ObjectMeta: annotations creationTimestamp deletionGracePeriodSeconds deletionTimestamp finalizers generateName \
         generation labels name namespace ownerReferences=OwnerReference resourceVersion selfLink uid
        ObjectMetricSource: describedObject=CrossVersionObjectReference metric=MetricIdentifier target=MetricTarget
        ObjectReference: apiVersion fieldPath kind name namespace resourceVersion uid
        OpaqueDeviceConfiguration: driver parameters
        Overhead: podFixed
        OwnerReference: apiVersion blockOwnerDeletion controller kind name uid
        PersistentVolume: apiVersion kind metadata=ObjectMeta spec=PersistentVolumeSpec
        PersistentVolumeClaim: apiVersion kind metadata=ObjectMeta spec=PersistentVolumeClaimSpec
        PersistentVolumeClaimSpec: accessModes dataSource=TypedLocalObjectReference dataSourceRef=TypedObjectReference \
         resources=VolumeResourceRequirements selector=LabelSelector storageClassName volumeAttributesClassName \
         volumeMode volumeName
        PersistentVolumeClaimTemplate: metadata=ObjectMeta spec=PersistentVolumeClaimSpec
        PersistentVolumeClaimVolumeSource: claimName readOnly
        PersistentVolumeSpec: accessModes awsElasticBlockStore=AWSElasticBlockStoreVolumeSource \
         azureDisk=AzureDiskVolumeSource azureFile=AzureFilePersistentVolumeSource capacity \
         cephfs=CephFSPersistentVolumeSource cinder=CinderPersistentVolumeSource claimRef=ObjectReference \
         csi=CSIPersistentVolumeSource fc=FCVolumeSource flexVolume=FlexPersistentVolumeSource \
         flocker=FlockerVolumeSource gcePersistentDisk=GCEPersistentDiskVolumeSource \
         glusterfs=GlusterfsPersistentVolumeSource hostPath=HostPathVolumeSource iscsi=ISCSIPersistentVolumeSource \
         local=LocalVolumeSource mountOptions nfs=NFSVolumeSource nodeAffinity=VolumeNodeAffinity \
         persistentVolumeReclaimPolicy photonPersistentDisk=PhotonPersistentDiskVolumeSource \
         portworxVolume=PortworxVolumeSource quobyte=QuobyteVolumeSource rbd=RBDPersistentVolumeSource \
         scaleIO=ScaleIOPersistentVolumeSource storageClassName storageos=StorageOSPersistentVolumeSource \
         volumeAttributesClassName volumeMode vsphereVolume=VsphereVirtualDiskVolumeSource
        PhotonPersistentDiskVolumeSource: fsType pdID
        Pod: apiVersion kind metadata=ObjectMeta spec=PodSpec
        PodAffinity: preferredDuringSchedulingIgnoredDuringExecution=WeightedPodAffinityTerm \
         requiredDuringSchedulingIgnoredDuringExecution=PodAffinityTerm
        PodAffinityTerm: labelSelector=LabelSelector matchLabelKeys mismatchLabelKeys namespaceSelector=LabelSelector \
         namespaces topologyKey
        PodAntiAffinity: preferredDuringSchedulingIgnoredDuringExecution=WeightedPodAffinityTerm \
         requiredDuringSchedulingIgnoredDuringExecution=PodAffinityTerm
        PodCertificateProjection: certificateChainPath credentialBundlePath keyPath keyType maxExpirationSeconds \
         signerName user userAnnotations
        PodDNSConfig: nameservers options=PodDNSConfigOption searches
        PodDNSConfigOption: name value
        PodDisruptionBudget: apiVersion kind metadata=ObjectMeta spec=PodDisruptionBudgetSpec
        PodDisruptionBudgetSpec: maxUnavailable minAvailable selector=LabelSelector unhealthyPodEvictionPolicy
        PodFailurePolicy: rules=PodFailurePolicyRule
        PodFailurePolicyOnExitCodesRequirement: containerName operator values
        PodFailurePolicyOnPodConditionsPattern: type
        PodFailurePolicyRule: action onExitCodes=PodFailurePolicyOnExitCodesRequirement \
         onPodConditions=PodFailurePolicyOnPodConditionsPattern
        PodOS: name
        PodReadinessGate: conditionType
        PodResourceClaim: name resourceClaimName resourceClaimTemplateName
        PodSchedulingGate: name
        PodSchedulingGroup: podGroupName
        PodSecurityContext: appArmorProfile=AppArmorProfile fsGroup fsGroupChangePolicy runAsGroup runAsNonRoot \
         runAsUser seLinuxChangePolicy seLinuxOptions=SELinuxOptions seccompProfile=SeccompProfile supplementalGroups \
         supplementalGroupsPolicy sysctls=Sysctl windowsOptions=WindowsSecurityContextOptions
        PodSpec: activeDeadlineSeconds affinity=Affinity automountServiceAccountToken containers=Container \
         dnsConfig=PodDNSConfig dnsPolicy enableServiceLinks ephemeralContainers=EphemeralContainer \
         evictionResponders=EvictionResponder hostAliases=HostAlias hostIPC hostNetwork hostPID hostUsers hostname \
         hostnameOverride imagePullSecrets=LocalObjectReference initContainers=Container nodeName nodeSelector os=PodOS \
         overhead preemptionPolicy priority priorityClassName readinessGates=PodReadinessGate \
         resourceClaims=PodResourceClaim resources=ResourceRequirements restartPolicy runtimeClassName schedulerName \
         schedulingGates=PodSchedulingGate schedulingGroup=PodSchedulingGroup securityContext=PodSecurityContext \
         serviceAccount serviceAccountName setHostnameAsFQDN shareProcessNamespace subdomain \
         terminationGracePeriodSeconds tolerations=Toleration topologySpreadConstraints=TopologySpreadConstraint \
         volumes=Volume
        PodTemplate: apiVersion kind metadata=ObjectMeta template=PodTemplateSpec
        PodTemplateSpec: metadata=ObjectMeta spec=PodSpec
        PodsMetricSource: metric=MetricIdentifier target=MetricTarget
        PortworxVolumeSource: fsType readOnly volumeID
        PreferredSchedulingTerm: preference=NodeSelectorTerm weight
        PriorityClass: apiVersion description globalDefault kind metadata=ObjectMeta preemptionPolicy value
        Probe: exec=ExecAction failureThreshold grpc=GRPCAction httpGet=HTTPGetAction initialDelaySeconds periodSeconds \
         successThreshold tcpSocket=TCPSocketAction terminationGracePeriodSeconds timeoutSeconds
        ProjectedVolumeSource: defaultMode defaultUser sources=VolumeProjection
        QuobyteVolumeSource: group readOnly registry tenant user volume
        RBDPersistentVolumeSource: fsType image keyring monitors pool readOnly secretRef=SecretReference user
        RBDVolumeSource: fsType image keyring monitors pool readOnly secretRef=LocalObjectReference user
        ReplicaSet: apiVersion kind metadata=ObjectMeta spec=ReplicaSetSpec
        ReplicaSetSpec: minReadySeconds replicas selector=LabelSelector template=PodTemplateSpec
        ReplicationController: apiVersion kind metadata=ObjectMeta spec=ReplicationControllerSpec
        ReplicationControllerSpec: minReadySeconds replicas selector template=PodTemplateSpec
        ResourceClaimSpec: devices=DeviceClaim
        ResourceClaimTemplate: apiVersion kind metadata=ObjectMeta spec=ResourceClaimTemplateSpec
        ResourceClaimTemplateSpec: metadata=ObjectMeta spec=ResourceClaimSpec
        ResourceFieldSelector: containerName divisor resource
        ResourceMetricSource: name target=MetricTarget
        ResourceQuota: apiVersion kind metadata=ObjectMeta spec=ResourceQuotaSpec
        ResourceQuotaSpec: hard scopeSelector=ScopeSelector scopes
        ResourceRequirements: claims=CoreResourceClaim limits requests
        RollingUpdateDaemonSet: maxSurge maxUnavailable
        RollingUpdateDeployment: maxSurge maxUnavailable
        RollingUpdateStatefulSetStrategy: maxUnavailable partition
        RuntimeClass: apiVersion handler kind metadata=ObjectMeta overhead=Overhead scheduling=Scheduling
        SELinuxOptions: level role type user
        ScaleIOPersistentVolumeSource: fsType gateway protectionDomain readOnly secretRef=SecretReference sslEnabled \
         storageMode storagePool system volumeName
        ScaleIOVolumeSource: fsType gateway protectionDomain readOnly secretRef=LocalObjectReference sslEnabled \
         storageMode storagePool system volumeName
        Scheduling: nodeSelector tolerations=Toleration
        ScopeSelector: matchExpressions=ScopedResourceSelectorRequirement
        ScopedResourceSelectorRequirement: operator scopeName values
        SeccompProfile: localhostProfile type
        SecretEnvSource: name optional
        SecretKeySelector: key name optional
        SecretProjection: items=KeyToPath name optional
        SecretReference: name namespace
        SecretVolumeSource: defaultMode defaultUser items=KeyToPath optional secretName
        SecurityContext: allowPrivilegeEscalation appArmorProfile=AppArmorProfile capabilities=Capabilities privileged \
         procMount readOnlyRootFilesystem runAsGroup runAsNonRoot runAsUser seLinuxOptions=SELinuxOptions \
         seccompProfile=SeccompProfile windowsOptions=WindowsSecurityContextOptions
        ServiceAccountTokenProjection: audience expirationSeconds path user
        SleepAction: seconds
        StatefulSet: apiVersion kind metadata=ObjectMeta spec=StatefulSetSpec
        StatefulSetOrdinals: start
        StatefulSetPersistentVolumeClaimRetentionPolicy: whenDeleted whenScaled
        StatefulSetSpec: minReadySeconds ordinals=StatefulSetOrdinals \
         persistentVolumeClaimRetentionPolicy=StatefulSetPersistentVolumeClaimRetentionPolicy podManagementPolicy \
         replicas revisionHistoryLimit selector=LabelSelector serviceName template=PodTemplateSpec \
         updateStrategy=StatefulSetUpdateStrategy volumeClaimTemplates=PersistentVolumeClaim
        StatefulSetUpdateStrategy: rollingUpdate=RollingUpdateStatefulSetStrategy type
        StorageClass: allowVolumeExpansion allowedTopologies=TopologySelectorTerm apiVersion kind metadata=ObjectMeta \
         mountOptions parameters provisioner reclaimPolicy volumeBindingMode
        StorageOSPersistentVolumeSource: fsType readOnly secretRef=ObjectReference volumeName volumeNamespace
        StorageOSVolumeSource: fsType readOnly secretRef=LocalObjectReference volumeName volumeNamespace
        SuccessPolicy: rules=SuccessPolicyRule
        SuccessPolicyRule: succeededCount succeededIndexes
        Sysctl: name value
        TCPSocketAction: host port
        Toleration: effect key operator tolerationSeconds value
        TopologyConstraint: key
        TopologySelectorLabelRequirement: key values
        TopologySelectorTerm: matchLabelExpressions=TopologySelectorLabelRequirement
        TopologySpreadConstraint: labelSelector=LabelSelector matchLabelKeys maxSkew minDomains nodeAffinityPolicy \
         nodeTaintsPolicy topologyKey whenUnsatisfiable
        TypedLocalObjectReference: apiGroup kind name
        TypedObjectReference: apiGroup kind name namespace
        Volume: awsElasticBlockStore=AWSElasticBlockStoreVolumeSource azureDisk=AzureDiskVolumeSource \
         azureFile=AzureFileVolumeSource cephfs=CephFSVolumeSource cinder=CinderVolumeSource \
         configMap=ConfigMapVolumeSource csi=CSIVolumeSource downwardAPI=DownwardAPIVolumeSource \
         emptyDir=EmptyDirVolumeSource ephemeral=EphemeralVolumeSource fc=FCVolumeSource flexVolume=FlexVolumeSource \
         flocker=FlockerVolumeSource gcePersistentDisk=GCEPersistentDiskVolumeSource gitRepo=GitRepoVolumeSource \
         glusterfs=GlusterfsVolumeSource hostPath=HostPathVolumeSource image=ImageVolumeSource iscsi=ISCSIVolumeSource \
         name nfs=NFSVolumeSource persistentVolumeClaim=PersistentVolumeClaimVolumeSource \
         photonPersistentDisk=PhotonPersistentDiskVolumeSource portworxVolume=PortworxVolumeSource \
         projected=ProjectedVolumeSource quobyte=QuobyteVolumeSource rbd=RBDVolumeSource scaleIO=ScaleIOVolumeSource \
         secret=SecretVolumeSource storageos=StorageOSVolumeSource vsphereVolume=VsphereVirtualDiskVolumeSource
        VolumeDevice: devicePath name
        VolumeMount: bindMountOptions mountPath mountPropagation name readOnly recursiveReadOnly subPath subPathExpr
        VolumeNodeAffinity: required=NodeSelector
        VolumeProjection: clusterTrustBundle=ClusterTrustBundleProjection configMap=ConfigMapProjection \
         downwardAPI=DownwardAPIProjection podCertificate=PodCertificateProjection secret=SecretProjection \
         serviceAccountToken=ServiceAccountTokenProjection
        VolumeResourceRequirements: limits requests
        VsphereVirtualDiskVolumeSource: fsType storagePolicyID storagePolicyName volumePath
        WeightedPodAffinityTerm: podAffinityTerm=PodAffinityTerm weight
        WindowsSecurityContextOptions: gmsaCredentialSpec gmsaCredentialSpecName hostProcess runAsUserName
        WorkloadPodGroupDisruptionMode: all single
        WorkloadPodGroupGangSchedulingPolicy: minCount
        WorkloadPodGroupResourceClaim: name resourceClaimName resourceClaimTemplateName
        WorkloadPodGroupSchedulingConstraints: topology=TopologyConstraint
        WorkloadPodGroupSchedulingPolicy: basic gang=WorkloadPodGroupGangSchedulingPolicy
        """
}

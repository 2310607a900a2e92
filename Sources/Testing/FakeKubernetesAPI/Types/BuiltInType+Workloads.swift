extension BuiltInType {
    /// The types for workloads, disruption budgets, leases, events, devices and priorities, in the format of
    /// `BuiltInType`.
    static let workloadsTable = """
        [apps/v1]
        ControllerRevision kind:s#0 apiVersion:s#0 metadata:ObjectMeta data:a revision:l!
        DaemonSet kind:s#0 apiVersion:s#0 metadata:ObjectMeta spec:DaemonSetSpec status:DaemonSetStatus
        DaemonSetCondition type:s! status:s! lastTransitionTime:t reason:s message:s
        DaemonSetSpec selector:*LabelSelector! template:PodTemplateSpec! updateStrategy:DaemonSetUpdateStrategy
            minReadySeconds:i revisionHistoryLimit:*i#6
        DaemonSetStatus currentNumberScheduled:i! numberMisscheduled:i! desiredNumberScheduled:i! numberReady:i!
            observedGeneration:l updatedNumberScheduled:i numberAvailable:i numberUnavailable:i collisionCount:*i
            conditions:[DaemonSetCondition]/type+
        DaemonSetUpdateStrategy type:s rollingUpdate:*RollingUpdateDaemonSet
        Deployment kind:s#0 apiVersion:s#0 metadata:ObjectMeta spec:DeploymentSpec status:DeploymentStatus
        DeploymentCondition type:s! status:s! lastUpdateTime:t#6 lastTransitionTime:t reason:s#4 message:s
        DeploymentSpec replicas:*i selector:*LabelSelector! template:PodTemplateSpec! strategy:DeploymentStrategy
            minReadySeconds:i revisionHistoryLimit:*i paused:b progressDeadlineSeconds:*i#9
        DeploymentStatus observedGeneration:l replicas:i updatedReplicas:i readyReplicas:i#7 availableReplicas:i#4
            unavailableReplicas:i terminatingReplicas:*i#9 conditions:[DeploymentCondition]/type+#6 collisionCount:*i#8
        DeploymentStrategy type:s rollingUpdate:*RollingUpdateDeployment
        ReplicaSet kind:s#0 apiVersion:s#0 metadata:ObjectMeta spec:ReplicaSetSpec status:ReplicaSetStatus
        ReplicaSetCondition type:s! status:s! lastTransitionTime:t reason:s message:s
        ReplicaSetSpec replicas:*i minReadySeconds:i#4 selector:*LabelSelector!#2 template:PodTemplateSpec
        ReplicaSetStatus replicas:i! fullyLabeledReplicas:i readyReplicas:i#4 availableReplicas:i
            terminatingReplicas:*i#7 observedGeneration:l#3 conditions:[ReplicaSetCondition]/type+#6
        RollingUpdateDaemonSet maxUnavailable:*x maxSurge:*x
        RollingUpdateDeployment maxUnavailable:*x maxSurge:*x
        RollingUpdateStatefulSetStrategy partition:*i maxUnavailable:*x
        StatefulSet kind:s#0 apiVersion:s#0 metadata:ObjectMeta spec:StatefulSetSpec status:StatefulSetStatus
        StatefulSetCondition type:s! status:s! lastTransitionTime:t reason:s message:s
        StatefulSetOrdinals start:i!
        StatefulSetPersistentVolumeClaimRetentionPolicy whenDeleted:s whenScaled:s
        StatefulSetSpec replicas:*i selector:*LabelSelector! template:PodTemplateSpec!
            volumeClaimTemplates:[PersistentVolumeClaim] serviceName:s! podManagementPolicy:s
            updateStrategy:StatefulSetUpdateStrategy revisionHistoryLimit:*i minReadySeconds:i
            persistentVolumeClaimRetentionPolicy:*StatefulSetPersistentVolumeClaimRetentionPolicy
            ordinals:*StatefulSetOrdinals
        StatefulSetStatus observedGeneration:l replicas:i! readyReplicas:i currentReplicas:i updatedReplicas:i
            currentRevision:s updateRevision:s collisionCount:*i#9 conditions:[StatefulSetCondition]/type+
            availableReplicas:i!
        StatefulSetUpdateStrategy type:s rollingUpdate:*RollingUpdateStatefulSetStrategy
        [autoscaling/v1]
        CrossVersionObjectReference~ kind:s! name:s! apiVersion:s
        HorizontalPodAutoscaler kind:s#0 apiVersion:s#0 metadata:ObjectMeta spec:HorizontalPodAutoscalerSpec
            status:HorizontalPodAutoscalerStatus
        HorizontalPodAutoscalerSpec scaleTargetRef:CrossVersionObjectReference! minReplicas:*i maxReplicas:i!
            targetCPUUtilizationPercentage:*i
        HorizontalPodAutoscalerStatus observedGeneration:*l lastScaleTime:*t currentReplicas:i! desiredReplicas:i!
            currentCPUUtilizationPercentage:*i
        Scale kind:s#0 apiVersion:s#0 metadata:ObjectMeta spec:ScaleSpec status:ScaleStatus
        ScaleSpec replicas:i
        ScaleStatus replicas:i! selector:s
        [autoscaling/v2]
        ContainerResourceMetricSource name:s! target:MetricTarget! container:s!
        ContainerResourceMetricStatus name:s! current:MetricValueStatus! container:s!
        CrossVersionObjectReference kind:s! name:s! apiVersion:s
        ExternalMetricSource metric:MetricIdentifier! target:MetricTarget!
        ExternalMetricStatus metric:MetricIdentifier! current:MetricValueStatus!
        HPAScalingPolicy type:s! value:i! periodSeconds:i!
        HPAScalingRules stabilizationWindowSeconds:*i#3 selectPolicy:*s#1 policies:[HPAScalingPolicy] tolerance:*q#4
        HorizontalPodAutoscaler kind:s#0 apiVersion:s#0 metadata:ObjectMeta spec:HorizontalPodAutoscalerSpec
            status:HorizontalPodAutoscalerStatus
        HorizontalPodAutoscalerBehavior scaleUp:*HPAScalingRules scaleDown:*HPAScalingRules
        HorizontalPodAutoscalerCondition type:s! status:s! lastTransitionTime:t reason:s message:s
        HorizontalPodAutoscalerSpec scaleTargetRef:CrossVersionObjectReference! minReplicas:*i maxReplicas:i!
            metrics:[MetricSpec] behavior:*HorizontalPodAutoscalerBehavior
        HorizontalPodAutoscalerStatus observedGeneration:*l lastScaleTime:*t currentReplicas:i desiredReplicas:i!
            currentMetrics:[MetricStatus]! conditions:[HorizontalPodAutoscalerCondition]/type+
        MetricIdentifier name:s! selector:*LabelSelector
        MetricSpec type:s! object:*ObjectMetricSource pods:*PodsMetricSource resource:*ResourceMetricSource
            containerResource:*ContainerResourceMetricSource#7 external:*ExternalMetricSource#5
        MetricStatus type:s! object:*ObjectMetricStatus pods:*PodsMetricStatus resource:*ResourceMetricStatus
            containerResource:*ContainerResourceMetricStatus#7 external:*ExternalMetricStatus#5
        MetricTarget type:s! value:*q averageValue:*q averageUtilization:*i
        MetricValueStatus value:*q averageValue:*q averageUtilization:*i
        ObjectMetricSource describedObject:CrossVersionObjectReference! target:MetricTarget! metric:MetricIdentifier!
        ObjectMetricStatus metric:MetricIdentifier! current:MetricValueStatus!
            describedObject:CrossVersionObjectReference!
        PodsMetricSource metric:MetricIdentifier! target:MetricTarget!
        PodsMetricStatus metric:MetricIdentifier! current:MetricValueStatus!
        ResourceMetricSource name:s! target:MetricTarget!
        ResourceMetricStatus name:s! current:MetricValueStatus!
        [batch/v1]
        CronJob kind:s#0 apiVersion:s#0 metadata:ObjectMeta spec:CronJobSpec status:CronJobStatus
        CronJobSpec schedule:s! timeZone:*s#8 startingDeadlineSeconds:*l#2 concurrencyPolicy:s suspend:*b
            jobTemplate:JobTemplateSpec! successfulJobsHistoryLimit:*i failedJobsHistoryLimit:*i
        CronJobStatus active:[ObjectReference] lastScheduleTime:*t#4 lastSuccessfulTime:*t
        Job kind:s#0 apiVersion:s#0 metadata:ObjectMeta spec:JobSpec status:JobStatus
        JobCondition type:s! status:s! lastProbeTime:t lastTransitionTime:t reason:s message:s
        JobSpec parallelism:*i completions:*i activeDeadlineSeconds:*l podFailurePolicy:*PodFailurePolicy#11
            successPolicy:*SuccessPolicy#16 backoffLimit:*i#7 backoffLimitPerIndex:*i#12 maxFailedIndexes:*i
            selector:*LabelSelector#4 manualSelector:*b template:PodTemplateSpec! ttlSecondsAfterFinished:*i#8
            completionMode:*s suspend:*b podReplacementPolicy:*s#14 managedBy:*s
        JobStatus conditions:[JobCondition]+type startTime:*t completionTime:*t active:i succeeded:i failed:i
            terminating:*i#11 completedIndexes:s#7 failedIndexes:*s#10
            uncountedTerminatedPods:*UncountedTerminatedPods#8 ready:*i
        JobTemplateSpec metadata:ObjectMeta spec:JobSpec
        PodFailurePolicy rules:[PodFailurePolicyRule]!
        PodFailurePolicyOnExitCodesRequirement containerName:*s operator:s! values:[i]/!
        PodFailurePolicyOnPodConditionsPattern type:s! status:s!
        PodFailurePolicyRule action:s! onExitCodes:*PodFailurePolicyOnExitCodesRequirement
            onPodConditions:[PodFailurePolicyOnPodConditionsPattern]
        SuccessPolicy rules:[SuccessPolicyRule]!
        SuccessPolicyRule succeededIndexes:*s succeededCount:*i
        UncountedTerminatedPods succeeded:[s]/ failed:[s]/
        [coordination.k8s.io/v1]
        Lease kind:s#0 apiVersion:s#0 metadata:ObjectMeta spec:LeaseSpec
        LeaseSpec holderIdentity:*s leaseDurationSeconds:*i acquireTime:*m renewTime:*m leaseTransitions:*i strategy:*s
            preferredHolder:*s
        [events.k8s.io/v1]
        Event kind:s#0 apiVersion:s#0 metadata:ObjectMeta! eventTime:m! series:*EventSeries reportingController:s
            reportingInstance:s action:s reason:s regarding:ObjectReference related:*ObjectReference note:s type:s
            deprecatedSource:EventSource deprecatedFirstTimestamp:t deprecatedLastTimestamp:t deprecatedCount:i
        EventSeries count:i! lastObservedTime:m!
        [policy/v1]
        Eviction kind:s#0 apiVersion:s#0 metadata:ObjectMeta deleteOptions:*DeleteOptions
        PodDisruptionBudget kind:s#0 apiVersion:s#0 metadata:ObjectMeta spec:PodDisruptionBudgetSpec
            status:PodDisruptionBudgetStatus
        PodDisruptionBudgetSpec minAvailable:*x selector:*LabelSelector maxUnavailable:*x unhealthyPodEvictionPolicy:*s
        PodDisruptionBudgetStatus observedGeneration:l disruptedPods:{t} disruptionsAllowed:i! currentHealthy:i!
            desiredHealthy:i! expectedPods:i! conditions:[Condition]/type+
        [resource.k8s.io/v1]
        AllocatedDeviceStatus driver:s! pool:s! device:s! shareID:*s#7 conditions:[Condition]/type!#4 data:*a
            networkData:*NetworkDeviceData
        AllocationResult devices:DeviceAllocationResult nodeSelector:*NodeSelector#3 allocationTimestamp:*t#5
        CELDeviceSelector expression:s!
        CapacityRequestPolicy default:*q! validValues:[q]#3 validRange:*CapacityRequestPolicyRange
        CapacityRequestPolicyRange min:*q max:*q step:*q
        CapacityRequirements requests:{q}
        Counter value:q!
        CounterSet name:s! counters:{Counter}
        Device name:s! attributes:{DeviceAttribute} capacity:{DeviceCapacity}
            consumesCounters:[DeviceCounterConsumption] nodeName:*s nodeSelector:*NodeSelector allNodes:*b
            taints:[DeviceTaint] bindsToNode:*b bindingConditions:[s] bindingFailureConditions:[s]
            allowMultipleAllocations:*b nodeAllocatableResourceMappings:{NodeAllocatableResourceMapping}
        DeviceAllocationConfiguration source:s! requests:[s] ^DeviceConfiguration#3
        DeviceAllocationResult results:[DeviceRequestAllocationResult] config:[DeviceAllocationConfiguration]
        DeviceAttribute int:*l#2 bool:*b string:*s version:*s ints:[l] bools:[b] strings:[s] versions:[s]
        DeviceCapacity value:q! requestPolicy:*CapacityRequestPolicy
        DeviceClaim requests:[DeviceRequest]! constraints:[DeviceConstraint] config:[DeviceClaimConfiguration]
        DeviceClaimConfiguration requests:[s] ^DeviceConfiguration#2
        DeviceClass kind:s#0 apiVersion:s#0 metadata:ObjectMeta spec:DeviceClassSpec!
        DeviceClassConfiguration ^DeviceConfiguration#1
        DeviceClassSpec selectors:[DeviceSelector] config:[DeviceClassConfiguration] extendedResourceName:*s#4
        DeviceConfiguration opaque:*OpaqueDeviceConfiguration
        DeviceConstraint requests:[s] matchAttribute:*s distinctAttribute:*s
        DeviceCounterConsumption counterSet:s! counters:{Counter}
        DeviceRequest name:s! exactly:*ExactDeviceRequest firstAvailable:[DeviceSubRequest]
        DeviceRequestAllocationResult request:s! driver:s! pool:s! device:s! adminAccess:*b
            tolerations:[DeviceToleration] bindingConditions:[s] bindingFailureConditions:[s] shareID:*s
            consumedCapacity:{q}
        DeviceSelector cel:*CELDeviceSelector
        DeviceSubRequest name:s! deviceClassName:s! selectors:[DeviceSelector] allocationMode:s count:l
            tolerations:[DeviceToleration] capacity:*CapacityRequirements
        DeviceTaint key:s! value:s effect:s! timeAdded:*t
        DeviceToleration key:s operator:s value:s effect:s tolerationSeconds:*l
        ExactDeviceRequest deviceClassName:s! selectors:[DeviceSelector] allocationMode:s count:l adminAccess:*b
            tolerations:[DeviceToleration] capacity:*CapacityRequirements
        NetworkDeviceData interfaceName:s ips:[s] hardwareAddress:s
        NodeAllocatableResourceMapping capacityKey:*s allocationMultiplier:*q
        OpaqueDeviceConfiguration driver:s! parameters:a!
        ResourceClaim kind:s#0 apiVersion:s#0 metadata:ObjectMeta spec:ResourceClaimSpec! status:ResourceClaimStatus
        ResourceClaimConsumerReference apiGroup:s resource:s!#3 name:s! uid:s!
        ResourceClaimSpec devices:DeviceClaim!
        ResourceClaimStatus allocation:*AllocationResult reservedFor:[ResourceClaimConsumerReference]/uid+
            devices:[AllocatedDeviceStatus]/driver,device,pool,shareID#4
        ResourceClaimTemplate kind:s#0 apiVersion:s#0 metadata:ObjectMeta spec:ResourceClaimTemplateSpec!
        ResourceClaimTemplateSpec metadata:ObjectMeta spec:ResourceClaimSpec!
        ResourcePool name:s! generation:l! resourceSliceCount:l!
        ResourceSlice kind:s#0 apiVersion:s#0 metadata:ObjectMeta spec:ResourceSliceSpec!
        ResourceSliceSpec driver:s! pool:ResourcePool! nodeName:*s nodeSelector:*NodeSelector allNodes:*b
            devices:[Device] perDeviceNodeSelection:*b sharedCounters:[CounterSet]
        [scheduling.k8s.io/v1]
        PriorityClass kind:s#0 apiVersion:s#0 metadata:ObjectMeta value:i! globalDefault:b description:s
            preemptionPolicy:*s
        [scheduling.k8s.io/v1alpha2]
        BasicSchedulingPolicy
        GangSchedulingPolicy minCount:i!
        PodGroup kind:s#0 apiVersion:s#0 metadata:ObjectMeta spec:PodGroupSpec! status:PodGroupStatus
        PodGroupResourceClaim name:s! resourceClaimName:*s resourceClaimTemplateName:*s
        PodGroupResourceClaimStatus name:s! resourceClaimName:*s
        PodGroupSchedulingConstraints topology:[TopologyConstraint]
        PodGroupSchedulingPolicy basic:*BasicSchedulingPolicy gang:*GangSchedulingPolicy
        PodGroupSpec podGroupTemplateRef:*PodGroupTemplateReference! schedulingPolicy:PodGroupSchedulingPolicy!
            schedulingConstraints:*PodGroupSchedulingConstraints resourceClaims:[PodGroupResourceClaim]/name+
            disruptionMode:*s priorityClassName:s priority:*i
        PodGroupStatus conditions:[Condition]/type+ resourceClaimStatuses:[PodGroupResourceClaimStatus]/name+
        PodGroupTemplate name:s! schedulingPolicy:PodGroupSchedulingPolicy!
            schedulingConstraints:*PodGroupSchedulingConstraints! resourceClaims:[PodGroupResourceClaim]/name+
            disruptionMode:*s priorityClassName:s priority:*i
        PodGroupTemplateReference workload:*WorkloadPodGroupTemplateReference!
        TopologyConstraint key:s!
        TypedLocalObjectReference apiGroup:s kind:s! name:s!
        Workload kind:s#0 apiVersion:s#0 metadata:ObjectMeta spec:WorkloadSpec!
        WorkloadPodGroupTemplateReference workloadName:s! podGroupTemplateName:s!
        WorkloadSpec controllerRef:*TypedLocalObjectReference podGroupTemplates:[PodGroupTemplate]/name!
        """
}

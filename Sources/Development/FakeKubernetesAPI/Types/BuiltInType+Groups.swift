extension BuiltInType {
    /// The types of the named API groups, in the format of `BuiltInType`.
    static let groupsTable: String = """
        [apps/v1]
        Deployment kind:s apiVersion:s metadata:ObjectMeta spec:DeploymentSpec status:DeploymentStatus
        DeploymentCondition type:s! status:s! lastUpdateTime:t lastTransitionTime:t reason:s message:s
        DeploymentSpec replicas:*i selector:*LabelSelector! template:PodTemplateSpec! strategy:DeploymentStrategy
            minReadySeconds:i revisionHistoryLimit:*i paused:b progressDeadlineSeconds:*i
        DeploymentStatus observedGeneration:l replicas:i updatedReplicas:i readyReplicas:i availableReplicas:i
            unavailableReplicas:i terminatingReplicas:*i conditions:[DeploymentCondition]/type+ collisionCount:*i
        DeploymentStrategy type:s rollingUpdate:*RollingUpdateDeployment
        RollingUpdateDeployment maxUnavailable:*x maxSurge:*x
        [autoscaling/v1]
        Scale kind:s apiVersion:s metadata:ObjectMeta spec:ScaleSpec status:ScaleStatus
        ScaleSpec replicas:i
        ScaleStatus replicas:i! selector:s
        [batch/v1]
        Job kind:s apiVersion:s metadata:ObjectMeta spec:JobSpec status:JobStatus
        JobCondition type:s! status:s! lastProbeTime:t lastTransitionTime:t reason:s message:s
        JobSpec parallelism:*i completions:*i activeDeadlineSeconds:*l podFailurePolicy:*a successPolicy:*a
            backoffLimit:*i backoffLimitPerIndex:*i maxFailedIndexes:*i selector:*LabelSelector manualSelector:*b
            template:PodTemplateSpec! ttlSecondsAfterFinished:*i completionMode:*s suspend:*b podReplacementPolicy:*s
            managedBy:*s
        JobStatus conditions:[JobCondition]+type startTime:*t completionTime:*t active:i succeeded:i failed:i
            terminating:*i completedIndexes:s failedIndexes:*s uncountedTerminatedPods:*UncountedTerminatedPods ready:*i
        UncountedTerminatedPods succeeded:[s]/ failed:[s]/
        [coordination.k8s.io/v1]
        Lease kind:s apiVersion:s metadata:ObjectMeta spec:LeaseSpec
        LeaseSpec holderIdentity:*s leaseDurationSeconds:*i acquireTime:*m renewTime:*m leaseTransitions:*i strategy:*s
            preferredHolder:*s
        [events.k8s.io/v1]
        Event kind:s apiVersion:s metadata:ObjectMeta! eventTime:m! series:*EventSeries reportingController:s
            reportingInstance:s action:s reason:s regarding:ObjectReference related:*ObjectReference note:s type:s
            deprecatedSource:EventSource deprecatedFirstTimestamp:t deprecatedLastTimestamp:t deprecatedCount:i
        EventSeries count:i! lastObservedTime:m!
        [policy/v1]
        Eviction kind:s apiVersion:s metadata:ObjectMeta deleteOptions:*DeleteOptions
        PodDisruptionBudget kind:s apiVersion:s metadata:ObjectMeta spec:PodDisruptionBudgetSpec
            status:PodDisruptionBudgetStatus
        PodDisruptionBudgetSpec minAvailable:*x selector:*LabelSelector maxUnavailable:*x unhealthyPodEvictionPolicy:*s
        PodDisruptionBudgetStatus observedGeneration:l disruptedPods:{t} disruptionsAllowed:i! currentHealthy:i!
            desiredHealthy:i! expectedPods:i! conditions:[Condition]/type+
        [rbac.authorization.k8s.io/v1]
        RoleBinding kind:s apiVersion:s metadata:ObjectMeta subjects:[Subject] roleRef:RoleRef!
        RoleRef~ apiGroup:s! kind:s! name:s!
        Subject~ kind:s! apiGroup:s name:s! namespace:s
        [resource.k8s.io/v1]
        AllocatedDeviceStatus driver:s! pool:s! device:s! shareID:*s conditions:[Condition]/type! data:*a networkData:*a
        AllocationResult devices:DeviceAllocationResult nodeSelector:*NodeSelector allocationTimestamp:*t
        CELDeviceSelector expression:s!
        CapacityRequirements requests:{q}
        DeviceAllocationResult results:[DeviceRequestAllocationResult] config:[a]
        DeviceClaim requests:[DeviceRequest]! constraints:[DeviceConstraint] config:[a]
        DeviceConstraint requests:[s] matchAttribute:*s distinctAttribute:*s
        DeviceRequest name:s! exactly:*ExactDeviceRequest firstAvailable:[DeviceSubRequest]
        DeviceRequestAllocationResult request:s! driver:s! pool:s! device:s! adminAccess:*b
            tolerations:[DeviceToleration] bindingConditions:[s] bindingFailureConditions:[s] shareID:*s
            consumedCapacity:{q}
        DeviceSelector cel:*CELDeviceSelector
        DeviceSubRequest name:s! deviceClassName:s! selectors:[DeviceSelector] allocationMode:s count:l
            tolerations:[DeviceToleration] capacity:*CapacityRequirements
        DeviceToleration key:s operator:s value:s effect:s tolerationSeconds:*l
        ExactDeviceRequest deviceClassName:s! selectors:[DeviceSelector] allocationMode:s count:l adminAccess:*b
            tolerations:[DeviceToleration] capacity:*CapacityRequirements
        ResourceClaim kind:s apiVersion:s metadata:ObjectMeta spec:ResourceClaimSpec! status:ResourceClaimStatus
        ResourceClaimConsumerReference apiGroup:s resource:s! name:s! uid:s!
        ResourceClaimSpec devices:DeviceClaim!
        ResourceClaimStatus allocation:*AllocationResult reservedFor:[ResourceClaimConsumerReference]/uid+
            devices:[AllocatedDeviceStatus]/driver,device,pool,shareID
        ResourceClaimTemplate kind:s apiVersion:s metadata:ObjectMeta spec:ResourceClaimTemplateSpec!
        ResourceClaimTemplateSpec metadata:ObjectMeta spec:ResourceClaimSpec!
        [scheduling.k8s.io/v1]
        PriorityClass kind:s apiVersion:s metadata:ObjectMeta value:i! globalDefault:b description:s preemptionPolicy:*s
        [scheduling.k8s.io/v1alpha2]
        BasicSchedulingPolicy
        GangSchedulingPolicy minCount:i!
        PodGroup kind:s apiVersion:s metadata:ObjectMeta spec:PodGroupSpec! status:PodGroupStatus
        PodGroupResourceClaim name:s! resourceClaimName:*s resourceClaimTemplateName:*s
        PodGroupResourceClaimStatus name:s! resourceClaimName:*s
        PodGroupSchedulingConstraints topology:[TopologyConstraint]
        PodGroupSchedulingPolicy basic:*BasicSchedulingPolicy gang:*GangSchedulingPolicy
        PodGroupSpec podGroupTemplateRef:*PodGroupTemplateReference! schedulingPolicy:PodGroupSchedulingPolicy!
            schedulingConstraints:*PodGroupSchedulingConstraints resourceClaims:[PodGroupResourceClaim]/name+
            disruptionMode:*s priorityClassName:s priority:*i
        PodGroupStatus conditions:[Condition]/type+ resourceClaimStatuses:[PodGroupResourceClaimStatus]/name+
        PodGroupTemplateReference workload:*WorkloadPodGroupTemplateReference!
        TopologyConstraint key:s!
        WorkloadPodGroupTemplateReference workloadName:s! podGroupTemplateName:s!
        [apiextensions.k8s.io/v1]
        CustomResourceConversion strategy:s! webhook:*a
        CustomResourceDefinition kind:s apiVersion:s metadata:ObjectMeta spec:CustomResourceDefinitionSpec!
            status:CustomResourceDefinitionStatus
        CustomResourceDefinitionCondition type:s! status:s! lastTransitionTime:t reason:s message:s observedGeneration:l
        CustomResourceDefinitionNames plural:s! singular:s shortNames:[s] kind:s! listKind:s categories:[s]
        CustomResourceDefinitionSpec group:s! names:CustomResourceDefinitionNames! scope:s!
            versions:[CustomResourceDefinitionVersion]! conversion:*CustomResourceConversion preserveUnknownFields:b
        CustomResourceDefinitionStatus conditions:[CustomResourceDefinitionCondition]/type!
            acceptedNames:CustomResourceDefinitionNames! storedVersions:[s]! observedGeneration:l
        CustomResourceDefinitionVersion name:s! served:b! storage:b! deprecated:b deprecationWarning:*s
            schema:*CustomResourceValidation subresources:*CustomResourceSubresources additionalPrinterColumns:[a]
            selectableFields:[a]
        CustomResourceSubresourceScale specReplicasPath:s! statusReplicasPath:s! labelSelectorPath:*s
        CustomResourceSubresourceStatus
        CustomResourceSubresources status:*CustomResourceSubresourceStatus scale:*CustomResourceSubresourceScale
        CustomResourceValidation openAPIV3Schema:*a
        [authentication.k8s.io/v1]
        TokenRequest kind:s apiVersion:s metadata:ObjectMeta spec:TokenRequestSpec! status:TokenRequestStatus
        TokenRequestSpec audiences:[s]! expirationSeconds:*l! boundObjectRef:*a!
        TokenRequestStatus token:s! expirationTimestamp:t!
        TokenReview kind:s apiVersion:s metadata:ObjectMeta spec:TokenReviewSpec! status:TokenReviewStatus
        TokenReviewSpec token:s audiences:[s]
        TokenReviewStatus authenticated:b user:UserInfo audiences:[s] error:s
        UserInfo username:s uid:s groups:[s] extra:{[s]}
        [authorization.k8s.io/v1]
        NonResourceAttributes path:s verb:s
        ResourceAttributes namespace:s verb:s group:s version:s resource:s subresource:s name:s fieldSelector:*a
            labelSelector:*a
        SelfSubjectAccessReview kind:s apiVersion:s metadata:ObjectMeta spec:SelfSubjectAccessReviewSpec!
            status:SubjectAccessReviewStatus
        SelfSubjectAccessReviewSpec resourceAttributes:*ResourceAttributes nonResourceAttributes:*NonResourceAttributes
        SubjectAccessReview kind:s apiVersion:s metadata:ObjectMeta spec:SubjectAccessReviewSpec!
            status:SubjectAccessReviewStatus
        SubjectAccessReviewSpec resourceAttributes:*ResourceAttributes nonResourceAttributes:*NonResourceAttributes
            user:s groups:[s] extra:{[s]} uid:s
        SubjectAccessReviewStatus allowed:b! denied:b reason:s evaluationError:s
        """
}

extension KnownFields {
    /// Fields that are newer than `table`.
    static let newerTable: String = "DeploymentSpec: scheduling"

    /// The `spec` of other projects' kinds, in the format of `table`. `*` stands for any key.
    ///
    /// List a field only if Berth follows it, or if it changes neither which pods exist nor where they may run. Users
    /// are told of every other field.
    static let neighboursTable: String = """
        LeaderWorkerSet.leaderworkerset.x-k8s.io: groupIdentity groupReplacementPolicy networkConfig \
         leaderWorkerTemplate=LeaderWorkerTemplate placementPolicy=GroupPlacement podTerminationPolicy replicas \
         rolloutStrategy=GroupRollout startupPolicy
        LeaderWorkerTemplate: leaderTemplate=PodTemplateSpec maxGroupRestarts persistentVolumeClaimRetentionPolicy \
         restartBackoff restartPolicy size subGroupPolicy=SubGroupPolicy volumeClaimTemplates workerTemplate=PodTemplateSpec
        SubGroupPolicy: subGroupPolicyType subGroupSize
        GroupPlacement: subGroup=GroupPlacement topology type
        GroupRollout: rollingUpdateConfiguration type
        DisaggregatedSet.disaggregatedset.x-k8s.io: placementPolicy=GroupPlacement roles=DisaggregatedRole \
         rolloutStrategy scalingPolicy slices
        DisaggregatedRole: metadata name scaling spec=LeaderWorkerSet.leaderworkerset.x-k8s.io
        JobSet.jobset.x-k8s.io: activeDeadlineSeconds coordinator failurePolicy=JobSetFailurePolicy managedBy network \
         replicatedJobs=ReplicatedJob scheduling=JobSetScheduling startupPolicy successPolicy suspend \
         ttlSecondsAfterFinished volumeClaimPolicies
        JobSetFailurePolicy: maxRestarts restartPolicy restartStrategy rules
        ReplicatedJob: dependsOn groupName name replicas template=JobTemplateSpec
        JobSetScheduling: disruptionMode job=JobSetScheduling replicatedJobs=JobSetScheduling schedulingConstraints \
         schedulingPolicy targetReplicatedJobs
        TrainJob.trainer.kubeflow.org: activeDeadlineSeconds annotations initializer labels managedBy podSpecOverrides \
         podTemplateOverrides runtimePatches runtimeRef suspend trainer=Trainer
        Trainer: args command env image numNodes numProcPerNode resourcesPerNode
        PyTorchJob.kubeflow.org: elasticPolicy nprocPerNode pytorchReplicaSpecs=ReplicaSpecs runPolicy=RunPolicy
        TFJob.kubeflow.org: enableDynamicWorker runPolicy=RunPolicy successPolicy tfReplicaSpecs=ReplicaSpecs
        XGBoostJob.kubeflow.org: runPolicy=RunPolicy xgbReplicaSpecs=ReplicaSpecs
        PaddleJob.kubeflow.org: elasticPolicy paddleReplicaSpecs=ReplicaSpecs runPolicy=RunPolicy
        JAXJob.kubeflow.org: jaxReplicaSpecs=ReplicaSpecs runPolicy=RunPolicy
        MPIJob.kubeflow.org: cleanPodPolicy launcherCreationPolicy mainContainer mpiImplementation \
         mpiReplicaSpecs=ReplicaSpecs runLauncherAsWorker runPolicy=RunPolicy slotsPerWorker sshAuthMountPath
        ReplicaSpecs: *=ReplicaSpec
        ReplicaSpec: replicas restartPolicy template=PodTemplateSpec
        RunPolicy: activeDeadlineSeconds backoffLimit cleanPodPolicy managedBy schedulingPolicy suspend \
         ttlSecondsAfterFinished
        RayCluster.ray.io: authOptions autoscalerOptions enableInTreeAutoscaling gcsFaultToleranceOptions \
         headGroupSpec=RayHeadGroup headServiceAnnotations historyServerOptions idleTerminationOptions managedBy \
         networkPolicy rayVersion suspend tlsOptions upgradeStrategy workerGroupSpecs=RayWorkerGroup
        RayHeadGroup: enableIngress headService ingressOptions labels rayStartParams replicas resources serviceType \
         template=PodTemplateSpec
        RayWorkerGroup: groupName idleTimeoutSeconds labelRefs labels maxReplicas minReplicas numOfHosts priority \
         rayStartParams replicas resources scaleStrategy suspend template=PodTemplateSpec
        RayJob.ray.io: activeDeadlineSeconds backoffLimit clusterSelector deletionStrategy entrypoint entrypointNumCpus \
         entrypointNumGpus entrypointResources jobId managedBy metadata preRunningDeadlineSeconds \
         rayClusterSpec=RayCluster.ray.io runtimeEnvYAML shutdownAfterJobFinishes submissionMode submitterConfig \
         submitterPodTemplate=PodTemplateSpec suspend ttlSecondsAfterFinished
        RayService.ray.io: deploymentUnhealthySecondThreshold excludeHeadPodFromServeSvc managedBy \
         rayClusterConfig=RayCluster.ray.io rayClusterDeletionDelaySeconds serveConfigV2 serveService \
         serviceUnhealthySecondThreshold upgradeStrategy
        Job.batch.volcano.sh: maxRetry minAvailable minSuccess networkTopology plugins policies priorityClassName queue \
         runningEstimate schedulerName tasks=VolcanoTask ttlSecondsAfterFinished volumes
        VolcanoTask: dependsOn maxRetry minAvailable name partitionPolicy policies replicas template=PodTemplateSpec \
         topologyPolicy
        InferenceService.serving.kserve.io: explainer predictor tracing transformer
        LLMInferenceService.serving.kserve.io: annotations baseRefs kvCacheOffloading labels model parallelism prefill \
         replicas rolloutStrategy router scaling storageInitializer template tracing worker
        PodCliqueSet.grove.io: replicas revisionHistoryLimit template=PodCliqueSetTemplate updateStrategy
        PodCliqueSetTemplate: cliqueStartupType cliques headlessServiceConfig podCliqueScalingGroups priorityClassName \
         terminationDelay topologyConstraint
        NodePool.karpenter.sh: disruption=NodePoolDisruption limits replicas template=NodeClaimTemplate weight
        NodePoolDisruption: budgets=NodePoolBudget consolidateAfter consolidationPolicy
        NodePoolBudget: duration nodes reasons schedule
        NodeClaimTemplate: metadata spec=NodeClaimSpec
        NodeClaimSpec: expireAfter nodeClassRef requirements=NodeRequirement startupTaints taints terminationGracePeriod
        NodeRequirement: key minValues operator values
        """
}

# Tests of charts/berth/files/alerts.yaml for `promtool test rules`: each alert fires on metrics as Berth exports them, and stays silent on a
# healthy controller.
rule_files: [../charts/berth/files/alerts.yaml]
evaluation_interval: 1m
tests:
  - name: a healthy pair of replicas with all GPUs in use
    interval: 1m
    input_series:
      - {series: 'berth_synced{instance="a"}', values: '1x600'}
      - {series: 'berth_leader{instance="a"}', values: '1x600'}
      - {series: 'berth_leader{instance="b"}', values: '0x600'}
      - {series: 'berth_cycles_total{result="accepted"}', values: '0+5x600'}
      - {series: 'berth_cycles_total{result="refused"}', values: '0x600'}
      - {series: 'berth_api_requests_total{verb="patch",code="200"}', values: '0+9x600'}
      # One refusal, as after the start of an API server that has not loaded its roles.
      - {series: 'berth_api_requests_total{verb="patch",code="403"}', values: '_x60 0 1x500'}
      - {series: 'berth_action_queue_depth{instance="a"}', values: '0 12 0 0 3x9 0x600'}
      - {series: 'berth_self_check_differences_total{resource="pods"}', values: '0x600'}
      - {series: 'berth_extender_sampled_requests_total', values: '0x600'}
      - {series: 'berth_extender_duration_seconds_bucket{verb="filter",le="0.001"}', values: '0+60x600'}
      - {series: 'berth_extender_duration_seconds_bucket{verb="filter",le="+Inf"}', values: '0+60x600'}
      - {series: 'berth_gpus{state="allocatable"}', values: '64x600'}
      - {series: 'berth_gpus{state="allocated"}', values: '60x600'}
      - {series: 'berth_pending_pods{reason="insufficientCapacity"}', values: '3x600'}
      - {series: 'berth_machine_events_total{pool="h100",capacity_type="on-demand",event="lost"}', values: '0x600'}
      - {series: 'berth_machine_events_total{pool="h100",capacity_type="spot",event="lost"}', values: '0 1 2x600'}
    promql_expr_test:
      - {expr: 'ALERTS{alertstate="firing"}', eval_time: 9h, exp_samples: []}
      - {expr: 'ALERTS{alertstate="firing"}', eval_time: 77m, exp_samples: []}

  - name: a dry run
    interval: 1m
    input_series:
      - {series: 'berth_synced{instance="a"}', values: '1x600'}
    promql_expr_test:
      - {expr: 'ALERTS{alertstate="firing"}', eval_time: 1h, exp_samples: []}

  - name: no replica leads
    interval: 1m
    input_series:
      - {series: 'berth_leader{instance="a"}', values: '0x10'}
      - {series: 'berth_leader{instance="b"}', values: '0x10'}
    alert_rule_test:
      - alertname: BerthHasNoLeader
        eval_time: 5m
        exp_alerts:
          - exp_labels: {severity: critical}
            exp_annotations:
              summary: No replica of Berth acts
              description: >-
                Gated pods stay gated, and no node is bought or removed, until a replica holds the lease. If none can start,
                kube-scheduler can take over, but may then end running work.
                See Hand over to kube-scheduler in docs/guides/upgrade-and-remove.md.

  - name: no replica runs
    interval: 1m
    input_series: []
    alert_rule_test:
      - alertname: BerthHasNoLeader
        eval_time: 5m
        exp_alerts:
          - exp_labels: {severity: critical}
            exp_annotations:
              summary: No replica of Berth acts
              description: >-
                Gated pods stay gated, and no node is bought or removed, until a replica holds the lease. If none can start,
                kube-scheduler can take over, but may then end running work.
                See Hand over to kube-scheduler in docs/guides/upgrade-and-remove.md.

  - name: the leader's watch fails
    interval: 1m
    input_series:
      - {series: 'berth_leader{instance="a"}', values: '1x30'}
      - {series: 'berth_synced{instance="a"}', values: '1 0x30'}
    alert_rule_test:
      - alertname: BerthIsBlind
        eval_time: 2m
      - alertname: BerthIsBlind
        eval_time: 25m
        exp_alerts:
          - exp_labels: {severity: critical}
            exp_annotations:
              summary: Berth's leader cannot watch pods or nodes
              description: It evicts no pod and deletes no machine, and new pods may wait, until its watches work again.

  - name: many bought nodes are down
    interval: 1m
    input_series:
      - {series: 'berth_kept_down_nodes', values: '0 8x30'}
    alert_rule_test:
      - alertname: ManyNodesDown
        eval_time: 2m
      - alertname: ManyNodesDown
        eval_time: 25m
        exp_alerts:
          - exp_labels: {severity: warning}
            exp_annotations:
              summary: Many nodes are down at once
              description: Berth suspects the network or the control plane, and keeps their machines. These still cost money.

  - name: one refused plan
    interval: 1m
    input_series:
      - {series: 'berth_cycles_total{result="refused"}', values: '0x5 1x20'}
    alert_rule_test:
      - alertname: BerthPlanRefused
        eval_time: 8m
        exp_alerts:
          - exp_labels: {severity: warning}
            exp_annotations:
              summary: The verifier refused a plan of Berth
              description: The workloads that it refused stay pending. This is a bug of Berth; its log has the evidence.

  - name: a long wait
    interval: 1m
    input_series:
      - {series: 'berth_queue_longest_wait_seconds{namespace="ml"}', values: '172500+60x30'}
    alert_rule_test:
      - alertname: WorkloadWaitsLong
        eval_time: 10m
      - alertname: WorkloadWaitsLong
        eval_time: 20m
        exp_alerts:
          - exp_labels: {severity: warning, namespace: ml}
            exp_annotations:
              summary: A workload in ml has waited for GPUs for more than two days
              description: berth queue shows who is ahead of it, and which nodes it has reserved.

  - name: a replica waits
    interval: 1m
    input_series:
      - {series: 'berth_service_waiting_since_seconds{workload="Deployment ml/chat"}', values: '60+0x10'}
    alert_rule_test:
      - alertname: ReplicaWaits
        eval_time: 6m
      - alertname: ReplicaWaits
        eval_time: 7m
        exp_alerts:
          - exp_labels: {severity: warning, workload: Deployment ml/chat}
            exp_annotations:
              summary: A replica of Deployment ml/chat has waited for a node for more than five minutes
              description: berth explain with the service's name says why.

  - name: a right is missing
    interval: 1m
    input_series:
      - {series: 'berth_api_requests_total{verb="patch",code="403"}', values: '0+1x60'}
    alert_rule_test:
      - alertname: BerthLacksPermission
        eval_time: 40m
        exp_alerts:
          - exp_labels: {severity: warning, verb: patch}
            exp_annotations:
              summary: The API server refuses calls of Berth
              description: 15 patch calls were refused in 15 minutes.

  - name: actions pile up
    interval: 1m
    input_series:
      - {series: 'berth_action_queue_depth{instance="a"}', values: '0 50x40'}
    alert_rule_test:
      - alertname: BerthIsBehind
        eval_time: 20m
        exp_alerts:
          - exp_labels: {severity: warning, instance: a}
            exp_annotations:
              summary: Actions of Berth queue up
              description: Releases, bindings and evictions have been waiting for the API server for 10 minutes.

  - name: the cache missed a change
    interval: 1m
    input_series:
      - {series: 'berth_self_check_differences_total{resource="nodes"}', values: '0x29 2x60'}
    alert_rule_test:
      - alertname: BerthLostEvents
        eval_time: 60m
        exp_alerts:
          - exp_labels: {severity: warning, resource: nodes}
            exp_annotations:
              summary: Berth's view of the cluster differed from the cluster
              description: 2 nodes differed from a fresh list, and were corrected.

  - name: kube-scheduler samples the nodes
    interval: 1m
    input_series:
      - {series: 'berth_extender_sampled_requests_total', values: '0x5 1+1x20'}
    alert_rule_test:
      - alertname: BerthExtenderSeesSamples
        eval_time: 10m
        exp_alerts:
          - exp_labels: {severity: warning}
            exp_annotations:
              summary: kube-scheduler offers Berth only some of the nodes
              description: Planned nodes are missing from its requests, so pods go elsewhere or wait.

  - name: the extender takes up to two seconds
    interval: 1m
    input_series:
      - {series: 'berth_extender_duration_seconds_bucket{verb="filter",le="1.024"}', values: '0x60'}
      - {series: 'berth_extender_duration_seconds_bucket{verb="filter",le="2.048"}', values: '0+60x60'}
      - {series: 'berth_extender_duration_seconds_bucket{verb="filter",le="+Inf"}', values: '0+60x60'}
    alert_rule_test:
      - alertname: BerthExtenderIsSlow
        eval_time: 30m
        exp_alerts:
          - exp_labels: {severity: warning, verb: filter}
            exp_annotations:
              summary: Berth's extender answers slowly
              description: One filter call in a hundred takes more than 2.038s.

  - name: GPUs are free while pods wait
    interval: 1m
    input_series:
      - {series: 'berth_gpus{state="allocatable"}', values: '64x90'}
      - {series: 'berth_gpus{state="allocated"}', values: '32x90'}
      - {series: 'berth_pending_pods{reason="insufficientCapacity"}', values: '3x90'}
    alert_rule_test:
      - alertname: GPUsFreeWhilePodsWait
        eval_time: 80m
        exp_alerts:
          - exp_labels: {severity: info}
            exp_annotations:
              summary: More than a fifth of the GPUs is free, and pods have waited for an hour
              description: The page of the controller shows what each of them waits for.

  - name: a pod in a crash loop holds its GPUs
    interval: 1m
    input_series:
      - {series: 'berth_idle_held_gpus{workload_namespace="ml",cause="CrashLoop"}', values: '8x8 stale 8x10'}
    alert_rule_test:
      - alertname: GPUsHeldWithoutWork
        eval_time: 16m
        exp_alerts:
          - exp_labels: {severity: warning, workload_namespace: ml, cause: CrashLoop}
            exp_annotations:
              summary: Pods in ml hold GPUs and do no work (CrashLoop)
              description: They hold 8 GPUs. Their events with the reason IdleGPUs say what helps.

  - name: a node dies under a gang, and an agent reports faults everywhere
    interval: 1m
    input_series:
      - {series: 'berth_impaired_gang_gpus{gang="ml/a",reason="GangStalled",faulty_node="n1"}', values: '24x20'}
      - {series: 'berth_impaired_gang_gpus{gang="ml/b",reason="GangOnFaultyNode",faulty_node="n2"}', values: '8x20'}
      - {series: 'berth_doubted_fault_nodes{signal="KernelReady"}', values: '40x20'}
    alert_rule_test:
      - alertname: GangStalled
        eval_time: 15m
        exp_alerts:
          - exp_labels: {severity: warning, gang: ml/a, faulty_node: n1}
            exp_annotations:
              summary: Gang ml/a has lost a member on node n1
              description: >-
                Its other members hold 24 GPUs. If the machine is off, give the node the taint
                node.kubernetes.io/out-of-service. berth explain ml/a has the details.
      - alertname: GangOnFaultyNode
        eval_time: 15m
        exp_alerts:
          - exp_labels: {severity: info, gang: ml/b, faulty_node: n2}
            exp_annotations:
              summary: Gang ml/b has a member on the broken node n2
              description: berth explain node/n2 shows the fault and the remedy.
      - alertname: NodeHealthAgentDoubted
        eval_time: 15m
        exp_alerts:
          - exp_labels: {severity: warning, signal: KernelReady}
            exp_annotations:
              summary: 40 nodes report KernelReady
              description: Their agent may be broken, so Berth still uses these nodes as the last choice. Check the agent.

  - name: a workload holds GPUs and does nothing
    interval: 1m
    input_series:
      - {series: 'berth_workload_gpus_idle{workload="ml/notebook"}', values: '4x400'}
    alert_rule_test:
      - alertname: GPUsHeldIdle
        eval_time: 390m
        exp_alerts:
          - exp_labels: {severity: info, workload: ml/notebook}
            exp_annotations:
              summary: ml/notebook holds GPUs and does not use them
              description: 4 GPUs were at work for less than 5 % of each of the last hours.

  - name: a limit in dollars holds pods back
    interval: 1m
    input_series:
      - {series: 'berth_pods_held_by_spend_limit{limit="pool",pool="h100"}', values: '4x30'}
    alert_rule_test:
      - alertname: SpendLimitHoldsWork
        eval_time: 20m
        exp_alerts:
          - exp_labels: {severity: warning, limit: pool, pool: h100}
            exp_annotations:
              summary: Pods wait because Berth may not spend more
              description: 4 pods need nodes that would exceed the pool limit in dollars.

  - name: an on-demand machine disappears
    interval: 1m
    input_series:
      - {series: 'berth_machine_events_total{pool="h100",capacity_type="on-demand",event="lost"}', values: '0x5 1x20'}
    alert_rule_test:
      - alertname: BoughtMachineLost
        eval_time: 10m
        exp_alerts:
          - exp_labels: {severity: warning, pool: h100}
            exp_annotations:
              summary: A machine of pool h100 disappeared
              description: Berth did not delete it.

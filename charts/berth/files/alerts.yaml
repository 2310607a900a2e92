# Prometheus alert rules. docs/reference/metrics.md says what to do about each.
groups:
  - name: berth
    rules:
      - alert: BerthHasNoLeader
        # A dry run exports berth_synced, but not berth_leader.
        expr: max(berth_leader) < 1 or absent(berth_synced)
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: No replica of Berth acts
          description: >-
            Gated pods stay gated, and no node is bought or removed, until a replica holds the lease. If none can start,
            kube-scheduler can take over, but may then end running work.
            See Hand over to kube-scheduler in docs/guides/upgrade-and-remove.md.
      - alert: BerthIsBlind
        expr: count(berth_synced == 0 and berth_leader == 1) > 0
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: Berth's leader cannot watch pods or nodes
          description: It evicts no pod and deletes no machine, and new pods may wait, until its watches work again.
      - alert: ManyNodesDown
        expr: max(berth_kept_down_nodes) > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: Many nodes are down at once
          description: Berth suspects the network or the control plane, and keeps their machines. These still cost money.
      - alert: BerthPlanRefused
        expr: sum(increase(berth_cycles_total{result="refused"}[15m])) > 0
        labels: {severity: warning}
        annotations:
          summary: The verifier refused a plan of Berth
          description: The workloads that it refused stay pending. This is a bug of Berth; its log has the evidence.
      - alert: BerthLacksPermission
        expr: sum by (verb) (increase(berth_api_requests_total{code="403"}[15m])) > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: The API server refuses calls of Berth
          description: '{{ $value | humanize }} {{ $labels.verb }} calls were refused in 15 minutes.'
      - alert: BerthIsBehind
        expr: min by (instance) (min_over_time(berth_action_queue_depth[10m])) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: Actions of Berth queue up
          description: Releases, bindings and evictions have been waiting for the API server for 10 minutes.
      - alert: BerthLostEvents
        expr: sum by (resource) (increase(berth_self_check_differences_total[1h])) > 0
        labels: {severity: warning}
        annotations:
          summary: Berth's view of the cluster differed from the cluster
          description: '{{ $value | humanize }} {{ $labels.resource }} differed from a fresh list, and were corrected.'
      - alert: BerthExtenderSeesSamples
        expr: sum(increase(berth_extender_sampled_requests_total[15m])) > 0
        labels: {severity: warning}
        annotations:
          summary: kube-scheduler offers Berth only some of the nodes
          description: Planned nodes are missing from its requests, so pods go elsewhere or wait.
      - alert: BerthExtenderIsSlow
        expr: histogram_quantile(0.99, sum by (le, verb) (rate(berth_extender_duration_seconds_bucket[10m]))) > 1
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: Berth's extender answers slowly
          description: One {{ $labels.verb }} call in a hundred takes more than {{ $value | humanizeDuration }}.
      - alert: GPUsFreeWhilePodsWait
        expr: >-
          max(berth_gpus{state="allocatable"}) - max(berth_gpus{state="allocated"}) > 0.2 * max(berth_gpus{state="allocatable"})
          and sum(max by (reason) (berth_pending_pods)) > 0
        for: 1h
        labels: {severity: info}
        annotations:
          summary: More than a fifth of the GPUs is free, and pods have waited for an hour
          description: The page of the controller shows what each of them waits for.
      - alert: WorkloadWaitsLong
        expr: max by (namespace) (berth_queue_longest_wait_seconds) > 2 * 86400
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: A workload in {{ $labels.namespace }} has waited for GPUs for more than two days
          description: berth queue shows who is ahead of it, and which nodes it has reserved.
      - alert: ReplicaWaits
        expr: time() - max by (workload) (berth_service_waiting_since_seconds) > 300
        labels: {severity: warning}
        annotations:
          summary: A replica of {{ $labels.workload }} has waited for a node for more than five minutes
          description: berth explain with the service's name says why.
      - alert: GangStalled
        expr: max by (gang, faulty_node) (berth_impaired_gang_gpus{reason="GangStalled"})
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: Gang {{ $labels.gang }} has lost a member on node {{ $labels.faulty_node }}
          description: >-
            Its other members hold {{ $value | humanize }} GPUs. If the machine is off, give the node the taint
            node.kubernetes.io/out-of-service. berth explain {{ $labels.gang }} has the details.
      - alert: GangOnFaultyNode
        expr: max by (gang, faulty_node) (berth_impaired_gang_gpus{reason!="GangStalled"})
        for: 10m
        labels: {severity: info}
        annotations:
          summary: Gang {{ $labels.gang }} has a member on the broken node {{ $labels.faulty_node }}
          description: berth explain node/{{ $labels.faulty_node }} shows the fault and the remedy.
      - alert: NodeHealthAgentDoubted
        expr: max by (signal) (berth_doubted_fault_nodes)
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: '{{ $value | humanize }} nodes report {{ $labels.signal }}'
          description: Their agent may be broken, so Berth still uses these nodes as the last choice. Check the agent.
      - alert: GPUsHeldWithoutWork
        # A crashing container runs now and then, so the gauge has gaps.
        expr: max by (workload_namespace, cause) (max_over_time(berth_idle_held_gpus[5m])) > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: Pods in {{ $labels.workload_namespace }} hold GPUs and do no work ({{ $labels.cause }})
          description: They hold {{ $value | humanize }} GPUs. Their events with the reason IdleGPUs say what helps.
      - alert: GPUsHeldIdle
        expr: max by (workload) (berth_workload_gpus_idle) > 0
        for: 6h
        labels: {severity: info}
        annotations:
          summary: '{{ $labels.workload }} holds GPUs and does not use them'
          description: '{{ $value | humanize }} GPUs were at work for less than 5 % of each of the last hours.'
      - alert: SpendLimitHoldsWork
        expr: max by (limit, pool) (berth_pods_held_by_spend_limit) > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: Pods wait because Berth may not spend more
          description: '{{ $value | humanize }} pods need nodes that would exceed the {{ $labels.limit }} limit in dollars.'
      - alert: BoughtMachineLost
        expr: sum by (pool) (increase(berth_machine_events_total{event="lost",capacity_type!="spot"}[1h])) > 0
        labels: {severity: warning}
        annotations:
          summary: A machine of pool {{ $labels.pool }} disappeared
          description: Berth did not delete it.

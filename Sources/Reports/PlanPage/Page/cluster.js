// The cluster as the map needs it: nodes with their cells, grouped by network and NVLink domain.
//
// A cell is one device that a pod can hold: a GPU or a MIG slice. The width of a slice is its share of the GPU.

class Cluster {
  constructor({ cluster, plan, transitions = [] }) {
    this.plan = plan;
    this.nodesWithoutGPUs = cluster.nodesWithoutGPUs;
    this.nodes = cluster.nodes.map(Cluster.node);
    this.nodesByName = new Map(this.nodes.map(node => [node.name, node]));
    for (const { node, reason } of plan.closedNodes ?? []) {
      const closed = this.nodesByName.get(node);
      if (closed) closed.closed = reason === 'NodeNotReady' ? 'not ready' : 'cordoned';
    }
    for (const { node, state, cause } of plan.unhealthyNodes ?? []) {
      const unhealthy = this.nodesByName.get(node);
      if (!unhealthy) continue;
      unhealthy.health = `${inWords(state).toLowerCase()}: ${cause}`;
      unhealthy.isBroken = state !== 'Maintenance';
      if (state !== 'Degraded') unhealthy.closed = inWords(state).toLowerCase();
    }
    for (const transition of transitions) {
      const changing = this.nodesByName.get(transition.node);
      if (changing) changing.transition = transition;
    }
    for (const { name, nodes } of plan.reservations ?? []) {
      for (const reserved of nodes.map(node => this.nodesByName.get(node))) if (reserved) reserved.reservedFor = name;
    }
    // Each waiting gang and single pod, by name. `order` is its index in the queue.
    this.queue = new Map((plan.queue ?? []).map((entry, order) => [entry.name, { ...entry, order }]));
    this.groupsByName = new Map(plan.groups.map(group => [group.name, group]));
    // For each pending pod, the nodes on which its fix would let it run.
    this.openedNodes = new Map((plan.openings ?? []).flatMap(({ pods, nodes }) => pods.map(pod => [pod, nodes])));
    this.pods = cluster.pods.map((pod, index) => this.#pod(pod, index));
    this.waitingGPUs = new Map(cluster.waiting.map(entry => [entry.pod, entry.gpus]));
    this.podsByName = new Map(this.pods.map(pod => [pod.name, pod]));
    for (const node of this.nodes) node.freeCount = node.cells.filter(cell => !cell.holders.length).length - node.reservedCount;
    this.levels = cluster.levels ?? [];
    this.#addRacks();
    const names = distinctParts(this.nodes.map(node => node.name));
    this.nodes.forEach((node, index) => {
      node.shortName = names[index];
    });
    const order = new Intl.Collator('en', { numeric: true });
    this.nodesInOrder = this.nodes.slice().sort((a, b) => order.compare(a.name, b.name));
  }

  static node(node, index) {
    const cells = [];
    let start = 0;
    node.pools.forEach((pool, poolIndex) => {
      const width = pool.mig ? Math.min(7, parseInt(pool.mig, 10) || 7) / 7 : 1;
      for (let device = 0; device < pool.devices; device++) {
        cells.push({ pool, poolIndex, device, start, width, holders: [], slotCount: pool.slots });
        start += width;
      }
    });
    const [pool] = node.pools;
    return {
      reservedCount: 0,
      ...node,
      index,
      cells,
      width: Math.max(1, start),
      model: modelName(pool.product, pool.resource),
      tag: priceTag(node),
      memoryMiB: pool.memoryMiB ?? 0,
    };
  }

  /** Adds the pod to the cells that it holds. */
  #pod(pod, index) {
    const node = this.nodes[pod.node];
    const cells = pod.devices
      .map(([pool, device]) => node.cells.findIndex(cell => cell.poolIndex === pool && cell.device === device))
      .filter(cell => cell >= 0);
    const read = {
      ...pod,
      name: pod.pod,
      team: pod.pod.split('/')[0],
      index,
      node,
      cells,
      workload: pod.group ?? `${pod.pod.split('/')[0]}/${workloadName(lastPart(pod.pod))}`,
    };
    for (const cell of new Set(cells)) node.cells[cell].holders.push(read);
    return read;
  }

  /** Groups nodes by switch or NVLink domain. Nodes without such a label are shown in blocks of eight. */
  #addRacks() {
    const racks = new Map();
    const unlabelled = new Map();
    for (const node of this.nodes) {
      const zone = node.zone ?? '';
      const fabric = node.path.filter((value, level) => value != null && !(level === 0 && value === node.zone));
      let kind = 'none';
      let name = null;
      let parent = fabric.slice(0, -1).join('/');
      if (node.nvlink != null) {
        [kind, name] = ['nvlink', node.nvlink];
      } else if (fabric.length) {
        [kind, name] = ['switch', fabric.at(-1)];
      } else {
        const seen = unlabelled.get(zone + node.model) ?? 0;
        unlabelled.set(zone + node.model, seen + 1);
        parent = `${node.model} ${Math.floor(seen / 8)}`;
      }
      const key = JSON.stringify([kind, zone, kind === 'nvlink' ? null : parent, name]);
      if (!racks.has(key)) racks.set(key, { kind, name, zone, parent, nodes: [], noun: this.#domainNoun(node) });
      node.rack = racks.get(key);
      node.rack.nodes.push(node);
    }
    // The NVLink label is `<cluster UUID>.<clique>`. Cliques with the same UUID are in one physical rack (`cabinet`).
    // Nodes without a clique are in that rack too if they share a switch with one of its nodes.
    for (const rack of racks.values()) {
      if (rack.kind === 'nvlink') rack.cabinet = rack.name.replace(/\.\d+$/, '');
    }
    for (const rack of racks.values()) {
      if (rack.kind !== 'switch') continue;
      rack.cabinet = [...racks.values()].find(
        other => other.cabinet && other.nodes.some(node => node.path.at(-1) === rack.name),
      )?.cabinet;
    }
    for (const kind of ['nvlink', 'switch']) {
      const alike = [...racks.values()].filter(rack => rack.kind === kind);
      const names = distinctParts(alike.map(rack => rack.name));
      alike.forEach((rack, index) => {
        rack.shortName = names[index];
      });
    }
  }

  /** What the node's narrowest topology domain is called. The numbered levels of a network are switches. */
  #domainNoun(node) {
    const level = this.levels[node.path.findLastIndex(value => value != null)] ?? 'leaf';
    if (/^((layer|tier)-\d+|leaf|spine|core)$/.test(level)) return 'Switch';
    const words = lastPart(level).replaceAll('-', ' ');
    return words.charAt(0).toUpperCase() + words.slice(1);
  }

  /** Whether the map has a pod of this namespace. */
  hasTeam(name) {
    this.teamNames ??= new Set(this.pods.map(pod => pod.team));
    return this.teamNames.has(name);
  }

  /** The number of cells that a node to buy takes on the map. */
  purchasedWidth(purchase) {
    const twin = this.nodes.find(node => node.instanceType === purchase.instanceType);
    return twin?.width ?? Math.min(16, Math.max(1, purchase.gpusEach));
  }

  purchasedModel(purchase) {
    return this.nodes.find(node => node.instanceType === purchase.instanceType)?.model ?? purchase.instanceType;
  }
}

/**
 * Waiting pods, in the order of the queue. A gang is one item, and so is a pod with a position in the queue. Other pods
 * are one item if they belong to one workload and wait for the same reason.
 */
function waitingItems(cluster) {
  const items = new Map();
  for (const entry of cluster.plan.pending) {
    const workload = entry.group ?? `${entry.namespace}/${workloadName(entry.pod)}`;
    const pod = `${entry.namespace}/${entry.pod}`;
    const key =
      entry.group ?? (cluster.queue.get(pod)?.position ? pod : [workload, entry.reason, entry.fix?.kind ?? 'NoFix'].join(' '));
    if (!items.has(key))
      items.set(key, { key, workload, entry, pods: [], gpus: 0, gpusEach: cluster.waitingGPUs.get(pod) ?? 0 });
    const item = items.get(key);
    item.pods.push(pod);
    item.gpus += cluster.waitingGPUs.get(pod) ?? 0;
    // Show the member that does not fit, not those that only wait for it.
    if (item.entry.reason === 'SiblingsUnplaced') item.entry = entry;
  }
  for (const item of items.values()) {
    const pods = new Set(item.pods);
    // A single pod is shown by its own name, because other pods of the workload may wait for other reasons.
    item.name = item.entry.group || item.pods.length > 1 ? item.workload : item.pods[0];
    // Of several pods, the one whose turn comes first.
    item.turn = (item.entry.group ? [item.entry.group] : item.pods)
      .map(name => cluster.queue.get(name))
      .filter(Boolean)
      .sort((a, b) => a.order - b.order)[0];
    item.isQueued = Boolean(item.turn?.position);
    item.waitsForTurn = item.isQueued && !obstacleText(item.turn) && item.turn.start.reason !== 'DoesNotFit';
    // More nodes would help all work that waits for its turn, so that is no advice for one workload.
    item.fix = item.waitsForTurn && item.entry.fix?.kind === 'AddNodes' ? null : item.entry.fix;
    // If other pods free capacity, that may be enough for only one of these pods.
    item.fixIsForOne =
      !item.entry.group &&
      item.pods.length > 1 &&
      ['WaitForTermination', 'MovePods', 'Preempt', 'FreePods', 'AddNodes'].includes(item.entry.fix?.kind);
    item.purchases = (cluster.plan.purchases ?? []).filter(
      purchase => purchase.group === item.workload || purchase.pods.some(pod => pods.has(pod)),
    );
  }
  const order = item => item.turn?.order ?? cluster.queue.size;
  return [...items.values()].sort((a, b) => order(a) - order(b) || b.gpus - a.gpus || (a.name < b.name ? -1 : 1));
}

/** Pods that this plan starts, grouped by gang or workload, most GPUs first. */
function startingItems(cluster) {
  const items = new Map();
  for (const pod of cluster.pods.filter(pod => pod.starts)) {
    if (!items.has(pod.workload)) items.set(pod.workload, { name: pod.workload, pods: [] });
    items.get(pod.workload).pods.push(pod);
  }
  const gpus = item => item.pods.reduce((sum, pod) => sum + pod.cells.length, 0);
  return [...items.values()].sort((a, b) => gpus(b) - gpus(a) || (a.name < b.name ? -1 : 1));
}

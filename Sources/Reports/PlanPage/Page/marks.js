// What to highlight on the map for a selection: pods, nodes and arrows.

/**
 * @param selection null, or `{ kind: 'work', name }`, `{ kind: 'waiting', key }`, `{ kind: 'cell', node, cell }`,
 *   `{ kind: 'shape', model, zone }`, `{ kind: 'team', name }` or `{ kind: 'search', text }`.
 * @param showsTrouble whether to highlight the nodes that are not healthy, unless pods are selected.
 */
function marksFor(selection, cluster, waiting, showsTrouble) {
  const marks = {
    fades: false,
    pods: new Set(),
    removed: new Set(),
    removal: 'evict',
    fitting: new Set(),
    fittingText: '',
    ring: null,
    moves: [],
    domain: null,
    cell: null,
    nodes: new Set(),
    purchases: new Set(),
    team: null,
    isTrouble: false,
  };
  if (showsTrouble && (!selection || selection.kind === 'cell')) {
    marks.nodes = new Set(cluster.nodes.filter(node => node.health));
    marks.fades = marks.isTrouble = marks.nodes.size > 0;
  }
  if (!selection) return marks;
  if (selection.kind === 'cell')
    return { ...marks, cell: selection, cellNode: cluster.nodesByName.get(selection.node) };
  if (selection.kind === 'shape') return { ...marks, shape: selection };
  marks.fades = true;
  if (selection.kind === 'work') {
    const pods = cluster.pods.filter(pod => pod.workload === selection.name);
    pods.forEach(pod => marks.pods.add(pod));
    if (pods.length > 1 && pods[0].group)
      marks.ring = pods.sort((a, b) => (a.rank ?? 0) - (b.rank ?? 0) || a.index - b.index);
  } else if (selection.kind === 'team') {
    marks.team = selection.name;
  } else if (selection.kind === 'search') {
    const found = searchCluster(cluster, selection.text);
    found.pods.forEach(pod => marks.pods.add(pod));
    found.nodes.forEach(node => marks.nodes.add(node));
  } else {
    const item = waiting.find(item => item.key === selection.key);
    if (item) markWaiting(marks, item, cluster);
  }
  return marks;
}

function markWaiting(marks, item, cluster) {
  const { fix } = item;
  const { evidence } = item.entry;
  const nodes = names => (names ?? []).map(name => cluster.nodesByName.get(name)).filter(Boolean);
  // Members of the gang that are already running.
  for (const pod of cluster.pods) if (pod.group && pod.group === item.entry.group) marks.pods.add(pod);
  if (fix?.kind === 'MovePods') marks.removal = 'move';
  if (fix?.kind === 'WaitForTermination') marks.removal = 'ends:';
  (fix?.pods ?? []).forEach((name, index) => {
    const pod = cluster.podsByName.get(name);
    if (!pod) return;
    marks.removed.add(pod);
    if (fix.to) marks.moves.push([pod, cluster.nodesByName.get(fix.to[index])]);
  });
  item.purchases.forEach(purchase => marks.purchases.add(purchase));
  const [best] = evidence.domains;
  if (best && best.level !== 'cluster')
    marks.domain = { name: best.domain.at(-1), text: `${best.fittingMembers} of ${best.neededMembers} pods fit` };
  nodes(cluster.groupsByName.get(item.entry.group)?.fittingNodes).forEach(node => marks.fitting.add(node));
  marks.fittingText = 'a waiting pod fits here';
  const opened = nodes(item.pods.flatMap(pod => cluster.openedNodes.get(pod) ?? []));
  if (opened.length) {
    marks.fitting = new Set(opened);
    marks.fittingText = 'would fit with the change';
  }
  nodes(item.turn?.reservedNodes).forEach(node => marks.nodes.add(node));
  if (item.waitsForTurn) {
    // The workload whose end it waits for.
    const { after } = item.turn.start;
    for (const pod of cluster.pods) if (after && (pod.workload === after || pod.name === after)) marks.pods.add(pod);
    return;
  }
  // Otherwise highlight the node type to add, or the node that comes closest.
  if (!marks.fitting.size && !marks.removed.size && !marks.nodes.size) nodes([fix?.like ?? evidence.bestNode]).forEach(node => marks.nodes.add(node));
}

/** All highlighted nodes. */
function markedNodes(marks) {
  return new Set([
    marks.cellNode,
    ...marks.nodes,
    ...marks.fitting,
    ...[...marks.pods, ...marks.removed].map(pod => pod.node),
    ...marks.moves.map(([, target]) => target),
  ].filter(Boolean));
}

/** Finds pods, workloads and nodes whose names contain the text, ignoring case. */
function searchCluster(cluster, text) {
  const wanted = text.trim().toLowerCase();
  if (!wanted) return { pods: [], nodes: [] };
  return {
    pods: cluster.pods.filter(
      pod => pod.name.toLowerCase().includes(wanted) || pod.workload.toLowerCase().includes(wanted),
    ),
    nodes: cluster.nodes.filter(node => node.name.toLowerCase().includes(wanted)),
  };
}

// What is wrong in the cluster: one line with counts, which opens a list with causes and fixes.

/** The most entries of one kind, and the most nodes with one cause, that the list names. */
const TROUBLE_NAMED = 40;

/** States of health, worst first. */
const NODE_STATES = ['Unreachable', 'Faulty', 'NotReady', 'Degraded', 'Maintenance'];

/** "4 nodes broken, 1 gang stalled"; empty if nothing is wrong. Warnings come first: they can make the whole plan wrong. */
function troubleText({ warnings = [], unhealthyNodes = [], impairedGangs = [], idleHolders = [], refusals = [] }) {
  const maintained = unhealthyNodes.filter(node => node.state === 'Maintenance').length;
  const stalled = impairedGangs.filter(gang => gang.reason === 'GangStalled').length;
  return [
    [warnings.length, 'warning', ''],
    [unhealthyNodes.length - maintained, 'node', ' broken'],
    [stalled, 'gang', ' stalled'],
    [impairedGangs.length - stalled, stalled ? null : 'gang', ' at risk'],
    [idleHolders.reduce((sum, holder) => sum + holder.gpus, 0), 'GPU', ' idle'],
    [refusals.reduce((sum, refusal) => sum + refusal.pods, 0), 'pod', ' refused'],
    [maintained, 'node', ' in maintenance'],
  ]
    .filter(([size]) => size > 0)
    .map(([size, noun, state]) => (noun ? count(size, noun) : number(size)) + state)
    .join(', ');
}

/** The sections of the list. The name of a node or a gang selects it on the map. */
function troubleSections(cluster, select) {
  const { warnings = [], unhealthyNodes = [], impairedGangs = [], idleHolders = [], refusals = [] } = cluster.plan;
  const link = (text, selection) =>
    element('button', { type: 'button', 'data-key': `trouble ${text}`, onclick: () => select(selection) }, text);
  const nodeLink = node => (cluster.nodesByName.has(node) ? link(node, { kind: 'cell', node, cell: 0 }) : node);
  const more = items => (items.length > TROUBLE_NAMED ? ` and ${number(items.length - TROUBLE_NAMED)} more` : null);
  const entry = (title, text, fix) =>
    element(
      'li',
      {},
      element('b', {}, title),
      element('p', {}, text),
      fix ? element('p', {}, element('strong', {}, 'Fix: '), fix) : null,
    );
  const section = (title, items, draw) =>
    items.length
      ? element(
          'section',
          {},
          element('h2', {}, title),
          element('ul', {}, items.slice(0, TROUBLE_NAMED).map(draw), more(items) && element('li', {}, more(items))),
        )
      : null;
  const isStalled = gang => gang.reason === 'GangStalled';
  const gangs = impairedGangs.slice().sort((a, b) => b.heldGPUs - a.heldGPUs);
  const gang = ({ group, message, fix }) => entry(link(group, { kind: 'work', name: group }), message, fix);
  const causes = [...groupBy(unhealthyNodes, ({ state, cause }) => `${state} ${cause}`).values()].sort(
    ([a], [b]) => NODE_STATES.indexOf(a.state) - NODE_STATES.indexOf(b.state),
  );
  return [
    section('Warnings', warnings, ({ code, message }) => entry(inWords(code), message)),
    section('Nodes', causes, nodes =>
      entry(`${inWords(nodes[0].state)}: ${nodes[0].cause}`, [
        ...nodes.slice(0, TROUBLE_NAMED).map(({ node }, index) => [index ? ', ' : null, nodeLink(node)]),
        more(nodes),
      ]),
    ),
    section('Stalled gangs', gangs.filter(isStalled), gang),
    section('Gangs at risk', gangs.filter(gang => !isStalled(gang)), gang),
    section('Idle GPUs', idleHolders, ({ group, pod, message, fix }) => entry(group ?? pod, message, fix)),
    section('Refused pods', refusals, ({ node, message }) => entry(nodeLink(node), message)),
  ];
}

// "What did Berth just do, and why?": the nodes that are joining or leaving, and the controller's last actions.

/** The states of such nodes, most urgent first, with the classes of their texts. */
const TRANSITION_LOOKS = { 'being reclaimed': 'needs', 'being emptied': 'plans', starting: 'plans', 'being removed': 'plans' };

/** Few, so that the actions below them are in view. */
const CHANGES_SHOWN = 4;

/** The transitions of nodes, and the orders of machines without a node, most urgent first. */
function changingNodes({ transitions = [], orders = [] }) {
  const states = Object.keys(TRANSITION_LOOKS);
  return [...transitions, ...orders.map(order => ({ ...order, state: 'starting' }))].sort(
    (a, b) => states.indexOf(a.state) - states.indexOf(b.state),
  );
}

function activityAnswer(source) {
  const counts = [...groupBy(changingNodes(source), change => change.state)].map(([state, changes], index) => {
    const nodes = sumOf(changes, change => change.nodes ?? 1);
    const text = `${index ? number(nodes) : count(nodes, 'node')} ${state}`;
    return [index ? ', ' : null, element('span', { class: TRANSITION_LOOKS[state] }, text)];
  });
  if (counts.length) return element('span', {}, counts);
  if (!source.operations) return null;
  const [last] = source.operations.activity;
  return last ? `${timeOfDay(last.time, source.time)} ${last.text}` : isDryRun() ? 'only watching' : 'nothing yet';
}

function activityPanel(page) {
  return [changingSection(page), page.source.operations && actionSection(page)];
}

const activityRow = (margin, title, text) => element('li', {}, margin, element('div', {}, element('b', {}, title), remark(text)));
const activityList = row => items => element('ul', { class: 'activity' }, items.map(row));

function changingSection(page) {
  const changes = changingNodes(page.source);
  if (!changes.length) return null;
  const time = seconds => `${timeOfDay(seconds, page.source.time)} UTC`;
  const row = ({ state, node, cause, deadline, nodes, offering, since }) => {
    const margin = element('span', { class: TRANSITION_LOOKS[state] }, state);
    if (!node) return activityRow(margin, `${number(nodes)} × ${offering}`, `Ordered at ${time(since)}.`);
    const link = { type: 'button', 'data-key': `changing ${node}`, onclick: () => page.select({ kind: 'cell', node, cell: 0 }) };
    const title = page.cluster.nodesByName.has(node) ? element('button', link, node) : node;
    return activityRow(margin, title, sentence(cause) + (deadline ? ` Its pods must end by ${time(deadline)}.` : ''));
  };
  return panelSection('Nodes', 'that are joining or leaving', firstRows(page, 'changing', changes, activityList(row), CHANGES_SHOWN));
}

function actionSection(page) {
  const { activity, isLeader, leader } = page.source.operations;
  const row = ({ time, kind, text, reason }) =>
    activityRow(
      element('span', {}, timeOfDay(time, page.source.time)),
      element('span', { class: kind === 'refused' ? 'needs' : null }, text),
      sentence(reason),
    );
  const following = leader ? `The replica ${leader} leads. This one shows what it has recorded.` : 'This replica does not lead, and knows no leader.';
  const idle = isDryRun() ? 'A dry run buys, moves and evicts nothing.' : following;
  return panelSection(
    'Last actions',
    activity.length ? 'newest first, in UTC' : null,
    isLeader ? null : remark(idle),
    !isDryRun() && !activity.length ? remark('Berth has recorded no purchase, move or eviction in the last week.') : null,
    firstRows(page, 'actions', activity, activityList(row)),
  );
}

/** For the list beside the map: the last three actions of the last ten minutes. */
function justDoneSection({ source: { operations, time: now }, view }) {
  const recent = (operations?.activity ?? []).slice(0, 3).filter(({ time }) => now - time < 600);
  if (!recent.length || view === 'activity') return null;
  const row = ({ text, reason }) => element('li', {}, text, remark(sentence(reason)));
  return panelSection('Just done', 'newest first', element('ul', { class: 'changes done' }, recent.map(row)));
}

// What the list says about a workload's turn: its position, its wait and its start. A turn is an entry of `plan.queue`.

/** Reasons for an unknown start that waiting does not remove, and that the reasons of the pods do not name. */
const OBSTACLES = {
  HeldForGood: 'Pods that do not end hold its GPUs',
  LimitReached: 'A limit holds back its new nodes',
};

const obstacleText = turn => OBSTACLES[turn?.start.reason];

/** The likely start, in a few words. */
function startText({ start }) {
  if (start.likelySeconds != null) return `in about ${duration(start.likelySeconds)}`;
  if (start.maxSeconds != null) return `within ${duration(start.maxSeconds)}`;
  if (start.by) return `by ${clock(Date.parse(start.by) / 1000)}`;
  return { AwaitsNewNode: 'on a new node', AwaitsTermination: 'once pods end' }[start.reason] ?? 'unknown';
}

const waitText = ({ waitedSeconds }) =>
  waitedSeconds == null ? 'not submitted' : waitedSeconds < 60 ? 'just arrived' : `waited ${duration(waitedSeconds)}`;

/** The size, the wait and the reserved nodes, for one line. */
function turnFacts(turn) {
  const reserved = turn.reservedNodes.length;
  return [
    turn.gpus ? `${count(turn.gpus, 'GPU')}, ` : null,
    waitText(turn),
    reserved ? [', ', element('span', { class: 'plans' }, sample('reserved'), `${count(reserved, 'node')} reserved`)] : null,
  ];
}

/** Sentences about the start, the position, and the wait. */
function turnSentences({ position, ahead, waitingSince, start }) {
  const others = position - 1 - ahead.length;
  const behind = [...ahead, ...(others > 0 ? [`${number(others)} more`] : [])];
  return [
    start.kind === 'Unknown' ? `The start is ${start.message}.` : `Starts ${start.message}.`,
    behind.length
      ? `Position ${number(position)}, behind ${new Intl.ListFormat('en-GB').format(behind)}.`
      : 'It is next in the queue.',
    ...(waitingSince ? [`Waiting since ${clock(Date.parse(waitingSince) / 1000)}.`] : []),
  ];
}

function turnDetail(turn) {
  const [start, ...rest] = turnSentences(turn);
  return [element('p', {}, element('strong', {}, start)), element('p', {}, rest.join(' '))];
}

/** The most moved pods that are named for one gang. */
const MOVES_NAMED = 8;

/** Running work that Berth moves for gangs, and what each gang gains. */
function moveSection({ moves = [] }) {
  if (!moves.length) return null;
  const entry = ({ group, pods, before, after }) =>
    element(
      'li',
      { style: 'margin-bottom:8px' },
      element('b', {}, `${count(pods.length, 'pod')} for ${group}`),
      element('div', {}, `Without moves ${before.message}.`),
      element('div', {}, `With moves ${after.message}.`),
      pods.slice(0, MOVES_NAMED).map(({ pod, from, to }) => element('div', {}, `${pod}: ${from} → ${to}`)),
      pods.length > MOVES_NAMED ? `and ${number(pods.length - MOVES_NAMED)} more` : null,
    );
  return element('section', {}, element('h2', {}, 'Moves'), element('ul', { class: 'changes' }, moves.map(entry)));
}

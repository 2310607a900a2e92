// The list beside the map: the queue, other waiting pods with reasons and fixes, and starting pods.

const REASONS = {
  InsufficientGPUs: 'No node has enough free GPUs',
  InsufficientCPU: 'Not enough CPU',
  InsufficientMemory: 'Not enough memory',
  InsufficientGPUMemory: 'Not enough GPU memory',
  UnsuitableGPUs: 'No suitable GPU',
  InsufficientResource: 'Not enough of a resource',
  NodeAffinityMismatch: 'No node matches its selector',
  UntoleratedTaint: 'Does not tolerate a taint',
  PodAntiAffinityViolated: 'Excluded by pod anti-affinity',
  PodAffinityUnsatisfied: 'No pod matches its pod affinity',
  TopologySpreadViolated: 'Would violate its topology spread',
  VolumeNodeAffinityMismatch: 'No suitable node reaches its volume',
  VolumeUnavailable: 'Its volume is not available',
  HostPortConflict: 'Host port is in use',
  NodeUnschedulable: 'Nodes are cordoned',
  NodeNotReady: 'Nodes are not ready',
  NodeUnhealthy: 'Nodes are unhealthy',
  KubeletRefused: 'Kubelets have refused such pods',
  NUMAMisaligned: 'The free GPUs are on different NUMA nodes',
  TopologyDomainTooSmall: 'No domain is large enough',
  DomainOccupied: 'The domain is used exclusively',
  TooFewMembers: 'Members are missing',
  SiblingsUnplaced: 'Waits for the rest of its gang',
  InvalidRequest: 'Its request is not valid',
  NodesReserved: 'The free GPUs are reserved',
  AboveGuarantee: 'Its team has too little guarantee left',
};
const NODES_BY_REASON = {
  InsufficientGPUs: 'with too few free GPUs',
  InsufficientCPU: 'with too little free CPU',
  InsufficientMemory: 'with too little free memory',
  InsufficientGPUMemory: 'with too little free GPU memory',
  NodeAffinityMismatch: 'without the required labels',
  UntoleratedTaint: 'with a taint that it does not tolerate',
  InsufficientResource: 'short of another resource',
  NodeUnschedulable: 'cordoned',
  NodeNotReady: 'not ready',
  NodeUnhealthy: 'unhealthy',
  KubeletRefused: 'whose kubelet refused such a pod',
  NUMAMisaligned: 'with the free GPUs on different NUMA nodes',
  UnsuitableGPUs: 'without suitable GPUs',
};

const isBytes = resource => resource === 'memory' || /storage|hugepages/.test(resource);
function amount(resource, value) {
  if (resource === 'cpu') return (value / 1000).toLocaleString('en-US', { maximumFractionDigits: 1 });
  return isBytes(resource)
    ? `${(value / 2 ** 30).toLocaleString('en-US', { maximumFractionDigits: 1 })} Gi`
    : number(value);
}
const resourceName = (resource, value) =>
  ({ gpu: value === 1 ? 'GPU' : 'GPUs', efa: 'EFA' })[lastPart(resource)] ?? lastPart(resource);

/** A short reason why the pods wait. */
function reasonText({ entry }) {
  const [best] = entry.evidence.domains;
  if (best && best.fittingMembers < best.neededMembers)
    return `Only ${best.fittingMembers} of ${best.neededMembers} pods fit`;
  const impossible = entry.evidence.shortfalls.find(shortfall => shortfall.requested > shortfall.largestAllocatable);
  if (impossible && impossible.resource.includes('/')) {
    return `Requests ${number(impossible.requested)} ${resourceName(impossible.resource, impossible.requested)}, but no node has more than ${number(impossible.largestAllocatable)}`;
  }
  return REASONS[entry.reason] ?? inWords(entry.reason);
}

/** A short form of the fix. The details show the full sentence. */
function fixText(fix) {
  switch (fix?.kind) {
    case undefined:
      return 'No fix found';
    case 'FreePods':
    case 'Preempt':
      return `Evict ${count(fix.pods.length, 'pod')} on ${count(fix.nodes.length, 'node')}`;
    case 'MovePods':
      return `Move ${count(fix.pods.length, 'pod')}`;
    case 'AddNodes':
      return `Add ${count(fix.count, 'node')}`;
    case 'LowerRequest':
      return `Request ${amount(fix.resource, fix.amount)} ${resourceName(fix.resource, fix.amount)}`;
    case 'LowerDeviceCount':
      return `Claim ${count(fix.count, 'device')}`;
    case 'AddToleration':
      return `Tolerate ${fix.taint.key}: ${count(fix.nodeCount, 'node')}`;
    case 'LowerGPUMemory':
      return `Declare ${number(fix.memoryMiB)} MiB`;
    case 'RelaxConstraint':
      return `Relax the constraint: ${count(fix.nodeCount, 'node')} would fit`;
    case 'WaitForTermination':
      return `Wait for ${count(fix.pods.length, 'pod')} to end`;
    case 'LowerMinMember':
      return `Start with ${count(fix.minMember, 'pod')}`;
    default:
      return inWords(fix.kind);
  }
}

/** The fix for an item. If others have to free capacity, that may help only one of its pods. */
const itemFixText = ({ entry, pods, fixIsForOne }) =>
  entry.reason === 'NodesReserved'
    ? 'Wait for its turn'
    : `${fixText(entry.fix)}${fixIsForOne ? ` for one of ${number(pods.length)}` : ''}`;

/** The part of the fix that its short form and the map do not show. */
function fixRemark(fix) {
  const { kind, message, takesPlannedRoom } = fix;
  const remark =
    kind === 'FreePods'
      ? '. Evict them yourself: this workload has preemptionPolicy: Never.'
      : ['Preempt', 'MovePods', 'WaitForTermination'].includes(kind)
        ? '.'
        : `: ${message}.`;
  return takesPlannedRoom ? `${remark} Other pending workloads may then wait instead.` : remark;
}

const purchaseText = ({ purchases, pods }) => {
  const nodes = purchases.reduce((sum, purchase) => sum + purchase.nodes, 0);
  const price = dollars(purchases.reduce((sum, purchase) => sum + purchase.pricePerHourUSD, 0));
  const own = new Set(pods);
  const others = new Set(purchases.flatMap(purchase => (purchase.group ? [] : purchase.pods)).filter(pod => !own.has(pod))).size;
  return `Buy ${count(nodes, 'node')}, ${price} an hour${others ? `, shared with ${count(others, 'other pod')}` : ''}`;
};

/** What Berth buys for the item; null if nothing. */
function newNodeText(item) {
  const text = item.purchases.length ? purchaseText(item) : item.entry.newNode && `New node: ${item.entry.newNode}`;
  return text ? element('span', { class: 'plans' }, text) : null;
}

/** A small drawing of the workload: one row per pod, pale for pods that do not fit. */
function glyph(rows, columns, fittingRows, colour) {
  const canvas = element('canvas', { 'aria-hidden': 'true' });
  const shown = Math.min(Math.max(1, rows), 10);
  const { context } = new Pen(canvas, 34, shown * 4 + 1);
  context.fillStyle = colour;
  for (let row = 0; row < shown; row++) {
    context.globalAlpha = row < fittingRows ? 1 : 0.4;
    for (let column = 0; column < Math.min(8, Math.ceil(columns)); column++)
      context.fillRect(column * 4, row * 4, 3, 3);
  }
  return canvas;
}

/** The number of rows of the queue or a search that are shown at first, and added by each click on "more". */
const RESULTS_SHOWN = 50;

/** The number of rows of the queue that are shown at first if other waiting work follows, which may need a fix. */
const SHORT_QUEUE = 8;

const moreText = left => `Show ${number(Math.min(left, RESULTS_SHOWN))} more${left > RESULTS_SHOWN ? ` of ${number(left)}` : ''}`;

class ListView {
  /** @param select called with the new selection after a click. */
  constructor(container, select) {
    Object.assign(this, { container, select, searched: null, resultsShown: RESULTS_SHOWN, moreQueued: 0, open: new Map() });
  }

  draw(page) {
    const { cluster, selection, changes } = page;
    const sections = [];
    if (selection?.kind === 'search') sections.push(this.#found(cluster, selection.text));
    if (changes.length) {
      sections.push(
        element(
          'section',
          {},
          element('h2', {}, 'Changed ', element('span', {}, 'since the last plan')),
          element(
            'ul',
            { class: 'changes' },
            changes.slice(0, 8).map(change => element('li', {}, change)),
            changes.length > 8 ? element('li', {}, `and ${changes.length - 8} more`) : null,
          ),
        ),
      );
    }
    refill(this.container, [...sections, moveSection(page.cluster.plan), this.#queue(page), this.#waiting(page), this.#starting(page), this.#inKueue(page), justDoneSection(page)]);
  }

  #item({ key, icon, name, lines, isOpen, choose, detail, aside, look = '' }) {
    const button = element(
      'button',
      {
        type: 'button',
        class: `item ${look}`,
        'aria-expanded': String(isOpen),
        'data-key': key,
        onclick: () => this.select(isOpen ? null : choose),
      },
      icon,
      element('b', { title: name }, name),
      aside ? element('small', { class: 'aside' }, aside) : null,
      lines.filter(Boolean).map(line => element('small', {}, line)),
    );
    return [button, isOpen ? element('div', { class: 'detail' }, detail()) : null];
  }

  // MARK: Kueue

  /** Workloads in Kueue's queues, with its decision and its own reason. */
  #inKueue({ cluster }) {
    const entries = cluster.plan.queued ?? [];
    if (!entries.length) return null;
    return element(
      'section',
      {},
      element('h2', {}, 'In Kueue ', element('span', {}, count(entries.length, 'workload'))),
      element(
        'ul',
        { class: 'changes' },
        entries.slice(0, 200).map(entry =>
          element(
            'li',
            { style: 'margin-bottom:8px' },
            element('b', {}, `${entry.namespace}/${entry.name}`),
            ` in ${entry.localQueue}. ${inWords(entry.verdict)}: ${entry.message}.`,
            entry.startsBy ? ` Starts by ${clock(Date.parse(entry.startsBy) / 1000)} (estimate).` : null,
            entry.kueueMessage ? ` Kueue says: ${entry.kueueMessage}.` : null,
            entry.uncertain.map(text => ` Uncertain: ${text}.`),
          ),
        ),
        entries.length > 200 ? element('li', {}, `and ${number(entries.length - 200)} more`) : null,
      ),
    );
  }

  // MARK: The queue

  /** Workloads that have a position in the queue, in its order. */
  #queue(page) {
    const items = page.waiting.filter(item => item.isQueued);
    if (!items.length) return null;
    const limit = this.moreQueued + (items.length < page.waiting.length ? SHORT_QUEUE : RESULTS_SHOWN);
    const shown = items.filter((item, index) => index < limit || this.#isSelected(page, item));
    const left = items.length - shown.length;
    const showMore = () => {
      this.moreQueued += RESULTS_SHOWN;
      this.draw(page);
      this.container.querySelectorAll('#queue .item')[limit]?.focus();
    };
    return element(
      'section',
      { id: 'queue' },
      element(
        'h2',
        {},
        'Queue ',
        element('span', {}, count(items.length, 'workload')),
        element('span', { class: 'aside' }, 'likely start'),
      ),
      shown.map(item => this.#queuedItem(page, item)),
      left ? element('button', { type: 'button', class: 'more', 'data-key': 'more', onclick: showMore }, moreText(left)) : null,
    );
  }

  #queuedItem(page, item) {
    const { turn } = item;
    const obstacle = obstacleText(turn);
    return this.#item({
      key: `waiting ${item.key}`,
      look: 'turn',
      name: item.name,
      isOpen: this.#isSelected(page, item),
      choose: { kind: 'waiting', key: item.key },
      icon: element('span', { class: 'position' }, number(turn.position)),
      aside: startText(turn),
      lines: [turnFacts(turn), newNodeText(item) ?? (obstacle && element('span', { class: 'needs' }, obstacle))],
      detail: () => [...turnDetail(turn), ...this.#waitingDetail(page, item)],
    });
  }

  // MARK: Waiting

  /** Work without a position in the queue: it waits for a change or a new node, and not for its turn. */
  #waiting(page) {
    const waiting = page.waiting.filter(item => !item.isQueued);
    const hasQueue = waiting.length < page.waiting.length;
    if (hasQueue && !waiting.length) return null;
    const podCount = waiting.reduce((sum, item) => sum + item.pods.length, 0);
    const section = element(
      'section',
      { id: 'waiting' },
      element('h2', {}, hasQueue ? 'Also waiting ' : 'Waiting ', element('span', {}, podCount ? count(podCount, 'pod') : 'nothing')),
    );
    if (waiting.length <= 8) {
      section.append(...waiting.flatMap(item => this.#waitingItem(page, item, false)).filter(Boolean));
      return section;
    }
    const byReason = groupBy(waiting, item => item.entry.reason);
    const total = (items, figure) => items.reduce((sum, item) => sum + figure(item), 0);
    [...byReason]
      .sort(([, a], [, b]) => total(b, item => item.gpus) - total(a, item => item.gpus))
      .forEach(([reason, items], position) => {
        const gpus = total(items, item => item.gpus);
        const isOpen = items.some(item => this.#isSelected(page, item)) || (this.open.get(reason) ?? position === 0);
        section.append(
          element(
            'details',
            { open: isOpen ? '' : null, ontoggle: event => this.open.set(reason, event.target.open) },
            element(
              'summary',
              { 'data-key': `reason ${reason}` },
              element('span', { class: 'needs' }, REASONS[reason] ?? inWords(reason)),
              element(
                'span',
                {},
                `${count(
                  total(items, item => item.pods.length),
                  'pod',
                )}${gpus ? `, ${count(gpus, 'GPU')}` : ''}`,
              ),
            ),
            items
              .filter((item, index) => index < 200 || this.#isSelected(page, item))
              .flatMap(item => this.#waitingItem(page, item, true)),
            items.length > 200 ? element('p', {}, `and ${number(items.length - 200)} more`) : null,
          ),
        );
      });
    return section;
  }

  #isSelected({ selection }, item) {
    return selection?.kind === 'waiting' && selection.key === item.key;
  }

  #waitingItem(page, item, isCompact) {
    const [best] = item.entry.evidence.domains;
    const help = newNodeText(item) ?? element('span', {}, itemFixText(item));
    const reason = element('span', { class: 'needs' }, obstacleText(item.turn) ?? reasonText(item));
    // On one line if both texts fit.
    const isOneLine = isCompact && item.name.length + help.textContent.length <= 34;
    return this.#item({
      key: `waiting ${item.key}`,
      name: item.name,
      isOpen: this.#isSelected(page, item),
      choose: { kind: 'waiting', key: item.key },
      icon: glyph(
        isCompact ? Math.min(4, item.pods.length) : item.pods.length,
        item.gpusEach,
        best ? best.fittingMembers : 0,
        page.colours.need,
      ),
      lines: isOneLine ? [] : isCompact ? [help] : [reason, help],
      aside: isOneLine ? help : item.turn && waitText(item.turn),
      look: isOneLine ? 'compact' : '',
      detail: () => this.#waitingDetail(page, item),
    });
  }

  /** Why no node takes the pods now. */
  #evidence(page, item) {
    const { evidence, message } = item.entry;
    const [best] = evidence.domains;
    if (item.waitsForTurn) return [element('p', {}, `Now: ${reasonText(item).replace(/^./, letter => letter.toLowerCase())}.`)];
    // If some members fit, the figures assume that those members are placed, and would contradict the map.
    if (best?.fittingMembers) {
      const later = 'Counted when this gang was planned. Workloads planned later may use these GPUs.';
      return [element('p', {}, message), page.cluster.plan.summary.placedPods ? element('p', {}, later) : null];
    }
    const short = evidence.shortfalls.filter(shortfall => shortfall.requested > shortfall.bestFree);
    const byReason = Object.entries(evidence.nodesByReason)
      .slice(0, 3)
      .map(
        ([code, nodes], index) =>
          `${index ? number(nodes) : count(nodes, 'node')} ${NODES_BY_REASON[code] ?? inWords(code).toLowerCase()}`,
      );
    return [
      short.length ? this.#shortfalls(short) : null,
      element('p', {}, message),
      byReason.length ? element('p', {}, `${byReason.join(', ')}.`) : null,
    ];
  }

  #waitingDetail(page, item) {
    const { entry, purchases, pods, fix, waitsForTurn } = item;
    const lines = this.#evidence(page, item);
    if (!item.isQueued && obstacleText(item.turn)) lines.push(element('p', {}, `The start is ${item.turn.start.message}.`));
    if (entry.idleHolders) lines.push(element('p', {}, `In its way: ${entry.idleHolders}`));
    const blocked = entry.blockedGuarantee;
    if (blocked) lines.push(element('p', {}, `In its way: ${blocked.message}.`));
    if (!waitsForTurn || purchases.length || entry.newNode || blocked) lines.push(element('h3', {}, 'What would help'));
    else if (fix) lines.push(element('h3', {}, 'To start sooner'));
    if (blocked) lines.push(element('p', {}, `${blocked.advice.replace(/^./, letter => letter.toUpperCase())}.`));
    for (const purchase of purchases) {
      const onDemand =
        purchase.onDemandPricePerHourUSD == null ? '' : ` (on demand ${dollars(purchase.onDemandPricePerHourUSD)})`;
      lines.push(
        element(
          'p',
          {},
          element('strong', {}, `Buy ${purchase.nodes} × ${purchase.instanceType}`),
          `, ${purchase.capacityType}, in ${purchase.zone}: ${dollars(purchase.pricePerHourUSD)} an hour${onDemand}.`,
        ),
      );
    }
    if (entry.newNode && !purchases.length) {
      lines.push(element('p', {}, element('strong', {}, 'Nothing to do'), `: a new node is on its way, ${entry.newNode}.`));
    } else if (!fix) {
      const text = waitsForTurn ? 'Nothing to do: it waits for its turn.' : 'No single change was found that would help.';
      if (!purchases.length && !blocked) lines.push(element('p', {}, text));
    } else {
      lines.push(
        element('p', {}, purchases.length ? 'Or: ' : null, element('strong', {}, itemFixText(item)), fixRemark(fix)),
      );
      const names = [
        ...new Set([...(fix.pods ?? []).map(name => page.cluster.podsByName.get(name)?.node.name), ...(fix.to ?? [])]),
      ].filter(Boolean);
      lines.push(
        this.#closeUp(page, names) ??
          (fix.pods
            ? element(
                'ul',
                {},
                fix.pods.slice(0, 8).map(pod => element('li', {}, pod)),
              )
            : null),
      );
    }
    if (pods.length > 1)
      lines.push(
        element(
          'p',
          {},
          `${count(pods.length, 'pod')}: ${pods.slice(0, 3).map(lastPart).join(', ')}${pods.length > 3 ? ', …' : ''}`,
        ),
      );
    return lines;
  }

  #shortfalls(short) {
    return element(
      'table',
      {},
      element(
        'tr',
        {},
        ['Each pod', 'requests', 'most free', 'largest node'].map(title => element('th', { scope: 'col' }, title)),
      ),
      short.map(({ resource, requested, bestFree, largestAllocatable }) =>
        element(
          'tr',
          {},
          element('td', {}, lastPart(resource)),
          element('td', {}, amount(resource, requested)),
          element('td', { class: requested > bestFree ? 'short' : null }, amount(resource, bestFree)),
          element(
            'td',
            { class: requested > largestAllocatable ? 'short' : null },
            amount(resource, largestAllocatable),
          ),
        ),
      ),
    );
  }

  /** Draws the affected nodes in large, if the cells of the map are too small for names. */
  #closeUp({ cluster, layout, marks, colours }, names) {
    if (layout.named) return null;
    const nodes = names
      .map(name => cluster.nodesByName.get(name))
      .filter(Boolean)
      .slice(0, 4);
    if (!nodes.length) return null;
    const canvas = element('canvas', { role: 'img', 'aria-label': names.join(', '), style: 'margin:6px 0' });
    const pen = new Pen(canvas, 284, nodes.length * 46);
    nodes.forEach((node, index) => {
      pen.text(node.name, 0, index * 46 + 8, 284, colours.inkQuiet);
      const cellWidth = (284 - node.width + 1) / node.width;
      const painter = new NodePainter(pen, colours, marks, { cellWidth, cellHeight: 24, cellGap: 1, named: true });
      painter.drawCells(node, 0, index * 46 + 17);
      painter.drawState(node, 0, index * 46 + 17);
    });
    return canvas;
  }

  // MARK: Starting

  #starting(page) {
    const items = startingItems(page.cluster);
    if (!items.length) return null;
    const section = element(
      'section',
      {},
      element('h2', {}, isDryRun() ? 'Would start ' : 'Starting ', element('span', {}, count(page.cluster.plan.summary.placedPods, 'pod'))),
    );
    section.append(
      ...items
        .slice(0, 200)
        .flatMap(item => this.#startingItem(page, item))
        .filter(Boolean),
    );
    if (items.length > 200) section.append(element('p', {}, `and ${number(items.length - 200)} more workloads`));
    return section;
  }

  #startingItem({ cluster, selection, colours }, { name, pods }) {
    const group = cluster.plan.groups.find(group => group.name === name);
    const each = pods[0].cells.length;
    const lines = [
      `${count(pods.length, 'pod')}${each ? ` × ${count(each, 'GPU')}` : ''}${group?.level ? `, all in one ${levelName(group.level)}` : ''}`,
    ];
    if (group && pods.length > 1)
      lines.push(
        group.crossDomainHops
          ? `The ring leaves a switch ${count(group.crossDomainHops, 'time')}`
          : 'The ring stays on one switch',
      );
    return this.#item({
      key: `work ${name}`,
      name,
      lines,
      isOpen: selection?.kind === 'work' && selection.name === name,
      choose: { kind: 'work', name },
      icon: glyph(pods.length, each, Infinity, colours.plan),
      detail: () => allReduceText(group),
    });
  }

  // MARK: Found

  #found(cluster, text) {
    const { pods, nodes } = searchCluster(cluster, text);
    const waiting = waitingItems(cluster).filter(item =>
      `${item.name} ${item.pods.join(' ')}`.toLowerCase().includes(text.trim().toLowerCase()),
    );
    const waits = ({ isQueued, turn }) => (isQueued ? `position ${number(turn.position)}, likely start ${startText(turn)}` : 'waits');
    const results = [
      ...waiting.map(item => [item.name, waits(item), { kind: 'waiting', key: item.key }]),
      ...pods.map(pod => [
        pod.name,
        `${!pod.starts ? 'runs' : isDryRun() ? 'would start' : 'starts'} on ${pod.node.name}`,
        { kind: 'cell', node: pod.node.name, cell: pod.cells[0] ?? 0 },
      ]),
      ...nodes.map(node => [
        node.name,
        node.transition?.state ?? node.health ?? node.closed ?? `${node.freeCount} of ${node.cells.length} free`,
        { kind: 'cell', node: node.name, cell: 0 },
      ]),
    ];
    if (this.searched !== text) [this.searched, this.resultsShown] = [text, RESULTS_SHOWN];
    const row = ([name, state, choose]) =>
      element(
        'button',
        { type: 'button', class: 'item found', onclick: () => this.select(choose) },
        element('b', {}, name),
        element('small', {}, state),
      );
    const section = element(
      'section',
      {},
      element('h2', {}, 'Found ', element('span', {}, results.length ? number(results.length) : 'nothing')),
      results.slice(0, this.resultsShown).map(row),
    );
    const addMore = () => {
      const left = results.length - this.resultsShown;
      if (left <= 0) return;
      const more = element('button', { type: 'button', class: 'more' }, moreText(left));
      more.addEventListener('click', () => {
        const rows = results.slice(this.resultsShown, this.resultsShown + RESULTS_SHOWN).map(row);
        this.resultsShown += RESULTS_SHOWN;
        more.replaceWith(...rows);
        rows[0].focus();
        addMore();
      });
      section.append(more);
    };
    addMore();
    return section;
  }
}

/** Levels have names chosen by the cluster. `rack` is a word; `layer-2` is not, so "domain" is added. */
const levelName = level =>
  ({ nvlink: 'NVLink domain', host: 'node' })[level] ?? (/\d/.test(level) ? `${level} domain` : level);

function allReduceText(group) {
  if (!group?.allReduce) return (group?.notes ?? []).map(note => element('p', {}, note));
  const { payloadBytes, seconds, boundSeconds } = group.allReduce;
  const milliseconds = value => `${(value * 1000).toFixed(1)} ms`;
  return [
    element(
      'p',
      {},
      element('strong', {}, milliseconds(seconds)),
      ` predicted for one all-reduce of ${amount('memory', payloadBytes)}B. `,
      seconds <= boundSeconds * 1.001
        ? 'No placement in this cluster is faster.'
        : `The best possible is ${milliseconds(boundSeconds)}.`,
    ),
    ...group.notes.map(note => element('p', {}, note)),
  ];
}

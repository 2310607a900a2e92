// Shows the GPU allocation as one sentence and a stacked bar (the strip). The strip is also the legend of the map.

function drawHeadline(cluster, headline, strip) {
  const { summary, purchases = [], bill, packing } = cluster.plan;
  const { gpusAllocatable: total, gpusAllocatedBefore: inUse, gpusAllocatedAfter: after } = summary;
  const starting = Math.max(0, after - inUse);
  const closed = summary.closedGPUs;
  const free = total - after - closed;
  const useless = summary.unusableGPUs;
  const wanted = Math.round(summary.requestedGPUs - summary.servedGPUs);
  const bought = purchases.reduce(
    (sum, purchase) => sum + purchase.gpusEach * purchase.nodes,
    0,
  );
  headline.replaceChildren(
    `${number(inUse)} of ${count(total, 'GPU')} ${inUse === 1 ? 'is' : 'are'} in use. `,
    element('span', {}, outlook({ starting, free, useless, waiting: summary.pendingPods }) + packingGain(packing)),
  );

  const outline = 'border:1px solid var(--free-line);';
  const hatched = `${outline}background:repeating-linear-gradient(135deg,transparent 0 5px,var(--free-tone) 5px 8px)`;
  const struck = `${outline}background:linear-gradient(var(--ink),var(--ink)) center/100% 1px no-repeat`;
  const price = bill ? ` for ${dollars(bill.pricePerHourUSD)} an hour` : '';
  drawStrip(strip, {
    segments: [
      [inUse, 'background:var(--used)', `${number(inUse)} in use`],
      [starting, 'background:var(--plan)', `${number(starting)} start with this plan`, 'color:var(--plan);font-weight:600'],
      [closed, struck, `${number(closed)} free on unavailable nodes`],
      [free - useless, outline, `${number(free - useless)} free`],
      [useless, hatched, `${number(useless)} fit no waiting pod`],
      [bought, 'border:1.5px dashed var(--plan)', `${number(bought)} to buy${price}`, 'color:var(--plan)'],
    ].filter(([size]) => size > 0),
    total: total + bought,
    wanted,
    wantedFrom: after + closed,
  });
}

/** What the plan does with the unused GPUs. */
function outlook({ starting, free, useless, waiting }) {
  const waits = waiting === 1 ? '1 pod still waits' : `${number(waiting)} pods still wait`;
  if (starting) return `This plan starts ${number(starting)} more${waiting ? `; ${waits}` : ''}.`;
  if (useless && useless === free)
    return `${free === 1 ? 'The free one fits' : `The ${number(free)} free ones fit`} no waiting pod.`;
  if (useless > free / 2) return `${number(useless)} of the ${number(free)} free ones fit no waiting pod.`;
  return `${free ? number(free) : 'None'} ${free === 1 ? 'is' : 'are'} free${waiting ? `; ${waits.replace('still ', '')}` : ''}.`;
}

/** What the running pods would need if Berth had placed them; empty if that would free no node. */
function packingGain(packing) {
  if (!packing) return '';
  const { nodesInUse, nodesNeeded, freedPricePerHourUSD: price } = packing;
  const cost = price == null ? '' : `; the others cost ${dollars(price)} an hour`;
  return ` Packed, the running pods would need ${number(nodesNeeded)} of their ${number(nodesInUse)} nodes${cost}.`;
}

/** Draws the segments to scale with labels below. If the labels do not fit, they become a list with colour samples. */
function drawStrip(strip, { segments, total, wanted, wantedFrom }) {
  strip.replaceChildren();
  strip.classList.remove('listed');
  const width = strip.clientWidth;
  const unit = width / Math.max(1, total, wantedFrom + wanted);
  let start = 0;
  const labels = segments.map(([size, look, text, textLook = '']) => {
    const left = start * unit;
    const length = Math.max(2, size * unit - 2);
    strip.append(
      element('div', { style: `left:${left}px;width:${length}px;top:0;height:24px;border-radius:3px;${look}` }),
    );
    start += size;
    const label = element('div', { class: 'text', style: `top:27px;${textLook}` }, text);
    strip.append(label);
    return { left, label, width: label.offsetWidth, look };
  });
  const gap = 14;
  let end = width + gap;
  // First from the right, so that the last label ends inside the window, then from the left.
  for (const label of labels.slice().reverse()) {
    label.left = Math.min(label.left, end - gap - label.width);
    end = label.left;
  }
  const wantedText = `${count(wanted, 'GPU')} requested by waiting pods`;
  if (end < 0) {
    strip.classList.add('listed');
    for (const { label, look } of labels) {
      label.style.top = '';
      label.prepend(element('i', { style: look }));
    }
    if (wanted > 0) strip.append(element('div', { class: 'text', style: 'color:var(--need)' }, element('i', { class: 'wanted' }), wantedText));
    return;
  }
  for (const { label, left } of labels) label.style.left = `${left}px`;
  if (wanted > 0) dimensionLine(strip, width, wantedFrom * unit, wanted * unit, wantedText);
}

/**
 * Draws a line for the GPUs that waiting pods request, under the strip's free GPUs. If the line is longer than the
 * free part, the cluster lacks capacity; otherwise the free capacity is fragmented.
 */
function dimensionLine(strip, width, x, length, text) {
  const label = element('div', { style: 'top:50px;color:var(--need);background:var(--page);padding:0 8px' }, text);
  strip.append(
    element('div', {
      style: `left:${x}px;width:${Math.max(2, length - 2)}px;top:54px;height:11px;border:solid var(--need);border-width:0 2px`,
    }),
    element('div', {
      style: `left:${x}px;width:${Math.max(2, length - 2)}px;top:59px;height:2px;background:var(--need)`,
    }),
    label,
  );
  // If the label would cover a short line, it is placed next to it.
  const isShort = length < label.offsetWidth + 24;
  const beside = x + length + label.offsetWidth <= width ? x + length : x - label.offsetWidth;
  const left = isShort ? beside : x + (length - label.offsetWidth) / 2;
  label.style.left = `${Math.min(width - label.offsetWidth, Math.max(0, left))}px`;
}

/** Shows warnings that concern the whole plan, at the top of the page. */
function drawWarnings({ warnings = [] }, list) {
  list.hidden = !warnings.length;
  list.replaceChildren(
    ...warnings.map(({ code, message }) => element('li', {}, element('b', {}, inWords(code)), `: ${message}`)),
  );
}

/** The most nodes with one cause, and the most gangs, that the list of broken things names. */
const BROKEN_NAMED = 8;

/**
 * Lists the gangs that broken nodes affect, idle GPUs, the kubelets' refusals, and the unhealthy nodes by cause. A node's
 * name selects it on the map.
 */
function drawBroken(cluster, list, select) {
  const { impairedGangs = [], unhealthyNodes = [], idleHolders = [], refusals = [] } = cluster.plan;
  // Drawing the same list again would take the focus from its buttons.
  if (list.drawnPlan === cluster.plan) return;
  list.drawnPlan = cluster.plan;
  const link = node =>
    cluster.nodesByName.has(node)
      ? element('button', { type: 'button', onclick: () => select({ kind: 'cell', node, cell: 0 }) }, node)
      : node;
  const more = items => (items.length > BROKEN_NAMED ? ` and ${number(items.length - BROKEN_NAMED)} more` : null);
  const gangs = impairedGangs
    .slice()
    .sort((a, b) => (b.reason === 'GangStalled') - (a.reason === 'GangStalled') || b.heldGPUs - a.heldGPUs)
    .map(({ reason, message, fix }) => element('li', {}, element('b', {}, inWords(reason)), `: ${message}. Fix: ${fix}`));
  const alike = new Map();
  for (const entry of unhealthyNodes) {
    const key = `${entry.state} ${entry.cause}`;
    if (!alike.has(key)) alike.set(key, []);
    alike.get(key).push(entry);
  }
  const order = ['Unreachable', 'Faulty', 'NotReady', 'Maintenance', 'Degraded'];
  const nodes = [...alike.values()]
    .sort(([a], [b]) => order.indexOf(a.state) - order.indexOf(b.state))
    .map(entries =>
      element(
        'li',
        {},
        element('b', {}, inWords(entries[0].state)),
        ': ',
        entries.slice(0, BROKEN_NAMED).map(({ node }, index) => [index ? ', ' : null, link(node)]),
        more(entries),
        ` — ${entries[0].cause}`,
      ),
    );
  const item = (title, text) => element('li', {}, element('b', {}, title), `: ${text}`);
  const idle = idleHolders.map(({ message, fix }) => item('Idle GPUs', `${message}. Fix: ${fix}`));
  const refused = refusals.map(({ message }) => item('Refused pods', message));
  const first = (items, noun) => [
    ...items.slice(0, BROKEN_NAMED),
    ...(more(items) ? [element('li', {}, `…${more(items)} ${noun}`)] : []),
  ];
  list.replaceChildren(...first(gangs, 'gangs'), ...first(idle, 'workloads'), ...first(refused, 'refusals'), ...nodes);
  list.hidden = !list.children.length;
}

// Shows the GPU allocation as one sentence and a stacked bar (the strip). The strip is also the legend of the map.

/** @param page its `colouredTeams` divide the GPUs in use. */
function drawHeadline(page, headline, strip) {
  const { summary, purchases = [], bill } = page.cluster.plan;
  const { gpusAllocatable: total, gpusAllocatedBefore: inUse, gpusAllocatedAfter: after } = summary;
  const starting = Math.max(0, after - inUse);
  const closed = summary.closedGPUs;
  const reserved = sumOf(page.cluster.nodes, node => (node.closed ? 0 : node.reservedCount));
  const free = Math.max(0, total - after - closed - reserved);
  const useless = Math.min(free, summary.unusableGPUs);
  const wanted = Math.round(summary.requestedGPUs - summary.servedGPUs);
  const bought = purchases.reduce(
    (sum, purchase) => sum + purchase.gpusEach * purchase.nodes,
    0,
  );
  headline.replaceChildren(
    `${number(inUse)} of ${count(total, 'GPU')} ${inUse === 1 ? 'is' : 'are'} in use. `,
    element('span', {}, outlook({ starting, free, useless, waiting: summary.pendingPods })),
  );

  const outline = 'border:1px solid var(--free-line);';
  const hatched = `${outline}background:repeating-linear-gradient(135deg,transparent 0 5px,var(--free-tone) 5px 8px)`;
  const struck = `${outline}background:linear-gradient(var(--ink),var(--ink)) center/100% 1px no-repeat`;
  const price = bill ? ` for ${dollars(bill.pricePerHourUSD)} an hour` : '';
  drawStrip(strip, {
    segments: [
      ...usedSegments(page, inUse),
      [starting, 'background:var(--plan)', `${number(starting)} ${isDryRun() ? 'would start' : 'start with this plan'}`, 'color:var(--plan);font-weight:600'],
      [closed, struck, `${number(closed)} free on unavailable nodes`],
      [reserved, 'border:1px solid var(--plan)', `${number(reserved)} reserved`],
      [free - useless, outline, `${number(free - useless)} free`],
      [useless, hatched, `${number(useless)} free that no waiting pod can use`],
      [bought, 'border:1.5px dashed var(--plan)', `${number(bought)} to buy${price}`, 'color:var(--plan)'],
    ].filter(([size]) => size > 0),
    total: total + bought,
    wanted,
    wantedFrom: after + closed,
  });
}

/** One segment for each coloured team, whose label selects it, and one for the other GPUs in use. */
function usedSegments(page, inUse) {
  const { colouredTeams: teams, selection } = page;
  if (!teams.length) return roleSegments(page.cluster, inUse);
  const rest = Math.round(teams.reduce((rest, team) => rest - team.gpus, inUse));
  const segments = teams.map(({ name, gpus, colour }) => {
    const isSelected = selection?.kind === 'team' && selection.name === name;
    const onclick = () => page.select(isSelected ? null : { kind: 'team', name });
    const attributes = { type: 'button', 'data-key': `team ${name}`, 'aria-pressed': String(isSelected), onclick };
    return [gpus, `background:var(--team-${colour})`, element('button', attributes, `${gpus < 0.5 ? '<1' : number(gpus)} ${name}`)];
  });
  return [...segments, [rest, 'background:var(--used)', `${number(rest)} other teams`]];
}

/** The GPUs that serve, those that a service could take from jobs, and the others in use. A shared GPU counts once. */
function roleSegments(cluster, inUse) {
  const running = cluster.nodes.flatMap(node => node.cells).map(cell => cell.holders.filter(pod => !pod.starts));
  const serving = Math.min(inUse, running.filter(pods => pods.some(pod => pod.service)).length);
  const lent = Math.min(inUse - serving, running.filter(pods => pods.length && pods.every(pod => pod.isLent)).length);
  const rest = inUse - serving - lent;
  return [
    [serving, 'background:var(--serving)', `${number(serving)} serving`],
    [lent, 'background:var(--lent)', `${number(lent)} lent to jobs`],
    [rest, 'background:var(--used)', `${number(rest)} ${rest < inUse ? 'other work' : 'in use'}`],
  ];
}

/** What the plan does with the unused GPUs. */
function outlook({ starting, free, useless, waiting }) {
  const waits = waiting === 1 ? '1 pod still waits' : `${number(waiting)} pods still wait`;
  if (starting) return `${isDryRun() ? 'Berth would start' : 'This plan starts'} ${number(starting)} more${waiting ? `; ${waits}` : ''}.`;
  if (useless && useless === free)
    return `${free === 1 ? 'The free one fits' : `The ${number(free)} free ones fit`} no waiting pod.`;
  if (useless > free / 2) return `${number(useless)} of the ${number(free)} free ones fit no waiting pod.`;
  return `${free ? number(free) : 'None'} ${free === 1 ? 'is' : 'are'} free${waiting ? `; ${waits.replace('still ', '')}` : ''}.`;
}

/** Shows what bought nodes have saved, and what packing would gain, if the plan says so. */
function drawGains({ savings, packing }, container) {
  const lines = [savings && savingsText(savings), packing && packingText(packing)].filter(Boolean);
  container.replaceChildren(...lines.map(line => element('p', {}, line)));
}

function savingsText({ spentUSD, onDemandUSD, idleUSD, repeatedUSD }) {
  const isCent = value => Math.abs(value) >= 0.005;
  const saved = onDemandUSD - spentUSD;
  const parts = [
    isCent(idleUSD) && `${money(idleUSD)} on idle nodes`,
    isCent(repeatedUSD) && `${money(repeatedUSD)} on repeated work`,
  ].filter(Boolean);
  return [
    `The nodes that Berth bought have cost ${money(spentUSD)} since this controller started${parts.length ? ` (${parts.join(', ')})` : ''}: `,
    isCent(saved)
      ? element('strong', {}, `${money(Math.abs(saved))} ${saved > 0 ? 'less' : 'more'} than on demand`)
      : 'the same as on demand',
    '.',
  ];
}

function packingText({ nodesInUse, nodesNeeded, freedPricePerHourUSD: price }) {
  const cost = price == null ? '' : `, worth ${dollars(price)} an hour`;
  return `Packing the running pods would free ${number(nodesInUse - nodesNeeded)} of their ${number(nodesInUse)} nodes${cost}.`;
}

/**
 * Draws the segments to scale with labels below. If a label would not be under its segment, or the waiting demand would
 * take most of the width, the labels become a list with colour samples.
 */
function drawStrip(strip, { segments, total, wanted, wantedFrom }) {
  strip.className = wanted > 0 ? 'with-demand' : '';
  const labels = segments.map(([, , text, textLook]) => element('div', { class: 'text', style: textLook ?? '' }, text));
  refill(strip, labels);
  const width = strip.clientWidth;
  const extent = Math.max(1, total, wantedFrom + wanted);
  const lefts = extent > 2 * total ? null : labelPositions(segments, labels, width / extent, width);
  const unit = width / (lefts ? extent : Math.max(1, total));
  let start = 0;
  for (const [size, look] of segments) {
    const length = Math.max(2, size * unit - 2);
    const left = Math.min(start * unit, width - length);
    strip.append(element('div', { class: 'bar', style: `left:${left}px;width:${length}px;${look}` }));
    start += size;
  }
  const wantedText = `${count(wanted, 'GPU')} requested by waiting pods`;
  if (lefts) {
    labels.forEach((label, index) => {
      label.style.left = `${lefts[index]}px`;
    });
    if (wanted > 0) dimensionLine(strip, width, wantedFrom * unit, wanted * unit, wantedText);
    return;
  }
  strip.className = 'listed';
  labels.forEach((label, index) => label.prepend(element('i', { class: 'sample', style: segments[index][1] })));
  if (wanted > 0) strip.append(element('div', { class: 'text needs' }, wantedText));
}

/** The left edge of each label. Null if labels would overlap. */
function labelPositions(segments, labels, unit, width) {
  const gap = 14;
  const lefts = [];
  let start = 0;
  let end = -gap;
  for (const [index, [size]] of segments.entries()) {
    const labelWidth = labels[index].offsetWidth + 1;
    const isLast = index === segments.length - 1;
    // The last label may be wider than its segment, and then ends with the strip.
    const left = isLast ? Math.min(start * unit, width - labelWidth) : start * unit;
    if (left < end + gap) return null;
    lefts.push(left);
    start += size;
    end = left + labelWidth;
  }
  return lefts;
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

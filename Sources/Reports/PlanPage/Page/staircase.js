// Draws all nodes of one model and zone as one shape, for clusters with too many GPUs to draw each.

/** The least width of the broken nodes in a shape, in pixels. */
const BROKEN_WIDTH = 8;

/** Nodes next to each other, fullest first; the height is the GPUs in use. Unavailable and broken nodes come last. */
function drawStaircase({ pen, colours, marks }, nodes, x, y, width, height) {
  const cellCount = Math.max(...nodes.map(node => node.cells.length));
  const brokenCount = nodes.filter(node => node.isBroken).length;
  const brokenWidth = brokenCount ? Math.max(BROKEN_WIDTH, Math.round((width * brokenCount) / nodes.length)) : 0;
  const unit = (width - brokenWidth) / Math.max(1, nodes.length - brokenCount);
  const step = height / cellCount;
  const open = nodes.filter(node => !node.closed && !node.isBroken);
  // Whole pixels, because columns that share a pixel would leave a visible line.
  let nodesSoFar = 0;
  let left = x;
  for (const column of staircaseColumns(open, marks)) {
    const bar = (start, end, from, to, colour, isLit) => {
      const [first, last] = [start, end].map(share => Math.round(x + (nodesSoFar + share * column.nodes) * unit));
      pen.context.fillStyle = marks.fades && !isLit ? colours.faded(colour, 0.4) : colour;
      pen.context.fillRect(first, y + height - to * step, last - first, (to - from) * step);
    };
    bar(0, 1, 0, cellCount, colours.freeTone, column.marked);
    bar(0, 1, 0, column.running, colours.used, column.marked);
    bar(0, 1, column.running, column.running + column.starting, colours.plan, column.marked);
    // Each team gets its share of the column's width.
    let start = 0;
    for (const [team, colour] of column.running ? colours.teams : []) {
      const end = start + (column.gpusByTeam.get(team) ?? 0) / (column.running * column.nodes);
      bar(start, end, 0, column.running, colour, column.marked || marks.team === team);
      start = end;
    }
    nodesSoFar += column.nodes;
    left = Math.round(x + nodesSoFar * unit);
  }
  pen.context.fillStyle = colours.page;
  for (let line = 1; line < cellCount; line++) pen.context.fillRect(x, Math.round(y + line * step), width, 1);
  if (open.length + brokenCount < nodes.length) {
    const closedWidth = Math.max(1, x + width - brokenWidth - left - 1);
    pen.hatch(left + 1, y, closedWidth, height, colours.freeLine);
    pen.box(left + 1, y, closedWidth, height, { line: colours.freeLine });
  }
  if (brokenCount) {
    const brokenLeft = Math.round(x + width - brokenWidth) + 2;
    pen.hatch(brokenLeft, y, brokenWidth - 2, height, colours.need);
    pen.box(brokenLeft, y, brokenWidth - 2, height, { line: colours.need });
  }
}

/** Groups nodes that are equally full and equally marked, fullest first. */
function staircaseColumns(nodes, marks) {
  const columns = new Map();
  for (const node of nodes) {
    const holders = node.cells.map(cell => cell.holders);
    const marked =
      marks.fades &&
      (marks.nodes.has(node) ||
        marks.fitting.has(node) ||
        holders.some(pods => pods.some(pod => marks.pods.has(pod) || marks.removed.has(pod))));
    const running = holders.filter(pods => pods.some(pod => !pod.starts)).length;
    const starting = holders.filter(pods => pods.length && pods.every(pod => pod.starts)).length;
    const key = `${running} ${starting} ${marked}`;
    if (!columns.has(key)) columns.set(key, { running, starting, marked, nodes: 0, gpusByTeam: new Map() });
    const column = columns.get(key);
    column.nodes++;
    for (const cell of node.cells) addTeamShares(column.gpusByTeam, cell);
  }
  return [...columns.values()].sort(
    (a, b) => b.running + b.starting - a.running - a.starting || b.running - a.running || a.marked - b.marked,
  );
}

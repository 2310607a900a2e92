// Draws one node with its cells, and describes a cell.

/** Draws the cells of one node, as a row of the map or enlarged beside the list. */
class NodePainter {
  constructor(pen, colours, marks, { cellWidth, cellHeight, cellGap, named }) {
    Object.assign(this, { pen, colours, marks, cellWidth, cellHeight, cellGap, named });
    // For each hatched node, the names to draw on top of the hatching.
    this.coveredNames = new Map();
  }

  isEmphasised(pod) {
    const { fades, pods, nodes, team } = this.marks;
    return !fades || pods.has(pod) || nodes.has(pod.node) || team === pod.team;
  }

  /** @param continues whether the row above belongs to the same gang and is connected to this one. */
  drawCells(node, x, y, continues = false) {
    for (let index = 0; index < node.cells.length; ) {
      const cell = node.cells[index];
      const left = x + cell.start * (this.cellWidth + this.cellGap);
      if (cell.slotCount > 1 || cell.holders.length > 1) {
        this.#sharedCell(cell, left, y);
        index++;
      } else if (!cell.holders.length) {
        this.#freeCell(left, y, this.#widthOf(cell), node);
        index++;
      } else {
        // All cells of one pod are drawn as one box.
        const [pod] = cell.holders;
        let last = index;
        while (
          node.cells[last + 1]?.holders.length === 1 &&
          node.cells[last + 1].holders[0] === pod &&
          node.cells[last + 1].slotCount === 1
        )
          last++;
        const right = x + node.cells[last].start * (this.cellWidth + this.cellGap) + this.#widthOf(node.cells[last]);
        this.#podBox(pod, left, y, right - left, continues);
        index = last + 1;
      }
    }
  }

  /** Draws the node's state. Call it after the cells of all rows, because a gang's body overlaps the row above. */
  drawState(node, x, y) {
    const { pen, colours, marks, cellHeight } = this;
    const rowWidth = node.width * (this.cellWidth + this.cellGap) - this.cellGap;
    if (marks.fitting.has(node)) this.#freeCapacity(node, x, y, rowWidth);
    if (node.closed && !node.health) {
      const { context } = pen;
      context.strokeStyle = marks.fades ? colours.faded(colours.ink, 0.35) : colours.ink;
      context.lineWidth = 1;
      context.beginPath();
      context.moveTo(x - 1, y + cellHeight / 2);
      context.lineTo(x + rowWidth + 1, y + cellHeight / 2);
      context.stroke();
    }
    if (node.health) this.#unhealthy(node, x, y, rowWidth);
    if (node.transition) this.#changing(node, x, y, rowWidth);
    if (node.capacityType === 'spot') this.#spot(x, y);
    if (node.reservedFor) this.#reserved(node, x + rowWidth, y);
    if (marks.nodes.has(node) && !marks.isTrouble) pen.box(x - 2, y - 2, rowWidth + 4, cellHeight + 4, { line: colours.ink });
  }

  /** An orange frame, hatched if the node gets no new pods. A row without names is filled, or it could not be found. */
  #unhealthy(node, x, y, width) {
    const { pen, colours, marks, cellHeight, named } = this;
    const isLit =
      !marks.fades || marks.nodes.has(node) || node.cells.some(cell => cell.holders.some(pod => this.isEmphasised(pod)));
    const orange = isLit ? colours.need : colours.faded(colours.need, 0.4);
    if (!named && node.isBroken) return pen.box(x - 1, y - 1, width + 2, cellHeight + 2, { fill: orange });
    if (node.closed) {
      pen.hatch(x, y, width, cellHeight, orange);
      for (const { text, left, room, ink, colour } of this.coveredNames.get(node) ?? []) {
        pen.box(left - 2, y + cellHeight / 2 - 7, Math.min(room, pen.measure(text)) + 4, 14, { fill: colour });
        pen.text(text, left, y + cellHeight / 2, room, ink);
      }
    }
    for (const inset of [-1, 0]) pen.box(x + inset, y + inset, width - 2 * inset, cellHeight - 2 * inset, { line: orange });
  }

  /** A dot on the left edge, which also fits a row without a name. */
  #spot(x, y) {
    const radius = this.named ? 2.5 : 1.5;
    this.pen.dot(x + radius / 2, y + this.cellHeight / 2, radius + 1, this.colours.page);
    this.pen.dot(x + radius / 2, y + this.cellHeight / 2, radius, this.colours.ink);
  }

  /** A dotted frame, with the state if the row is large enough. */
  #changing({ transition: { kind, state } }, x, y, width) {
    const { pen, colours, cellHeight } = this;
    const colour = kind === 'reclaimed' ? colours.need : colours.plan;
    pen.box(x, y, width, cellHeight, { line: colours.page });
    pen.box(x - 1, y - 1, width + 2, cellHeight + 2, { line: colour, dash: [3, 1.5] });
    const label = pen.measure(state) + 10;
    if (cellHeight < 22 || label > width / 2) return;
    pen.box(x + width - label - 5, y + cellHeight / 2 - 8, label, 16, { fill: colours.page });
    pen.text(state, x + width - label, y + cellHeight / 2, label - 8, colour);
  }

  /** A blue corner, with a gap that sets it off from a blue pod. */
  #reserved(node, right, y) {
    const { pen, colours, marks } = this;
    const size = Math.min(12, this.cellHeight);
    pen.corner(right, y, size + 2, colours.page);
    pen.corner(right, y, size, marks.fades && !marks.nodes.has(node) ? colours.faded(colours.plan) : colours.plan);
  }

  /** Marks free GPUs that a waiting pod could use, or the whole row if all GPUs are shared. */
  #freeCapacity(node, x, y, rowWidth) {
    const { pen, colours, marks, cellHeight } = this;
    const runs = [];
    node.cells.forEach((cell, index) => {
      if (cell.holders.length) return;
      const left = x + cell.start * (this.cellWidth + this.cellGap);
      const right = left + this.#widthOf(cell);
      if (index && !node.cells[index - 1].holders.length) runs.at(-1).right = right;
      else runs.push({ left, right });
    });
    if (!runs.length) pen.box(x - 1, y - 1, rowWidth + 2, cellHeight + 2, { line: colours.need });
    for (const { left, right } of runs) {
      pen.box(left, y, right - left, cellHeight, { fill: colours.fits, line: colours.need });
      if (!this.named) continue;
      const text = pen.measure(marks.fittingText) <= right - left - 12 ? marks.fittingText : 'fits';
      if (pen.measure(text) <= right - left - 6) pen.text(text, left + 6, y + cellHeight / 2, right - left - 8, colours.ink);
    }
  }

  #widthOf(cell) {
    return Math.max(1, cell.width * (this.cellWidth + this.cellGap) - this.cellGap);
  }

  #freeCell(x, y, width, node) {
    const { colours, marks } = this;
    const tone = colour => (marks.fades && !marks.nodes.has(node) ? colours.faded(colour, 0.5) : colour);
    this.pen.box(
      x,
      y,
      width,
      this.cellHeight,
      this.cellHeight >= 6 && width >= 4
        ? { fill: colours.free, line: tone(colours.freeLine) }
        : { fill: tone(colours.freeTone) },
    );
  }

  #sharedCell(cell, x, y) {
    const { colours, marks, cellHeight, named, pen } = this;
    const width = this.#widthOf(cell);
    this.#freeCell(x, y, width, cell.holders[0]?.node);
    const slots = Math.max(cell.slotCount, cell.holders.length);
    const slotWidth = (width - 4) / slots;
    cell.holders.forEach((pod, index) => {
      const colour = marks.removed.has(pod) ? colours.need : colours.ofPod(pod);
      const isLit = this.isEmphasised(pod) || marks.removed.has(pod);
      pen.context.fillStyle = isLit ? colour : colours.faded(colour);
      pen.context.fillRect(
        x + 2.5 + index * slotWidth,
        y + (named ? 3 : 0),
        Math.max(0.5, slotWidth - 1),
        cellHeight - (named ? 6 : 0),
      );
    });
  }

  #podBox(pod, x, y, width, continues) {
    const { pen, colours, marks, cellHeight, named } = this;
    const middle = y + cellHeight / 2;
    const name = lastPart(pod.service ?? pod.name);
    if (marks.removed.has(pod)) {
      pen.box(x, y, width, cellHeight, { fill: colours.page });
      pen.hatch(x + 1, y + 1, width - 2, cellHeight - 2, Palette.mix(colours.need, colours.page, 0.5));
      pen.box(x, y, width, cellHeight, { line: colours.need });
      if (!named) return;
      const verb = `${marks.removal} ${name}`;
      const text = pen.measure(verb) <= width - 14 ? verb : name;
      const inset = width < 70 ? 3 : 8;
      pen.context.fillStyle = colours.page;
      pen.context.fillRect(x + inset - 2, middle - 8, Math.min(width - inset, pen.measure(text) + 4), 16);
      pen.text(text, x + inset, middle, width - inset - 2, colours.ink);
      return;
    }
    const isLit = this.isEmphasised(pod);
    const base = colours.ofPod(pod);
    const colour = isLit ? base : colours.faded(base);
    if (continues) {
      const overlap = named ? 7 : 3.5;
      pen.context.fillStyle = colour;
      pen.context.fillRect(x, y - overlap, width, cellHeight / 2 + overlap);
    }
    pen.box(x, y, width, cellHeight, { fill: colour });
    if (cellHeight < 14 || width <= 26) return;
    if (continues) {
      pen.context.fillStyle = Palette.mix(colours.page, colour, 0.4);
      pen.context.fillRect(x + 8, y - 2.5, width - 16, 1);
    }
    const ink = isLit
      ? pod.starts
        ? colours.planInk
        : colours.usedInk
      : Palette.mix(colours.inkQuiet, colours.page, 0.75);
    const fillsNode = pod.group && pod.rank != null && pod.cells.length === pod.node.cells.length;
    const { node } = pod;
    const write = (text, left, room) => {
      if (!node.health || !node.closed || !named) return pen.text(text, left, middle, room, ink);
      this.coveredNames.set(node, [...(this.coveredNames.get(node) ?? []), { text, left, room, ink, colour }]);
    };
    if (fillsNode && !marks.ring) {
      write(String(pod.rank), x + 8, 22);
      if (!continues) write(lastPart(pod.workload), x + 30, width - 40);
    } else {
      const inset = width < 60 ? 5 : 8;
      write(name, x + inset, width - inset - 4);
    }
  }
}

/** The text of the note beside a selected GPU. */
function cellText(node, cell) {
  const { holders } = cell;
  const lines = [];
  if (!holders.length) lines.push(element('b', {}, node.reservedCount && !node.freeCount ? 'Reserved' : 'Free'));
  if (holders.length > 1) lines.push(element('b', {}, `Shared by ${holders.length} pods`));
  for (const pod of holders.slice(0, 6)) {
    lines.push(element(holders.length > 1 ? 'div' : 'b', {}, pod.name));
    if (holders.length > 1) continue;
    const since = clock(pod.created);
    lines.push(
      element(
        'div',
        {},
        `${pod.starts ? (isDryRun() ? 'Would start' : 'Starts with this plan') : since ? `Created ${since}` : 'Running'}, ${count(pod.cells.length, cell.pool.mig ? 'slice' : 'GPU')}`,
      ),
    );
  }
  if (holders.length > 6) lines.push(element('div', {}, `and ${holders.length - 6} more`));
  if (node.capacityType) {
    const price = node.usdPerHour == null ? '' : `, at ${dollars(node.usdPerHour)} an hour`;
    lines.push(element('div', {}, `The machine is ${node.capacityType}${price}`));
  }
  if (node.transition) lines.push(element('div', {}, `The node is ${node.transition.state}: ${node.transition.cause}`));
  if (node.reservedFor) lines.push(element('div', {}, `The node is reserved for ${node.reservedFor}`));
  if (node.health) lines.push(element('div', {}, `The node is ${node.health.replace(/^maintenance/, 'in maintenance')}`));
  const device = cell.pool.mig ? `MIG slice ${cell.pool.mig}` : `GPU ${cell.device}`;
  const memory = cell.pool.memoryMiB ? `, ${number(cell.pool.memoryMiB / 1024)} GiB` : '';
  lines.push(
    element(
      'div',
      { class: 'quiet' },
      `${device}${memory} of ${node.name}, ${node.model}${node.closed ? `, ${node.closed}` : ''}.${holders.length ? ' Unless an agent on the node reports it, which GPU of the node a pod holds is assumed.' : ''}`,
    ),
  );
  return lines;
}

// The map. It is drawn on one canvas, because thousands of page elements would be slow.

/** The height of the footer line below the map, in pixels. */
const FOOTER_HEIGHT = 24;

/** On narrow screens, the height in pixels of the chart for one model and zone, including its caption. */
const SHAPE_HEIGHT = 112;

/** The whole map: rows, captions, the ring of a gang, arrows, and the note beside a GPU. */
class MapView {
  constructor(container, canvas, footer, spoken) {
    Object.assign(this, { container, canvas, footer, spoken, layout: null });
  }

  /**
   * @param shown null for everything, or `{ model, zone }`.
   * @param actions `show` is called with the new value of `shown` when a caption is clicked, `clear` when the
   *   selection is to be dropped, and `showTrouble` when the broken nodes are to be shown.
   */
  draw(cluster, marks, colours, shown, { show, clear, showTrouble }) {
    const frame = this.container.parentElement;
    const isPhone = window.innerWidth <= 760;
    const width = Math.max(240, frame.clientWidth - 32);
    const height = isPhone ? window.innerHeight - 120 : frame.clientHeight - 20 - FOOTER_HEIGHT;
    Object.assign(this, { cluster, marks, colours, showTrouble });
    this.container.querySelectorAll('.label, #note').forEach(label => label.remove());
    // A phone scrolls; a larger window shows everything at once.
    const lookHeight = isPhone ? height * 3 : height;
    const isTooSmall = layout => layout.cellHeight < 5 || (layout.height > lookHeight * 3 && !layout.named);
    const frameKey = JSON.stringify([width, height, shown]);
    if (this.laidOut?.cluster !== cluster || this.laidOut.frameKey !== frameKey) {
      this.laidOut = { cluster, frameKey, layout: layOut(cluster, width, lookHeight, shown) };
    }
    this.layout = this.laidOut.layout;
    this.isAggregate = isTooSmall(this.layout);
    const marked = this.isAggregate && (marks.fades || marks.cell) ? markedNodes(marks) : new Set();
    const closeUp = marked.size ? layOut(cluster, width, lookHeight, { nodes: marked }) : null;
    this.isCloseUp = Boolean(closeUp && !isTooSmall(closeUp));
    if (this.isCloseUp) [this.layout, this.isAggregate] = [closeUp, false];
    const shapesHeight = this.layout.isNarrow ? this.#shapeCount() * SHAPE_HEIGHT : height;
    const drawnHeight = Math.max(40, this.isAggregate ? shapesHeight : this.layout.height);
    refill(this.footer, [...this.#legend(), element('span', {}, this.#hiddenNodes(marked.size, shown, show, clear))]);
    this.pen = new Pen(this.canvas, width, drawnHeight);
    if (!this.layout.isNarrow) this.#zoneLabels();
    this.shapes = [];
    if (this.isAggregate) this.#staircases(height, show);
    else this.#rows(show);
    this.canvas.setAttribute(
      'aria-label',
      `${count(cluster.nodes.length, 'node')} with GPUs. ${
        this.isAggregate
          ? 'Arrow keys move between GPU models and zones, Enter shows the nodes.'
          : 'Arrow keys move from GPU to GPU, Escape goes back.'
      }`,
    );
  }

  /** Explains the marks on the rows that are drawn. */
  #legend() {
    const nodes = this.isAggregate ? [] : this.layout.rows.map(row => row.node).filter(Boolean);
    return [
      ['spot', nodes.filter(node => node.capacityType === 'spot'), 'on spot'],
      ...Object.entries(TRANSITION_LOOKS).map(([state, look]) => [
        `changing ${look}`,
        nodes.filter(node => node.transition?.state === state),
        state,
      ]),
      ['reserved', nodes.filter(node => node.reservedFor), 'reserved'],
      ['broken', nodes.filter(node => node.isBroken), 'broken'],
      ['broken', nodes.filter(node => node.health && !node.isBroken), 'in maintenance'],
      ['cordoned', nodes.filter(node => node.closed && !node.health), 'cordoned'],
    ]
      .filter(([, marked]) => marked.length)
      .map(([mark, marked, state]) => element('span', {}, sample(mark), `${count(marked.length, 'node')} ${state}`));
  }

  /** Says which nodes are hidden. */
  #hiddenNodes(markedCount, shown, show, clear) {
    const showAll = onclick => element('button', { type: 'button', onclick }, element('b', {}, 'Show all'));
    if (this.isCloseUp) {
      const nodes = markedCount === 1 ? 'the node' : `the ${number(markedCount)} nodes`;
      return [`Only ${nodes} ${this.marks.isTrouble ? 'in trouble' : 'of the selection'}. `, showAll(clear)];
    }
    if (shown) {
      const name = [shown.model, shown.zone && `in ${shown.zone}`].filter(Boolean).join(' ');
      return [`Only ${name}. `, showAll(() => show(null))];
    }
    const { nodesWithoutGPUs } = this.cluster;
    return [
      this.isAggregate ? 'Nodes by GPUs in use, fullest first. ' : '',
      nodesWithoutGPUs
        ? `${count(nodesWithoutGPUs, 'node')} without GPUs ${nodesWithoutGPUs === 1 ? 'is' : 'are'} not drawn.`
        : '',
    ];
  }

  #label(x, y, ...content) {
    const style = `left:${x}px;top:${y}px;max-width:${this.layout.width - x}px`;
    const label = element('div', { class: 'label', style }, ...content);
    this.container.append(label);
    return label;
  }

  #zoneLabels() {
    const { zones, rows } = this.layout;
    if (zones.length < 2 && !zones[0]?.name) return;
    for (const zone of zones) {
      const free = rows.reduce(
        (sum, row) =>
          sum + (row.node && !row.node.closed && (row.node.zone ?? '') === zone.name ? row.node.freeCount : 0),
        0,
      );
      const label = this.#label(zone.x, 0, element('b', {}, zone.name || 'no zone'), this.isCloseUp ? null : ` ${number(free)} free`);
      label.style.maxWidth = `${zone.width + 24}px`;
    }
  }

  #modelLabel(band, y, show) {
    this.#label(
      0,
      y,
      element(
        'button',
        { type: 'button', title: 'Show only these', onclick: () => show({ model: band.model }) },
        element('b', {}, band.model),
      ),
      element('br'),
      `${number(band.freeCount)} of ${number(band.cellCount)} free`,
    );
  }

  /** On narrow screens, captions with model and zone are above their nodes. */
  #narrowCaption({ model, zone, y, freeCount, cellCount }, show) {
    const isOnlyModel = this.layout.bands.length === 1;
    this.#label(
      0,
      y,
      element(
        'button',
        { type: 'button', onclick: () => show({ model, zone }) },
        element('b', {}, [isOnlyModel && zone ? null : model, zone].filter(Boolean).join(', ')),
      ),
      ` ${number(freeCount)} of ${number(cellCount)} free`,
    );
  }

  // MARK: Every GPU

  #rows(show) {
    const { layout, pen, colours, marks } = this;
    for (const caption of layout.captions) this.#narrowCaption(caption, show);
    if (layout.bands.length > 1 && !layout.isNarrow)
      for (const band of layout.bands) this.#modelLabel(band, band.y - 2 + (layout.nameWidth ? 20 : 0), show);
    if (layout.named) layout.blocks.forEach(block => this.#caption(block));
    const painter = new NodePainter(pen, colours, marks, layout);
    layout.rows.forEach((row, index) => {
      if (row.purchase) return this.#purchasedRow(row);
      if (layout.nameWidth) this.#nameAndPrice(row);
      painter.drawCells(row.node, row.x, row.y, this.#continuesGang(layout.rows[index - 1], row));
    });
    for (const row of layout.rows) if (row.node) painter.drawState(row.node, row.x, row.y);
    this.rowByNode = new Map(layout.rows.filter(row => row.node).map(row => [row.node, row]));
    marks.moves.forEach(([pod, target]) => this.#arrow(pod, target));
    if (marks.ring) this.#ring(marks.ring);
    if (marks.cell) this.#cellNote(marks.cell);
  }

  #nameAndPrice({ node, block, y }) {
    const { pen, colours } = this;
    const { nameWidth, tagWidth, stacksTag, cellHeight } = this.layout;
    const middle = y + cellHeight / 2;
    const shift = stacksTag && tagWidth && node.tag ? 6.5 : 0;
    const room = stacksTag ? nameWidth : nameWidth - tagWidth;
    pen.text(node.shortName, block.x, middle - shift, room - 8, shift ? colours.ink : colours.inkQuiet);
    if (tagWidth) pen.text(node.tag, block.x + (stacksTag ? 0 : room), middle + shift, tagWidth - 6, colours.inkQuiet);
  }

  /** Whether one gang fills two adjacent rows. */
  #continuesGang(above, row) {
    const filler = candidate => {
      const pod = candidate?.node?.cells[0]?.holders[0];
      return pod?.group &&
        pod.cells.length === candidate.node.cells.length &&
        candidate.node.cells[0].slotCount === 1 &&
        !this.marks.removed.has(pod)
        ? pod
        : null;
    };
    const [upper, lower] = [filler(above), filler(row)];
    return Boolean(
      upper &&
        lower &&
        upper.workload === lower.workload &&
        above.block === row.block &&
        this.marks.nodes.has(above.node) === this.marks.nodes.has(row.node) &&
        row.y - above.y - this.layout.cellHeight <= 4.5,
    );
  }

  #caption(block) {
    const { pen, colours, marks, layout } = this;
    const { rack, purchase } = block;
    const isWanted = rack && marks.domain && marks.domain.name === rack.name;
    const text = purchase
      ? `To buy: ${purchase.nodes} × ${purchase.instanceType}, ${purchase.capacityType}, ${dollars(purchase.pricePerHourUSD)} an hour`
      : rack.kind === 'nvlink'
        ? `NVLink ${rack.shortName}`
        : rack.kind === 'switch'
          ? `${rack.noun} ${rack.shortName}`
          : '';
    pen.text(
      isWanted ? `${marks.domain.text}, ${text}` : text,
      block.x + layout.nameWidth,
      block.y + 9,
      block.captionWidth,
      purchase ? colours.plan : isWanted ? colours.need : colours.inkQuiet,
      isWanted ? '600' : '',
    );
  }

  #purchasedRow(row) {
    const { pen, colours, marks, layout } = this;
    const colour = marks.fades && !marks.purchases.has(row.purchase) ? colours.faded(colours.plan, 0.6) : colours.plan;
    pen.box(row.x, row.y, row.width, layout.cellHeight, { line: colour, dash: [4, 3] });
    if (layout.named && row.pod)
      pen.text(lastPart(row.pod), row.x + 8, row.y + layout.cellHeight / 2, row.width - 16, colour);
  }

  /** Draws arrows for pods that have to move. */
  #arrow(pod, target) {
    const { layout, pen, colours } = this;
    const [from, to] = [this.rowByNode.get(pod.node), this.rowByNode.get(target)];
    if (!from || !to) return;
    const { context } = pen;
    const cell = pod.node.cells[pod.cells[0]] ?? { start: 0 };
    const start = {
      x: from.x + (cell.start + 0.5) * (layout.cellWidth + layout.cellGap),
      y: from.y + layout.cellHeight / 2,
    };
    const end = { x: to.x + to.width / 2, y: to.y + layout.cellHeight / 2 };
    const bend = {
      x: (start.x + end.x) / 2 - (end.y - start.y) * 0.18,
      y: (start.y + end.y) / 2 + (end.x - start.x) * 0.18,
    };
    context.strokeStyle = colours.need;
    context.lineWidth = 2;
    for (const row of [from, to]) context.strokeRect(row.x - 3, row.y - 3, row.width + 6, layout.cellHeight + 6);
    for (const [width, colour] of [
      [6, colours.page],
      [2, colours.need],
    ]) {
      context.strokeStyle = colour;
      context.lineWidth = width;
      context.beginPath();
      context.moveTo(start.x, start.y);
      context.quadraticCurveTo(bend.x, bend.y, end.x, end.y);
      context.stroke();
    }
    const angle = Math.atan2(end.y - bend.y, end.x - bend.x);
    context.fillStyle = colours.need;
    context.beginPath();
    context.moveTo(end.x, end.y);
    for (const side of [-0.4, 0.4])
      context.lineTo(end.x - 11 * Math.cos(angle + side), end.y - 11 * Math.sin(angle + side));
    context.fill();
    const label = this.#label(
      0,
      Math.max(start.y, end.y) + layout.cellHeight + 6,
      `Move ${lastPart(pod.name)} to ${target.shortName}`,
    );
    label.classList.add('move');
    label.style.left = `${Math.max(0, Math.min(layout.width - label.offsetWidth, (start.x + end.x - label.offsetWidth) / 2))}px`;
  }

  /** Connects the members of a gang in the order in which they communicate; dashed between different switches. */
  #ring(pods) {
    const {
      layout,
      pen: { context },
      colours,
    } = this;
    const { named } = layout;
    const stops = pods
      .map(pod => ({ pod, row: this.rowByNode.get(pod.node) }))
      .filter(stop => stop.row)
      .map(({ pod, row }) => ({
        x: row.x + row.width + (named ? 14 : 5),
        y: row.y + layout.cellHeight / 2,
        leaf: JSON.stringify([row.node.rack.name, row.node.path]),
        pod,
      }));
    const line = (from, to, isLast) => {
      context.setLineDash(from.leaf === to.leaf ? [] : [5, 4]);
      context.beginPath();
      context.moveTo(from.x, from.y);
      if (Math.abs(from.x - to.x) >= 2) {
        const reach = Math.max(20, Math.abs(to.x - from.x) / 3);
        const bend = x => Math.min(x + reach, layout.width);
        context.bezierCurveTo(bend(from.x), from.y, bend(to.x), to.y, to.x, to.y);
      } else if (isLast) {
        const reach = named ? 18 : 5;
        context.arcTo(from.x + reach, from.y, from.x + reach, to.y, reach / 2);
        context.arcTo(from.x + reach, to.y, to.x, to.y, reach / 2);
        context.lineTo(to.x, to.y);
      } else {
        context.lineTo(to.x, to.y);
      }
      context.stroke();
      context.setLineDash([]);
    };
    for (const [width, colour] of [
      [named ? 7 : 5, colours.page],
      [named ? 2.5 : 1.5, colours.ink],
    ]) {
      context.strokeStyle = colour;
      context.lineWidth = width;
      stops.forEach((stop, index) => {
        const isLast = index === stops.length - 1;
        if (!isLast || stops.length > 2) line(stop, stops[(index + 1) % stops.length], isLast);
      });
    }
    stops.forEach((stop, index) => {
      context.fillStyle = colours.ink;
      context.beginPath();
      context.arc(stop.x, stop.y, named ? 9 : 2.5, 0, 2 * Math.PI);
      context.fill();
      if (!named) return;
      context.fillStyle = colours.page;
      context.font = `600 11px ${FONT}`;
      context.textAlign = 'center';
      context.fillText(String(stop.pod.rank ?? index), stop.x, stop.y + 0.5);
      context.textAlign = 'left';
    });
  }

  #cellNote({ node: name, cell: index }) {
    const {
      layout,
      pen: { context },
      colours,
    } = this;
    const row = this.rowByNode.get(this.cluster.nodesByName.get(name));
    const cell = row?.node.cells[index];
    if (!cell) return;
    const x = row.x + cell.start * (layout.cellWidth + layout.cellGap);
    context.strokeStyle = colours.ink;
    context.lineWidth = 2;
    context.strokeRect(
      x - 2,
      row.y - 2,
      cell.width * (layout.cellWidth + layout.cellGap) - layout.cellGap + 4,
      layout.cellHeight + 4,
    );
    const note = element('div', { id: 'note' }, cellText(row.node, cell));
    note.style.left = `${Math.max(0, Math.min(layout.width - 270, x - 20))}px`;
    this.container.append(note);
    const [above, below] = [row.y - 8 - note.offsetHeight, row.y + layout.cellHeight + 8];
    note.style.top = `${below + note.offsetHeight > layout.height && above >= 0 ? above : below}px`;
    this.spoken.textContent = [...note.children].map(line => line.textContent).join('. ');
  }

  // MARK: Large clusters

  #shapeCount() {
    return this.layout.captions.length;
  }

  /** Draws one shape for each model and zone: nodes next to each other, fullest first; the height is the GPUs in use. */
  #staircases(height, show) {
    const { layout } = this;
    const bandHeight = (height - 26) / Math.max(1, layout.bands.length);
    const nodesByShape = new Map();
    for (const { node } of layout.rows) {
      if (!node) continue;
      const key = JSON.stringify([node.model, node.zone ?? '']);
      if (!nodesByShape.has(key)) nodesByShape.set(key, []);
      nodesByShape.get(key).push(node);
    }
    let line = 0;
    layout.bands.forEach((band, position) => {
      const y = 26 + position * bandHeight;
      if (layout.bands.length > 1 && !layout.isNarrow) this.#modelLabel(band, y - 2, show);
      for (const zone of layout.zones) {
        const nodes = nodesByShape.get(JSON.stringify([band.model, zone.name]));
        if (!nodes) continue;
        const frame = layout.isNarrow
          ? { x: 0, y: line * SHAPE_HEIGHT + 20, width: layout.width, height: SHAPE_HEIGHT - 56 }
          : { x: zone.x, y, width: zone.width - 8, height: Math.max(8, bandHeight - 44) };
        this.#shape(band.model, zone.name, nodes, frame, show);
        line++;
      }
    });
    this.rowByNode = new Map();
    const shape = this.marks.shape && this.#shapeOf(this.marks.shape);
    if (!shape) return;
    const { x, y, width, height: shapeHeight } = shape;
    this.pen.context.strokeStyle = this.colours.ink;
    this.pen.context.lineWidth = 2;
    this.pen.context.strokeRect(x - 3, y - 3, width + 6, shapeHeight + 6);
    this.spoken.textContent = shape.text;
  }

  #shape(model, zone, nodes, frame, show) {
    drawStaircase(this, nodes, frame.x, frame.y, frame.width, frame.height);
    const empty = nodes.filter(node => !node.closed && node.freeCount === node.cells.length).length;
    const [broken, closed, reserved, reclaimed, spot] = [
      [node => node.isBroken, 'broken'],
      [node => node.closed && !node.isBroken, 'unavailable'],
      [node => node.reservedFor, 'reserved'],
      [node => node.transition?.kind === 'reclaimed', 'being reclaimed'],
      [node => node.capacityType === 'spot', 'on spot'],
    ].map(([isSo, state]) => (nodes.some(isSo) ? `${number(nodes.filter(isSo).length)} ${state}` : null));
    const where = [model, zone].filter(Boolean).join(', ');
    this.shapes.push({
      ...frame,
      model,
      zone,
      text: [`${where}: ${count(nodes.length, 'node')}`, `${number(empty)} empty`, broken, reclaimed, closed, reserved, spot].filter(Boolean).join(', '),
    });
    const button = element(
      'button',
      { type: 'button', onclick: () => show({ model, zone }) },
      element('b', { style: 'font-size:12px' }, this.layout.isNarrow ? where : `${number(empty)} empty`),
      this.layout.isNarrow ? ` ${number(empty)} of ${count(nodes.length, 'node')} empty` : ` of ${count(nodes.length, 'node')}`,
    );
    const states = [
      broken && element('button', { type: 'button', class: 'needs', onclick: this.showTrouble }, sample('broken'), broken),
      reclaimed && element('span', { class: 'needs' }, reclaimed),
      reserved && element('span', { class: 'plans' }, reserved),
      closed,
      spot,
    ].filter(Boolean);
    const below = frame.y + frame.height + 3;
    const labels = [
      this.#label(frame.x, this.layout.isNarrow ? frame.y - 19 : below, button),
      this.#label(frame.x, this.layout.isNarrow ? below : below + 17, states.map((state, index) => [index ? ', ' : null, state])),
    ];
    for (const label of labels) label.style.maxWidth = `${frame.width + 8}px`;
  }

  #shapeOf({ model, zone }) {
    return this.shapes.find(shape => shape.model === model && shape.zone === zone);
  }

  // MARK: Finding cells

  /** The cell or shape at a position of the canvas; null between nodes. */
  cellAt(x, y) {
    const { layout } = this;
    const shape = this.shapes.find(
      shape => x >= shape.x && x <= shape.x + shape.width && y >= shape.y && y <= shape.y + shape.height,
    );
    if (shape) return { kind: 'shape', model: shape.model, zone: shape.zone };
    if (!this.rowByNode?.size) return null;
    const row = layout.rows.find(
      row =>
        row.node &&
        x >= row.x - 1 &&
        x <= row.x + row.width + 1 &&
        y >= row.y - 1 &&
        y <= row.y + layout.cellHeight + 1,
    );
    if (!row) return null;
    const units = (x - row.x) / (layout.cellWidth + layout.cellGap);
    const cell = row.node.cells.findLastIndex(cell => cell.start <= Math.max(0, units));
    return { kind: 'cell', node: row.node.name, cell };
  }

  /** The nearest cell or shape in the direction of an arrow key. */
  neighbour(selection, [directionX, directionY]) {
    const { layout } = this;
    if (this.isAggregate) return this.#neighbouringShape(selection, directionX, directionY);
    const rows = layout.rows.filter(row => row.node);
    if (!rows.length || !this.rowByNode?.size) return null;
    const unit = layout.cellWidth + layout.cellGap;
    const row = selection?.kind === 'cell' && this.rowByNode.get(this.cluster.nodesByName.get(selection.node));
    if (!row) return { kind: 'cell', node: rows[0].node.name, cell: 0 };
    const centre = (row, cell) => ({ x: row.x + (cell.start + cell.width / 2) * unit, y: row.y });
    const from = centre(row, row.node.cells[selection.cell] ?? row.node.cells[0]);
    let best = null;
    let least = Infinity;
    for (const candidate of rows) {
      candidate.node.cells.forEach((cell, index) => {
        const to = centre(candidate, cell);
        const ahead = (to.x - from.x) * directionX + (to.y - from.y) * directionY;
        const aside = Math.abs((to.x - from.x) * directionY) + Math.abs((to.y - from.y) * directionX);
        if (ahead <= 0.5 || ahead + aside * 3 >= least) return;
        least = ahead + aside * 3;
        best = { kind: 'cell', node: candidate.node.name, cell: index };
      });
    }
    return best;
  }

  #neighbouringShape(selection, directionX, directionY) {
    const from = selection?.kind === 'shape' && this.#shapeOf(selection);
    const ahead = shape => (shape.x - from.x) * directionX + (shape.y - from.y) * directionY;
    const aside = shape => Math.abs((shape.x - from.x) * directionY) + Math.abs((shape.y - from.y) * directionX);
    const [next] = from
      ? this.shapes.filter(shape => ahead(shape) > 0).sort((a, b) => ahead(a) + aside(a) * 3 - ahead(b) - aside(b) * 3)
      : this.shapes;
    return next ? { kind: 'shape', model: next.model, zone: next.zone } : null;
  }
}

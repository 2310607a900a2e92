// Calculates positions. Nodes that are close in the network are close on the page: nodes of one switch are a block of rows,
// zones are columns, GPU models are bands.

/** The smallest cell height at which cells show names. */
const NAMED_HEIGHT = 15;

/** The smallest cell height that holds two lines of text. */
const STACKED_HEIGHT = 28;

/** The smallest cell width at which rows show prices. */
const TAGGED_WIDTH = 18;

/** Cell sizes to try: those with names first, then by area, the largest first. */
const CELL_SIZES = [30, 28, 26, 24, 22, 20, 18, 16, 15, 14, 13, 12, 11, 10, 9, 8, 7, 6, 5, 4, 3, 2]
  .flatMap(height =>
    [3, 2.6, 2.3, 2, 1.8, 1.6, 1.4, 1.2, 1, ...(height < NAMED_HEIGHT ? [] : [0.8, 0.6])].map(ratio => [
      Math.max(2, Math.round(height * ratio * 2) / 2),
      height,
    ]),
  )
  .sort((a, b) => (b[1] >= NAMED_HEIGHT) - (a[1] >= NAMED_HEIGHT) || b[0] * b[1] - a[0] * a[1]);

/** On narrower screens, zones are shown below each other. */
const NARROW = 600;

/**
 * Chooses the largest cells with which the cluster fits the given width and height, or else the smallest ones.
 *
 * @param shown what to draw: all nodes, those of one `model` and `zone`, or a set of `nodes`.
 */
function layOut(cluster, width, height, shown) {
  const nodes = cluster.nodesInOrder.filter(
    node =>
      (shown?.nodes == null || shown.nodes.has(node)) &&
      (shown?.model == null || node.model === shown.model) &&
      (shown?.zone == null || (node.zone ?? '') === shown.zone),
  );
  const purchases = (shown?.nodes ? [] : (cluster.plan.purchases ?? [])).filter(
    purchase =>
      (shown?.model == null || cluster.purchasedModel(purchase) === shown.model) &&
      (shown?.zone == null || purchase.zone === shown.zone),
  );
  const bands = bandsOf(cluster, nodes, purchases);
  const zones = [
    ...new Set([...nodes.map(node => node.zone ?? ''), ...purchases.map(purchase => purchase.zone)]),
  ].sort();
  const longestName = Math.max(0, ...nodes.map(node => node.shortName.length));
  const longestTag = Math.max(0, ...nodes.map(node => node.tag.length));
  const area = nodes.reduce((sum, node) => sum + node.width, 0);
  for (const size of CELL_SIZES) {
    // Even without gaps the cells need too much space, so this size is skipped.
    if (area * size[0] * size[1] > width * height) continue;
    // Prices must not squeeze the cells, or displace the names.
    const tagLength = size[0] >= TAGGED_WIDTH ? longestTag : 0;
    const layout = layOutAt(size, { bands, zones, longestName, longestTag: tagLength, width });
    if (layout.fitsWidth && layout.height <= height) return layout;
  }
  return layOutAt(CELL_SIZES.at(-1), { bands, zones, longestName, longestTag, width });
}

/** For each model and zone, the blocks of nodes, followed by nodes to buy. Models with the most memory come first. */
function bandsOf(cluster, nodes, purchases) {
  const bands = new Map();
  const blocksOf = (model, zone) => {
    if (!bands.has(model)) bands.set(model, { model, memoryMiB: 0, blocks: new Map() });
    const { blocks } = bands.get(model);
    if (!blocks.has(zone)) blocks.set(zone, new Map());
    return blocks.get(zone);
  };
  for (const node of nodes) {
    const blocks = blocksOf(node.model, node.zone ?? '');
    if (!blocks.has(node.rack)) blocks.set(node.rack, { rack: node.rack, rows: [] });
    blocks.get(node.rack).rows.push({ node, width: node.width });
    const band = bands.get(node.model);
    band.memoryMiB = Math.max(band.memoryMiB, node.memoryMiB);
  }
  for (const purchase of purchases) {
    const rowWidth = cluster.purchasedWidth(purchase);
    blocksOf(cluster.purchasedModel(purchase), purchase.zone).set(purchase, {
      purchase,
      rows: Array.from({ length: purchase.nodes }, (_, index) => ({
        purchase,
        pod: purchase.pods.length === purchase.nodes ? purchase.pods[index] : null,
        width: rowWidth,
      })),
    });
  }
  return [...bands.values()].sort((a, b) => b.memoryMiB - a.memoryMiB || (a.model < b.model ? -1 : 1));
}

function layOutAt([cellWidth, cellHeight], { bands, zones, longestName, longestTag, width }) {
  const named = cellHeight >= NAMED_HEIGHT;
  const isNarrow = width < NARROW;
  // A node's price is below its name if the row has the height for two lines, and else beside it.
  const stacksTag = cellHeight >= STACKED_HEIGHT;
  const nameWidth = Math.min(118, longestName * 6.8 + 12);
  const tagWidth = longestTag ? longestTag * 6.4 + 12 : 0;
  const layout = {
    cellWidth,
    cellHeight,
    named,
    isNarrow,
    width,
    fitsWidth: true,
    rows: [],
    blocks: [],
    bands: [],
    // On narrow screens, the caption of each model and zone, with its position and its number of free cells.
    captions: [],
    cellGap: cellWidth > 8 ? 1 : cellWidth > 4 ? 0.5 : 0,
    rowGap: cellHeight >= NAMED_HEIGHT ? 4 : cellHeight >= 7 ? 2 : 1,
    stacksTag,
    tagWidth,
    nameWidth: !named ? 0 : stacksTag ? Math.max(nameWidth, tagWidth) : nameWidth + tagWidth,
  };
  const spacing = {
    blockGap: named ? (isNarrow ? 10 : 52) : cellWidth > 8 ? 14 : Math.max(3, cellWidth * 0.9),
    captionHeight: named && bands.some(band => hasCaptions(band)) ? 20 : 0,
  };
  const modelWidth = bands.length > 1 && !isNarrow ? 136 : 0;
  const zoneGap = 32;
  const zoneWidth = isNarrow ? width : (width - modelWidth - zoneGap * (zones.length - 1)) / Math.max(1, zones.length);
  layout.zones = zones.map((name, index) => ({
    name,
    x: isNarrow ? 0 : Math.round(modelWidth + index * (zoneWidth + zoneGap)),
    width: zoneWidth,
  }));

  const isCaptioned = zones.length > 1 || bands.length > 1 || Boolean(zones[0]);
  let y = !isNarrow && (zones.length > 1 || zones[0]) ? 26 : 0;
  for (const band of bands) {
    const top = y;
    let height = 0;
    for (const zone of layout.zones) {
      const blocks = [...(band.blocks.get(zone.name)?.values() ?? [])];
      if (isNarrow) {
        if (!blocks.length) continue;
        if (isCaptioned) layout.captions.push({ model: band.model, zone: zone.name, y, ...freeCells(blocks) });
        y += isCaptioned ? 22 : 0;
        y += placeBlocks(blocks, zone, y, layout, spacing) + 18;
      } else {
        height = Math.max(height, placeBlocks(blocks, zone, y, layout, spacing));
      }
    }
    if (isNarrow) height = y - top - 18;
    else y += height + (named ? 28 : 18);
    const blocks = [...band.blocks.values()].flatMap(blocks => [...blocks.values()]);
    layout.bands.push({ model: band.model, y: top, height, ...freeCells(blocks) });
  }
  layout.height = y;
  return layout;
}

/** Whether any block in this band has a caption. */
const hasCaptions = band =>
  [...band.blocks.values()].some(blocks => [...blocks.values()].some(block => block.purchase || block.rack.kind !== 'none'));

/** The number of cells in these blocks, and how many of them new pods could use. */
function freeCells(blocks) {
  const nodes = blocks.flatMap(block => block.rows.map(row => row.node)).filter(Boolean);
  return {
    cellCount: nodes.reduce((sum, node) => sum + node.cells.length, 0),
    freeCount: nodes.reduce((sum, node) => sum + (node.closed ? 0 : node.freeCount), 0),
  };
}

/** Places blocks from left to right, with line breaks at the width of the zone. Returns their total height. */
function placeBlocks(blocks, zone, top, layout, { blockGap, captionHeight }) {
  const { cellWidth, cellHeight, cellGap, rowGap, nameWidth, named } = layout;
  let x = 0;
  let lineTop = 0;
  let lineHeight = 0;
  let previous = null;
  for (const block of blocks) {
    const width = nameWidth + Math.max(...block.rows.map(row => row.width)) * (cellWidth + cellGap);
    const parent = block.rack?.parent;
    const cabinet = block.rack?.cabinet;
    const isBelow = named && cabinet && cabinet === previous?.cabinet;
    if (isBelow) {
      x = previous.left;
    } else if (x > 0 && x + width > zone.width) {
      const isFar = !block.rack || parent !== previous?.parent;
      lineTop += lineHeight + (named ? (isFar ? 26 : 10) : blockGap);
      [x, lineHeight] = [0, 0];
    }
    if (x + width > zone.width + 1) layout.fitsWidth = false;
    const placed = {
      ...block,
      x: zone.x + x,
      width,
      // A caption may be wider than its block, up to the next one.
      captionWidth: zone.width - x - nameWidth,
      y: isBelow ? previous.placed.y + previous.placed.height + 12 : top + lineTop,
    };
    let y = placed.y + captionHeight;
    let leaf = block.rows[0].node?.path.at(-1);
    for (const row of block.rows) {
      if (row.node && row.node.path.at(-1) !== leaf) {
        y += cellHeight * 0.35; // Another switch within one NVLink domain.
        leaf = row.node.path.at(-1);
      }
      layout.rows.push({
        ...row,
        block: placed,
        x: placed.x + nameWidth,
        y,
        width: row.width * (cellWidth + cellGap) - cellGap,
      });
      y += cellHeight + rowGap;
    }
    placed.height = y - rowGap - placed.y;
    layout.blocks.push(placed);
    lineHeight = Math.max(lineHeight, placed.y + placed.height - top - lineTop);
    if (previous?.placed.y === placed.y) previous.placed.captionWidth = placed.x - previous.placed.x - nameWidth - 8;
    previous = { placed, left: x, parent, cabinet };
    x += width + blockGap;
  }
  return lineTop + lineHeight;
}

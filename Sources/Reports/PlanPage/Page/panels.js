// The views that take the place of the map: cost, teams, services and activity. Each has a tab with its answer in one line.

/** The rows of a table or list that are shown at first. */
const ROWS_SHOWN = 12;

/** Whole dollars from 100 on. */
const money = value => (value >= 100 ? `$${number(value)}` : dollars(value));
const decimal = value => value.toLocaleString('en-US', { maximumFractionDigits: value < 1 ? 2 : value < 100 ? 1 : 0 });
const sumOf = (items, value) => items.reduce((sum, item) => sum + value(item), 0);
const sentence = text => `${text.replace(/^./, letter => letter.toUpperCase())}.`;
const remark = (...text) => element('p', { class: 'remark' }, text);

function lengthText(seconds) {
  if (seconds < 120) return count(seconds, 'second');
  if (seconds < 7200) return count(seconds / 60, 'minute');
  return seconds < 172800 ? count(seconds / 3600, 'hour') : count(seconds / 86400, 'day');
}

/** `14:05:09` in UTC, or `3 Dec, 14:05` on another day than `now`. */
function timeOfDay(seconds, now) {
  if (Math.floor(seconds / 86400) !== Math.floor(now / 86400)) return clock(seconds).replace(/ \d{4}| UTC/g, '');
  return new Date(seconds * 1000).toISOString().slice(11, 19);
}

function panelSection(title, note, ...content) {
  return element('section', {}, element('h2', {}, `${title} `, element('span', {}, note)), ...content);
}

/** A bar of `value` out of `whole`, with a tick at `mark`. */
function meter(value, whole, { mark, colour = 'used' } = {}) {
  const percent = part => `${Math.min(100, (100 * part) / (whole || 1))}%`;
  return element(
    'div',
    { class: 'meter', 'aria-hidden': 'true' },
    element('i', { style: `width:${percent(value)};background:var(--${colour})` }),
    mark ? element('b', { style: `left:${percent(mark)}` }) : null,
  );
}

/** @param columns each with a `title`, a `cell` for a row, and optionally a CSS class as its `look`. False ones are skipped. */
function panelTable(columns, rows) {
  const shown = columns.filter(Boolean);
  return element(
    'table',
    {},
    element('tr', {}, shown.map(({ title, look }) => element('th', { scope: 'col', class: look }, title))),
    rows.map(row => element('tr', {}, shown.map(({ cell, look }) => element('td', { class: look }, cell(row))))),
  );
}

/** Draws the first items, and a button for more. The page remembers by `key` how many it shows. */
function firstRows(page, key, items, draw, atFirst = ROWS_SHOWN) {
  const limit = page.rowLimits.get(key) ?? atFirst;
  const onclick = () => {
    page.rowLimits.set(key, limit + RESULTS_SHOWN);
    page.draw();
  };
  const attributes = { type: 'button', class: 'more', 'data-key': `more ${key}`, onclick };
  return [draw(items.slice(0, limit)), items.length > limit ? element('button', attributes, moreText(items.length - limit)) : null];
}

/** Draws the tabs, and the view unless it is the map. A view without an answer has no tab. */
function drawPanels(page, tabs, container) {
  const views = {
    map: { answer: count(page.cluster.nodes.length, 'node') },
    cost: { answer: costAnswer(page.source), draw: costPanel },
    teams: { answer: teamsAnswer(page.source), draw: teamsPanel },
    services: { answer: servicesAnswer(page.source), draw: servicesPanel },
    activity: { answer: activityAnswer(page.source), draw: activityPanel },
  };
  const isAvailable = page.view === 'list' ? window.innerWidth <= 760 : views[page.view]?.answer;
  if (!isAvailable) page.view = 'map';
  document.documentElement.dataset.view = page.view;
  for (const tab of tabs.children) {
    tab.setAttribute('aria-pressed', String(tab.dataset.show === page.view));
    const view = views[tab.dataset.show];
    if (!view) continue;
    tab.hidden = !view.answer;
    tab.lastElementChild.replaceChildren(view.answer ?? '');
  }
  const draw = views[page.view]?.draw;
  container.hidden = !draw;
  refill(container, draw?.(page, container.clientWidth) ?? []);
}

// Draws the comparison of a history with Berth's replay: the answer, the bills, the figures, and plots over time.

const find = selector => document.querySelector(selector);
const amount = value => value.toLocaleString('en-US', { maximumFractionDigits: value < 100 ? 1 : 0 });

/** The top of an axis: a round number whose half is whole. */
function axisTop(most) {
  const unit = 10 ** Math.floor(Math.log10(Math.max(1, most)));
  return [1, 1.2, 1.6, 2, 3, 4, 5, 6, 8, 10].map(factor => factor * unit).find(top => top >= most && top % 2 === 0);
}

/** A time in UTC, as exact as the length of the history needs. */
function timeLabel(seconds, { startSeconds, endSeconds }) {
  const length = endSeconds - startSeconds;
  if (length > 86400 / 2) return clock(seconds).replace(/ \d{4}| UTC/g, '');
  return new Date(seconds * 1000).toISOString().slice(11, length < 1800 ? 19 : 16);
}

/** A plot, and a function that shows the values of one step, or the means for null. */
function plot({ title, observed, berth }, time, onPoint) {
  const { starts } = time.steps;
  const top = axisTop(Math.max(...observed, ...berth));
  const svg = find('#plot').content.firstChild.cloneNode(true);
  const [area, line, cursor] = svg.children;
  const points = values =>
    `0,${top - values[0]} ${values.map((value, step) => `${step + 0.5},${top - value}`).join(' ')} H${starts.length}`;
  svg.setAttribute('viewBox', `0 0 ${starts.length} ${top}`);
  svg.setAttribute('aria-label', `${title} over time`);
  area.setAttribute('d', `M0,${top} ${points(observed)} V${top}`);
  line.setAttribute('d', `M${points(berth)}`);
  svg.addEventListener('pointermove', ({ clientX }) => {
    const { left, width } = svg.getBoundingClientRect();
    onPoint(Math.max(0, Math.min(starts.length - 1, Math.floor(((clientX - left) / width) * starts.length))));
  });
  svg.addEventListener('pointerleave', () => onPoint(null));

  const reading = element('p', { class: 'reading' });
  function show(step) {
    const value = values => amount(values[step] ?? values.reduce((sum, one) => sum + one) / values.length);
    const when = step == null ? 'On average' : `${timeLabel(starts[step], time)}:`;
    reading.replaceChildren(`${when} ${value(observed)} observed, `, element('b', {}, `${value(berth)} with Berth`));
    cursor.setAttribute('d', step == null ? '' : `M${step + 0.5},0 V${top}`);
  }
  show(null);
  const axis = (name, labels) => element('div', { class: name }, labels.map(label => element('span', {}, label)));
  const times = [time.startSeconds, starts[starts.length >> 1], time.endSeconds].map(seconds => timeLabel(seconds, time));
  const frame = element('div', { class: 'frame' }, axis('amounts', [top, top / 2, 0].map(number)), svg, axis('times', times));
  return { figure: element('figure', {}, element('h2', {}, title), reading, frame), show };
}

function figureRow({ title, verdict, texts }) {
  return element('tr', { class: verdict }, element('th', { scope: 'row' }, title), texts.map(text => element('td', {}, text)));
}

/** The observed bill, then each of Berth's. */
function drawBills(bills, notes) {
  const bill = (title, verdict, amount, change) =>
    element('div', { class: verdict }, element('dt', {}, title), element('dd', {}, element('b', {}, amount), change));
  if (bills.length) find('#bills dl').append(bill('Observed', 'same', bills[0].texts[0], ''));
  find('#bills dl').append(...bills.map(({ title, verdict, texts }) => bill(title, verdict, texts[1], texts[2])));
  find('#bills').append(element('p', {}, notes.join(' ')));
  find('#bills').hidden = bills.length + notes.length === 0;
}

/** A paragraph for each cause. Its settings are between backticks. */
function drawEvictions(evictions) {
  const parts = text => text.split('`').map((part, index) => (index % 2 ? element('code', {}, part) : part));
  find('#evictions').append(...evictions.map(({ texts }) => element('p', {}, parts(texts.join(' ')))));
  find('#evictions').hidden = evictions.length === 0;
}

/** After the switch, the result leads, and the replay's answer becomes a heading. */
function drawResult({ figures, note }, answer) {
  find('#result tbody').append(...Object.values(figures).map(figureRow));
  find('#result p').textContent = note;
  find('#result h2').textContent = answer;
  find('#result').hidden = false;
}

function drawComparison({ answer, detail, summary, warning, jobs, figures, notes, evictions, result, assumptions, time, plots }) {
  const lead = result ?? { answer, detail, ...time };
  find('#when').textContent = `${result ? 'With Berth' : 'Dry run'} from ${clock(lead.startSeconds)} to ${clock(lead.endSeconds)}`;
  find('#headline').append(`${lead.answer} `, element('span', {}, lead.detail));
  if (result) drawResult(result, `${answer} ${detail}`);
  else find('#remarks').textContent = `${summary}.`;
  const shown = isBill => Object.entries(figures).filter(([key, one]) => one.shown && key.startsWith('bill') === isBill).map(([, one]) => one);
  drawBills(shown(true), result ? [...notes, `${summary}.`] : notes);
  drawEvictions(evictions);
  if (warning) find('header').append(element('p', { id: 'warning' }, `Warning: ${warning}.`));
  find('#assumptions ul').append(...assumptions.map(text => element('li', {}, text)));
  find('#figures tbody').append(...shown(false).map(figureRow));
  find('#figures').hidden = find('#plots').hidden = jobs === 0;
  if (time.steps.starts.length === 0) return;
  const drawn = Object.values(plots).map(values => plot(values, time, step => drawn.forEach(({ show }) => show(step))));
  find('#plots').append(...drawn.map(({ figure }) => figure));
}

// A saved page has no map beside it.
find('#to-map').hidden = !location.pathname.endsWith('/compare');
find('#theme').addEventListener('click', switchTheme);
drawComparison(JSON.parse(find('#document').textContent));

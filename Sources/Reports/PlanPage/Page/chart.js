// Charts over the time of the controller's history.

const CHART_HEIGHT = 112;

/** The charts of dollars and GPUs, beside each other if the width allows it. */
function historyCharts(past, colours, width) {
  const each = width >= 720 ? Math.floor((width - 32) / 2) : width;
  const charts = [
    past.usd > 0 && { title: 'Dollars an hour', all: past.usdPerHour, used: past.usedUSDPerHour, format: money, part: 'for GPUs in use' },
    { title: 'GPUs', all: past.gpus, used: past.usedGPUs, format: decimal, part: 'in use' },
  ];
  return element('div', { class: 'charts' }, charts.filter(Boolean).map(series => historyChart(series, past, colours, each)));
}

/** A line for `all`, above an area for `used`. The caption has the means, or the values under the pointer. */
function historyChart({ title, all, used, format, part }, { start, end, stepSeconds }, colours, width) {
  const canvas = element('canvas', { role: 'img', 'aria-label': `${title} over time` });
  const { context } = new Pen(canvas, width, CHART_HEIGHT);
  const caption = element('figcaption');
  const peak = Math.max(...all);
  const x = step => Math.min(1, (step * stepSeconds) / (end - start)) * width;
  const y = value => CHART_HEIGHT - 1 - (value / (peak || 1)) * (CHART_HEIGHT - 2);
  const trace = values => {
    context.beginPath();
    values.forEach((value, step) => [step, step + 1].forEach(edge => context.lineTo(x(edge), y(value))));
  };
  const show = step => {
    context.clearRect(0, 0, width, CHART_HEIGHT);
    trace(used);
    for (const corner of [width, 0]) context.lineTo(corner, y(0));
    context.fillStyle = colours.used;
    context.fill();
    trace(all);
    context.strokeStyle = context.fillStyle = colours.ink;
    context.lineWidth = 1.5;
    context.stroke();
    if (step != null) context.fillRect((x(step) + x(step + 1)) / 2, 0, 1, CHART_HEIGHT);
    const mean = values => values.reduce((sum, value, index) => sum + value * (x(index + 1) - x(index)), 0) / width;
    const text = values => format(step == null ? mean(values) : values[step]);
    const when = step == null ? 'On average' : `${timeOfDay(start + step * stepSeconds, end)}:`;
    caption.replaceChildren(`${when} `, sample('whole'), `${text(all)}, `, sample('used'), `${text(used)} ${part}`);
  };
  canvas.addEventListener('pointermove', ({ offsetX }) => show(Math.max(0, Math.min(all.length - 1, Math.floor(offsetX / x(1))))));
  canvas.addEventListener('pointerleave', () => show(null));
  show(null);
  const ends = (...texts) => element('div', { class: 'ends' }, texts.map(text => element('span', {}, text)));
  return element(
    'figure',
    { style: `width:${width}px` },
    ends(element('strong', {}, title), `scale 0 to ${format(peak)}`),
    canvas,
    ends(timeOfDay(start, end), `${timeOfDay(end, start)} UTC`),
    caption,
  );
}

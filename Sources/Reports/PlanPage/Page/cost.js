// "What do I pay?": the price of the nodes now, the limits, and the history.

const hourlyPrice = lines => sumOf(lines, line => line.nodes * (line.usdPerHour ?? 0));
const nodeTotal = lines => sumOf(lines, line => line.nodes);

/** The controller's history; null if there is none yet. */
const pastOf = ({ operations }) => (operations?.past?.gpus.length ? operations.past : null);

/** The price beside a node on the map: `spot $8.00`. Empty for a machine of no known cloud. */
function priceTag({ capacityType, usdPerHour }) {
  return [capacityType === 'spot' && 'spot', capacityType && usdPerHour != null && dollars(usdPerHour)].filter(Boolean).join(' ');
}

function costAnswer({ bill }) {
  if (!bill) return null;
  const unpriced = bill.filter(line => line.usdPerHour == null);
  if (bill.length && unpriced.length === bill.length) return 'no prices known';
  const spot = nodeTotal(bill.filter(line => line.capacityType === 'spot'));
  const where = bill.length && bill.every(line => !line.capacityType) ? ' in a cloud' : '';
  return `${unpriced.length ? 'at least ' : ''}${money(hourlyPrice(bill))} an hour${where}${spot ? `, ${count(spot, 'node')} on spot` : ''}`;
}

function costPanel(page, width) {
  return [billSection(page), boughtSection(page.source), historySection(pastOf(page.source), page.colours, width)];
}

function billSection(page) {
  const { bill } = page.source;
  const kinds = [...groupBy(bill, line => JSON.stringify([line.type, line.capacityType, line.usdPerHour == null])).values()];
  kinds.sort((a, b) => hourlyPrice(b) - hourlyPrice(a));
  const priced = text => lines => (lines[0].usdPerHour == null ? 'unknown' : text(lines));
  const columns = [
    { title: 'Machine', cell: ([line]) => [line.type ?? 'unknown type', ' ', element('span', {}, line.capacityType)] },
    { title: 'Nodes', cell: lines => number(nodeTotal(lines)) },
    { title: 'Each', cell: priced(lines => dollars(hourlyPrice(lines) / nodeTotal(lines))) },
    { title: 'An hour', cell: priced(lines => money(hourlyPrice(lines))) },
  ];
  const own = nodeTotal(bill.filter(line => !line.capacityType && line.usdPerHour != null));
  return panelSection(
    'Now',
    costAnswer(page.source),
    kinds.length ? firstRows(page, 'bill', kinds, rows => panelTable(columns, rows)) : null,
    remark(
      'Estimated from the prices of your pools, or else from list prices.',
      own ? ` For ${count(own, 'node')} of no known machine type, this is what the same GPUs cost in a cloud.` : null,
    ),
  );
}

/** The limits in dollars count only the nodes that Berth has bought. */
function boughtSection({ bill, operations, plan: { savings } }) {
  const { monthUSD, maxUSDPerMonth, maxUSDPerHour } = operations ?? {};
  const bought = bill.filter(line => line.isBought);
  if (!bought.length && !savings && maxUSDPerMonth == null && maxUSDPerHour == null) return null;
  const spending = (value, period, limit) =>
    element(
      'div',
      {},
      element('strong', {}, value == null ? 'Unknown' : money(value)),
      ` ${period}${limit == null ? '' : `, of at most ${money(limit)}`}`,
      limit == null ? null : meter(value ?? 0, limit, { colour: value >= 0.9 * limit ? 'need' : 'used' }),
    );
  return panelSection(
    'Bought by Berth',
    count(nodeTotal(bought), 'node'),
    element(
      'div',
      { class: 'limits' },
      spending(hourlyPrice(bought), 'an hour', maxUSDPerHour),
      maxUSDPerMonth == null ? null : spending(monthUSD, 'this month', maxUSDPerMonth),
    ),
    maxUSDPerMonth == null ? remark('Set capacity.maxUSDPerMonth to count and limit the month.') : null,
  );
}

function historySection(past, colours, width) {
  if (!past) return null;
  return panelSection(
    `Last ${lengthText(past.end - past.start)}`,
    past.usd ? `${money(past.usd)} for all GPU nodes` : null,
    historyCharts(past, colours, width),
    past.gapSeconds ? remark(`No controller ran for ${lengthText(past.gapSeconds)}. That time counts as if nothing had changed.`) : null,
  );
}

// "Who uses it?": each team with its guarantee, its GPUs, its waiting work and its cost.

const byUse = teams => teams.slice().sort((a, b) => b.gpus - a.gpus || b.waitingGPUs - a.waitingGPUs || b.pastUSD - a.pastUSD);

function teamsAnswer({ teams }) {
  if (!teams) return null;
  const [first] = byUse(teams);
  const waiting = teams.filter(team => team.waitingPods).length;
  const most = first?.gpus ? `${first.name} uses ${decimal(first.gpus)} ${first.gpus === 1 ? 'GPU' : 'GPUs'}` : 'none uses a GPU';
  return most + (waiting ? `, ${count(waiting, 'team')} ${waiting === 1 ? 'waits' : 'wait'}` : '');
}

function teamsPanel(page) {
  const { teams, bill } = page.source;
  if (!teams.length) return [remark('No pod uses or waits for a GPU.')];
  const past = pastOf(page.source);
  const period = past && lengthText(past.end - past.start);
  const unused = [
    [hourlyPrice(bill) - sumOf(teams, team => team.usdPerHour), 'an hour now'],
    [past ? past.usd - sumOf(teams, team => team.pastUSD) : 0, `in the last ${period}`],
  ].filter(([cost]) => cost >= 0.005);
  return [
    panelSection(
      'Teams',
      number(teams.length),
      firstRows(page, 'teams', byUse(teams), rows => panelTable(teamColumns(page, past, period), rows)),
      remark(
        'A team pays for the part of each node’s GPUs that its pods hold.',
        unused.length ? ` What no pod holds costs ${unused.map(([cost, when]) => `${money(cost)} ${when}`).join(', and ')}.` : null,
      ),
    ),
  ];
}

function teamColumns(page, past, period) {
  const { teams, bill } = page.source;
  const most = teams.reduce((most, team) => Math.max(most, team.gpus, team.guaranteedGPUs), 0);
  const below = (text, look) => element('small', { class: look }, text);
  const name = ({ name }) =>
    page.cluster.hasTeam(name)
      ? element('button', { type: 'button', 'data-key': `row ${name}`, onclick: () => page.select({ kind: 'team', name }) }, name)
      : name;
  const colour = ({ name }) => {
    const team = page.colouredTeams.find(team => team.name === name);
    return team ? `team-${team.colour}` : 'used';
  };
  const totals = team => [
    team.guaranteedGPUs ? below(`of ${number(team.guaranteedGPUs)}`, 'narrow') : null,
    team.borrowedGPUs ? below(`${decimal(team.borrowedGPUs)} borrowed`, 'wide') : null,
  ];
  const use = team => [decimal(team.gpus), ...(team.models?.map(model => below(model)) ?? totals(team))];
  const waiting = team => [element('span', { class: 'needs' }, number(team.waitingGPUs)), below(count(team.waitingPods, 'pod'), 'wide')];
  const spent = team => [past.usd ? money(team.pastUSD) : null, below(`${decimal(team.pastGPUHours)} GPU-hours`, past.usd ? 'wide' : null)];
  return [
    { title: 'Team', cell: name },
    { title: '', look: 'wide bars', cell: team => meter(team.gpus, most, { mark: team.guaranteedGPUs, colour: colour(team) }) },
    { title: 'GPUs', cell: use },
    teams.some(team => team.guaranteedGPUs) && {
      title: 'Guarantee',
      look: 'wide',
      cell: team => (team.guaranteedGPUs ? number(team.guaranteedGPUs) : '–'),
    },
    { title: 'Waits for', cell: team => (team.waitingPods ? waiting(team) : '–') },
    hourlyPrice(bill) > 0 && { title: 'An hour', cell: team => money(team.usdPerHour) },
    past && { title: `Last ${period}`, cell: spent },
  ];
}

// Colours for teams. A team is a namespace.

/** The number of colours `--team-0`, `--team-1`, … in the style sheet. Smaller teams stay grey. */
const TEAM_COLOURS = 7;

/**
 * The teams that hold the most GPUs, largest first, each with `name`, `gpus` and the index of its `colour`. The pods on a
 * shared GPU count in equal parts.
 *
 * @param before the teams of the previous plan, which keep their colours.
 */
function largestTeams(cluster, before = []) {
  const gpus = new Map();
  for (const node of cluster.nodes) {
    for (const cell of node.cells) addTeamShares(gpus, cell);
  }
  const kept = new Map(before.map(team => [team.name, team.colour]));
  const teams = [...gpus]
    .map(([name, gpus]) => ({ name, gpus, colour: kept.get(name) }))
    .sort((a, b) => b.gpus - a.gpus || (a.name < b.name ? -1 : 1))
    .slice(0, TEAM_COLOURS);
  const unused = [...Array(TEAM_COLOURS).keys()].filter(colour => !teams.some(team => team.colour === colour));
  for (const team of teams) team.colour ??= unused.shift();
  return teams;
}

/** Adds the cell to the GPUs of the teams whose pods run on it. */
function addTeamShares(gpusByTeam, cell) {
  const running = cell.holders.filter(pod => !pod.starts);
  for (const { team } of running) gpusByTeam.set(team, (gpusByTeam.get(team) ?? 0) + 1 / running.length);
}

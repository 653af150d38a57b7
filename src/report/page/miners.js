// SPDX-License-Identifier: Apache-2.0
// The sections on miners: who holds, works and earns how much.
'use strict';

const {summary, rounds} = data;
const isPaid = summary.rewards.nakamoto > 0;
// If no update has counted, the miners have no shares of the work.
const hasDoneWork = summary.judgement.outcome !== 'no_updates';
const kLeastShownShare = 1e-5;  // of the largest share; logarithmic axes end there

// Whether one of these quantities is divided unequally among the miners.
const isUnequal = (...names) => names.some((name) => varies(data.scatter[name] || []));
// Whether miners' shares of two quantities differ enough to be seen.
function differ(one, other) {
  const {[one]: a, [other]: b} = data.scatter;
  if (!a || !b) return false;
  return Math.max(...a.map((share, i) => Math.abs(share - b[i]))) > 0.1 * Math.max(...a, ...b);
}

// One point per miner: its shares of two quantities. across: the values of x, if the data has them under another name. idle: the end of a sentence about miners whose share of y is 0.
function addScatter(parentId, {title, x, across = data.scatter[x], y, idle, note = ''}) {
  const {scatter} = data;
  const up = scatter[y];
  const positive = [...across, ...up].filter((share) => share > 0);
  const stakes = across.filter((share) => share > 0);
  if (!stakes.length) return;
  const log = Math.max(...stakes) / Math.min(...stakes) > 100;
  const largest = Math.max(...positive), least = largest * kLeastShownShare;
  const decade = (share) => 10 ** Math.floor(Math.log10(Math.max(share, least)));
  const groups = [{name: 'honest', colour: 'run', symbol: 'circle'}, {name: 'attackers', colour: 'bad', symbol: 'triangle'}]
      .map((kind) => ({...kind, points: []}));
  scatter.miner.forEach((miner, i) => {
    if (!log || across[i] > 0) groups[data.groups[scatter.group[i]].honest ? 0 : 1].points.push([across[i], up[i], miner]);
  });
  const shown = groups.filter((group) => group.points.length);
  const gap = Math.max(...up.map((share, i) => Math.abs(share - across[i])));
  const zeros = up.filter((share) => share === 0).length, tiny = log ? positive.filter((share) => share < least).length : 0;
  const part = scatter.miner.length < scatter.total ? ` The chart shows ${count(scatter.miner.length)} of ${count(scatter.total)} miners: the largest, and a sample of the others.` : '';
  const without = zeros ? ` ${plural(zeros, 'miner')}${part ? ' in the chart' : ''} ${idle}${log ? ' (hollow, at the lower edge)' : ''}.` : '';
  const clipped = tiny ? ` Shares below ${finePercent(decade(0))} are drawn at the edge.` : '';
  addChart(parentId, {
    title, square: true,
    gist: `On the dashed line, a miner’s share of the ${y} equals its share of the ${x}. The largest difference is ${gap < 0.0005 ? 'under 0.1 points' : points(gap)}.${note}${without}${clipped}${part}`,
    key: shown, option: (colours) => scatterOption(colours, {groups: shown, x, y, log,
      floor: decade(Math.min(...positive)), lowest: log ? decade(Math.min(...stakes)) : 0, highest: log ? 10 ** Math.ceil(Math.log10(largest)) : Math.ceil(largest / niceStep(largest) + 0.05) * niceStep(largest)}),
  });
}

function heldByRichest(curve, part) {
  const at = 1 - part;
  const i = curve.population.findIndex((x) => x >= at);
  if (i <= 0) return 1;
  const t = (at - curve.population[i - 1]) / (curve.population[i] - curve.population[i - 1]);
  return 1 - (curve.held[i - 1] + t * (curve.held[i] - curve.held[i - 1]));
}

function addLorenz() {
  const kinds = [['stake', 'run', 'solid', summary.stake], ['work', 'fourth', 'dashed', summary.work_share], ['rewards', 'third', 'dotted', summary.rewards]];
  // Work and rewards that follow the stake would lie on the same curve.
  const isShown = (name) => name === 'stake' || !data.lorenz.stake || differ('stake', name);
  const curves = kinds.filter(([name]) => data.lorenz[name] && isShown(name) && (name !== 'work' || hasDoneWork))
      .map(([name, colour, dash, {gini}]) =>
        ({...data.lorenz[name], what: `of the ${name}`, colour, dash, name: `${name} (Gini ${decimals(gini, 2)})`}));
  const [part, partName] = summary.miners < 20 ? [0.5, 'half'] : [0.1, 'tenth'];
  const parts = curves.map((curve) => `${percent(heldByRichest(curve, part))} ${curve.what}`);
  const listed = parts.length > 1 ? `${parts.slice(0, -1).join(', ')} and ${last(parts)}` : parts[0];
  let remark = hasDoneWork ? ', and about the same share of the work' : '';
  if (curves.length > 1) remark = ', ranked separately for each';
  addChart('work-charts', {title: 'Inequality between miners', square: true,
    gist: `The top ${partName} of the miners have ${listed}${remark}. The straight line is perfect equality.`,
    key: curves, option: (colours) => lorenzOption(colours, {curves})});
}

function addGroups() {
  const colour = (row) => (row.honest ? 'run' : 'bad');
  const columns = [{head: 'Group', cell: (row) => row.name}, {head: 'Behaviour', wide: true, cell: (row) => row.honest ? 'honest' : element('span', {class: 'dishonest'}, row.behavior)},
                   {head: 'Miners', number: true, cell: (row) => count(row.miners)},
                   {head: 'Stake', cell: (row) => shareBar(row.stake, colour(row))},
                   {head: 'Work', cell: (row) => (hasDoneWork ? shareBar(row.done, colour(row)) : 'none')}];
  if (hasDoneWork && data.groups.some((row) => Math.abs(row.done - row.work) > 0.005))
    columns.push({head: 'Assigned work', wide: true, cell: (row) => shareBar(row.work, colour(row))});
  if (isPaid) columns.push({head: 'Rewards', cell: (row) => shareBar(row.rewards, colour(row))});
  if (data.groups.some((row) => row.slashed > 0)) columns.push({head: 'Stake slashed', cell: (row) => shareBar(row.slashed, 'bad')});
  const groups = data.groups_total > 30 ? [...data.groups].sort((a, b) => b.stake - a.stake).slice(0, 30) : data.groups;
  const caption = groups.length < data.groups_total ? `Groups of miners: the ${groups.length} with the most stake, of ${count(data.groups_total)}` : 'Groups of miners';
  byId('tables').insertBefore(table({caption, columns, rows: groups}), byId('tables').querySelector(':scope > .facts')?.nextSibling ?? null);
}

function addMiners() {
  const {top} = data;
  const everyone = top.miner.length === summary.miners;
  byId('miners-title').textContent = everyone ? `All ${plural(summary.miners, 'miner')}, sorted by stake` : `The ${top.miner.length} miners with the most stake, of ${count(summary.miners)}`;
  const number = (head, cell, wide = true) => ({head, cell, number: true, wide});
  const onScreen = (head, cell) => ({head, cell, number: true, wide: true, onScreen: true});
  // Addresses are long; their two ends identify them, and the whole name is in miners.csv. Other names stay whole.
  const shortName = (name) => /^(?=.*\d)[A-Za-z0-9]{25,}$/.test(name) ? element('span', {title: name}, `${name.slice(0, 8)}…${name.slice(-6)}`) : name;
  const columns = [
    {head: 'Miner', cell: (i) => String(top.miner[i])},
    ...(top.name ? [{head: 'Name', cell: (i) => shortName(top.name[i])}] : []),
    {head: 'Group', cell: (i) => {
      const group = data.groups[top.group[i]];
      return group.honest ? group.name : element('span', {class: 'dishonest'}, `${group.name} (${group.behavior})`);
    }},
    number('Stake', (i) => significant(top.stake[i], 5), false), number('Share of stake', (i) => finePercent(top.stake_share[i])),
    number('Shards', (i) => count(top.shards[i]), false), number('Quota', (i) => significant(top.quota[i], 5)),
    ...(hasDoneWork ? [number('Share of work', (i) => finePercent(top.work_share[i]))] : []),
    onScreen('Computing time', (i) => duration(top.compute_s[i])), onScreen('Speed', (i) => withPrefix(top.speed_flops[i], 'flop/s')),
    onScreen('Latency', (i) => duration(top.latency_s[i])), onScreen('Bandwidth', (i) => withPrefix(top.bandwidth_bps[i], 'bit/s')),
  ];
  if (isPaid) columns.splice(columns.length - 4, 0, number('Reward', (i) => count(top.reward[i])));
  byId('miner-table').append(table({label: 'Miners with the most stake', columns, rows: top.miner.map((_, i) => i)}));
}

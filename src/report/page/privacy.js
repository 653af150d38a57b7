// SPDX-License-Identifier: Apache-2.0
// The section on privacy.
'use strict';

const epsilonText = (x) => finite(x) === null ? 'infinite' : significant(x);

function addPrivacyCharts(privacy) {
  const epsilon = rounds.epsilon.map(finite);
  if (epsilon.some((x) => x !== null) && rounds.round.length > 1) {
    const series = [{name: 'largest epsilon', colour: 'run', dash: 'solid', x: rounds.round, y: epsilon}];
    if (privacy.budget !== undefined) series.push({name: 'budget', colour: 'bad', dash: 'dashed', x: rounds.round, y: rounds.round.map(() => privacy.budget)});
    addChart('privacy-charts', {title: 'Privacy lost by round', quantity: 'epsilon', key: series,
      gist: `${epsilonText(last(rounds.epsilon))} after ${plural(summary.rounds, 'round')}${privacy.budget === undefined ? '' : `; the budget is ${significant(privacy.budget)}${privacy.group_rows ? ' for all rows of a group' : ''}`}. The smaller epsilon is, the less is lost.`,
      option: (colours) => lineOption(colours, {series, xName: 'round', write: epsilonText, xTitle: roundName})});
  }
  const lost = (data.scatter.epsilon || []).map(finite);
  if (!lost.length || lost.some((x) => x === null) || Math.max(...lost) - Math.min(...lost) < 1e-9 || Math.max(...data.scatter.stake) === Math.min(...data.scatter.stake)) return;
  const order = lost.map((_, i) => i).sort((a, b) => data.scatter.stake[a] - data.scatter.stake[b]);
  const series = [{name: 'epsilon', colour: 'run', dash: 'solid', x: order.map((i) => 100 * data.scatter.stake[i]), y: order.map((i) => lost[i])}];
  addChart('privacy-charts', {title: 'Privacy lost by stake', quantity: 'epsilon',
    gist: `From ${significant(Math.min(...lost))} to ${significant(Math.max(...lost))}; the median miner loses ${epsilonText(privacy.epsilon_median)}.`,
    option: (colours) => lineOption(colours, {series, xName: 'percent of the stake', xMin: 0, write: epsilonText, xTitle: (x) => `${finePercent(x / 100)} of the stake`})});
}

function addPrivacyTables(privacy) {
  const other = privacy.unprotected;
  if (other) {
    const own = {...summary, test_auc: summary.scores?.auc, records_read: privacy.records_read, membership_auc: privacy.membership_auc};
    const paths = [summary.judgement.measure, 'train_loss', 'rounds', 'bytes', 'virtual_time_s', ...privacy.records ? ['privacy/records_read', 'privacy/membership_auc'] : []];
    const kinds = [...new Set(paths)].map((path) => [capitalised(data.figures[path].label), path.replace('scores/', 'test_').replace('privacy/', ''), writerOf(data.figures[path])]);
    const write = (run, key, text) => finite(run[key]) === null ? '–' : text(run[key]);
    byId('privacy-tables').append(table({caption: 'With and without protection', rows: kinds.filter(([, key]) => finite(own[key]) !== null), columns: [
      {head: 'Quantity', cell: (row) => row[0]}, {head: 'This run', number: true, cell: ([, key, text]) => write(own, key, text)},
      {head: 'Unprotected', number: true, cell: ([, key, text]) => write(other, key, text)}]}));
  }
  if (privacy.phases) byId('privacy-tables').append(table({caption: 'Secure aggregation: its phases over all rounds', rows: privacy.phases, columns: [
    {head: 'Phase', cell: (row) => row.name}, {head: 'To the miners', number: true, cell: (row) => bytes(row.bytes_to_miners)},
    {head: 'To the coordinator', number: true, cell: (row) => bytes(row.bytes_to_coordinator)}, {head: 'Time', number: true, cell: (row) => duration(row.seconds)}]}));
  if (privacy.given_up) byId('privacy-tables').append(table({caption: 'Rounds that were given up', rows: privacy.given_up, columns: [
    {head: 'Round', cell: (row) => count(row.round)}, {head: 'Missing', cell: (row) => row.missing.join(', ') || '–'}]}));
}

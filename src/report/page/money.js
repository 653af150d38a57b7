// SPDX-License-Identifier: Apache-2.0
// The sections on rewards, validators and verification.
'use strict';

const roundName = (round) => `Round ${count(round)}`;

// A table of figures that the result lacks, from one part of the summary. page_data/page.cpp lists their paths.
function addFigures(caption, part, keys) {
  const figureOf = (key) => data.figures[`${part}/${key}`];
  byId('money-tables').append(table({caption, rows: keys, columns: [{head: 'Quantity', cell: (key) => capitalised(figureOf(key).label)},
    {head: 'Value', number: true, cell: (key) => (finite(summary[part][key]) === null ? '–' : writerOf(figureOf(key))(summary[part][key]))}]}));
}

// How closely the rewards follow work that was done, stake and contribution: [name, figures, column of data.scatter].
const agreements = ({pay} = summary) => [['work that was done', pay.against_work, 'done'], ['stake', pay.against_stake, 'stake'],
                                         ['contribution', pay.against_contribution, 'contribution']].filter(([, agreement]) => agreement);

function addAgreement() {
  const rows = agreements();
  // Miners that are all equal have no order.
  const hasRanks = (column) => isUnequal('rewards') && isUnequal(column);
  byId('money-charts').append(table({caption: 'How closely rewards follow other quantities', rows, columns: [
    {head: 'Compared with', cell: (row) => row[0]},
    {head: 'Share of the rewards that goes to other miners', cell: (row) => shareBar(row[1].distance / 2, 'soft')},
    {head: 'Rank correlation', number: true,
     cell: (row) => hasRanks(row[2]) ? decimals(row[1].rank_correlation, 2) : '–'}]}));
}

function addRewardsAgainst(x, more = {}) {
  addScatter('money-charts', {title: `Rewards and ${x}`, x, y: 'rewards', idle: 'got no rewards', ...more});
}

// Gini coefficients of rewards and of stake, for the rounds in which they were measured.
function inequalityCurves() {
  const measured = (column) => rounds.round.map((round, i) => [round, finite(rounds[column][i])]).filter(([, y]) => y !== null);
  return [['rewards so far', 'reward_gini', 'third', 'dashed'], ['stake', 'stake_gini', 'run', 'solid']]
      .map(([name, column, colour, dash]) => ({name, colour, dash, x: measured(column).map(([x]) => x), y: measured(column).map(([, y]) => y)})).filter(({y}) => y.length > 1);
}

function addInequalityOverTime() {
  const series = inequalityCurves();
  const write = (x) => decimals(x, 2);
  const moved = series.map((one) => `${one.name} from ${write(one.y[0])} in round ${count(one.x[0])} to ${write(last(one.y))}`).join(', ');
  addChart('money-charts', {title: 'Inequality over time', quantity: 'Gini coefficient', gist: `Gini coefficient: ${moved}. 0: all miners have the same, 1: one miner has everything.`, key: series,
    option: (colours) => lineOption(colours, {series, xName: 'round', write, xTitle: roundName})});
}

function addConsensus() {
  const {consensus} = summary;
  byId('money-tables').append(table({caption: `Validators under the consensus rule ${consensus.type}`, rows: consensus.groups, columns: [
    {head: 'Group', cell: (row) => row.name}, {head: 'Behaviour', wide: true, cell: (row) => row.behavior}, {head: 'Count', number: true, cell: (row) => count(row.count)},
    {head: 'Stake', cell: (row) => shareBar(row.stake_share, 'run')}, {head: 'Rewards', cell: (row) => shareBar(row.pay_share, 'third')},
    {head: 'Rewards per stake (honest = 1)', number: true, cell: (row) => row.pay_against_honest === undefined ? '–' : significant(row.pay_against_honest)},
    {head: 'Trust', number: true, wide: true, cell: (row) => percent(row.trust)}]}));
}

function addCommitLatency() {
  const latency = rounds.commit_latency_s.map(finite);
  const known = latency.filter((x) => x !== null);
  const series = [{name: 'commit latency', colour: 'run', dash: 'solid', x: rounds.round, y: latency}];
  addChart('money-charts', {title: 'Time to commit an aggregate',
    gist: `Time until validators with two thirds of the stake committed the aggregate: from ${duration(Math.min(...known))} to ${duration(Math.max(...known))}. A gap in the line is a round without a commit.`,
    option: (colours) => lineOption(colours, {series, xName: 'round', write: duration, xTitle: roundName})});
}

function addDelegation() {
  const {delegation} = summary;
  const tokens = (money) => significant(Number(money) / 1e9);
  byId('money-tables').append(table({caption: 'Delegators',
    rows: delegation.groups, columns: [
      {head: 'Group', cell: (row) => row.name}, {head: 'Delegate to', cell: (row) => row.to}, {head: 'Commission', number: true, wide: true, cell: (row) => percent(row.commission)},
      {head: 'Delegators', number: true, cell: (row) => count(row.delegators)}, {head: 'Delegated tokens', number: true, cell: (row) => significant(row.stake)},
      {head: 'Delegated at the end', number: true, wide: true, cell: (row) => significant(row.stake_at_end)},
      {head: 'Earned tokens', number: true, cell: (row) => tokens(row.earned)}, {head: 'Earned per delegated token', number: true, cell: (row) => significant(row.earned_per_stake)}]}));
}

function addSplitting() {
  const {splitting} = summary;
  const margin = ({standard_error: error}) => (error === undefined ? '' : ` ± ${decimals(100 * error, 1)}`);
  const gain = (x) => (x === undefined ? '–' : `${x.gain > 0 ? '+' : ''}${decimals(100 * x.gain, 1)} %${margin(x)}`);
  byId('money-tables').append(table({caption: 'Gain from taking part under several identities instead of one (± standard error)', rows: splitting, columns: [
    {head: 'Group', cell: (row) => row.group}, {head: 'Identities per miner', number: true, cell: (row) => count(row.identities)}, {head: 'Pairs of runs', number: true, wide: true, cell: (row) => count(row.pairs)},
    {head: 'Work', number: true, cell: (row) => gain(row.work)}, {head: 'Aggregation weight', number: true, cell: (row) => gain(row.say)}, {head: 'Rewards', number: true, cell: (row) => gain(row.pay)},
    {head: 'Of these, by further machines', number: true, wide: true, cell: (row) => gain(row.pay_from_machines)}]}));
}

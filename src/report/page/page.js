// SPDX-License-Identifier: Apache-2.0
// Fills the page of a run. The table at the end lists its charts and tables.
'use strict';

const {attack} = summary;
const {judgement} = summary;
const isWall = summary.clock === 'wall';
const hasModel = judgement.measure !== 'virtual_time_s';
// A task of the user's own may report its accuracy in per cent.
const writeAccuracy = summary.test_accuracy > 1 ? (x) => significant(x) : percent;

// The curve of this run, followed by those of the baselines.
function learningSeries(column, byTime) {
  const x = byTime ? rounds.time_s.map((t) => t / timeUnit(last(rounds.time_s)).seconds) : rounds.round;
  const styles = [['run', 'solid'], ['bad', 'dotted'], ['third', 'mixed'], ['fourth', 'long'], ['fifth', 'dashed']];
  const series = [];
  let other = 1;
  (attack ? attack.baselines : []).forEach((baseline, i) => {
    const y = i === 0 ? [] : (data.baseline_curves[i][column] || []).map(finite);
    if (y.length === 0) return;
    const [colour, dash] = baseline.attacked ? styles[other++ % styles.length] : ['good', 'dashed'];
    series.push({name: baseline.name, colour, dash, x, y});
  });
  return [{name: 'this run', colour: 'run', dash: 'solid', x, y: rounds[column].map(finite)}, ...series];
}

const shownByTime = () => document.querySelector('input[name="axis"]:checked').value === 'time';

function addCurve(title, column, write, bestOf, bestWord) {
  const own = rounds[column].map(finite), isShare = write === percent;
  const best = own.indexOf(bestOf(...own.filter((y) => y !== null)));
  const all = learningSeries(column, false).flatMap((one) => one.y);
  const log = !isShare && isWide(all, 30);
  const first = own.findIndex((y) => y !== null), from = `From ${write(own[first])} after round ${count(rounds.round[first])} `;
  const {unit} = timeUnit(last(rounds.time_s));
  addChart('learning-charts', {
    title, key: learningSeries(column, false),
    gist: `${from}to ${last(own) === null ? 'a value that is not finite' : write(last(own))} after round ${count(last(rounds.round))}; ` +
        `${bestWord} ${write(own[best])} in round ${count(rounds.round[best])}.${log ? ' Logarithmic scale.' : ''}`,
    option: (colours) => lineOption(colours, {
      series: learningSeries(column, shownByTime()), write, log, isShare, joined: true, writeAxis: isShare ? finePercent : write, xMin: shownByTime() ? 0 : 'dataMin',
      xName: shownByTime() ? `${isWall ? 'real' : 'simulated'} time, ${unit}` : 'round', xTitle: shownByTime() ? (x) => `${significant(x, 4)} ${unit}` : roundName,
    }),
  });
}

// Whether the value of this run or of a baseline changed over the rounds.
const hasCurve = (column) => rounds[column].some((x) => finite(x) !== null) && learningSeries(column, false).some(({y}) => varies(y));

function addWorkMetrics() {
  const write = (x) => (x === null ? 'not a number' : significant(x));
  for (const {name, round, values} of data.work_metrics) {
    const y = values.map(finite), log = y.every((one) => one === null || one > 0) && isWide(y, 30);
    addChart('own-work-charts', {
      title: name, gist: `From ${write(y[0])} after round ${count(round[0])} to ${write(last(y))} after round ${count(last(round))}.${log ? ' Logarithmic scale.' : ''}`,
      option: (colours) => lineOption(colours, {series: [{name, colour: 'run', dash: 'solid', x: round, y}], write, log, joined: true, xMin: 'dataMin', xName: 'round', xTitle: roundName}),
    });
  }
}

function addAxisSwitch() {
  byId('learning-note').textContent = 'The curves of the other runs use the times at which this run finished its rounds.';
  byId('axis-switch').addEventListener('change', () => {
    byId('learning-note').hidden = !shownByTime() || !attack || attack.baselines.length < 2;
    drawAll();
  });
}

function addAttack() {
  const shares = [['stake', attack.stake_share], ['assigned work', attack.work_share], ['aggregation weight', attack.weight_share]];
  if (summary.rewards.nakamoto) shares.push(['rewards', attack.reward_share]);
  moreFigures().append(table({caption: 'The attackers’ shares', rows: shares,
      columns: [{head: 'Share of', cell: (row) => row[0]}, {head: 'Attackers', cell: (row) => shareBar(row[1], 'bad')}]}));
  if (attack.baselines.length < 2) return;
  const rows = attack.baselines.map((baseline, i) => ({...baseline, own: i === 0}));
  const columns = [{head: 'Run', cell: (row) => row.name},
                   {head: 'Aggregation rule', cell: (row) => row.aggregation, wide: true},
                   {head: 'Attacked', cell: (row) => row.attacked ? element('span', {class: 'dishonest'}, 'yes') : 'no', wide: true}];
  columns.push({head: 'Training loss', number: true, cell: (row) => row.train_loss === undefined ? '–' : finite(row.train_loss) === null ? 'not finite' : significant(row.train_loss)});
  moreFigures().append(table({caption: 'Comparison with other runs of the same network', columns, rows, rowClass: (row) => row.own ? 'own' : ''}));
}

function addRun() {
  const facts = [['Task', summary.task], ['Allocation of work', summary.allocation], ['Aggregation of updates', summary.aggregation],
                 ['Clock', isWall ? 'wall: real time, with real threads and queues' : 'virtual: the result depends only on configuration and seed'],
                 ['Results table', data.results_columns ? `${plural(data.results_rows, 'row')} of ${plural(data.results_columns, 'column')}, in results.csv` : '']].filter(([, value]) => value);
  byId('run-tables').append(table({caption: 'Settings', rows: facts, columns: [{head: 'Setting', cell: (row) => row[0]}, {head: 'Value', cell: (row) => row[1]}]}));
  byId('metrics').append(table({label: 'Metrics of the rounds', rows: data.metrics, columns: [
    {head: 'Column of rounds.csv', cell: (row) => element('code', {}, row.name)},
    {head: 'Figure', cell: (row) => element('span', {title: data.figures[`rounds.csv/${row.name}`].meaning}, data.figures[`rounds.csv/${row.name}`].label)},
    {head: 'Over all rounds', cell: (row) => row.combined},
    {head: 'Value', number: true, cell: (row) => significant(row.value, 6)},
    {head: 'Unit', cell: (row) => row.unit}]}));
  if (data.phases.length) {
    show('phases');
    const whole = data.phases.reduce((sum, phase) => sum + phase.wall_s, 0) || 1;
    byId('phase-table').append(table({label: 'Real time that this computer spent', rows: data.phases, columns: [
      {head: 'Phase', cell: (row) => row.name}, {head: 'Time', number: true, cell: (row) => duration(row.wall_s)}, {head: 'Share', cell: (row) => shareBar(row.wall_s / whole, 'soft')}]}));
  }
  fillConfig('; config.json has all of it');
}

function fillFoot() {
  const code = (text) => element('code', {}, text);
  footLine('Digest ', code(summary.digest), `, seed ${summary.seed}. Another run of this configuration ${isWall ? 'under the virtual clock ' : ''}with the same build gives the same digest, with any number of threads.`);
  fillOrigin(`${duration(summary.wall_time_s)} on ${plural(data.threads, 'thread')}`);
}

// All charts and tables, in order: their section, the condition under which they say something, and the function that adds them.
// A section without any of them stays hidden.
const kContents = [
  ['joining', () => data.joining?.points.length > 0, addJoiningChart],
  ['joining', () => summary.compare, addJoiningTable],
  ['learning', () => hasCurve('test_auc'), () => addCurve('AUC on test rows', 'test_auc', (x) => significant(x), Math.max, 'best')],
  ['learning', () => hasCurve('test_rmse'), () => addCurve('Error on test rows', 'test_rmse', (x) => significant(x), Math.min, 'lowest')],
  ['learning', () => !hasCurve('test_auc') && hasCurve('test_accuracy'), () => addCurve('Accuracy on test rows', 'test_accuracy', writeAccuracy, Math.max, 'best')],
  ['learning', () => hasCurve('train_loss'), () => addCurve('Training loss', 'train_loss', (x) => significant(x), Math.min, 'lowest')],
  ['learning', () => hasCurve('test_accuracy') || hasCurve('train_loss'), addAxisSwitch],
  ['service', () => summary.response_time?.quantiles_s.length > 0, addResponseTimes],
  ['service', () => summary.response_time?.backlog.length > 0, addBacklog],
  ['lanes', hasLanes, addLanes],
  ['own-work', () => data.work_metrics?.length > 0, addWorkMetrics],
  ['privacy', () => summary.privacy, () => addPrivacyCharts(summary.privacy)],
  ['privacy', () => summary.privacy, () => addPrivacyTables(summary.privacy)],
  ['classes', () => summary.scores?.roc, addRocCurve],
  ['classes', () => summary.scores?.risk_groups, addRiskGroups],
  ['classes', () => summary.scores || summary.data_by_miner, addClasses],
  ['tables', () => attack, addAttack],
  ['tables', () => data.groups.length > 1, addGroups],
  ['work', () => hasDoneWork && differ('stake', 'work'),
   () => addScatter('work-charts', {title: 'Work and stake', x: 'stake', y: 'work', idle: 'got no work'})],
  ['work', () => [summary.stake, summary.work_share, ...(data.is_about_pay || attack ? [summary.rewards] : [])].some(({gini}) => gini > 0.05), addLorenz],
  ['money', () => isPaid && agreements().some(([, {distance}]) => distance > 0.04), addAgreement],
  ['money', () => isPaid && differ('done', 'rewards'), () => addRewardsAgainst('work', {x: 'work that was done', across: data.scatter.done})],
  ['money', () => isPaid && differ('contribution', 'rewards'), () => addRewardsAgainst('contribution')],
  ['money', () => inequalityCurves().some(({y}) => Math.max(...y) - Math.min(...y) > 0.05), addInequalityOverTime],
  ['money', () => summary.quorum && varies(rounds.commit_latency_s.map(finite)), addCommitLatency],
  ['money', () => summary.consensus, addConsensus],
  ['money', () => summary.quorum, () => addFigures('Votes on aggregates', 'quorum', ['attempts', 'equivocations', 'safety_violations'])],
  ['money', () => summary.verification, () => addFigures(`Verification of updates: ${summary.verification.type}`, 'verification', ['results'])],
  ['money', () => summary.reputation, () => addFigures(`Reputation: ${summary.reputation.rule}`, 'reputation', ['honest', 'dishonest', 'newcomers'])],
  ['money', () => summary.delegation, addDelegation],
  ['money', () => summary.splitting, addSplitting],
  ['time', () => summary.tree, addTree],
  ['time', () => summary.graph?.links.length, addGraph],
  ['time', () => summary.waits?.causes.length && summary.rounds > 1, addWaitsByRound],
  ['time', () => summary.messages > 0, addTimeTables],
  ['time', () => (summary.waits ? summary.waits.causes.length && !hasLanes() : data.timeline && varies(data.timeline.rows.map((row) => row.arrived_s ?? 0), 0.05)), addTimeline],
  ['time', () => summary.messages > 0 && summary.round_time, addRoundTime],
  ['time', () => varies(rounds.duration_s) && data.waits?.rounds.length !== summary.rounds, addDurations],
  ['time', () => varies(rounds.bytes), addBytes],
  ['faults', () => summary.faults, addFaults],
  ['miners', () => data.top.miner.length > 0, addMiners],
  ['run-tables', () => true, addRun],
];

tryToDraw(() => fillHead({title: summary.description, story: data.story, notice: summary.interrupted, result: resultOfRunPage(data.result),
  answer: data.result.parts.some(({rank}) => rank === 'answer') ? data.answer : '',  // Without a verdict, it repeats the cards.
  kicker: ['run', plural(summary.miners, 'miner'), `seed ${summary.seed}`, isWall ? 'on real threads' : 'in simulated time']}));
for (const word of document.querySelectorAll('.time-word')) word.textContent = isWall ? 'real' : 'simulated';
tryToDraw(addCardsOfFindings);
tryToDraw(addCardsOfRoundTime);
// The sections that answer the config's question come first.
const leading = data.is_about_pay ? ['money', 'work'] : hasModel ? [] : ['own-work', 'time', 'faults'];
byId('joining').before(...leading.map(byId));
for (const [section, isUseful, add] of kContents) {
  tryToDraw(() => {
    if (!isUseful()) return;
    show(section);
    add();
  }, (notice) => {
    show(section);
    byId(section).append(notice);
  });
}
tryToDraw(arrangeRunPage);
tryToDraw(fillFoot);
keepDrawn();

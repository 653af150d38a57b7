// SPDX-License-Identifier: Apache-2.0
// Fills the page of `stakemine incentives`.
'use strict';

const {deviations, coalitions, coalition_tests: coalitionTests, dynamics, repairs} = data;
const inPercent = (share) => `${share > 0 ? '+' : ''}${significant(share * 100)} %`;
const valueText = (value) => value === null ? 'none' : typeof value === 'object' ? JSON.stringify(value) : Number.isInteger(value) ? count(value) : String(value);
const strategyText = (row) => data.deviation_texts[deviations.indexOf(row)] ?? coalitionTests[coalitions.indexOf(row)].strategy;
const measure = data.figures[data.measure] ?? {label: 'score'};
const measureName = capitalised(measure.label), scoreText = writerOf(measure);
// The single members get fewer pairs than the row itself, so they can all stay undecided beside a certain gain.
const gainersText = (row) => !row.members_tried ? '–' :
  `${row.verdict === 'profitable' && row.gaining_members.length < row.members_tried ? `at least ${row.gaining_members.length || 1}` : row.gaining_members.length} of ${row.members_tried}${/^(ranks|members) /.test(row.gaining_members[0] ?? '') ? ' strata' : ''}`;
const memberText = ({member}) => member === 'random' ? 'a random member' : member === 'largest' ? 'the largest holder' : member;
const kGain = 'gain, as a share of honest pay';
const zeroPoints = (xs) => ({name: 'honest work', colour: 'soft', dash: 'dashed', symbol: 'none', points: xs.map((x) => ({x, y: 0}))});

// A vertical line through 0 of a chart with one row per option.
const zeroLine = (colours) => ({type: 'custom', silent: true, tooltip: {show: false}, encode: {x: 0, y: 1}, data: [[0, 0]], renderItem: (params, api) => {
  const [x] = api.coord([0, 0]), {y, height} = params.coordSys;
  return {type: 'line', shape: {x1: x, y1: y, x2: x, y2: y + height}, style: {stroke: colours.ink, lineWidth: 1.5}};
}});

function addCards() {
  const best = deviations.filter((row) => row.verdict === 'profitable').sort((a, b) => b.gain - a.gain)[0];
  addCard('Honest work', {exploitable: 'does not pay best', best_response: 'pays best', undecided: 'undecided'}[data.honesty] || 'unknown', `${plural(deviations.length, 'deviation')} tried in ${plural(data.runs, 'run')}`);
  if (best) addCard('Gain of the best deviation', inPercent(best.gain), `of ${data.basis_texts[deviations.indexOf(best)]}, on average for ${memberText(best)}, by ${strategyText(best)}; with its 95 % interval: [${inPercent(best.low)}, ${inPercent(best.high)}]`);
  const smallest = coalitions.filter((row) => row.high !== null).sort((a, b) => a.high - b.high)[0];
  if (smallest && !best) addCard('Stake that an attack needs', finePercent(smallest.high), `${plural(smallest.members, 'member')} of ${smallest.group}, by ${smallest.name}`);
  if (dynamics && dynamics.status !== 'cycle' && finite(dynamics.score) !== null) addCard(`${measureName} in the end`, scoreText(dynamics.score), finite(data.score) === null ? '' : `${scoreText(data.score)} if all are honest`);
}

function addGains() {
  const id = addPart('gains', 'What a single member gains', 'Profit with the deviation minus profit with honest work, as a share of honest pay. All intervals hold together with 95 %.');
  const options = deviations.map((row) => deviations.some((other) => other !== row && other.name === row.name) ? `${row.name}, ${row.group}` : row.name);
  const series = [{name: 'gain', colour: 'run', symbol: 'circle', points: deviations.map(({gain, low, high}) => ({y: gain, low, high}))}];
  addChart(id, {title: 'Gain of each deviation', quantity: kGain, gist: 'To the right of the line, the deviation earns more than honest work.', rows: deviations.length,
    option: (colours) => {
      const drawn = dotOption(colours, {options, series, write: inPercent});
      return {...drawn, series: [...drawn.series, zeroLine(colours)]};
    }});
  const stakes = [...new Set(data.members.map(([stake]) => stake))];
  if (stakes.length > 4 && varies(data.members.map(([, gain]) => gain))) {
    const points = [...data.members].sort((a, b) => a[0] - b[0]).map(([x, y]) => ({x, y}));
    addChart(id, {title: 'Who gains', quantity: kGain, gist: 'Each point is a pair of runs with the most profitable deviation, by the stake of the member.',
      option: (colours) => pointsOption(colours, {series: [{name: 'gain', colour: 'run', line: false, points}, zeroPoints([points[0].x, points.at(-1).x])],
        xName: 'stake in tokens', logX: points[0].x > 0 && isWide(stakes, 30), writeX: (x) => significant(x), writeY: inPercent})});
  }
  byId('gains-tables').append(sortableTable({caption: 'The best strategy of each deviation (all that were tried are in deviations.csv, their runs in pairs.csv)', rows: deviations, columns: [
    {head: 'Deviation', cell: strategyText, by: (row) => row.name}, {head: 'Group', cell: (row) => row.group, by: (row) => row.group}, {head: 'Member', wide: true, cell: (row) => row.member, by: (row) => row.member},
    {head: 'Members that gain alone', wide: true, cell: gainersText, by: (row) => row.gaining_members.length},
    {head: 'Gain', number: true, cell: (row) => inPercent(row.gain), by: (row) => row.gain}, {head: 'Interval', number: true, wide: true, cell: (row) => `[${inPercent(row.low)}, ${inPercent(row.high)}]`, by: (row) => row.low},
    {head: 'Pairs of runs', number: true, wide: true, cell: (row) => count(row.pairs), by: (row) => row.pairs}, {head: 'Verdict', cell: (row) => data.verdict_texts[deviations.indexOf(row)], by: (row) => row.verdict}]}));
  if (data.untried_texts.length)
    byId('gains-tables').append(table({caption: 'Not tried', rows: data.untried_texts, columns: [{head: 'What, and why not', cell: (text) => text}]}));
}

function addCoalitions() {
  if (!coalitions.length) return;
  const alone = [...new Set(coalitions.filter((row) => row.members === 1).map((row) => row.group))];
  const id = addPart('coalitions', 'How much stake a coalition needs', alone.length ? `One member of ${alone.join(', or of ')} gains alone.` : '');
  const rows = coalitions.filter((row) => row.members !== 1);
  if (!rows.length) return;
  const drawn = coalitions.map((row, i) => ({row, tests: coalitionTests[i]})).filter(({row}) => rows.includes(row));
  for (const {row, tests} of drawn.filter((one) => one.tests.gain.length > 1).slice(0, 8)) {
    const points = tests.stake_share.map((x, i) => ({x, y: tests.gain[i], low: tests.low[i], high: tests.high[i]}));
    addChart(id, {title: `${row.name}, ${row.order === 'smallest_first' ? 'smallest members first' : 'largest members first'}`, quantity: kGain, gist: `${tests.text}.`,
      option: (colours) => pointsOption(colours, {series: [{name: 'gain', colour: 'run', points}, zeroPoints([points[0].x, points.at(-1).x])],
        xName: 'share of the group’s stake', logX: points[0].x > 0 && isWide(tests.stake_share, 10), writeX: finePercent, writeY: inPercent})});
  }
  byId('coalitions-tables').append(table({caption: 'Thresholds (all tests are in coalitions.csv)', rows, columns: [
    {head: 'Deviation', cell: strategyText}, {head: 'Group', cell: (row) => row.group}, {head: 'Who joins first', cell: (row) => row.order === 'smallest_first' ? 'the smallest' : 'the largest'},
    {head: 'Does not gain with', number: true, cell: (row) => finePercent(row.low)}, {head: 'Gains with', number: true, cell: (row) => row.high === null ? 'none that was tried' : finePercent(row.high)},
    {head: 'Members', number: true, cell: (row) => row.members === null ? '–' : count(row.members)}]}));
}

function addDynamics() {
  if (!dynamics) return;
  const id = addPart('dynamics', 'Where the network ends', `Each step moves the group that gains most to its best response. In the end: ${data.end_text}.`);
  const rows = data.states.map((state, i) => ({i, ...state}));
  const scores = rows.map(({i, score}) => ({x: i, y: finite(score)}));
  if (varies(scores.map((point) => point.y)))
    addChart(id, {title: `${measureName} on the way`, quantity: measure.label, gist: `${measureName} at the end of a run in which all members of a group play the same strategy.`,
      option: (colours) => pointsOption(colours, {series: [{name: measure.label, colour: 'run', points: scores}], xName: 'step', writeX: (x) => (Number.isInteger(x) ? String(x) : ''), writeY: scoreText, isShare: measure.unit === 'share'})});
  const scoreColumn = {head: measureName, number: true, cell: ({i}) => scores[i].y === null ? '–' : scoreText(scores[i].y)};
  byId('dynamics-tables').append(table({caption: 'The path of best responses (path.csv)', rows, columns: [{head: 'Step', number: true, cell: ({i}) => count(i)},
    ...data.path_groups.map((group, k) => ({head: group, cell: ({strategies}) => strategies[k]})),
    ...(scores.some((point) => point.y !== null) ? [scoreColumn] : [])]}));
}

function addRepairs() {
  if (!repairs.length) return;
  addPart('repairs', 'What prevents it', 'A change of each rule, by itself, after which no single member gains by a deviation, and what it costs if all are honest. A smaller change may also be enough.');
  const cost = (key) => (row) => row.high === null ? '–' : `${significant(100 * row[`${key}_before`])} % → ${significant(100 * row[`${key}_after`])} %`;
  byId('repairs-tables').append(table({caption: 'Rules (repairs.csv)', rows: repairs, columns: [{head: 'Rule', cell: (row) => row.pointer}, {head: 'Now', number: true, cell: (row) => valueText(row.present)},
    {head: 'Still profitable at', number: true, cell: (row) => valueText(row.low)}, {head: 'Enough', number: true, cell: (row) => row.high !== null ? valueText(row.high) : row.undecided ? 'undecided' : 'no value in the range'},
    {head: 'Extra work for checks', number: true, cell: cost('extra_work')}, {head: 'Honest profit, share of pay', number: true, cell: cost('profit')}]}));
  const notices = data.repair_texts.filter((text, i) => repairs[i].outcome || repairs[i].undecided);
  byId('repairs-tables').append(...notices.map((text) => element('p', {class: 'notice'}, `${capitalised(text)}.`)));
  const several = [...data.partial_texts, ...data.combined_texts];
  if (several.length)
    byId('repairs-tables').append(table({caption: 'Mitigations of single deviations, and of several together', rows: several, columns: [{head: 'Mitigation', cell: (text) => text}]}));
  const limits = {head: 'What it covers', cell: (text) => data.advice_limits[data.advice_texts.indexOf(text)]};
  if (data.advice_texts.length)
    byId('repairs-tables').append(table({caption: 'Advice, the best first (advice.json)', rows: data.advice_texts, columns: [{head: 'Add to the command', cell: (text) => text}, limits]}));
}

const story = [];
if (data.interrupted) story.push('The study was interrupted. This page shows the finished parts.');
if (data.free_work_text) story.push(data.free_work_text);
tryToDraw(() => fillHead({title: data.description, kicker: ['incentives', `seed ${data.seed}`], story, notice: data.interrupted}));
drawParts(addCards);
if (deviations.length) drawParts(addGains);
drawParts(addCoalitions, addDynamics, addRepairs, showBelowAnswer);
footLine('All results depend only on the configuration and its seed: another run with the same build gives the same tables, with any number of threads.');
finishStudy('The configuration, default values included');

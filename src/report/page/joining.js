// SPDX-License-Identifier: Apache-2.0
// The section on whether joining pays: each miner alone, together and pooled.
'use strict';

const kJoiningModels = [{name: 'alone', colour: 'bad', symbol: 'triangle'},
                        {name: 'together', colour: 'run', symbol: 'circle'},
  {name: 'pooled', colour: 'good', symbol: 'rect'}];
const kMaxNamedMiners = 30, kJoiningBands = 10;

const signed = (x, write) => write(Math.abs(x)).replace(/^(?=.*[1-9])/, x < 0 ? '−' : '+');
const threeDecimals = (x) => decimals(x, 3);

// How the measure of the comparison is named and written.
function joiningMeasure() {
  const plain = {write: significant, tick: significant, difference: significant, isShare: false, better: 'Lower'};
  return {
    auc: {...plain, label: 'AUC', write: threeDecimals, difference: threeDecimals, isShare: true, better: 'Higher'},
    accuracy: {label: 'accuracy', write: percent, tick: finePercent, difference: (x) => decimals(100 * x, 1),
      unit: ' points', isShare: true, better: 'Higher'},
    rmse: {...plain, label: 'error'},
  }[summary.compare.measure] ?? {...plain, label: 'loss'};
}

const joiningName = (point) => point.name || `miner ${point.miner}`;

function joiningHint(colours, point) {
  const {write} = joiningMeasure();
  return hint(colours, joiningName(point), [{name: 'training rows', text: count(point.rows)},
    ...kJoiningModels.map(({name, colour}) => ({name, colour, text: write(point[name])}))]);
}

function joiningAxis(colours, shown, more) {
  const {label, isShare, tick} = joiningMeasure();
  const values = shown.flatMap((point) => kJoiningModels.map(({name}) => point[name]));
  return axis(colours, {axis: {...valueAxis(values, {isShare}), name: `${label} on its own test rows`, ...more},
    label: {formatter: (x) => tick(x)}});
}

// One row for each miner. The three marks are shifted, so that equal values do not hide each other.
// The last two numbers of a point are those that its CSV file gets.
function joiningRowsOption(colours, shown) {
  return {
    ...baseOption(colours, {trigger: 'axis',
      formatter: ([first]) => joiningHint(colours, shown[first.dataIndex])}),
    xAxis: joiningAxis(colours, shown, {}),
    yAxis: axis(colours, {axis: {type: 'category', inverse: true, data: shown.map(joiningName),
      splitLine: {show: true, lineStyle: {color: colours.line}}},
      label: {interval: 0, width: 160, overflow: 'truncate'}}),
    series: kJoiningModels.map(({name, colour, symbol}, i) => ({
      type: 'scatter', name, symbol, symbolSize: 10, symbolOffset: [0, 8 * (i - 1)],
      color: colours[colour], itemStyle: {opacity: 1},
      data: shown.map((point, row) => [point[name], row, point.miner, row, point[name]])})),
  };
}

// A faint mark for each miner, and lines through the means of ten bands of miners.
// That of pooled is wide, since together often lies on it.
function joiningCloudOption(colours, shown) {
  const bands = Array.from({length: kJoiningBands},
    (_, i) => [i, i + 1].map((end) => Math.floor(end * shown.length / kJoiningBands)));
  const meanOf = (name, [begin, end]) =>
    shown.slice(begin, end).reduce((sum, point) => sum + point[name], 0) / (end - begin);
  return {
    ...baseOption(colours, {trigger: 'item',
      formatter: (mark) => joiningHint(colours, shown[mark.dataIndex])}),
    xAxis: axis(colours, {axis: {type: 'value', min: 0, max: shown.length - 1,
      interval: (shown.length - 1) / 5, ...horizontalOnly,
      name: `training rows of the ${data.joining.noun}s, from the smallest`},
      label: {formatter: (x) => count(shown[Math.round(x)].rows)}}),
    yAxis: joiningAxis(colours, shown, nameOnTop(colours)),
    series: kJoiningModels.flatMap(({name, colour, symbol}) => [
      {type: 'scatter', name, symbol, symbolSize: 5, color: colours[colour],
       itemStyle: {opacity: shown.length > 200 ? 0.18 : 0.4},
        data: shown.map((point, i) => [i, point[name], point.miner, point.rows, point[name]])},
      {type: 'line', symbol, symbolSize: name === 'pooled' ? 15 : 9, color: colours[colour],
       silent: true, z: name === 'pooled' ? 5 : 6,
        lineStyle: {width: name === 'pooled' ? 6 : 2.5, opacity: name === 'pooled' ? 0.4 : 1},
        data: bands.map((band) => [(band[0] + band[1] - 1) / 2, meanOf(name, band)])}]),
  };
}

function addJoiningChart() {
  const {noun, total, points: shown} = data.joining, {label, better} = joiningMeasure();
  const isFew = shown.length <= kMaxNamedMiners, unknown = summary.data.holders - total;
  const gist = [`${better} is better.`,
    isFew ? `The ${noun} with the fewest rows is first.` :
      `Each faint mark is one ${noun}; the lines join the means of ${kJoiningBands} bands.`,
    shown.length < total && `The chart shows ${count(shown.length)} of ${count(total)}.`,
    unknown > 0 && `Left out, because the ${label} is unknown: ${plural(unknown, noun)}.`];
  addChart('joining-charts', {
    title: `${capitalised(label)} of each ${noun}: alone, together and pooled`, quantity: `${label} of each ${noun}`,
    gist: gist.filter(Boolean).join(' '), key: kJoiningModels, rows: isFew ? Math.max(3, 1.6 * shown.length) : 0,
    option: (colours) => (isFew ? joiningRowsOption : joiningCloudOption)(colours, shown)});
}

function joiningVerdict({value, low, high}) {
  if (finite(value) === null) return 'unknown';
  return low > 0 ? 'gains' : high < 0 ? 'loses' : 'unclear';
}

function addJoiningTable() {
  const {miners, all} = summary.compare, {noun} = data.joining;
  const {label, write, difference, unit = ''} = joiningMeasure();
  const gainText = ({value, low, high}) => (finite(value) === null ? '–' :
    `${signed(value, difference)}${unit}` +
    (finite(low) === null ? '' : ` (${signed(low, difference)} to ${signed(high, difference)})`));
  const part = miners.length < summary.data.holders ?
    `: the ${miners.length} at both ends, of ${count(summary.data.holders)} (miners.csv has all)` : '';
  const whole = {...all, name: 'All test rows'};
  const events = summary.scores?.positive ? `Events (${summary.scores.positive})` : 'Events';
  const made = table({caption: `${capitalised(label)} and the gain from joining${part}`, rows: [whole, ...miners],
    rowClass: (row) => (row === whole ? 'own' : ''), columns: [
    {head: capitalised(noun), cell: (row) => row.name},
    {head: 'Verdict', cell: (row) => joiningVerdict(row.joining)},
    {head: 'Gain, 95 % interval', number: true, cell: (row) => gainText(row.joining)},
    ...(all.events === undefined ? [] : [{head: events, number: true, cell: (row) => count(row.events)}]),
    {head: 'Test rows', number: true, wide: all.events !== undefined, cell: (row) => count(row.test_rows)},
    ...kJoiningModels.map(({name}) => ({head: capitalised(name), number: true, wide: true,
      cell: (row) => (finite(row[name]) === null ? '–' : write(row[name]))})),
    {head: 'Pooling would add', number: true, wide: true, cell: (row) => gainText(row.pooling)}]});
  byId('joining-tables').append(miners.length <= kMaxNamedMiners ? made :
    element('details', {}, element('summary', {}, 'The largest gains and losses'), made));
}

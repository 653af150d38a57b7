// SPDX-License-Identifier: Apache-2.0
// What the rounds waited for, and the timeline of the slowest.
'use strict';

// The kinds that occur in these rows, as the entries of a legend.
const usedKinds = (kinds, rows) => kinds.filter(([key]) => rows.some((row) => row[key] > 0))
    .map(([key, name, colour]) => ({key, name, colour, symbol: 'rect'}));

// Names the coordinator's link as the table of causes does, if no other shared link has delayed the run.
function waitKindsOfRun() {
  const {hub_s: hubTime, shared_link_s: sharedTime} = summary.waits ?? {};
  const isOnlyHub = hubTime > 0 && hubTime >= 0.999 * sharedTime;
  return kWaitKinds.map(([key, name, colour]) =>
    [key, key === 'shared_link_s' && isOnlyHub ? 'coordinator’s link' : name, colour]);
}

// The series and the tooltip of a chart with one stacked bar for each row. seconds: the unit of its time axis.
function stackedTimes(colours, {rows, kinds, seconds, titleOf}) {
  return {
    ...baseOption(colours, {trigger: 'axis', axisPointer: {type: 'shadow'},
      formatter: (bars) => hint(colours, titleOf(rows[bars[0].dataIndex]),
        bars.filter((p) => p.value > 0).map((p) => ({name: p.seriesName, text: duration(p.value * seconds)})))}),
    series: kinds.map(({key, name, colour}) => ({
      type: 'bar', stack: 'all', name, data: rows.map((row) => (row[key] ?? 0) / seconds), color: colours[colour],
      barCategoryGap: '18%', barMaxWidth: 60})),
  };
}

function addWaitsByRound() {
  const rows = data.waits.rounds.map(separateWaits), kinds = usedKinds(waitKindsOfRun(), rows);
  const {unit, seconds} = timeUnit(summary.longest_round_s);
  const shown = rows.length < summary.rounds ?
    `${count(rows.length)} of ${plural(summary.rounds, 'round')}, among them the slowest. ` : '';
  const titleOf = (row) => `Round ${count(row.round)}${row.miner ? `, ended by ${row.miner}` : ''}`;
  addChart('time-charts', {
    title: 'What each round waited for', quantity: 'time', key: kinds,
    gist: `${shown}The parts add up to the duration of the round. They are in waits.csv.`,
    option: (colours) => ({
      ...stackedTimes(colours, {rows, kinds, seconds, titleOf}),
      xAxis: axis(colours, {axis: {type: 'category', data: rows.map((row) => count(row.round)), name: 'round',
                                   axisTick: {show: false}}}),
      yAxis: axis(colours, {axis: {type: 'value', name: unit, ...nameOnTop(colours), axisLine: {show: false}},
                            label: {formatter: (x) => significant(x, 3)}}),
    }),
  });
}

// A cause with several miners is followed by a row for each of them.
function rowsOfCause(cause, index) {
  const parts = data.waits.parts.filter((part) => part.cause === index).map(({words, time_s: time}) =>
    ({words: `of which ${words}`, time_s: time, share: cause.share * time / cause.time_s}));
  return cause.share >= 0.0005 ? [{...cause, words: data.waits.causes[index]}, ...parts] : [];
}

function causesTable() {
  return table({caption: 'What the rounds waited for', rows: summary.waits.causes.flatMap(rowsOfCause), columns: [
    {head: 'Cause', cell: (row) => row.words},
    {head: 'In all', number: true, cell: (row) => duration(row.time_s)},
    {head: 'Per round', number: true, wide: true, cell: (row) => duration(row.time_s / summary.rounds)},
    {head: 'Share', cell: (row) => shareBar(row.share, 'run')}]});
}

// A miner's bar; its parts add up to the duration of the request.
function barOfMiner({miner, began_s: began, done_s: done, arrived_s: arrived, paused_s: paused = 0}, end) {
  const worked = done === undefined ? paused : done - began;
  const rest = arrived === undefined ?
    {missing_s: end - (began ?? 0) - worked} : {upload_s: arrived - done, idle_s: end - arrived};
  return {label: String(miner), title: `Miner ${miner}`,
          download_s: began, compute_s: worked - paused, paused_s: paused, ...rest};
}

// An old folder has only the miners' bars, and a very large, asynchronous or dispatched run only the critical path.
function addTimeline() {
  const timeline = data.timeline?.rows.length ? data.timeline : undefined, slowest = summary.waits?.slowest;
  const rows = timeline?.rows.map((row) => barOfMiner(row, timeline.duration_s)) ?? [];
  const gist = timeline ? [`It shows ${count(rows.length)} of the ${plural(timeline.asked, 'miner')} that had work;`,
                           `${plural(timeline.arrived, 'update')} arrived in ${duration(timeline.duration_s)}.`] : [];
  if (slowest) {
    const {miner} = data.waits.rounds.find((row) => row.round === slowest.round);
    const last = rows.findIndex((row) => row.label === String(slowest.miner));
    if (last >= 0) rows.unshift(...rows.splice(last, 1));
    rows.unshift({...separateWaits(slowest), label: 'round', title: 'The round waited for'});
    gist.unshift(`The ${timeline ? 'first ' : ''}bar adds up its waits by kind.`);
    if (miner) gist.unshift(`It ended with ${miner}.`);
  }
  const end = slowest ? summary.longest_round_s : timeline.duration_s;
  const {unit, seconds} = timeUnit(end);
  const kinds = usedKinds([...waitKindsOfRun(), ['idle_s', 'waiting for the others', 'line'],
                           ['missing_s', 'no update arrived', 'soft']], rows);
  addChart('time-charts', {
    title: slowest ? `The slowest round: round ${count(slowest.round)}` :
      `What miners did in round ${count(timeline.round)}`,
    quantity: 'time', rows: 2 + 0.6 * rows.length, gist: gist.join(' '), key: kinds,
    option: (colours) => ({
      ...stackedTimes(colours, {rows, kinds, seconds, titleOf: (row) => row.title}),
      xAxis: axis(colours, {axis: {type: 'value', name: `time since the start of the round, ${unit}`,
                                   max: end / seconds},
                            label: {formatter: (x) => significant(x, 3), showMaxLabel: false}}),
      yAxis: axis(colours, {axis: {type: 'category', inverse: true, data: rows.map((row) => row.label),
                                   name: timeline ? 'miner' : '', ...nameOnTop(colours), nameLocation: 'start',
                                   axisTick: {show: false}},
                            label: {interval: 0, fontSize: 11}}),
    }),
  });
}

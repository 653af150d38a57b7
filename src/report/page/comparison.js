// SPDX-License-Identifier: Apache-2.0
// Fills the page that compares several runs.
'use strict';

const {runs} = data;
const kRunsAtFirst = 12;
const kUsualMetrics = [data.measure_column, 'train_loss', 'duration_s'].filter((metric) => metric !== 'virtual_time_s');
const kAcross = {round: 'round', virtual_time_s: 'simulated time'};
const figureOf = (metric) => data.figures[`rounds.csv/${metric}`];
const titleOf = (metric) => capitalised(figureOf(metric).label);
const styleOf = (i) => ({colour: styleAt(i).colour, dash: styleAt(i + Math.floor(i / kStyles.length)).dash});
const same = (get, among = runs) => among.every((run) => get(run) === get(among[0]));
// The columns of rounds.csv that are not flat.
const metrics = [...new Set([...kUsualMetrics, ...runs.flatMap((run) => Object.keys(run.rounds))])]
    .filter((metric) => metric !== 'round' && varies(runs.flatMap((run) => run.rounds[metric] ?? []).map(finite)));

// What the reader can choose. The address keeps it, as in #runs=1,3&metrics=test_accuracy&by=round.
const kChoices = {
  runs: {legend: 'Runs', type: 'checkbox', options: runs.map((run, i) => [`${i + 1}`, run.name]), isUsual: (number) => number <= kRunsAtFirst},
  metrics: {legend: 'Metrics', type: 'checkbox', options: metrics.map((metric) => [metric, titleOf(metric)]), isUsual: (metric) => kUsualMetrics.includes(metric)},
  by: {legend: 'Horizontal axis', type: 'radio', options: Object.entries(kAcross), isUsual: (column) => column === 'round'},
};
const chosen = (name) => [...byId('choices').querySelectorAll(`[name=${name}]:checked`)].map((input) => input.value);

function addChoices() {
  byId('parts').before(element('section', {id: 'choices', class: 'screen-only', 'aria-label': 'Choice of runs and metrics'},
      ...Object.entries(kChoices).map(([name, {legend, type, options}]) => element('fieldset', {class: 'choices'}, element('legend', {}, legend),
          ...options.map(([value, text]) => element('label', {}, element('input', {type, name, value, autocomplete: 'off'}), text))))));
  byId('choices').addEventListener('change', () => {
    history.replaceState(null, '', `#${Object.keys(kChoices).map((name) => `${name}=${chosen(name)}`).join('&')}`);
    showChosen();
  });
  addEventListener('hashchange', readAddress);
}

function readAddress() {
  const asked = new URLSearchParams(location.hash.slice(1));
  for (const input of byId('choices').querySelectorAll('input')) input.checked = asked.get(input.name)?.split(',').includes(input.value) ?? kChoices[input.name].isUsual(input.value);
  showChosen();
}

function showChosen() {
  for (const {instance} of charts.splice(0)) instance?.dispose();
  for (const id of ['parts', 'details']) byId(id).replaceChildren();
  const shown = chosen('runs').map((number) => runs[number - 1]);
  const part = shown.length < runs.length ? `The charts and tables show ${count(shown.length)} of ${plural(runs.length, 'run')}. The answer at the top is about all of them.` : '';
  addPart('curves', 'Curves', shown.length ? part : 'Choose at least one run.');
  if (!shown.length) return;
  for (const metric of chosen('metrics')) drawParts(() => addCurves(shown, metric, chosen('by')[0] ?? 'round'));
  drawParts(() => addNumbers(shown), () => addDifferences(shown));
  drawAll();
}

// A run keeps its colour, whichever others are chosen.
function addCurves(shown, metric, across) {
  const title = titleOf(metric), figure = figureOf(metric), write = writerOf(figure);
  const {unit, seconds} = across === 'round' ? {seconds: 1} : timeUnit(Math.max(...shown.map((run) => run.numbers.virtual_time_s)));
  const series = shown.map((run) => {
    const known = (run.rounds[metric] ?? []).map((y, k) => ({x: run.rounds[across][k] / seconds, y: finite(y)})).filter((p) => p.y !== null);
    return {name: run.name, ...styleOf(runs.indexOf(run)), symbol: known.length > 1 ? 'none' : 'circle', points: known};
  }).filter((one) => one.points.length);
  const values = series.flatMap((one) => one.points.map((p) => p.y));
  if (!varies(values)) return addFlat('curves-charts', title, series.length < shown.length ? [...values, null] : values, write);
  const ends = series.map((one) => ({name: one.name, y: last(one.points).y}));
  const least = ends.reduce((a, b) => (b.y < a.y ? b : a)), most = ends.reduce((a, b) => (b.y > a.y ? b : a));
  const logY = !axisEnds(figure, values).isShare && isWide(values, 30), xName = unit ? `${kAcross[across]}, ${unit}` : 'round';
  const final = least.y === most.y ? `Final value: ${write(least.y)}.` : `Final values: from ${write(least.y)} (${least.name}) to ${write(most.y)} (${most.name}).`;
  addChart('curves-charts', {title, key: lineKeys(series),
    gist: `${final}${logY ? ' Logarithmic scale.' : ''}${series.length < shown.length ? ` Not measured in ${plural(shown.length - series.length, 'run')}.` : ''}`,
    option: (colours) => pointsOption(colours, {series, xName, logY, ...axisEnds(figure, values), writeX: (x) => significant(x, 4), writeY: write,
      xTitle: (x) => (unit ? `${significant(x, 4)} ${unit}` : `Round ${count(x)}`)})});
}

const kImportant = [data.measure, 'attack/targeted_success_rate', 'privacy/epsilon', 'train_loss', 'round_s',
  'virtual_time_s', 'useful_rate', 'speed_up', 'messages', 'bytes', 'stake/gini', 'rewards/gini',
  'attack/accuracy_damage'];

// A table of the most important numbers that differ, and one of all.
function addNumbers(shown) {
  const write = (path) => writerOf(data.figures[path]);
  const paths = [...new Set(shown.flatMap((run) => Object.keys(run.numbers)))].filter((path) => !/^(attack.baselines|metrics|judgement|wall_time_s)/.test(path) && !same((run) => run.numbers[path], shown));
  const columns = [{head: 'Result', cell: (path) => [data.figures[path].label, ...path.match(/(?<=\/)\d+/g) ?? []].join(' ')},
                   ...shown.map((run) => ({head: run.name, number: true, cell: (path) => finite(run.numbers[path]) === null ? '–' : write(path)(run.numbers[path])}))];
  const important = paths.filter((path) => kImportant.includes(path));
  if (important.length) {
    addPart('numbers', 'Results that differ');
    byId('numbers-tables').append(table({label: 'Important results that differ', columns, rows: important}));
  }
  if (paths.length) addDetails(`All ${paths.length} numbers of summary.json that differ`).append(table({label: 'All results that differ', columns, rows: paths}));
}

function addDifferences(shown) {
  const valueIn = (row) => (run) => row.values[runs.indexOf(run)];
  const rows = data.differences.filter((row) => !same(valueIn(row), shown));
  addPart('differences', 'Settings that differ', data.differences.length < data.differences_total ? `The first ${data.differences.length} of ${count(data.differences_total)} differences between the configurations.` : '');
  if (!rows.length) {
    byId('differences-tables').append(element('p', {}, 'The configurations are the same.'));
  } else {
    byId('differences-tables').append(table({label: 'Differences of configurations', rows, columns: [{head: 'Setting', cell: (row) => row.pointer},
      ...shown.map((run) => ({head: run.name, cell: (row) => valueIn(row)(run) || '(absent)'}))]}));
  }
  byId('differences-tables').append(table({caption: 'The runs', rows: shown, columns: [{head: 'Run', cell: (run) => (run.link ? element('a', {href: run.link}, run.name) : run.name)},
    {head: 'Folder', cell: (run) => run.directory}, {head: 'Digest', wide: true, cell: (run) => element('code', {}, run.digest)}]}));
}

const title = same((run) => run.description) ? runs[0].description : '';
tryToDraw(() => fillHead({title, kicker: [`${runs.length} runs`], story: runs.some((run) => run.interrupted) ? ['Some of the runs were interrupted.'] : []}));
drawParts(addChoices, readAddress, fillOrigin);
keepDrawn();

// SPDX-License-Identifier: Apache-2.0
// Fills the page of `stakemine sweep`.
'use strict';

const {axes, measures} = data;
const kSymbols = ['circle', 'triangle', 'rect'];
const kMostSeries = 6, kMostPanels = 12, kRowsAtOnce = 100;
const shownCells = axes.reduce((product, one) => product * one.labels.length, 1);

// The distance between neighbours of each axis in the list of cells, in which the last axis changes fastest.
const strides = axes.map((_, i) => axes.slice(i + 1).reduce((product, one) => product * one.labels.length, 1));
const pointOf = (cell, i) => Math.floor(cell / strides[i]) % axes[i].labels.length;
// A mean of the runs that did not fail would be too good.
const lacksRuns = (measure, cell) => data.failures[cell] && measure.count[cell] < data.repetitions;
const at = (measure, column, cell) => measure[column] && (column === 'count' || !lacksRuns(measure, cell)) ? finite(measure[column][cell]) : null;
const lossOf = (measure, cell) => (measure.gains_from_loss ? data.losses[cell] : '');
const figureOf = (measure) => data.figures[measure.figure];
const labelOf = (measure) => (measure.has_own_name ? word(measure.name) : figureOf(measure).label);
const titleOf = (measure) => capitalised(labelOf(measure));

const unitWriters = {'bit/s': (x) => withPrefix(x, 'bit/s'), 'flop/s': (x) => withPrefix(x, 'flop/s'), flop: (x) => withPrefix(x, 'flop'), s: duration, B: bytes, share: finePercent};
const writeValue = (one) => unitWriters[one.unit] || ((x) => significant(x, 4));

// Chooses axes. x: the longest numeric axis with at least three values, or else the longest; lines: the next one that is short enough; panels: the others.
function layout() {
  const isCurve = (i) => axes[i].numbers?.length > 2;
  const order = axes.map((_, i) => i).sort((a, b) => isCurve(b) - isCurve(a) || axes[b].labels.length - axes[a].labels.length);
  const [x, ...others] = order.filter((i) => axes[i].labels.length > 1);
  const lines = others.find((i) => axes[i].labels.length <= kMostSeries);
  return {x, lines, panels: others.filter((i) => i !== lines)};
}

const missingNote = (means) => (means.includes(null) ? ` Not measured, and left empty: ${plural(means.filter((y) => y === null).length, 'cell')}.` : '');

function curveChart(id, measure, {x, lines}, fixed, title) {
  const along = axes[x], write = writerOf(figureOf(measure)), numeric = Boolean(along.numbers);
  const log = numeric && isWide(along.numbers, 30);
  const series = (lines === undefined ? [0] : axes[lines].labels.map((_, k) => k)).map((k) => ({
    name: lines === undefined ? labelOf(measure) : `${word(axes[lines].name)}: ${axes[lines].labels[k]}`, colour: styleAt(k).colour,
    ...(numeric ? {dash: styleAt(k).dash, symbol: along.labels.length > 60 ? 'none' : 'circle'} : {symbol: kSymbols[k % kSymbols.length]}),
    points: along.labels.map((label, j) => {
      const cell = fixed + j * strides[x] + (lines === undefined ? 0 : k * strides[lines]);
      return {x: numeric ? along.numbers[j] : j, y: at(measure, 'mean', cell), low: at(measure, 'student_low', cell), high: at(measure, 'student_high', cell), loss: lossOf(measure, cell)};
    }).sort((a, b) => a.x - b.x),
  }));
  const all = series.flatMap((one) => one.points.filter((p) => p.y !== null).map((p) => ({...p, name: one.name})));
  const means = series.flatMap((one) => one.points.map((p) => p.y)), ends = axisEnds(figureOf(measure), means);
  if (!varies(means) && !all.some((p) => p.loss)) return addFlat(id, title, means, write);
  const label = (p) => `${withLoss(write(p.y), p.loss)} at ${word(along.name)} ${along.labels[numeric ? along.numbers.indexOf(p.x) : p.x]}${lines === undefined ? '' : `, ${p.name}`}`;
  const least = all.reduce((a, b) => (b.y < a.y ? b : a)), most = all.reduce((a, b) => (b.y > a.y ? b : a));
  const logY = isWide(all.map((p) => p.y), 100);
  addChart(id, {title, name: title === titleOf(measure) ? heading(measure.name) : `${heading(measure.name)}, ${title}`, quantity: labelOf(measure),
    key: numeric ? [...lineKeys(series), ...lossKey(series)] : series,
    rows: numeric ? 0 : along.labels.length * Math.max(1.6, series.length * 0.7),
    gist: `From ${label(least)} to ${label(most)}.${logY ? ' Logarithmic scale.' : ''}${missingNote(means)}${lossNote(all)}`,
    option: (colours) => numeric ?
      pointsOption(colours, {series, bands: true, xName: word(along.name), logX: log, logY, ...ends, writeX: writeValue(along), writeY: write, xTitle: (v) => `${word(along.name)} ${writeValue(along)(v)}`}) :
      dotOption(colours, {series, options: along.labels, log: logY, ...ends, write})});
}

function heatMap(id, measure, [down, across], fixed, title) {
  const write = writerOf(figureOf(measure)), cells = [];
  axes[down].labels.forEach((_, r) => axes[across].labels.forEach((_, c) => cells.push([c, r, at(measure, 'mean', fixed + r * strides[down] + c * strides[across])])));
  const known = cells.filter((cell) => cell[2] !== null);
  const means = cells.map((cell) => cell[2]);
  const lossAt = (c, r) => lossOf(measure, fixed + r * strides[down] + c * strides[across]);
  if (!varies(means) && !known.some((cell) => lossAt(...cell))) return addFlat(id, title, means, write);
  const name = (cell) => `${withLoss(write(cell[2]), lossAt(...cell))} at ${axes[across].name} ${axes[across].labels[cell[0]]}, ${axes[down].name} ${axes[down].labels[cell[1]]}`;
  const least = known.reduce((a, b) => (b[2] < a[2] ? b : a)), most = known.reduce((a, b) => (b[2] > a[2] ? b : a));
  const rowCount = axes[down].labels.length, isTall = rowCount > 12 && rowCount <= 24;
  addChart(id, {title, name: heading(measure.name), square: true, rows: isTall ? rowCount + 4 : 0,
    gist: `Mean values, from ${name(least)} to ${name(most)}.${missingNote(means)}`,
    option: (colours) => heatOption(colours, {columns: axes[across].labels, rows: axes[down].labels, cells, xName: word(axes[across].name), yName: word(axes[down].name), write, lossAt})});
}

// All combinations of values of the axes `over`: [first cell, names of the values].
function combinations(over) {
  return over.reduce((all, i) => all.flatMap(([cell, text]) => axes[i].labels.map((label, k) => [cell + k * strides[i], [...text, `${word(axes[i].name)}: ${label}`]])), [[0, []]]);
}

// Each metric has a section with a chart for each panel; with a single panel, all metrics share a section.
function addMeasures() {
  const plan = layout();
  if (plan.x === undefined) return;
  const panels = combinations(plan.panels);
  const long = varyingAxes();
  const asHeatMap = long.length === 2 && plan.lines === undefined;
  const along = word(axes[plan.x].name);
  const common = panels.length === 1 || asHeatMap ? addPart('metrics', asHeatMap ? 'Every cell' : `By ${along}`) : '';
  measures.forEach((measure, place) => {
    if (asHeatMap) return heatMap(common, measure, long, 0, titleOf(measure));
    if (common) return curveChart(common, measure, plan, 0, titleOf(measure));
    const note = panels.length > kMostPanels ? `The charts show the first ${kMostPanels} of ${count(panels.length)} combinations of ${plan.panels.map((i) => word(axes[i].name)).join(' and ')}; the table below has all.` : '';
    const id = addPart(`metric-${place}`, `${titleOf(measure)} by ${along}`, note);
    for (const [cell, text] of panels.slice(0, kMostPanels)) curveChart(id, measure, plan, cell, text.join(', '));
  });
}

const bracketed = (measure, name, cell, write) => at(measure, `${name}_low`, cell) === null ? '–' : `${write(at(measure, `${name}_low`, cell))} … ${write(at(measure, `${name}_high`, cell))}`;

function commandOf(cell) {
  if (cell >= data.commands.length) return element('span', {}, `see cell ${count(data.cell[cell])} in sweep.csv`);
  const command = element('details', {class: 'inline'}, element('summary', {}, 'command'),
      commandNode(data.commands[cell]));
  if (!data.runs_kept) return command;
  const folder = `runs/cell-${data.cell[cell]}-seed-${data.first_seed}`;
  // The hub shows this page in a sandbox, from which no other file can be opened.
  const isInHub = location.protocol.startsWith('http') && window.origin === 'null';
  return element('span', {}, isInHub ? element('code', {}, folder) : element('a', {href: `${folder}/report.html`}, 'report'), ' ', command);
}

function cellTable(measure, limit) {
  const write = writerOf(figureOf(measure));
  const columns = axes.map((one, i) => ({head: word(one.name), cell: (cell) => one.labels[pointOf(cell, i)],
                                         by: (cell) => one.numbers ? one.numbers[pointOf(cell, i)] : pointOf(cell, i)}));
  const number = (head, column, writer, wide = false) => measure[column] && columns.push({head, number: true, wide, by: (cell) => at(measure, column, cell),
    cell: (cell) => at(measure, column, cell) === null ? '–' : writer(at(measure, column, cell))});
  const interval = (head, name) => measure[`${name}_low`] && columns.push({head, number: true, wide: true, by: (cell) => at(measure, `${name}_low`, cell), cell: (cell) => bracketed(measure, name, cell, write)});
  if (!columns.length) columns.push({head: 'Cell', cell: () => 'the only cell'});
  number('Mean', 'mean', write);
  if (measure.gains_from_loss && data.losses.some(Boolean)) columns.push({head: 'Loss', cell: (cell) => data.losses[cell] || '–'});
  number('Median', 'median', write, true);
  interval('Student’s t, 95 %', 'student');
  interval('Bootstrap 95 %', 'bootstrap');
  number('Difference from the baseline', 'difference', (x) => (x > 0 ? '+' : '') + write(x));
  interval('95 % interval of the difference', 'difference_student');
  number('Seeds', 'count', count, true);
  if (data.failures.some(Boolean)) columns.push({head: 'Failures', cell: (cell) => data.failures[cell] || '–', by: (cell) => data.failures[cell]});
  columns.push({head: 'Run', wide: true, onScreen: true, cell: commandOf});
  return sortableTable({columns, limit, label: word(measure.name), rows: Array.from({length: shownCells}, (_, cell) => cell), rowClass: (cell) => data.cell[cell] === data.baseline_cell ? 'own' : ''});
}

// The stored conclusions of earlier releases have the paths with which the sweep was started.
function howToRepeatCell({base_of_commands: base} = data) {
  const start = 'To repeat the run of a cell with the first seed, take the command in the last column, and';
  if (!base) return `${start} enter it where the sweep was started.`;
  if (base.begins_at_page) return `${start} enter it in the folder of this page.`;
  return `${start} enter it in the folder of ${base.shown_paths[0]}. A page does not name your other folders.`;
}

function addTables() {
  const details = addDetails('All cells');
  details.append(element('p', {}, `Mean over the seeds with its intervals, and the paired difference from the baseline (${data.baseline}, in bold). Click a column head to sort. ` +
      'summary.csv has all of these values, and sweep.csv has every run. ' + howToRepeatCell()));
  const choice = element('select', {id: 'measure-choice', 'aria-label': 'Measure'});
  measures.forEach((measure, i) => choice.append(element('option', {value: String(i)}, labelOf(measure))));
  const place = element('div'), more = element('button', {type: 'button', class: 'more'}, 'Show more');
  let limit = kRowsAtOnce;
  const draw = () => {
    // The tables of the other measures exist without rows, so that they can be saved with the figures.
    place.replaceChildren(...measures.map((measure, i) => Object.assign(cellTable(measure, i === +choice.value ? limit : 0), {hidden: i !== +choice.value})));
    more.hidden = limit >= shownCells;
    more.textContent = `Show more (${count(Math.min(limit, shownCells))} of ${count(shownCells)})`;
  };
  choice.addEventListener('change', draw);
  more.addEventListener('click', () => { limit *= 4; draw(); });
  details.append(choice, place, more);
  draw();
}

tryToDraw(() => fillHead({title: data.title, kicker: ['sweep', `${plural(data.runs, 'run')}`, `seeds from ${data.first_seed}`], story: data.story, notice: data.notice}));
drawParts(addCardsOfFindings);
if (data.trade_off) drawParts(() => addTradeOff(data.trade_off));
drawParts(addMeasures, addCrossTables, addLearningCurves, addTables, showBelowAnswer);
footLine(data.is_in_real_time ? 'Under the wall clock, results depend on this computer and its load: another run gives other numbers.' :
  'sweep.csv and summary.csv depend only on the sweep file and its base configuration: another run with the same build gives the same files, with any number of threads and after any interruption.');
finishStudy('The sweep file, default values included');

// SPDX-License-Identifier: Apache-2.0
// Parts of the page of a sweep that show each cell: one axis against the other, and the learning curves.
'use strict';

const kMaxCrossCells = 400;
const varyingAxes = () => axes.map((_, i) => i).filter((i) => axes[i].labels.length > 1);

// Writes an interval by its margin if the mean is in its middle, and else by its ends.
function intervalText(write, mean, low, high) {
  if (low === null || low === high) return '';
  const isEven = Math.abs((high - mean) - (mean - low)) < 0.02 * (high - low);
  return isEven ? ` ± ${write((high - low) / 2)}` : ` (${write(low)} to ${write(high)})`;
}

function meanWithMargin(measure, cell) {
  const write = writerOf(figureOf(measure));
  const [mean, low, high] = ['mean', 'student_low', 'student_high'].map((column) => at(measure, column, cell));
  if (mean === null) return data.failures[cell] || '–';
  const text = `${write(mean)}${intervalText(write, mean, low, high)}`;
  if (data.trade_off && data.failures[cell]) return `${text} (${data.failures[cell]})`;
  return data.failures[cell] ? `${text} (runs failed)` : withLoss(text, lossOf(measure, cell));
}

// The axis with more values runs downwards, so that the table is narrow.
function crossTable(measure) {
  const [down, across] = varyingAxes().sort((a, b) => axes[b].labels.length - axes[a].labels.length);
  const names = [down, across].map((i) => word(axes[i].name));
  const columns = axes[across].labels.map((head, k) => (
    {head, number: true, cell: (row) => meanWithMargin(measure, row * strides[down] + k * strides[across])}));
  return table({
    caption: `${titleOf(measure)}: the mean over the seeds, with its 95 % interval`,
    label: `${word(measure.name)} by ${names.join(' and ')}`,
    rows: axes[down].labels.map((_, row) => row),
    columns: [{head: names.join(' / '), cell: (row) => axes[down].labels[row]}, ...columns],
  });
}

function addCrossTables() {
  const varying = varyingAxes();
  if (varying.length !== 2 || shownCells > kMaxCrossCells) return;
  addPart('cross', `${heading(axes[varying[0]].name)} against ${word(axes[varying[1]].name)}`);
  const choice = element('select', {'aria-label': 'Measure of the table'}), tables = measures.map(crossTable);
  measures.forEach((measure, i) => choice.append(element('option', {value: String(i)}, labelOf(measure))));
  const showChosen = () => tables.forEach((grid, i) => { grid.hidden = i !== +choice.value; });
  choice.addEventListener('change', showChosen);
  byId('cross-tables').append(choice, ...tables);
  showChosen();
}

// curves: [{name, points}]. axisValues: the values of the other axes, as texts.
function addCurvesChart(id, curves, axisValues) {
  const figure = data.figures[data.curves.figure], write = writerOf(figure);
  const series = curves.map((curve, k) => ({...curve, ...styleAt(k), symbol: 'none'}))
      .filter((curve) => curve.points.length);
  if (!series.length) return;
  const ends = series.map((curve) => last(curve.points).y);
  const range = [...new Set([Math.min(...ends), Math.max(...ends)].map(write))].join(' to ');
  const labels = {xName: 'round', writeX: count, writeY: write, xTitle: (round) => `round ${count(round)}`};
  addChart(id, {
    title: capitalised(axisValues.join(', ') || figure.label), name: ['Learning curves', ...axisValues].join(', '),
    quantity: figure.label, key: lineKeys(series), gist: `${capitalised(figure.label)} by round; at the end ${range}.`,
    option: (colours) => pointsOption(colours, {series, bands: true, ...axisEnds(figure, ends), ...labels}),
  });
}

// A chart has a curve for each value of the last axis that is short enough. The other axes make more charts.
function addLearningCurves() {
  if (!data.curves) return;
  const varying = varyingAxes();
  const lines = varying.filter((i) => axes[i].labels.length <= kMostSeries).pop() ?? last(varying);
  const id = addPart('curves', 'Learning curves', 'Each curve is the mean over the seeds of a cell, in the rounds ' +
      'that all its runs have reached. Its band is the 95 % interval.');
  for (const [first, axisValues] of combinations(varying.filter((i) => i !== lines))) {
    const curves = combinations(lines === undefined ? [] : [lines]).map(([cell, [name = 'mean']]) => (
      {name, points: data.curves.cells[first + cell].map(([x, y, low, high]) => ({x, y, low, high}))}));
    for (let k = 0; k < curves.length; k += kMostSeries)
      addCurvesChart(id, curves.slice(k, k + kMostSeries), axisValues);
  }
}

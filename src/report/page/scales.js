// SPDX-License-Identifier: Apache-2.0
// Fills the page that compares several scaling studies.
'use strict';

const shownCharts = data.charts.filter(({series}) => series.some(({points: curve}) => curve.some(({y}) => y > 0)));

function addTableOfChart(details, {measure, label, series}) {
  const sizes = [...new Set(series.flatMap((curve) => curve.points.map(({x}) => x)))].sort((a, b) => a - b);
  const cellOf = (curve) => (size) => {
    const point = curve.points.find(({x}) => x === size);
    return point ? writerOfMeasure(measure)(point.y) : '–';
  };
  details.append(table({caption: capitalised(label), rows: sizes, columns: [
    {head: 'Nodes', number: true, cell: count},
    ...series.map((curve) => ({head: curve.name, number: true, cell: cellOf(curve)}))]}));
}

function addCurves() {
  const id = addPart('curves', 'The simulated networks', 'The bars are 95 % intervals over the seeds (Student’s t).');
  for (const chart of shownCharts) {
    const series = chart.series.map((curve, i) => ({...curve, ...styleAt(i)})).filter((curve) => curve.points.length);
    const gist = 'Means from the summary.csv of each study.';
    addNodeChart(id, {title: capitalised(chart.label), gist, measure: chart.measure, series});
  }
}

function addTables() {
  const details = addDetails('All results');
  for (const chart of shownCharts) addTableOfChart(details, chart);
}

tryToDraw(() =>
  fillHead({title: '', kicker: ['node-count scaling', `${count(data.charts[0].series.length)} studies`], story: []}));
drawParts(addCurves, addTables, showBelowAnswer, fillOrigin);
keepDrawn();

// SPDX-License-Identifier: Apache-2.0
// Charts of a figure against the number of nodes.
'use strict';

const nodeCount = (n) => plural(n, 'node');
function axisCount(n) {
  if (n >= 1e6) return `${significant(n / 1e6)}M`;
  return n >= 1e3 ? `${significant(n / 1e3)}k` : significant(n);
}

// How a column of scale.csv is written.
function writerOfMeasure(measure) {
  if (measure.endsWith('_s')) return duration;
  return ['parallel_efficiency', 'test_accuracy', 'lost_share'].includes(measure) ? finePercent : (y) => significant(y);
}

function addNodeChart(id, {title, gist, measure, series, key = series}) {
  const logY = measure.endsWith('_s') || measure === 'speed_up';
  addChart(id, {title, gist, key: lineKeys(key), option: (colours) => pointsOption(colours, {
    series, xName: 'nodes', logX: true, logY, least: logY ? undefined : 0, writeX: axisCount,
    writeY: writerOfMeasure(measure), xTitle: (x) => nodeCount(Math.round(x))})});
}

// SPDX-License-Identifier: Apache-2.0
// Charts of a figure against the number of nodes.
'use strict';

const nodeCount = (n) => plural(n, 'node');
function axisCount(n) {
  if (Number.isInteger(n) && Number(n.toPrecision(3)) !== n) return count(n);
  if (n >= 1e6) return `${significant(n / 1e6)}M`;
  return n >= 1e3 ? `${significant(n / 1e3)}k` : significant(n);
}

const kNamesOfTimeUnits = {1e-9: 'ns', 1e-6: 'µs', 1e-3: 'ms', 1: 's', 60: 'min', 3600: 'h', 86400: 'd'};

// How a column of scale.csv is written. A study has one unit for the time of a round, and one for that to its target.
function writerOfMeasure(measure) {
  const unit = data.time_units?.[measure];
  if (unit) return (time) => `${significant(time / unit)} ${kNamesOfTimeUnits[unit]}`;
  if (measure.endsWith('_s')) return duration;
  if (measure === 'useful_flop_rate') return (rate) => withPrefix(rate, 'flop/s');
  const shares = ['parallel_efficiency', 'test_accuracy', 'lost_share', 'response_time/utilisation'];
  return shares.includes(measure) ? finePercent : (y) => significant(y);
}

function addNodeChart(id, {title, gist, measure, series, key = series}) {
  const logY = measure.endsWith('_s') || measure === 'speed_up';
  const xTicks = data.nodes?.length > 1 && data.nodes.length <= 12 ? data.nodes : undefined;
  addChart(id, {title, gist, key: [...lineKeys(key), ...lossKey(series)], option: (colours) => pointsOption(colours, {
    series, xName: 'nodes', logX: true, xTicks, logY, least: logY ? undefined : 0, writeX: axisCount,
    writeY: writerOfMeasure(measure), xTitle: (x) => nodeCount(Math.round(x))})});
}

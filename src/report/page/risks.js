// SPDX-License-Identifier: Apache-2.0
// The charts of a model with two classes: the ROC curve, and predicted against observed rates.
'use strict';

// Two axes of shares from 0 to `most`, their diagonal, and the series.
function diagonalOption(colours, {x, y, most, series}) {
  const side = (name, more) => axis(colours,
    {axis: {type: 'value', min: 0, max: most, interval: niceStep(most), name, ...more},
      label: {formatter: finePercent}});
  return {
    ...baseOption(colours, {trigger: 'item', formatter: ({seriesName, value}) =>
      hint(colours, seriesName, [{name: x, text: percent(value[0])}, {name: y, text: percent(value[1])}])}),
    xAxis: side(x, {}), yAxis: side(y, nameOnTop(colours)),
    series: [{type: 'line', data: [[0, 0], [most, most]], symbol: 'none', silent: true,
      lineStyle: {color: colours.soft, width: 1.5, type: kDashes.dashed}, z: 1}, ...series],
  };
}

function addRocCurve() {
  const {roc, threshold, sensitivity, specificity} = summary.scores;
  const rule = finite(threshold) === null ? 'the more likely class' : `threshold ${significant(threshold)}`;
  const chosen = [1 - specificity, sensitivity];
  // The stored curve has only some of its points, so the chosen one is added.
  const curve = [...roc.sensitivity.map((up, i) => [roc.false_positive_rate[i], up]), chosen]
    .sort((a, b) => a[0] + a[1] - b[0] - b[1]);
  addChart('classes-charts', {
    title: 'ROC curve', quantity: 'sensitivity at each threshold', square: true,
    gist: `The dot has a sensitivity of ${percent(sensitivity)} and a specificity of ${percent(specificity)} ` +
        `for “${summary.scores.positive}”. The dashed line is a random classifier.`,
    key: [{name: 'all thresholds', colour: 'run', dash: 'solid'}, {name: rule, colour: 'bad', symbol: 'circle'}],
    option: (colours) => diagonalOption(colours,
      {x: 'other rows flagged (1 − specificity)', y: 'rows found (sensitivity)', most: 1, series: [
      {type: 'line', name: 'all thresholds', data: curve, symbol: 'none', color: colours.run,
        lineStyle: {width: 2.5}, z: 2},
      {type: 'scatter', name: rule, data: [[...chosen, 0, ...chosen]], symbolSize: 13, color: colours.bad,
        itemStyle: {opacity: 1}, clip: false, z: 3}]}),
  });
}

function addRiskGroups() {
  const {risk_groups: {predicted, observed}, positive} = summary.scores;
  const largest = Math.max(0.01, ...predicted, ...observed), step = niceStep(largest);
  addChart('classes-charts', {
    title: 'Predicted and observed rates', quantity: 'observed rate by predicted risk', square: true,
    gist: `The test rows in ${plural(predicted.length, 'group')} by their risk of “${positive}”. ` +
      'Below the dashed line, the predicted risks are too high; above it, too low.',
    option: (colours) => diagonalOption(colours, {x: 'mean predicted risk', y: 'observed rate',
      most: Math.min(1, Math.ceil(largest / step) * step), series: [
      {type: 'line', name: 'group of test rows', data: predicted.map((risk, i) => [risk, observed[i]]),
        symbol: 'circle', symbolSize: 8, color: colours.run, lineStyle: {width: 2}, z: 2}]}),
  });
}

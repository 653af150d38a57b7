// SPDX-License-Identifier: Apache-2.0
// Draws the accuracy, or another figure, over simulated time as plain SVG, for pages that must stay small or change while somebody looks.
'use strict';

const kCurveStyles = [['run', 'solid'], ['bad', 'solid'], ['good', 'solid'], ['third', 'solid'], ['fourth', 'solid'], ['fifth', 'solid'],
                      ['run', 'dashed'], ['bad', 'dashed'], ['good', 'dashed'], ['third', 'dashed'], ['fourth', 'dashed'], ['fifth', 'dashed']];
const kTargetKey = {name: 'target', colour: 'ink', dash: 'dotted'};
const kAccuracyFigure = {label: 'accuracy', unit: 'share'};
const quantityOf = ({label, unit}) =>
  (label === 'training loss' || unit === 'seconds' ? label : `${label} on test rows`);

function curveAxis(figure, values) {
  if (['share', 'score'].includes(figure.unit)) return shareAxis(values);
  const most = Math.max(...values.filter((y) => y !== null)) || 1, interval = niceStep(most);
  return {min: 0, max: Math.ceil(most / interval) * interval, interval};
}

// The axes and curves as SVG elements. ink: the name of the colour of labels.
function curveShapes({curves, target, figure}, {width, height, lineWidth, ink}) {
  const left = 62, right = 14, top = 12, bottom = 40;
  const longest = Math.max(0, ...curves.map((curve) => curve.x.at(-1) ?? 0)), {unit, seconds} = timeUnit(longest);
  if (!width || !(longest > 0)) return [];
  const {min, max, interval} = curveAxis(figure, [...curves.flatMap((curve) => curve.y), target]);
  const across = (x) => (left + (x / longest) * (width - left - right)).toFixed(1);
  const up = (y) => (height - bottom - ((y - min) / (max - min)) * (height - bottom - top)).toFixed(1);
  const text = (words, place) => shape('text', {'text-anchor': 'middle', 'font-size': 12, fill: `var(--${ink})`, ...place}, words);
  const level = (y, style) => shape('line', {x1: left, x2: width - right, y1: up(y), y2: up(y), ...strokeOf(style, 1)});
  const shapes = [text(`simulated time, ${unit}`, {x: (left + width - right) / 2, y: height - 5}),
                  text(quantityOf(figure), {transform: `translate(12 ${up((min + max) / 2)}) rotate(-90)`})];
  for (let y = min; y < max + interval / 2; y += interval) shapes.push(level(y, {colour: 'line', dash: 'solid'}), text(writerOf(figure)(y), {x: left - 6, y: up(y), dy: 4, 'text-anchor': 'end'}));
  const step = niceStep(longest / seconds);
  for (let x = 0; x < longest / seconds + step / 1e6; x += step) shapes.push(text(significant(x, 4), {x: across(x * seconds), y: height - bottom + 17}));
  if (target !== null) shapes.push(level(target, kTargetKey));
  return [...shapes, ...[...curves].reverse().map((curve) => shape('path', {class: 'curve', ...strokeOf(curve, lineWidth), 'stroke-linejoin': 'round',
    d: curve.x.map((at, k) => `${k ? 'L' : 'M'}${across(at)} ${up(curve.y[k])}`).join('')}))];
}

function paintCurves(svg) {
  const width = svg.clientWidth, height = svg.clientHeight;
  svg.setAttribute('viewBox', `0 0 ${width} ${height}`);
  svg.replaceChildren(...curveShapes(svg.drawn, {width, height, lineWidth: 2.5, ink: 'soft'}));
}

const curvesFigure = (drawn) => ({
  name: `${capitalised(drawn.figure.label)} over simulated time`, key: drawn.key, height: kFigure.height, draw: () => curveShapes(drawn, {...kFigure, ink: 'ink'}),
  values: () => savedRowsOf([['series', 'simulated time, seconds', quantityOf(drawn.figure)],
    ...drawn.curves.flatMap(({name, x, y}) => x.map((at, k) => [name, at, y[k]]))],
  ['', '', readCell(writerOf(drawn.figure)(1)).unit]),
});

// curves: [{name, colour, dash, x: [seconds], y: [values of the figure]}], drawn with the first on top. legend: the list for their names.
function drawCurves(svg, legend, curves, target = null, figure = kAccuracyFigure) {
  if (!svg.drawn) {
    new ResizeObserver(() => paintCurves(svg)).observe(svg);
    legend.before(figureMenu(() => curvesFigure(svg.drawn)));
  }
  svg.setAttribute('aria-label', `${capitalised(figure.label)} over simulated time`);
  svg.drawn = {curves, target, figure, key: target === null ? curves : [...curves, kTargetKey]};
  svg.dataset.curves = curves.length;
  paintCurves(svg);
  legend.replaceChildren(...svg.drawn.key.map(keyItem));
}

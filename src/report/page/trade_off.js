// SPDX-License-Identifier: Apache-2.0
// The trade-off between the objective of a sweep file and each of its conditions, and the table of its designs.
'use strict';

function goalWriter(goal, path) {
  return writerOf({...data.figures[path], currency: path.startsWith('cost/') && goal.currency});
}

// A label does not tell the elements of a list apart.
const goalLabel = (path) => (/\/.*\//.test(path) ? word(path) : data.figures[path].label);
const designName = (goal, design) => design.labels.map((label, i) => `${goal.axes[i]} = ${label}`).join(', ');

// The points that no other one beats in both figures, from the tightest limit to the loosest.
function frontierOf(points, xSign, ySign) {
  const frontier = [];
  for (const point of [...points].sort((a, b) => xSign * (a.x - b.x) || ySign * (a.y - b.y))) {
    if (!frontier.length || ySign * point.y < ySign * last(frontier).y) frontier.push(point);
  }
  return frontier;
}

// On an axis from 0, similar designs would lie in a thin band.
function raisedAxis(heights) {
  const least = Math.min(...heights), most = Math.max(...heights);
  if (least <= most / 2 || !varies(heights)) return {};
  const step = niceStep(most - least);
  return {least: Number((step * (Math.ceil(least / step) - 1)).toPrecision(12))};
}

function addTradeOffChart(id, goal, index) {
  const kMaxFactor = 4;
  const {figure, text, limit, is_upper: isUpper, label = goalLabel(figure)} = goal.requirements[index];
  const all = goal.designs.filter((design) => design.figures)
      .map((design) => ({x: design.figures[index + 1], y: design.figures[0], design}));
  const chosen = all.find((p) => p.design.chosen);
  const isNear = (a, b) => !(a > 0 && b > 0) || Math.max(a / b, b / a) < kMaxFactor;
  const points = all.filter((p) => isNear(p.y, chosen.y));
  const meetsOthers = (p) => p.design.missed.every((missed) => missed === index);
  const frontier = frontierOf(points.filter(meetsOthers), isUpper ? 1 : -1, goal.least ? 1 : -1);
  const [across, heights] = [[limit, ...points.map((p) => p.x)], points.map((p) => p.y)];
  const marks = (name, colour, symbol, keep) => ({name, colour, symbol, line: false, points: points.filter(keep)});
  const series = [
    {...marks(chosen.design.fault ? 'closest' : 'chosen', 'run', 'rect', (p) => p === chosen), size: 13},
    marks('meets all conditions', 'good', 'circle', (p) => p !== chosen && !p.design.fault),
    marks('misses only this one', 'bad', 'triangle', (p) => p !== chosen && p.design.fault && meetsOthers(p)),
    marks('misses another one', 'soft', 'triangle', (p) => p !== chosen && !meetsOthers(p)),
    {name: 'frontier', colour: 'run', dash: 'solid', symbol: 'none', points: frontier},
    {name: 'limit', colour: 'bad', dash: 'dashed', symbol: 'none',
     points: [Math.min(...heights), Math.max(...heights)].map((y) => ({x: limit, y}))},
  ].filter((group) => group.points.length);
  const [writeX, writeY] = [figure, goal.objective].map((path) => goalWriter(goal, path));
  const nameAt = (x) => points.filter((p) => p.x === x).slice(0, 1).map((p) => `: ${designName(goal, p.design)}`);
  const hidden = all.length - points.length;
  addChart(id, {
    title: `${capitalised(goalLabel(goal.objective))} against ${label}`,
    quantity: goalLabel(goal.objective),
    gist: `The condition is ${text}. ` +
      'The frontier joins the best designs for each limit that meet the other conditions.' +
      (hidden ? ` Only in the table: ${plural(hidden, 'design')} over ${kMaxFactor} times as far out.` : ''),
    key: lineKeys(series),
    option: (colours) => pointsOption(colours, {
      series, xName: label, writeX, writeY, xTitle: (x) => writeX(x) + nameAt(x),
      logX: across.every((x) => x > 0) && isWide(across, 10), logY: heights.every((y) => y > 0) && isWide(heights, 30),
      ...axisEnds(data.figures[goal.objective], heights), ...raisedAxis(heights)}),
  });
}

function addTradeOff(goal) {
  if (!goal.tightest.length || !goal.designs.some((design) => design.chosen)) return;
  const note = goal.total > goal.designs.length ?
    `These are the best ${count(goal.designs.length)} of ${count(goal.total)} designs.` : '';
  const order = goal.tightest.length > 1 ? 'The tightest condition is first. ' : '';
  const id = addPart('trade-off', 'What each condition costs', `${order}${note}`);
  for (const index of goal.tightest) addTradeOffChart(id, goal, index);
}

function designTable(goal) {
  const figureColumn = (path, index) => ({
    head: capitalised(goal.requirements[index - 1]?.label ?? goalLabel(path)), number: true,
    by: (design) => design.figures?.[index] ?? null,
    cell: (design) => (design.figures ? goalWriter(goal, path)(design.figures[index]) : '–')});
  const verdict = (design) => design.fault || design.verdict.replace('too close', 'too close to a limit for new seeds');
  return sortableTable({
    caption: 'Designs, the best first (plan.csv has each run)', rows: goal.designs,
    rowClass: (design) => (design.chosen ? 'own' : ''),
    columns: [
      ...goal.axes.map((name, i) => (
        {head: word(name), cell: (design) => design.labels[i], by: (design) => design.labels[i]})),
      ...[goal.objective, ...goal.requirements.map((requirement) => requirement.figure)].map(figureColumn),
      {head: 'Seeds', number: true, cell: (design) => count(design.seeds), by: (design) => design.seeds},
      {head: 'Verdict', cell: verdict, by: verdict}]});
}

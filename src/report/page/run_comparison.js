// SPDX-License-Identifier: Apache-2.0
// Shows the selected runs of the hub: which is best, their curves, and what differs.
'use strict';

const kMostCurves = 12, kMostDifferences = 200;
const kRoundTime = 'duration_s', kRoundTimeFigure = {label: 'round time', unit: 'seconds'};
const nextComparison = latestOnly();

// The hub reads each curve once, however often the selection changes.
async function curveOf(run, column) {
  run.curves ??= {};
  run.curves[column] ??= request(`curves?${new URLSearchParams({run: run.id, y: column})}`);
  const {status, data} = await run.curves[column];
  if (status === 200) return data.curves[0];
  delete run.curves[column];
  return {error: mistakesText(data)};
}

// A curve has the least and the largest value of each interval. The first round lasts from the beginning of the run.
function lineOf({run, x, low, high}, style, isRoundTime) {
  const points = x.flatMap((at, i) => [...new Set([low[i], high[i]])].map((y) => [at, y]));
  if (isRoundTime && points.length) points.unshift([0, points[0][1]]);
  const [colour, dash] = kCurveStyles[style];
  return {name: run, colour, dash, x: points.map(([at]) => at), y: points.map(([, y]) => y)};
}

// Draws a column of these runs into the chart with this name, and returns the errors. Each of `all` has its own style.
async function drawColumn(name, {runs, all, column}, signal) {
  const curves = await Promise.all(runs.map((run) => curveOf(run, column)));
  if (signal.aborted) return [];
  const isRoundTime = column === kRoundTime;
  const lines = curves.filter((curve) => !curve.error)
      .map((curve) => lineOf(curve, all.findIndex((run) => run.id === curve.run), isRoundTime));
  const figure = isRoundTime ? kRoundTimeFigure : listed.figures[column];
  drawCurves(byId(`${name}-chart`), byId(`${name}-key`), lines, null, figure);
  return curves.map((curve) => curve.error);
}

// Returns notes on what is not drawn.
async function drawRuns(all, signal) {
  const column = all.find((run) => run.curve)?.curve;
  const measured = all.filter((run) => column && run.curve === column);
  const simulated = all.filter((run) => run.clock !== 'wall');
  byId('first-figure').hidden = !measured.length && !simulated.length;
  byId('second-figure').hidden = !measured.length || !simulated.length;
  const errors = column ? await drawColumn('runs', {runs: measured, all, column}, signal) : [];
  if (signal.aborted) return [];
  errors.push(...await drawColumn(column ? 'times' : 'runs', {runs: simulated, all, column: kRoundTime}, signal));
  const others = (drawn) => all.filter((run) => !drawn.includes(run)).map((run) => run.id).join(', ');
  return [...new Set(errors),
    column && others(measured) && `No ${listed.figures[column].label} is drawn for ${others(measured)}.`,
    others(simulated) && `The times of ${others(simulated)} are real, so no round times are drawn for them.`];
}

function differencesTable(runs, {fields, inputs}) {
  const written = (json) => (json.startsWith('"') ? JSON.parse(json) : json || '(absent)');
  const differences = [
    ...inputs.map(({pointer: file, values}) => ({
      pointer: file, name: `content of ${file}`, values: values.map((hash) => `hash ${hash}`)})),
    ...fields.map(({pointer, values, changes_results: matters}) => ({
      pointer, name: matters ? pointer : `${pointer} (changes no result)`, values: values.map(written)}))];
  if (!differences.length) return element('p', {class: 'small'}, 'Their configs and input files do not differ.');
  const isCut = differences.length > kMostDifferences;
  const cut = isCut ? `: the first ${kMostDifferences} of ${count(differences.length)}; the buttons save all` : '';
  const ofRuns = runs.map((run, i) => ({head: run.id, cell: (row) => row.values[i], value: (row) => row.values[i]}));
  const drawn = table({caption: `What differs${cut}`, label: 'What differs', rows: differences, limit: kMostDifferences,
    columns: [{head: 'field', cell: (row) => row.name}, ...ofRuns]});
  drawn.querySelectorAll('tbody tr').forEach((row, i) => row.setAttribute('data-pointer', differences[i].pointer));
  return drawn;
}

async function showRanking(runs, signal) {
  const asked = new URLSearchParams(runs.map((run) => ['run', run.id]));
  const {status, data} = await request(`compare?${asked}`, undefined, signal);
  if (signal.aborted) return;
  byId('ranking').replaceChildren(...withNames(status === 200 ? data.answer : mistakesText(data)));
  if (status === 200) byId('differences').append(differencesTable(runs, data));
}

async function compare(ids) {
  const signal = nextComparison();
  const known = ids.filter((id) => runsById.has(id));
  const stored = known.map((id) => runsById.get(id)).filter((run) => run.digest);
  const unfinished = known.filter((id) => !runsById.get(id).digest);
  const runs = stored.slice(0, kMostCurves);
  byId('comparison').hidden = !known.length;
  byId('differences').replaceChildren();
  byId('ranking').textContent = runs.length < 2 ? 'Select another run to compare.' : 'Comparing…';
  const notes = await drawRuns(runs, signal);
  if (signal.aborted) return;
  if (unfinished.length) notes.push(`There is no result of ${unfinished.join(', ')}.`);
  if (stored.length > runs.length) notes.push(`Only the first ${runs.length} of ${stored.length} runs are compared.`);
  byId('comparison-note').textContent = notes.filter(Boolean).join(' ');
  if (runs.length > 1) await showRanking(runs, signal);
}

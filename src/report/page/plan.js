// SPDX-License-Identifier: Apache-2.0
// Fills the page of `stakemine plan`.
'use strict';

const attempts = [...data.attempts].sort((a, b) => a.value - b.value);
const searched = data.figures[data.figure];
const writeFigure = writerOf(searched);
const attemptAt = (value) => [...attempts, ...tested].find((attempt) => attempt.value === value);
const meanOf = (attempt) => finite(attempt.mean ?? null);
// The test of the answer may have rejected the search's value. Then only the advised one and those beyond it are safe.
const tested = data.advised ? [data.rejected, data.advised].filter((attempt) => meanOf(attempt) !== null) : [];
const isSafe = (attempt) => !data.advised ||
  (attempt.value - data.advised.value) * (data.rejected.value - data.advised.value) <= 0;

function addCurve(id) {
  const measured = attempts.filter((attempt) => meanOf(attempt) !== null);
  if (!measured.length) return;
  const plotsLoss = data.figure === 'lost_share';  // Marks for lost work would then only repeat the curve.
  const pointOf = (attempt) => ({x: attempt.value, y: meanOf(attempt), loss: plotsLoss ? '' : attempt.loss});
  const withRange = (attempt) => (varies(attempt.figures) ?
    {...pointOf(attempt), low: Math.min(...attempt.figures), high: Math.max(...attempt.figures)} : pointOf(attempt));
  const series = [
    {name: 'meets the condition', colour: 'good', symbol: 'rect', line: false,
     points: measured.filter((attempt) => attempt.meets && isSafe(attempt))
         .map((attempt) => ({...pointOf(attempt), loss: ''}))},
    {name: 'mean', colour: 'run', points: attempts.map(withRange)},
    {name: 'limit', colour: 'bad', dash: 'dashed', symbol: 'none',
     points: [attempts[0], last(attempts)].map((attempt) => ({x: attempt.value, y: data.limit}))},
  ];
  const key = lineKeys(series);
  for (const attempt of tested) {
    const mark = attempt === data.advised ? {name: 'the answer in its test', colour: 'good', symbol: 'circle'} :
      {name: 'rejected in its test', colour: 'bad', symbol: 'triangle'};
    key.push(mark);
    series.unshift({...mark, line: false, points: [{...pointOf(attempt), loss: ''}]});  // The first series is on top.
  }
  const heights = [data.limit, ...[...measured, ...tested].map(meanOf)];
  const writeValue = (x) => (x >= 1e6 ? withPrefix(x, '').trim() : significant(x));
  addChart(id, {
    title: capitalised(searched.label), quantity: searched.label,
    gist: `Each point of the line is the mean of ${plural(data.seeds, 'seed')}. ` +
      `Where they differ, a bar spans the lowest and the highest.${lossNote(measured.map(pointOf))}`,
    key: [...key, ...lossKey(series)],
    option: (colours) => pointsOption(colours, {
      series, xName: data.pointer, writeX: writeValue, writeY: writeFigure,
      xTitle: (x) => attemptAt(x)?.label ?? writeValue(x),
      writeAxis: searched.unit === 'seconds' ? tickSeconds : writeFigure,
      logX: attempts[0].value > 0 && isWide(attempts.map((attempt) => attempt.value), 10),
      logY: heights.every((y) => y > 0) && isWide(heights, 30),
      ...axisEnds(searched, heights)}),
  });
}

// The stored conclusions of releases before 0.8.0 have no table.
const olderTable = () => table({caption: 'Attempts (plan.csv has each run)', rows: attempts, columns: [
  {head: data.pointer, number: true, cell: (attempt) => attempt.label},
  {head: capitalised(searched.label), number: true,
   cell: (attempt) => withLoss(attempt.mean_text ?? '–', attempt.loss)},
  {head: 'Meets the conditions',
   cell: (attempt) => (attempt.meets ? 'yes' : attempt.failure || attempt.implied || 'no')}]});

function addAttempts() {
  addCurve(addPart('attempts', 'The values that were tried'));
  if (!data.result) byId('attempts-tables').append(olderTable());
}

const unfinished = data.outcome === 'unfinished';
tryToDraw(() => fillHead({title: '', kicker: ['plan'],
  story: unfinished ? ['To continue the search, repeat your command with --resume.'] : [], notice: unfinished}));
drawParts(addAttempts, showBelowAnswer);
finishStudy('The complete configuration, with the preferred end of the range');

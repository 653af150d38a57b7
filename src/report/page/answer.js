// SPDX-License-Identifier: Apache-2.0
// Sliders for fields of a config, and the answer to "what if": when the network reaches the target accuracy, or the measure that fits its task.
'use strict';

// A value as it is written in a config. null removes the field, which then has its default.
const valueText = (value) => (typeof value === 'string' ? value : value === null ? 'default' : JSON.stringify(value));

// A short name for a field: "hub bandwidth" for /network/hub/bandwidth, "sybils count" for /miners/1/count.
function fieldName(pointer, config) {
  const tokens = pointer.split('/').slice(1).map((token) => token.replaceAll('~1', '/').replaceAll('~0', '~'));
  const words = tokens.map((token, i) => {
    if (i && /^\d+$/.test(token)) return config?.[tokens[i - 1]]?.[token]?.name || `group ${token}`;
    return tokens.length > 1 && i < tokens.length - 1 && /^(network|task|training|miners|validators)$/.test(token) ? '' : token;
  });
  return words.filter(Boolean).join(' ').replaceAll('_', ' ');
}

// One slider for each control {pointer, name, values, own}, where `own` is the position of the config's own value.
// positions: where the sliders begin. Calls `changed(positions)` after each movement.
function addSliders(box, controls, positions, changed) {
  const inputs = controls.map(({pointer, name, values, own}, i) => {
    const id = `slider-${i}`;
    const input = element('input', {type: 'range', id, min: 0, max: values.length - 1, step: 1, value: positions[i], 'data-pointer': pointer});
    const shown = element('output', {for: id});
    const showValue = () => {
      const value = values[+input.value], text = valueText(value);
      const isNamedByType = value?.type && values.filter((other) => (other?.type ?? other) === value.type).length === 1;
      input.setAttribute('aria-valuetext', text);
      shown.replaceChildren(isNamedByType ? value.type : text, +input.value === own ? element('span', {class: 'small'}, ' (unchanged)') : '');
    };
    showValue();
    input.addEventListener('input', () => {
      showValue();
      changed(inputs.map((one) => +one.value));
    });
    box.append(element('div', {class: 'control', title: pointer}, element('label', {for: id}, name), shown, input));
    return input;
  });
}

const areComparable = (run, unchanged) => run !== unchanged && unchanged.rounds > 0;

const workOfRound = (run) => run.useful_shards / run.rounds;
// As in sweeps and plans, up to a tenth less useful work counts as equal.
const doesLessWork = (run, other) => workOfRound(run) < (0.9 - 1e-9) * workOfRound(other);

// Rounds that do unequal work are compared by their work per second. The text begins with a space.
function unequalWorkText(run, unchanged) {
  if (!doesLessWork(run, unchanged) && !doesLessWork(unchanged, run)) return '';
  const both = (figure) => `${significant(figure(run))} instead of ${significant(figure(unchanged))}`;
  const rate = (one) => one.useful_shards / one.virtual_time_s;
  return ` The rounds do unequal work. Useful shards per round: ${both(workOfRound)}; per second: ${both(rate)}.`;
}

function comparedWith(before, time) {
  if (before === time) return '';
  if (before === null) return ', which the unchanged config does not reach';
  const ratio = time / before;
  if (ratio > 0.95 && ratio < 1.05) return ', about as fast as before';
  return ratio > 1 ? `, ${significant(ratio, 2)} times as long as before` : `, ${significant(1 / ratio, 2)} times as fast as before`;
}

// Describes the times of all seeds; null stands for a run that did not reach the target.
function rangeText(times, before) {
  const reached = times.filter((time) => time !== null), seeds = times.length;
  if (seeds === 1) return 'This is one seed. Others may give another time.';
  const low = duration(Math.min(...reached)), high = duration(Math.max(...reached)), range = low === high ? low : `${low} to ${high}`;
  const text = !reached.length ? `None of ${seeds} seeds reaches it.` :
      reached.length < seeds ? `${reached.length} of ${seeds} seeds reach it, after ${range}.` : `${range} over ${seeds} seeds.`;
  if (!before || before.length < seeds) return text;
  const later = times.filter((time, i) => (time ?? Infinity) > (before[i] ?? Infinity)).length;
  const sooner = times.filter((time, i) => (time ?? Infinity) < (before[i] ?? Infinity)).length;
  if (!later && !sooner) return text;
  const parts = [later && `later with ${later}`, sooner && `sooner with ${sooner}`].filter(Boolean);
  return `${text} Compared seed by seed with the unchanged config: ${parts.join(', ')}.`;
}

const roundsText = (run) => `${run.interrupted ? 'the first ' : ''}${plural(run.rounds, 'round')}`;

// The headline and the line below it, for a task that is judged by its accuracy.
function targetTexts(run, unchanged, target) {
  const goal = `${finePercent(target)} accuracy`, time = run.time_to_target_s, before = unchanged.time_to_target_s;
  return [time === null ? `${goal} is not reached in ${roundsText(run)}${before === null ? '' : `; before, it took ${duration(before)}`}` :
      `${goal} after ${duration(time)}${areComparable(run, unchanged) ? comparedWith(before, time) : ''}`,
  rangeText(run.times, areComparable(run, unchanged) ? unchanged.times : null)];
}

// The same for all other tasks.
function measureTexts(run, unchanged) {
  const {measure, values = []} = run, write = writerOf(measure), time = run.virtual_time_s;
  const ends = [...new Set([Math.min(...values), Math.max(...values)].map(write))].join(' to ');
  const range = values.length > 1 ? `${ends} over ${values.length} seeds.` : 'This is one seed. Others may give another result.';
  const isComparable = run !== unchanged && !unchanged.problem && unchanged.measure.path === measure.path;
  if (measure.path === 'virtual_time_s') {
    const hasBefore = isComparable && areComparable(run, unchanged);
    const pace = hasBefore && !doesLessWork(run, unchanged) ? comparedWith(unchanged.virtual_time_s / unchanged.rounds, time / run.rounds) : '';
    return [`A round takes ${duration(time / run.rounds)}${pace}${run.useful_shards === 0 ? ', but does no useful work' : ''}`,
      (values.length > 1 ? `The whole run: ${range}` : range) + (hasBefore ? unequalWorkText(run, unchanged) : '')];
  }
  const before = isComparable ? `; before, ${write(unchanged.measure.value)} after ${duration(unchanged.virtual_time_s)}` : '';
  return [`${capitalised(measure.label)} ${write(measure.value)} after ${duration(time)}${before}`, range];
}

// Shows a run and the times of all seeds so far. run, unchanged: {digest, rounds, miners, virtual_time_s, test_accuracy, interrupted,
// time_to_target_s, times, measure, values, problem, warning, loss, useful_shards, curve: {x, y}}; `unchanged` is the same object as `run` if no value was changed.
function showAnswer(run, unchanged, target) {
  const hasTarget = run.measure.path === 'test_accuracy' && run.rounds > 0;
  const [headline, range] = hasTarget ? targetTexts(run, unchanged, target) : measureTexts(run, unchanged);
  const answer = byId('time-to-target'), reached = run.times.filter((one) => one !== null);
  answer.textContent = run.problem ?? (run.loss ? `${headline}, with ${run.loss}` : headline);
  answer.dataset.seconds = run.time_to_target_s ?? '';
  answer.dataset.low = reached.length ? Math.min(...reached) : '';
  answer.dataset.high = reached.length === run.times.length ? Math.max(...reached) : '';
  answer.dataset.seeds = run.times.length;
  byId('range').textContent = [run.rounds && range, run.warning ?? (run.measure.path === 'scores/auc' && `${targetTexts(run, run, target)[0]}.`)].filter(Boolean).join(' ');
  const result = byId('result');
  result.textContent = !run.rounds ? '' : `${plural(run.miners, 'miner')}, ${roundsText(run)}, ${duration(run.virtual_time_s)} of simulated time${run.rounds && hasTarget ? `; ${percent(run.test_accuracy)} accuracy in the end` : ''}.`;
  result.dataset.digest = run.digest;
  const others = run === unchanged || unchanged.measure.path !== run.measure.path ? [] : [{name: 'unchanged config', colour: 'soft', dash: 'solid', ...unchanged.curve}];
  drawCurves(byId('chart'), byId('key'), [{name: run === unchanged ? 'unchanged config' : 'with these values', colour: 'bad', dash: 'solid', ...run.curve}, ...others],
      hasTarget ? target : null, hasTarget ? undefined : run.measure);
  for (const part of byId('chart').parentNode.querySelectorAll('#chart, #key, .save')) part.toggleAttribute('hidden', run.measure.path === 'virtual_time_s' && !hasTarget);
}

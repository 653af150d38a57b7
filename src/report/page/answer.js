// SPDX-License-Identifier: Apache-2.0
// Sliders for fields of a config, and the answer to "what if": when the network reaches the target accuracy, or the measure that fits its task.
'use strict';

// A value as it is written in a config. null removes the field, which then has its default.
const valueText = (value) => (typeof value === 'string' ? value : value === null ? 'default' : JSON.stringify(value));

// A short name for a field: "hub bandwidth" for /network/hub/bandwidth, "sybils count" for /miners/1/count.
function fieldName(pointer, config) {
  const tokens = pointer.split('/').slice(1).map((token) => token.replaceAll('~1', '/').replaceAll('~0', '~'));
  const words = tokens.map((token, i) => {
    if (i && /^\d+$/.test(token)) return config?.[tokens[i - 1]]?.[token]?.name || (/^(miners|validators)$/.test(tokens[i - 1]) ? `group ${token}` : `[${token}]`);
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
    const names = values.map((value) => value?.type ?? value);
    if (names.every((one) => /^[a-z_]+$/.test(one))) input.after(element('div', {class: 'ticks small', 'aria-hidden': 'true'}, ...names.map((one) => element('span', {}, valueText(one)))));
    return input;
  });
}

const roundsText = (run) => `${run.interrupted ? 'the first ' : ''}${plural(run.rounds, 'round')}`;
const timeToTarget = (time) => (time === null ? 'not reached' : duration(time));
const rangeOf = (texts) => [...new Set([texts[0], texts.at(-1)])].join(' to ');

// The rows of a run's table, as {label: [text of the first seed, text of all seeds]}. goal: empty if accuracy does not fit the task.
function figuresOf(run, goal) {
  if (!goal) return run.key_figures;
  const reached = run.times.filter((time) => time !== null).sort((a, b) => a - b);
  const range = reached.length < run.times.length ? `reached in ${reached.length} of ${run.times.length}` : rangeOf(reached.map((time) => duration(time)));
  return {[`time to ${goal}`]: [timeToTarget(run.time_to_target_s), range], ...run.key_figures};
}

function showKeyFigures(run, unchanged, goal) {
  const own = figuresOf(run, goal), before = figuresOf(unchanged, goal);
  const columnsOf = (name, figures, seeds) => [`${name}, first seed`, `${seeds} seeds`].slice(0, seeds)
      .map((head, i) => ({head, number: true, cell: (label) => figures[label]?.[i] ?? '–'}));
  const columns = [{head: 'Figure', cell: (label) => label}, ...(run === unchanged ? [] : columnsOf('These values', own, run.times.length)),
    ...columnsOf('Unchanged', before, unchanged.times.length)];
  byId('range').replaceChildren(table({label: 'Key figures', rows: Object.keys({...own, ...before}), columns}),
      ...resultNodes(run.warning ? [{rank: 'warning', text: run.warning}] : []));
}

// A heading must not break between a number and its unit.
function keepUnitsOnLine(heading) {
  const parts = heading.textContent.split(/([\d.,]+ (?:%|[nµm]?s\b|min\b|[hd]\b))/);
  heading.replaceChildren(...parts.map((part, i) => (i % 2 ? element('span', {class: 'unbroken'}, part) : part)));
}

// Shows a run and the figures of all seeds so far. run, unchanged: {digest, rounds, miners, virtual_time_s, interrupted, time_to_target_s,
// times, measure, key_figures, problem, warning, curve: {x, y}}; `unchanged` is the same object as `run` if no value was changed.
function showAnswer(run, unchanged, target) {
  const hasTarget = run.measure.path === 'test_accuracy' && run.rounds > 0, goal = hasTarget ? `${finePercent(target)} accuracy` : '';
  const answer = byId('time-to-target'), reached = run.times.filter((one) => one !== null), time = run.time_to_target_s;
  answer.textContent = run.problem ?? (!hasTarget ? capitalised(Object.entries(run.key_figures).map(([label, [text]]) => `${label} ${text}`).join(', ')) :
      time === null ? `${goal} is not reached in ${roundsText(run)}` : `${goal} after ${duration(time)}`);
  keepUnitsOnLine(answer);
  answer.dataset.seconds = run.time_to_target_s ?? '';
  answer.dataset.low = reached.length ? Math.min(...reached) : '';
  answer.dataset.high = reached.length === run.times.length ? Math.max(...reached) : '';
  answer.dataset.seeds = run.times.length;
  showKeyFigures(run, unchanged, goal);
  const result = byId('result');
  result.textContent = !run.rounds ? '' : `${plural(run.miners, 'miner')}, ${roundsText(run)}, ${duration(run.virtual_time_s)} of simulated time.`;
  result.dataset.digest = run.digest;
  const others = run === unchanged || unchanged.measure.path !== run.measure.path ? [] : [{name: 'unchanged config', colour: 'soft', dash: 'solid', ...unchanged.curve}];
  drawCurves(byId('chart'), byId('key'), [{name: run === unchanged ? 'unchanged config' : 'with these values', colour: 'bad', dash: 'solid', ...run.curve}, ...others],
      hasTarget ? target : null, hasTarget ? undefined : run.measure);
  for (const part of byId('chart').parentNode.querySelectorAll('#chart, #key, .save')) part.toggleAttribute('hidden', run.measure.path === 'virtual_time_s' && !hasTarget);
}

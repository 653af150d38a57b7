// SPDX-License-Identifier: Apache-2.0
// The columns and cells of the hub's table of runs.
'use strict';

const kMostFields = 12;
// These fields have columns of their own, or describe the run only for people.
const kOwnColumns = new Set(['/seed', '/description', '/$schema']);

// The response to api/runs. Each run also has its `index` in that list.
let listed = {runs: [], fields: {}, figures: {}, stoppable: []};

const localTime = (iso) => iso && new Date(iso).toLocaleString(undefined, {dateStyle: 'medium', timeStyle: 'short'});

function valueOf(run, key) {
  const isTime = key === 'virtual_time_s' || key === 'real_time_s';
  if (isTime) return (run.clock === 'wall') === (key === 'real_time_s') ? run.virtual_time_s : undefined;
  if (!key.startsWith('/')) return run[key] ?? undefined;
  const {values, of} = listed.fields[key];
  return values[of[run.index]];
}

function stateText({state, round, rounds_configured: rounds}) {
  if (!round) return state;
  const progress = `round ${count(round)} of ${count(rounds)}`;
  return state === 'running' ? progress : `${state} after ${progress}`;
}

function textOf(run, key) {
  const value = valueOf(run, key);
  if (value === undefined) return '';
  if (key === 'state') return stateText(run);
  if (key === 'test_accuracy') return percent(value);
  if (key === 'started') return localTime(value);
  if (key === 'outcome') return value.replaceAll('_', ' ');
  if (key === 'real_time_s') return duration(value);
  if (listed.figures[key] && typeof value === 'number') return writerOf(listed.figures[key])(value);
  return valueText(value);
}

// The fields in which these runs differ. If there are too many, those that all runs have come first.
function variedFields(runs) {
  const stored = runs.filter((run) => run.digest);
  const indicesOf = (field) => new Set(stored.map((run) => listed.fields[field].of[run.index]));
  const isName = (field) => kOwnColumns.has(field) || /\/\d+\/name$/.test(field);
  const varied = Object.keys(listed.fields).filter((field) => !isName(field) && indicesOf(field).size > 1);
  const partial = new Set(varied.filter((field) => indicesOf(field).has(-1)));
  return varied.length > kMostFields ? varied.sort((a, b) => partial.has(a) - partial.has(b)) : varied;
}

// Returns the columns in which these runs have values, as [{key, title}], and the number of fields that get none.
function columnsOf(runs) {
  const figures = Object.entries(listed.figures).map(([key, {label}]) => [key, label]);
  const own = [['outcome', 'outcome'], ...figures, ['real_time_s', 'real time'], ['miners', 'miners'],
    ['seed', 'seed']];
  const isShown = ([key]) => runs.some((run) => valueOf(run, key) !== undefined);
  const varied = variedFields(runs);
  const headOfField = (key) => (fieldName(key) === 'type' ? key.split('/').slice(-2).join(' ') : fieldName(key));
  const fields = varied.slice(0, kMostFields).map((key) => [key, headOfField(key)]);
  const columns = [['state', 'state'], ...own.filter(isShown), ...fields, ['started', 'started']];
  return {columns: columns.map(([key, title]) => ({key, title})), hiddenFields: varied.length - fields.length};
}

// A stored run has a report, and a run of this hub can be stopped.
function actionOf(run) {
  if (run.digest) {
    const link = {href: reportAddress(run.id), target: '_blank', rel: 'noopener', 'aria-label': `Report of ${run.id}`};
    return element('a', link, 'report');
  }
  if (!listed.stoppable.includes(run.id)) return '';
  const stop = element('button', {type: 'button', 'aria-label': `Stop ${run.id}`}, 'Stop');
  stop.addEventListener('click', () => stopRun(run.id));
  return stop;
}

function cellOf(run, key) {
  const text = textOf(run, key);
  return element('td', {class: key !== 'started' && /^-?\d/.test(text) ? 'number' : '', title: text}, text);
}

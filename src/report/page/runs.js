// SPDX-License-Identifier: Apache-2.0
// The first screen of the hub: the table of all runs, and the curves of the selected ones.
'use strict';

const kRowHeight = 34, kMostCurves = 12, kMostFields = 12;
// These fields have columns of their own, or describe the run only for people.
const kOwnColumns = new Set(['/seed', '/description', '/$schema']);

const query = new URLSearchParams(location.search);
const selected = new Set(query.getAll('run'));
const body = byId('runs').tBodies[0], rows = byId('rows'), filter = byId('filter');
let sort = query.get('sort') || '-started';
let runs = [], fields = {}, common = {};  // common: the config of one run, for the fields on which all agree
let figures = {};  // the descriptions of the figures that a run may have, by their keys
let ordered = [], shown = [], columns = [], comparisons = 0, loaded = null;
let unknownName = '';  // in a comparison of the filter
let drawnRows = new Map();  // the rows that exist, by the id of their run

// The columns that do not come from the configs, as [key, title].
const runColumns = () => [['state', 'state'], ['outcome', 'outcome'], ...Object.entries(figures).map(([key, {label}]) => [key, label]),
  ['real_time_s', 'real time'], ['miners', 'miners'], ['seed', 'seed']];

const localTime = (iso) => iso && new Date(iso).toLocaleString(undefined, {dateStyle: 'medium', timeStyle: 'short'});
const valueOf = (run, name) => {
  if (name === 'virtual_time_s' || name === 'real_time_s') return (run.clock === 'wall') === (name === 'real_time_s') ? run.virtual_time_s : undefined;
  if (!name.startsWith('/')) return run[name] ?? undefined;
  if (!fields[name]) return run.digest ? valueAt(common, name) : undefined;
  const index = fields[name].of[run.index];
  return index < 0 ? undefined : fields[name].values[index];
};
const textOf = (run, name) => {
  const value = valueOf(run, name);
  if (value === undefined) return '';
  if (name === 'state' && value === 'running') return run.round ? `round ${count(run.round)} of ${count(run.rounds_configured)}` : 'running';
  if (name === 'test_accuracy') return percent(value);
  if (name === 'started' && value) return localTime(value);
  if (name === 'outcome') return value.replaceAll('_', ' ');
  if (name === 'real_time_s') return duration(value);
  if (figures[name] && typeof value === 'number') return writerOf(figures[name])(value);
  return valueText(value);
};

// The address describes the view, so that a bookmark restores it.
function remember() {
  const now = new URLSearchParams([...selected].map((run) => ['run', run]));
  if (filter.value) now.set('filter', filter.value);
  if (sort !== '-started') now.set('sort', sort);
  history.replaceState(null, '', now.size ? `?${now}` : './');
}

// A term of the filter as a function of a run: a word, or a comparison such as test_accuracy>0.9.
function termOf(word) {
  const [, name, comparison, text] = /^([^<>=]+)([<>]=?|=)(.+)$/.exec(word) || [];
  const names = ['id', 'started', 'digest', 'rounds', 'wall_time_s', ...runColumns().map(([key]) => key), ...Object.keys(fields)];
  const isCommon = name?.startsWith('/') && valueAt(common, name) !== undefined;
  const heads = [...runColumns(), ...Object.keys(fields).map((key) => [key, fieldName(key)])];
  const [byHead] = heads.find(([, title]) => title.toLowerCase() === name?.toLowerCase().replaceAll('_', ' ')) ?? [];
  const known = name && (names.find((key) => key === name) ?? byHead ?? names.find((key) => key.endsWith(`/${name}`)) ?? (isCommon ? name : null));
  if (name && !known) unknownName = name;
  if (!known) return (run) => (run.text ??= [run.id, run.state, run.description, run.started, ...runColumns().map(([key]) => textOf(run, key)), ...Object.keys(fields).map((field) => valueOf(run, field))]
      .filter((value) => value !== undefined).map((value) => valueText(value)).join('\n').toLowerCase()).includes(word.toLowerCase());
  return (run) => {
    const value = valueOf(run, known);
    if (value === undefined) return false;
    if (comparison === '=') return valueText(value) === text || amount(value) === amount(text);
    const order = compareValues(value, text);
    return (comparison[0] === '<' ? order < 0 : order > 0) || (comparison.length === 2 && order === 0);
  };
}

function sortRuns() {
  const key = sort.replace(/^-/, ''), sign = sort.startsWith('-') ? -1 : 1;
  ordered = runs.map((run) => [run, valueOf(run, key)]).sort(([a, x], [b, y]) =>
    (x === undefined || y === undefined ? compareValues(x, y) : sign * compareValues(x, y)) || a.index - b.index).map(([run]) => run);
}

function rowOf(run, index) {
  const box = element('input', {type: 'checkbox', 'aria-label': `Compare ${run.id}`});
  box.checked = selected.has(run.id);
  box.addEventListener('change', () => {
    box.checked ? selected.add(run.id) : selected.delete(run.id);
    remember();
    compare();
  });
  const isStored = Boolean(run.digest);
  const name = isStored ? element('a', {href: `network?from=${encodeURIComponent(run.id)}`}, run.id) : run.id;
  const report = isStored ?
      element('a', {href: `api/runs/${encodeURIComponent(run.id)}/report.html`, target: '_blank', rel: 'noopener', 'aria-label': `Report of ${run.id}`}, 'report') : '';
  return element('tr', {'data-run': run.id, 'aria-rowindex': index + 2}, element('td', {}, box), element('th', {scope: 'row', title: run.description ?? ''}, name),
      ...columns.map(({key}) => {
        const text = textOf(run, key);
        return element('td', {class: Number.isNaN(amount(valueOf(run, key) ?? '')) ? '' : 'number', title: text}, text);
      }), element('td', {}, report));
}

// Only the visible rows exist, and some around them.
function drawRows() {
  const first = Math.max(0, Math.min(shown.length, Math.floor(rows.scrollTop / kRowHeight)) - 15);
  const last = Math.min(shown.length, first + Math.min(150, Math.ceil(rows.clientHeight / kRowHeight) + 40));
  const space = (count) => {
    if (!count) return [];
    const cell = element('td', {class: 'space', colspan: columns.length + 3});
    cell.style.height = `${count * kRowHeight}px`;
    return [element('tr', {'aria-hidden': 'true'}, cell)];
  };
  const focused = document.activeElement.closest('tr[data-run]')?.dataset.run, cell = document.activeElement.closest('td, th');
  const place = cell?.nextSibling ? cell.cellIndex : -1;
  drawnRows = new Map(shown.slice(first, last).map((run, i) => [run.id, drawnRows.get(run.id) ?? rowOf(run, first + i)]));
  body.replaceChildren(...space(first), ...drawnRows.values(), ...space(shown.length - last));
  [...drawnRows.get(focused)?.cells ?? []].at(place)?.firstElementChild?.focus({preventScroll: true});
}

function drawHead(hiddenFields) {
  const key = sort.replace(/^-/, '');
  const heads = [{key: 'id', title: 'run'}, ...columns].map((column) => {
    const button = element('button', {type: 'button', title: column.key}, column.title);
    const head = element('th', {scope: 'col', 'data-column': column.key}, button);
    if (column.key === key) head.setAttribute('aria-sort', sort.startsWith('-') ? 'descending' : 'ascending');
    button.addEventListener('click', () => {
      sort = sort === column.key ? `-${column.key}` : column.key;
      remember();
      sortRuns();
      draw();
    });
    return head;
  });
  const focused = document.activeElement.closest('[data-column]')?.dataset.column;
  byId('runs').tHead.replaceChildren(element('tr', {}, element('td', {}, element('span', {class: 'aside'}, 'compare')), ...heads, element('td')));
  heads.find((head) => head.dataset.column === focused)?.firstChild.focus();
  byId('runs').setAttribute('aria-rowcount', shown.length + 1);
  byId('count').textContent = (shown.length === runs.length ? plural(runs.length, 'run') : `${count(shown.length)} of ${plural(runs.length, 'run')}`) +
      (hiddenFields > 0 ? `; ${hiddenFields} more fields differ` : '') +
      (unknownName && `; no column is called “${unknownName}” (write _ for a space, as in round_time<5)`);
}

function draw() {
  unknownName = '';
  const terms = (filter.value.match(/(?:[^\s"]|"[^"]*"?)+/g) || []).map((word) => termOf(word.replaceAll('"', '')));
  shown = ordered.filter((run) => terms.every((passes) => passes(run)));
  const stored = shown.filter((run) => run.digest);  // running simulations have no fields yet
  const varied = Object.keys(fields).filter((field) => !kOwnColumns.has(field) && !/\/\d+\/name$/.test(field) && stored.some((run) => fields[field].of[run.index] !== fields[field].of[stored[0].index]));
  // If there are too many, those that all runs have come first.
  const partial = new Set(varied.filter((field) => stored.some((run) => fields[field].of[run.index] < 0)));
  if (varied.length > kMostFields) varied.sort((a, b) => partial.has(a) - partial.has(b));
  const isShown = ([key]) => key === 'state' || shown.some((run) => valueOf(run, key) !== undefined || (run.state === 'running' && ['test_accuracy', 'virtual_time_s'].includes(key)));
  columns = [...runColumns().filter(isShown).map(([key, title]) => ({key, title})), ...varied.slice(0, kMostFields).map((key) => ({key, title: fieldName(key)})), {key: 'started', title: 'started'}];
  drawHead(varied.length - kMostFields);
  drawnRows.clear();
  drawRows();
}

// The hub reads each curve once, however often the selection changes.
const curveOf = (run) => (run.points ??= request(`curves?run=${encodeURIComponent(run.id)}&y=${run.curve}`).then((response) => response.data));

async function compare() {
  const ids = [...selected], drawn = ids.slice(0, kMostCurves), number = ++comparisons;
  byId('comparison').hidden = !ids.length;
  if (!ids.length) return drawCurves(byId('runs-chart'), byId('runs-key'), []);
  const chosen = drawn.map((id) => runs.find((run) => run.id === id)).filter((run) => run?.digest);
  const column = chosen.find((run) => run.curve)?.curve ?? 'test_accuracy';
  const measured = chosen.filter((run) => run.curve === column), without = drawn.filter((id) => !measured.some((run) => run.id === id));
  const responses = await Promise.all(measured.map(curveOf));
  const failure = responses.find((response) => !response.curves) ?? {};
  if (number !== comparisons) return undefined;  // the selection has changed meanwhile
  drawCurves(byId('runs-chart'), byId('runs-key'), responses.flatMap((response) => response.curves ?? []).map((curve) => {
    const [colour, dash] = kCurveStyles[drawn.indexOf(curve.run)];
    const ranges = curve.low.map((low, i) => [...new Set([low, curve.high[i]])]);
    return {name: curve.run, colour, dash, x: ranges.flatMap((range, i) => range.map(() => curve.x[i])), y: ranges.flat()};
  }), null, figures[column]);
  byId('comparison-note').textContent = [failure.error, without.length && `No ${figures[column].label} is drawn for ${without.join(', ')}.`,
    ids.length > kMostCurves && `Only the first ${kMostCurves} of ${ids.length} selected runs are drawn.`].filter(Boolean).join(' ');
  const differing = Object.keys(fields).filter((field) => new Set(chosen.map((run) => fields[field].of[run.index])).size > 1);
  const table = byId('differences');
  byId('differences-box').hidden = !differing.length;
  table.tHead.replaceChildren(element('tr', {}, element('th', {scope: 'col'}, 'field'), ...chosen.map((run) => element('th', {scope: 'col'}, run.id))));
  table.tBodies[0].replaceChildren(...differing.map((field) => element('tr', {'data-pointer': field}, element('th', {scope: 'row'}, field),
      ...chosen.map((run) => element('td', {}, textOf(run, field))))));
  return undefined;
}

function showStudies(studies) {
  const state = JSON.stringify(studies);
  if (state === byId('studies').dataset.state) return;
  byId('studies').dataset.state = state;
  const link = ({id, unfinished}) => unfinished ? `${id} (no page yet: it is running, or waits for --resume or stakemine report)` : element('a', {href: `api/runs/${encodeURIComponent(id)}/report.html`, target: '_blank', rel: 'noopener'}, id);
  byId('studies').replaceChildren(...studies.length ? [table({caption: 'Studies', rows: studies.sort((a, b) => b.started.localeCompare(a.started)), columns: [{head: 'study', cell: link},
    ...['kind', 'description', 'started'].map((key) => ({head: key, wide: key !== 'kind', cell: (study) => (key === 'started' ? localTime(study[key]) : study[key])}))]})] : []);
}

async function load() {
  const {data: found} = await request('runs');
  if (found.studies) showStudies(found.studies);
  const state = found.runs?.map((run) => `${run.id} ${run.state} ${run.digest}`).join() ?? loaded;
  if (state === loaded) return;
  const stored = found.runs.find((run) => run.digest);
  if (stored) common = (await request(`config?from=${encodeURIComponent(stored.id)}`)).data.config ?? {};
  loaded = state;
  ({runs, fields, figures} = found);
  runs.forEach((run, index) => { run.index = index; });
  byId('folder').textContent = found.folder;
  sortRuns();
  draw();
  compare();
}

// Other programs may finish runs. A long list is asked for less often.
async function keepLoading() {
  if (!document.hidden) await load();
  setTimeout(keepLoading, 3000 + 10 * runs.length);
}

// Only the texts of a row change. A new row would lose a click that has just begun.
function showProgress(message) {
  const run = runs.find((one) => one.id === message.run);
  if (!run || (message.state !== 'running' && run.state === 'running')) return load();
  if (run.state !== 'running') return;
  Object.assign(run, {round: message.round, virtual_time_s: message.virtual_time_s, test_accuracy: message.test_accuracy});
  columns.forEach(({key}, i) => drawnRows.get(run.id)?.cells[i + 2].replaceChildren(textOf(run, key)));
}

function runsScreen() {
  filter.value = query.get('filter') || '';
  filter.addEventListener('input', () => {
    rows.scrollTop = 0;
    remember();
    draw();
  });
  rows.addEventListener('scroll', drawRows, {passive: true});
  rows.after(tableMenu(() => tableContent('Runs', [{key: 'id', title: 'run'}, ...columns].map(({key, title}) => ({head: title, cell: (run) => textOf(run, key)})), shown)));
  byId('differences').caption.prepend(tableMenu(() => ({rows: [...byId('differences').rows].map((row) => [...row.cells].map((cell) => cell.textContent))})));
  addEventListener('focus', load);
  load().then(() => {
    follow(showProgress);
    setTimeout(keepLoading, 3000);
  });
}

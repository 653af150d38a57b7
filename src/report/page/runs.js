// SPDX-License-Identifier: Apache-2.0
// The first screen of the hub: the table of all runs. The hub itself filters and sorts it.
'use strict';

const kRowHeight = 34;
const kLeadingCells = 3;  // the box, the name and the action

const query = new URLSearchParams(location.search);
const selected = new Set(query.getAll('run'));
const rows = byId('rows'), filter = byId('filter');
const nextOrder = latestOnly(), nextList = latestOnly();
let sort = query.get('sort') ?? '';
let runsById = new Map(), shown = [], columns = [];
let drawnRows = new Map();  // the rows that exist, by the id of their run

// The address describes the view, so that a bookmark restores it.
function remember() {
  const now = new URLSearchParams([...selected].map((run) => ['run', run]));
  if (filter.value) now.set('filter', filter.value);
  if (sort) now.set('sort', sort);
  history.replaceState(null, '', now.size ? `?${now}` : './');
}

function rowOf(run, index) {
  const box = element('input', {type: 'checkbox', 'aria-label': `Compare ${run.id}`});
  box.checked = selected.has(run.id);
  box.addEventListener('change', () => {
    box.checked ? selected.add(run.id) : selected.delete(run.id);
    remember();
    compare([...selected]);
  });
  const name = run.digest ? element('a', {href: `network?from=${encodeURIComponent(run.id)}`}, run.id) : run.id;
  return element('tr', {'data-run': run.id, 'aria-rowindex': index + 2}, element('td', {}, box),
      element('th', {scope: 'row', title: run.description ?? ''}, name), element('td', {}, actionOf(run)),
      ...columns.map(({key}) => cellOf(run, key)));
}

function spaceFor(rowCount) {
  if (!rowCount) return [];
  const cell = element('td', {class: 'space', colspan: columns.length + kLeadingCells});
  cell.style.height = `${rowCount * kRowHeight}px`;
  return [element('tr', {'aria-hidden': 'true'}, cell)];
}

// Only the visible rows exist, and some around them.
function drawRows() {
  const first = Math.max(0, Math.min(shown.length, Math.floor(rows.scrollTop / kRowHeight)) - 15);
  const last = Math.min(shown.length, first + Math.min(150, Math.ceil(rows.clientHeight / kRowHeight) + 40));
  const focusedRun = document.activeElement.closest('tr[data-run]')?.dataset.run;
  const focusedCell = document.activeElement.closest('td, th')?.cellIndex;
  drawnRows = new Map(shown.slice(first, last).map((run, i) => [run.id, drawnRows.get(run.id) ?? rowOf(run, first + i)]));
  byId('runs').tBodies[0].replaceChildren(...spaceFor(first), ...drawnRows.values(), ...spaceFor(shown.length - last));
  drawnRows.get(focusedRun)?.cells[focusedCell]?.firstElementChild?.focus({preventScroll: true});
}

function headOf({key, title}) {
  const button = element('button', {type: 'button', title: key}, title);
  const head = element('th', {scope: 'col', 'data-column': key}, button);
  if (key === sort.replace(/^-/, '')) head.setAttribute('aria-sort', sort === key ? 'ascending' : 'descending');
  button.addEventListener('click', () => {
    sort = sort === key ? `-${key}` : key;
    remember();
    draw();
  });
  return head;
}

function drawHead() {
  const heads = [{key: 'id', title: 'run'}, ...columns].map(headOf);
  const hiddenHead = (text) => element('td', {}, element('span', {class: 'aside'}, text));
  const focused = document.activeElement.closest('[data-column]')?.dataset.column;
  byId('runs').tHead.replaceChildren(element('tr', {}, hiddenHead('compare'), heads[0], hiddenHead('action'), ...heads.slice(1)));
  heads.find((head) => head.dataset.column === focused)?.firstChild.focus();
  byId('runs').setAttribute('aria-rowcount', shown.length + 1);
}

function countText(hiddenFields) {
  const all = plural(listed.runs.length, 'run');
  const matching = shown.length === listed.runs.length ? all : `${count(shown.length)} of ${all}`;
  return hiddenFields > 0 ? `${matching}; ${count(hiddenFields)} more fields differ` : matching;
}

async function draw() {
  const signal = nextOrder();
  rows.setAttribute('aria-busy', 'true');
  const {status, data} = await request(`order?${new URLSearchParams({filter: filter.value, sort})}`, undefined, signal);
  if (signal.aborted) return;
  rows.removeAttribute('aria-busy');
  const isRead = status === 200;
  shown = isRead ? data.runs.map((id) => runsById.get(id)).filter(Boolean) : listed.runs;
  const chosen = columnsOf(shown);
  ({columns} = chosen);
  byId('count').textContent = isRead ? countText(chosen.hiddenFields) : `Not filtered: ${mistakesText(data)}`;
  byId('count').classList.toggle('mistake', !isRead);
  byId('no-runs').hidden = listed.runs.length > 0;
  drawHead();
  drawnRows.clear();
  drawRows();
}

// Draws a small table below the runs if its rows have changed.
function showList(box, caption, items, listColumns) {
  const state = JSON.stringify(items);
  if (state === box.dataset.state) return;
  box.dataset.state = state;
  box.replaceChildren(...items.length ? [table({caption, rows: items, columns: listColumns})] : []);
}

function showStudies() {
  const link = ({id, unfinished}) => (unfinished ? `${id} (no page yet: it is running, or waits for --resume or stakemine report)` :
      element('a', {href: reportAddress(id), target: '_blank', rel: 'noopener'}, id));
  showList(byId('studies'), 'Studies', listed.studies.sort((a, b) => b.started.localeCompare(a.started)), [
    {head: 'study', cell: link}, {head: 'kind', cell: (study) => study.kind},
    {head: 'description', wide: true, cell: (study) => study.description},
    {head: 'started', wide: true, cell: (study) => localTime(study.started)}]);
}

function showProblems() {
  const ended = listed.runs.filter((run) => run.reason).map(({id, state, reason}) => ({id, state, reason: valueText(reason)}));
  const leftOut = listed.left_out.map((folder) => ({...folder, state: 'not listed'}));
  showList(byId('left-out'), 'What went wrong', [...ended, ...leftOut], [
    {head: 'folder', cell: (one) => one.id}, {head: 'state', cell: (one) => one.state}, {head: 'reason', cell: (one) => one.reason}]);
}

// Only the text of a row changes. A new row would lose a click that has just begun.
function showRound(id, round) {
  const run = runsById.get(id);
  run.round = Math.max(run.round ?? 0, round ?? 0);
  drawnRows.get(id)?.cells[kLeadingCells].replaceChildren(stateText(run));
}

const statesOf = ({runs, stoppable}) => JSON.stringify([runs.map((run) => [run.id, run.state, run.digest, run.started]), stoppable]);

async function load() {
  const signal = nextList();
  const {status, data: found} = await request('runs', undefined, signal);
  if (status !== 200) return;
  if (listed.folder && statesOf(found) === statesOf(listed)) {
    for (const run of found.runs.filter(({state}) => state === 'running')) showRound(run.id, run.round);
    Object.assign(listed, {studies: found.studies, left_out: found.left_out});
  } else {
    listed = found;
    runsById = new Map(listed.runs.map((run, index) => [run.id, Object.assign(run, {index})]));
    byId('folder').textContent = listed.folder;
    await draw();
    compare([...selected]);
  }
  showStudies();
  showProblems();
}

// Other programs may start and finish runs. A long list is asked for less often.
async function keepLoading() {
  if (!document.hidden || !listed.folder) await load();
  setTimeout(keepLoading, 2000 + 10 * listed.runs.length);
}

function showProgress({run: id, state, round}) {
  const known = runsById.get(id)?.state;
  if (known === 'running' && state === 'running') {
    showRound(id, round);
  } else if (known === 'running' || (state === 'running' && !round)) {
    load();
  }
}

function runsContent() {
  const exported = [{key: 'id', title: 'run'}, ...columns].map(({key, title}) => ({
    head: title, cell: (run) => textOf(run, key), value: key === 'started' ? (run) => run.started : undefined}));
  return tableContent('Runs', exported, shown);
}

function runsScreen() {
  filter.value = query.get('filter') ?? '';
  filter.addEventListener('input', () => {
    rows.scrollTop = 0;
    remember();
    draw();
  });
  rows.addEventListener('scroll', drawRows, {passive: true});
  rows.after(tableMenu(runsContent));
  addEventListener('focus', load);
  keepLoading();
  follow(showProgress);
}

// SPDX-License-Identifier: Apache-2.0
// Where the editor's config comes from, and the draft that the browser keeps for each such source.
'use strict';

const storageKey = (name) => `stakemine ${kHubPath} ${name}`;

// A tab has its own drafts. A new tab begins with those that were stored last.
const recall = (name) => JSON.parse(sessionStorage.getItem(storageKey(name)) ?? localStorage.getItem(storageKey(name)));

// null removes the entry.
function store(name, value) {
  try {
    for (const storage of [sessionStorage, localStorage])
      value === null ? storage.removeItem(storageKey(name)) : storage.setItem(storageKey(name), JSON.stringify(value));
  } catch {
    // The storage is full. The editor then asks before the page is left.
  }
}

// Whether a text would be there after this tab is closed. Another tab may have stored its own draft since.
const isKept = (name, text) => JSON.parse(localStorage.getItem(storageKey(name)))?.text === text;

// The address names the source, as in "from=hub-1", "shipped=quorum" or "file=mine.json". Otherwise it is the last one.
function currentSource() {
  const address = new URL(location.href);
  const kind = ['from', 'shipped', 'file'].find((name) => address.searchParams.has(name));
  const [lastKind, lastName] = recall('source') ?? ['shipped', 'quickstart'];
  if (!kind) address.searchParams.set(lastKind, lastName);
  history.replaceState(null, '', address);
  const source = kind ? [kind, address.searchParams.get(kind)] : [lastKind, lastName];
  store('source', source);
  return source;
}

const draftName = (source) => `draft ${JSON.stringify(source)}`;
const openSource = (source) => location.assign(`network?${new URLSearchParams([source])}`);

// Returns {status, data: {name, text, folder}}.
async function readSource([kind, name]) {
  if (kind !== 'file') return request(`config?${new URLSearchParams([[kind, name]])}`);
  const text = recall(`file ${name}`);
  if (text === null) return {status: 404, data: {error: `This browser does not have ${name}; open the file again.`}};
  return {status: 200, data: {name, text, folder: ''}};
}

async function openOwnFile(file) {
  const source = ['file', file.name];
  if (recall(draftName(source)) && !confirm(`Discard your edits of ${file.name}? “Cancel” opens them.`)) {
    openSource(source);
    return;
  }
  if (file.size > 1 << 20) {
    showErrors({error: `${file.name} is too large to edit here; change it with \`stakemine run --set\`.`});
    return;
  }
  try {
    store(`file ${file.name}`, new TextDecoder('utf-8', {fatal: true}).decode(await file.arrayBuffer()));
    store(draftName(source), null);
    openSource(source);
  } catch {
    showErrors({error: `${file.name} is not UTF-8; save it in that encoding.`});
  }
}

function editedSources() {
  const prefix = storageKey('draft ');
  const names = Object.keys(localStorage).filter((key) => key.startsWith(prefix));
  return names.sort().map((key) => JSON.parse(key.slice(prefix.length)));
}

async function addSourceChoice(current) {
  byId('file').addEventListener('change', () => openOwnFile(byId('file').files[0]));
  const {data: {networks = []}} = await request('networks');
  const valueOfSource = ([kind, name]) => (kind === 'shipped' ? name : `${kind}=${name}`);
  const shipped = networks.map(({name}) => ['shipped', name]);
  const own = [current, ...editedSources()].filter(([kind]) => kind !== 'shipped');
  const sources = new Map([...own, ...shipped].map((source) => [valueOfSource(source), source]));
  const choice = byId('source');
  for (const [value, source] of sources) {
    const [kind, name] = source;
    const label = `${kind === 'from' ? 'the run ' : ''}${name}${recall(draftName(source)) ? ' (edited)' : ''}`;
    choice.append(element('option', {value}, label));
  }
  choice.value = valueOfSource(current);
  choice.addEventListener('change', () => openSource(sources.get(choice.value)));
}

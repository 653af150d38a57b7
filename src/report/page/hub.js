// SPDX-License-Identifier: Apache-2.0
// What both screens of the hub share: requests, and messages about running simulations.
'use strict';

// A seed may have more digits than a number of JavaScript. Then it stays as it was written, in browsers that can do that.
function parseJson(text) {
  if (!JSON.rawJSON || !/^\d+$|"seed":\s*\d{16}/.test(text)) return JSON.parse(text);
  return JSON.parse(text, (key, value, {source}) => (['seed', ''].includes(key) && /^\d{16,}$/.test(source) ? JSON.rawJSON(source) : value));
}

// Unlike a cookie, the local storage belongs to one port. A proxy may show several hubs, so the key has the hub's path.
const kTokenKey = `stakemine token ${new URL('.', document.currentScript.src).pathname}`;

// The hub has checked the token in the address. It must not get into bookmarks.
function keepToken() {
  const address = new URL(location.href);
  localStorage.setItem(kTokenKey, address.searchParams.get('token'));
  address.searchParams.delete('token');
  history.replaceState(null, '', address);
}

// Returns {status, data}. data: the parsed JSON, or the text of another response.
async function requestAt(address, body, signal) {
  const headers = {'X-Stakemine-Token': localStorage.getItem(kTokenKey) ?? '', 'Content-Type': 'application/json'};
  const options = body === undefined ? {signal, headers} : {signal, method: 'POST', headers, body: JSON.stringify(body)};
  try {
    const response = await fetch(address, options), text = await response.text();
    byId('locked').hidden = response.status !== 401;
    const isJson = (response.headers.get('content-type') || '').startsWith('application/json');
    return {status: response.status, data: isJson && text ? parseJson(text) : text};
  } catch {
    return {status: 0, data: {error: 'The hub does not answer. Is it still running?'}};
  }
}

const request = (path, body, signal) => requestAt(`api/${path}`, body, signal);

// Returns {address, granted}: the address with a new ticket (tickets.hpp), and a promise of whether the hub accepts it.
function withTicket(target) {
  const address = new URL(target, location.href);
  address.searchParams.set('ticket', crypto.getRandomValues(new Uint32Array(4)).join('-'));
  return {address: address.href, granted: requestAt(address.href, {}).then(({status}) => status === 201)};
}

// The hub has sent this page instead of a file, because the browser has asked for that file without a valid ticket.
async function openFile() {
  const {address, granted} = withTicket(location.href);
  if (await granted) location.replace(address);
}

// "Save link as" shows no page that could ask for a ticket.
addEventListener('contextmenu', ({target}) => {
  const link = target.closest('a[href^="api/"]');
  if (!link) return;
  const [path] = link.getAttribute('href').split('?');
  link.setAttribute('href', path + new URL(withTicket(path).address).search);
});

// Calls see({run, state, round, rounds, virtual_time_s, test_accuracy}) for each message, also after a lost connection.
async function follow(see) {
  const {address, granted} = withTicket('api/live');
  await granted;
  const socket = new WebSocket(address.replace(/^http/, 'ws'));
  socket.addEventListener('message', (message) => see(JSON.parse(message.data)));
  socket.addEventListener('close', () => setTimeout(() => follow(see), 1000));
}

const kUnits = {min: 60, h: 3600, d: 86400, '%': 0.01};
const kPrefixes = {n: 1e-9, u: 1e-6, 'µ': 1e-6, m: 1e-3, k: 1e3, M: 1e6, G: 1e9, T: 1e12, P: 1e15};

// The number that a value of a config stands for, in base units ("10 Mbit/s" is 1e7); NaN if it is none.
function amount(value) {
  if (typeof value === 'number') return value;
  if (typeof value !== 'string') return NaN;
  const [, number, prefix, unit] = /^(-?\d[\d.]*(?:e[+-]?\d+)?) ?([numkMGTPµ]?)(s|bit\/s|B|B\/s|flop|flop\/s|)$/.exec(value) || [];
  if (number !== undefined && (unit || !prefix)) return number * (kPrefixes[prefix] ?? 1);
  const [, rest, whole] = /^(-?\d[\d.]*) ?(min|h|d|%)$/.exec(value) || [];
  return rest === undefined ? NaN : rest * kUnits[whole];
}

const kCollator = new Intl.Collator('en', {numeric: true});

// Sorts numbers and quantities by size, other values by name, and missing ones last.
function compareValues(a, b) {
  if (a === undefined || b === undefined) return (a === undefined) - (b === undefined);
  const x = amount(a), y = amount(b);
  if (!Number.isNaN(x) && !Number.isNaN(y)) return x - y;
  return kCollator.compare(valueText(a), valueText(b));
}

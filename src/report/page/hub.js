// SPDX-License-Identifier: Apache-2.0
// What both screens of the hub share: requests, and messages about running simulations.
'use strict';

// The seed of a run may have more digits than a number of JavaScript. Then it becomes a text.
const parseJson = (text) => JSON.parse(text.replace(/"seed":(\d{16,})/g, '"seed":"$1"'));

// Unlike a cookie, the local storage belongs to one port. A proxy may show several hubs, so the key has the hub's path.
const kHubPath = new URL('.', document.currentScript.src).pathname;
const kTokenKey = `stakemine token ${kHubPath}`;

// The hub has checked the token in the address. It must not get into bookmarks.
function keepToken() {
  const address = new URL(location.href);
  localStorage.setItem(kTokenKey, address.searchParams.get('token'));
  address.searchParams.delete('token');
  history.replaceState(null, '', address);
}

const kProxyError = 502;  // From this status on, a proxy has answered in the place of the hub.

// Returns {status, data}. data: the parsed JSON, or the text of another response.
async function requestAt(address, body, signal) {
  const headers = {'X-Stakemine-Token': localStorage.getItem(kTokenKey) ?? '', 'Content-Type': 'application/json'};
  const options = body === undefined ? {signal, headers} : {signal, method: 'POST', headers, body: JSON.stringify(body)};
  try {
    const response = await fetch(address, options), text = await response.text();
    byId('locked').hidden = response.status !== 401;
    byId('gone').hidden = response.status < kProxyError;
    const isJson = (response.headers.get('content-type') || '').startsWith('application/json');
    return {status: response.status, data: isJson && text ? parseJson(text) : text};
  } catch {
    if (!signal?.aborted) byId('gone').hidden = false;
    return {status: 0, data: {error: 'The hub does not answer. Is it still running?'}};
  }
}

const request = (path, body, signal) => requestAt(`api/${path}`, body, signal);

// The mistakes in the data of a response that is no success, as [{pointer, line, message}].
const mistakesIn = (data) => data.errors ?? [{pointer: '/', message: data.error ?? 'The hub does not answer.'}];
const mistakesText = (data) => mistakesIn(data).map(({message}) => message).join(' ');

const pathOfRun = (id) => `runs/${id.split('/').map(encodeURIComponent).join('/')}`;
const reportAddress = (id) => `api/${pathOfRun(id)}/report.html`;
const stopRun = (id) => request(`${pathOfRun(id)}/stop`, {});

// Returns a function that abandons the earlier request, and gives the signal for the next one.
function latestOnly() {
  let controller = new AbortController();
  return () => {
    controller.abort();
    controller = new AbortController();
    return controller.signal;
  };
}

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
  const retry = () => setTimeout(() => follow(see), 1000);
  if (!await granted) return retry();
  const socket = new WebSocket(address.replace(/^http/, 'ws'));
  socket.addEventListener('message', (message) => see(JSON.parse(message.data)));
  return socket.addEventListener('close', retry);
}

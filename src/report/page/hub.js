// SPDX-License-Identifier: Apache-2.0
// What both screens of the hub share: requests, and messages about running simulations.
'use strict';

// A seed may have more digits than a number of JavaScript. Then it stays as it was written, in browsers that can do that.
function parseJson(text) {
  if (!JSON.rawJSON || !/^\d+$|"seed":\s*\d{16}/.test(text)) return JSON.parse(text);
  return JSON.parse(text, (key, value, {source}) => (['seed', ''].includes(key) && /^\d{16,}$/.test(source) ? JSON.rawJSON(source) : value));
}

// Returns {status, data}. data: the parsed JSON, or the text of another response.
async function request(path, body, signal) {
  const options = body === undefined ? {signal} : {signal, method: 'POST', headers: {'Content-Type': 'application/json'}, body: JSON.stringify(body)};
  try {
    const response = await fetch(`api/${path}`, options), text = await response.text();
    const isJson = (response.headers.get('content-type') || '').startsWith('application/json');
    return {status: response.status, data: isJson && text ? parseJson(text) : text};
  } catch {
    return {status: 0, data: {error: 'The hub does not answer. Is it still running?'}};
  }
}

// Calls see({run, state, round, rounds, virtual_time_s, test_accuracy}) for each message, also after a lost connection.
function follow(see) {
  const socket = new WebSocket(new URL('api/live', location.href).href.replace(/^http/, 'ws'));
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

// SPDX-License-Identifier: Apache-2.0
// What all charts share, also those that need no chart library: colours, legends and axes.
'use strict';

const kDashes = {solid: [], dashed: [7, 4], dotted: [2, 3], mixed: [9, 3, 2, 3], long: [14, 5]};

function palette() {
  const style = getComputedStyle(document.documentElement);
  const colours = {};
  const names = ['paper', 'ink', 'soft', 'line', 'panel', 'run', 'bad', 'good', 'third', 'fourth', 'fifth', 'sixth',
    'seventh', 'eighth', 'faint'];
  for (const name of names) {
    colours[name] = style.getPropertyValue(`--${name}`).trim();
  }
  colours.label = colours.soft;
  colours.font = getComputedStyle(document.body).fontFamily;
  return colours;
}

function shape(tag, attributes, ...children) {
  const made = document.createElementNS('http://www.w3.org/2000/svg', tag);
  for (const [name, value] of Object.entries(attributes)) made.setAttribute(name, value);
  made.append(...children);
  return made;
}

const kSymbolPaths = {triangle: 'M6 1L11 11L1 11Z', circle: 'M1 6a5 5 0 1 0 10 0a5 5 0 1 0 -10 0Z',
  rect: 'M1 1H11V11H1Z', diamond: 'M6 0L12 6L6 12L0 6Z',
  ring: 'M0 6a6 6 0 1 0 12 0a6 6 0 1 0 -12 0ZM1.3 6a4.7 4.7 0 1 1 9.4 0a4.7 4.7 0 1 1 -9.4 0Z',
  slim: 'M0 3H12V9H0Z', split: 'M0 1H12V5.5H0ZM0 6.5H12V11H0Z', hollow: 'M0 1H12V11H0ZM1 2V10H11V2Z',
  hatched: 'M0 1H5L1 11H0ZM6.2 1H10L6 11H2.2ZM11.2 1H12V11H7.2Z'};
const strokeOf = ({colour, dash}, width) => ({fill: 'none', stroke: `var(--${colour})`, 'stroke-width': width,
  'stroke-dasharray': kDashes[dash].join(' ') || 'none'});

// The symbol or the piece of a line that stands for a series in a legend.
const keyMark = (entry, lineWidth) => shape('path', entry.symbol ?
  {d: kSymbolPaths[entry.symbol], fill: `var(--${entry.colour})`} : {d: 'M0 6H28', ...strokeOf(entry, lineWidth)});
const swatch = (entry) =>
  shape('svg', {width: entry.symbol ? 12 : 28, height: 12, 'aria-hidden': 'true'}, keyMark(entry, 2.5));
const keyItem = (entry) => element('li', {}, swatch(entry), entry.name);

// The best unit for a time axis that ends at `longest` seconds.
function timeUnit(longest) {
  const units = {days: 86400, hours: 3600, minutes: 60, seconds: 1, milliseconds: 1e-3, microseconds: 1e-6};
  for (const [unit, seconds] of Object.entries(units)) {
    if (longest >= 2 * seconds) return {unit, seconds};
  }
  return {unit: 'nanoseconds', seconds: 1e-9};
}

// 1, 2 or 5 times a power of ten, chosen so that `range` has about four steps.
function niceStep(range) {
  const step = 10 ** Math.floor(Math.log10(range / 4));
  return [1, 2, 5, 10].map((factor) => factor * step).find((candidate) => candidate >= range / 5);
}

// An axis for shares. It covers the values and at least ten percentage points, and both ends are multiples of the step.
function shareAxis(values) {
  const known = values.filter((x) => x !== null);
  const least = Math.min(...known), most = Math.max(...known), room = Math.max(0, 0.1 - (most - least)) / 2;
  const high = Math.min(1, Math.max(most + room, 0.1)), low = Math.max(0, Math.min(least - room, high - 0.1));
  const step = niceStep(high - low);
  const min = Math.max(0, Math.floor(low / step - 1e-9) * step);
  const max = Math.min(1, Math.ceil(high / step + 1e-9) * step);
  return {min, max, interval: step};
}

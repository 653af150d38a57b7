// SPDX-License-Identifier: Apache-2.0
// Functions that the pages of studies share: sections, and tables that can be sorted.
'use strict';

const kStyles = [['run', 'solid'], ['bad', 'dashed'], ['good', 'dotted'], ['third', 'mixed'], ['fourth', 'long'], ['fifth', 'solid']];
const styleAt = (i) => ({colour: kStyles[i % kStyles.length][0], dash: kStyles[i % kStyles.length][1]});

// Names from a sweep file, as words.
const word = (name) => name.replace(/_s(@|$)/, '$1').replaceAll('_', ' ').replaceAll('/', ': ').replace('@', ', round ');
const heading = (name) => capitalised(word(name));

// The ends of the axis for a figure. Intervals do not extend it to values that the figure cannot have.
function axisEnds({unit}, values) {
  const isSigned = unit.startsWith('signed') || values.some((y) => y < 0);
  return {isShare: ['share', 'score'].includes(unit) && values.every((y) => y >= 0 && y <= 1 + 1e-9), least: isSigned ? undefined : 0};
}

// The legend of these series. It shows a line without the marks of its points, or else the mark.
const lineKeys = (series) => series.map(({name, colour, dash = 'solid', symbol, line}) =>
  (line === false ? {name, colour, symbol} : {name, colour, dash}));

// Adds a section. Returns the id of the element for its charts, which stand two in a row.
function addPart(id, title, note = '') {
  byId('parts').append(element('section', {id, 'aria-labelledby': `${id}-title`}, element('h2', {id: `${id}-title`}, title),
      note ? element('p', {}, note) : null, element('div', {class: 'pair', id: `${id}-charts`}), element('div', {id: `${id}-tables`})));
  return `${id}-charts`;
}

// Calls functions that add sections. The notice of a failure stands in the section that was begun, or else in its place.
function drawParts(...adders) {
  const parts = byId('parts');
  for (const add of adders) {
    const before = parts.lastElementChild;
    tryToDraw(add, (notice) => (parts.lastElementChild === before ? parts : parts.lastElementChild).append(notice));
  }
}

// Puts the first row of a part's charts between the verdict and the tables. The rest of the part follows the tables.
function showBelowAnswer(part = byId('parts').firstElementChild) {
  if (!part) return;
  const result = byId('cards').parentNode, drawn = [...part.querySelectorAll('.pair > figure')], title = part.querySelector('h2');
  if (drawn.length && drawn.length <= 2 && !part.querySelector('table')) return result.before(part);
  result.after(part);
  if (!drawn.length) return;
  result.before(element('section', {}, element('h2', {}, title.textContent), element('div', {class: 'pair'}, ...drawn.slice(0, 2))));
  title.append(', continued');
}

// A sentence replaces a chart that would show nothing, or only noise.
function addFlat(id, title, means, write) {
  const known = means.filter((y) => y !== null), range = [...new Set([Math.min(...known), Math.max(...known)].map(write))].join(' to ');
  byId(id).nextSibling.append(element('p', {}, `${title}: ${known.length ? `${range} ${known.length < means.length ? 'wherever it was measured' : 'everywhere'}` : 'not measured'}.`));
}

// Adds a closed part for long tables. Returns the element for them.
function addDetails(title) {
  const content = element('div');
  byId('details').append(element('details', {}, element('summary', {}, title), content));
  return content;
}

// A table that a click on a column head sorts. columns: as for table(), and by: row => number or text to sort by.
function sortableTable({caption, columns, rows, limit = Infinity, label, rowClass}) {
  const holder = element('div', {class: 'sortable'});
  let order = {column: -1, falling: false};
  const draw = () => {
    const sorted = order.column < 0 ? rows : [...rows].sort((a, b) => {
      const [x, y] = [a, b].map(columns[order.column].by);
      const ahead = x === null ? 1 : y === null ? -1 : typeof x === 'number' ? x - y : String(x).localeCompare(String(y), 'en', {numeric: true});
      return order.falling && x !== null && y !== null ? -ahead : ahead;
    });
    holder.replaceChildren(table({caption, columns, rows: sorted, limit, label, rowClass}));
    holder.querySelectorAll('thead th').forEach((head, i) => {
      if (!columns[i].by) return;
      const button = element('button', {type: 'button'}, head.textContent);
      head.replaceChildren(button);
      if (order.column === i) head.setAttribute('aria-sort', order.falling ? 'descending' : 'ascending');
      button.addEventListener('click', () => {
        order = {column: i, falling: order.column === i && !order.falling};
        draw();
        holder.querySelectorAll('thead th')[i].querySelector('button').focus();
      });
    });
  };
  draw();
  return holder;
}

// Ends the page with its config under this title and with its foot, and draws the charts.
function finishStudy(title) {
  show('config-details');
  byId('config-title').textContent = title;
  drawParts(fillConfig, fillOrigin);
  keepDrawn();
}

// SPDX-License-Identifier: Apache-2.0
// Arranges the page of a run after it is filled: a chart comes first, and no half of the page stays empty.
'use strict';

// These rows of the result explain the round time. They stand beside it, unless the run has another question.
const kRowsOfRoundTime = ['critical path', 'parallel efficiency', 'waited for'];
const explainsRoundTime = ({rank, label}) =>
  !hasModel && !data.is_about_pay && rank === 'line' && kRowsOfRoundTime.includes(label);

// A card has the first entry of a row as its value, and the others as its note. The causes are too long for that.
function addCardsOfRoundTime() {
  for (const {label, text} of data.result.parts.filter(explainsRoundTime)) {
    const [first, ...others] = text.split(', ');
    if (label === 'waited for') {
      byId('cards').after(element('p', {class: 'lone-row', id: 'causes'}, 'Waited for: ', ...withNames(text)));
    } else {
      addCard(capitalised(label), first, others.join(', '));
      byId('cards').lastChild.classList.toggle('roomy', label === 'critical path');
    }
  }
}

// The result of a run, without what the head of the page and its sections say already.
function resultOfRunPage({parts}) {
  const hasOwnTable = ({topic, heads}) => (topic === 'pay' && heads?.[0] === 'group' && data.groups.length > 1) ||
      (summary.faults && ['faults', 'losses'].includes(topic));
  const shown = parts.filter((part) => part.topic !== 'description' && !explainsRoundTime(part))
      .map((part) => (part.rank === 'line' && hasOwnTable(part) ? {...part, rank: 'detail'} : part));
  const isRounds = ({topic}) => topic === 'rounds';
  return {title: '', parts: [...shown.filter(isRounds), ...shown.filter((part) => !isRounds(part))]};
}

const moreFigures = () => byId('tables').querySelector('details') ?? byId('tables');

// A table of one row becomes a line of text. It stays in the page, hidden, because `report --figures` saves it.
function replaceByLine(box) {
  const {name, rows: [heads, cells]} = box.querySelector('table').content();
  const values = cells.map((cell, i) => (cell && cells.length > 2 ? `${heads[i].toLowerCase()} ${cell}` : cell));
  const caption = box.querySelector('caption').lastChild.textContent;
  const label = name === caption ? [element('b', {}, caption), '. ', capitalised(cells[0])] : [capitalised(values[0])];
  box.before(element('p', {class: 'lone-row'}, ...label, `: ${values.slice(1).filter(Boolean).join(', ')}`));
  box.hidden = true;
}

// Charts stand in pairs. Narrow tables fill the place beside a single chart, or else stand in two columns.
function arrangeSection(section) {
  const all = (selector) => [...section.querySelectorAll(selector)];
  const figures = all('figure, .chart-values'), lines = all('.lone-row');
  const tables = all(':not(.chart-values, details) > .scroll:not([hidden])');
  const narrow = tables.filter((box) => box.querySelectorAll('thead th').length <= 4);
  const rows = narrow.reduce((sum, box) => sum + 2 + box.querySelectorAll('tr').length, 0);
  const isBeside = figures.length % 2 === 1 && rows >= 8 && rows <= 18;
  const stack = element('div', {class: isBeside || narrow.length < 2 ? '' : 'columns'}, ...narrow);
  const pair = element('div', {class: isBeside ? 'pair loose' : 'pair'}, ...figures, isBeside ? stack : null);
  const wide = tables.filter((box) => !narrow.includes(box));
  const first = section.querySelector('.pair');
  for (const emptied of all('.pair')) emptied.className = '';
  first.before(pair, ...(isBeside ? [] : [stack]), ...wide, ...lines);
}

// The first screen has the name, the key figures, the warnings and a chart. The other figures follow it.
function arrangeRunPage() {
  for (const box of document.querySelectorAll(':not(.chart-values) > .scroll'))
    if (box.querySelectorAll('tbody tr').length === 1) replaceByLine(box);
  const sections = [...document.querySelectorAll('main > section[id]:not([hidden])')];
  sections.filter((section) => section.querySelector('.pair')).forEach(arrangeSection);
  const top = byId('cards').parentNode, result = byId('tables');
  top.append(...result.querySelectorAll(':scope > .notice'));
  if (!summary.interrupted) result.lastChild.before(Object.assign(byId('story'), {className: 'small'}));
  const first = [byId('learning'), byId('service'), byId('lanes'), ...sections]
      .find((section) => section.querySelector('figure, .chart-values'));
  first?.classList.add('first');
  top.after(first ?? '', element('section', {}, element('h2', {}, 'The run in figures'), result));
  document.body.classList.add('run');
}

// SPDX-License-Identifier: Apache-2.0
// Formats numbers and creates elements. No script of the page turns data into markup.
'use strict';

const count = (n) => n.toLocaleString('en-US');
const plural = (n, noun) => `${count(n)} ${noun}${n === 1 ? '' : 's'}`;

const numberFormats = [];  // by the number of digits; creating one takes much longer than using it

// While this is set, the functions below do not round. A table writes its cells like that for its CSV file.
let writesAllDigits = false;
const allDigits = (x) => String(Number(x.toPrecision(15)));

function withAllDigits(write) {
  writesAllDigits = true;
  try {
    return write();
  } finally {
    writesAllDigits = false;
  }
}

// Rounds as the program does (text/wording.cpp): a number exactly between two others goes to the even one.
function decimals(x, places) {
  if (writesAllDigits) return allDigits(x);
  const isHalfway = /50{30}$/.test(x.toFixed(places + 31)), scale = 10 ** places;
  return (isHalfway ? 2 * Math.round(x * scale / 2) / scale : x).toFixed(places);
}

function significant(x, digits = 3) {
  if (!Number.isFinite(x)) return String(x);
  if (writesAllDigits) return allDigits(x);
  if (x !== 0 && (Math.abs(x) < 0.9995e-4 || Math.abs(x) >= 1e9)) return Number(x.toPrecision(digits)).toExponential();
  return (numberFormats[digits] ??= new Intl.NumberFormat('en-US', {maximumSignificantDigits: digits})).format(x);
}

function percent(share) {
  if (writesAllDigits) return finePercent(share);
  // A sum of shares may differ from 0 or 1 by a rounding error.
  if (Math.abs(share) < 1e-9 || Math.abs(share - 1) < 1e-9) return `${Math.round(share) * 100} %`;
  if (share > 0 && share < 0.0005) return 'under 0.1 %';
  if (share < 1 && share > 0.9995) return 'over 99.9 %';
  return `${decimals(share * 100, 1)} %`;
}

// Three significant digits, for axes and for the small shares of single miners.
const finePercent = (share) => `${significant(share * 100)} %`;

function points(difference) {
  const number = decimals(Math.abs(difference * 100), 1);
  return `${number} ${number === '1.0' ? 'point' : 'points'}`;
}

// The units of time, each with its size and the least time that it is used for. They are those of answer/choice.cpp, so
// that a time has the same text in a card, a table and a chart.
const kTimeUnits = [['d', 86400, 864e3], ['h', 3600, 36e3], ['min', 60, 600], ['s', 1, 1], ['ms', 1e-3, 1e-3],
  ['µs', 1e-6, 1e-6], ['ns', 1e-9, 0]];

function duration(seconds) {
  if (seconds < 0) return `−${duration(-seconds)}`;
  if (!(seconds > 0)) return '0 s';
  if (writesAllDigits) return `${allDigits(seconds)} s`;
  const kRoundedUp = 0.9995, [name, size] = kTimeUnits.find(([, , least]) => seconds >= kRoundedUp * least);
  return `${significant(seconds / size)} ${name}`;
}

function withPrefix(x, unit) {
  if (!Number.isFinite(x)) return x > 0 ? 'unlimited' : '–';
  for (const [factor, prefix] of [[1e15, 'P'], [1e12, 'T'], [1e9, 'G'], [1e6, 'M'], [1e3, 'k']]) {
    if (x >= factor) return `${significant(x / factor)} ${prefix}${unit}`;
  }
  return `${significant(x)} ${unit}`;
}

const bytes = (n) => n < 1000 ? plural(n, 'byte') : withPrefix(n, 'B');

// How a figure is written, by the unit of its description {label, unit, sign, meaning}. The sign is 1 if more is better, -1 if less is.
const kFigureWriters = {share: finePercent, ratio: finePercent, 'signed ratio': finePercent, flag: finePercent, seconds: duration,
  bytes: (x) => (x < 0 ? `−${bytes(-x)}` : bytes(x)), count: (x) => (Number.isInteger(x) ? count(x) : significant(x, 4))};
function writerOf(figure) {
  const write = kFigureWriters[figure.unit] ?? ((x) => significant(x));
  return figure.currency ? (x) => `${write(x)} ${figure.currency}` : write;
}
const capitalised = (text) => text.charAt(0).toUpperCase() + text.slice(1);

// null for values that are not finite, which the data hold as text; charts draw no point for null.
function finite(x) {
  return typeof x === 'number' && Number.isFinite(x) ? x : null;
}

// Splits a text between words, into lines of at most `most` characters where that is possible.
const wrapped = (text, most) => text.match(new RegExp(`\\S.{0,${most - 1}}(?=\\s|$)|\\S+`, 'g')) ?? [''];

const byId = (id) => document.getElementById(id);

function element(tag, attributes = {}, ...children) {
  const made = document.createElement(tag);
  for (const [name, value] of Object.entries(attributes)) made.setAttribute(name, value);
  made.append(...children.filter((child) => child !== null));
  return made;
}

function show(id) {
  byId(id).hidden = false;
}

// Small buttons above a chart or a table: [name, function that gets the button].
function saveMenu(label, actions) {
  const menu = element('span', {class: 'save screen-only', role: 'group', 'aria-label': label});
  for (const [name, act] of actions) {
    const button = element('button', {type: 'button'}, name);
    button.addEventListener('click', () => act(button));
    menu.append(button);
  }
  return menu;
}

// A spreadsheet would run a name such as =A1 as a formula, so an apostrophe stands before it.
const csvCell = (cell) => String(cell).replace(/^(?='*([=@\t\r].|[+-]([^0-9.]|.*[-+*^&(|!=])))/s, '\'').replace(/^.*[",\r\n].*$/s, (text) => `"${text.replaceAll('"', '""')}"`);
const csvText = (rows) => rows.map((row) => `${row.map(csvCell).join(',')}\n`).join('');

// These replacements need no package of LaTeX. At the start of a row, [ and * would be read as a part of the line break before it.
const kTexSigns = {
  '\\': '\\textbackslash{}', '~': '\\textasciitilde{}', '^': '\\textasciicircum{}', '<': '$<$', '>': '$>$', '|': '$|$', '[': '{[}', '*': '{*}', '"': '\\texttt{"}',
  '−': '$-$', '–': '--', '’': '\'', '±': '$\\pm$', '×': '$\\times$', '…': '\\ldots{}', '∞': '$\\infty$', '≤': '$\\le$', '≥': '$\\ge$', '→': '$\\to$', '\u00a0': '~', 'µ': '$\\mu$',
  ...Object.fromEntries([...'&%$#_{}'].map((sign) => [sign, `\\${sign}`])),
  ...Object.fromEntries('αalpha βbeta γgamma δdelta εvarepsilon ηeta κkappa λlambda μmu ρrho σsigma τtau'.split(' ').map((pair) => [pair[0], `$\\${pair.slice(1)}$`])),
};
const texText = (text) => [...text.replace(/(?<=^|[ [])-(?=\d)/g, '−')].map((sign) => kTexSigns[sign] ?? sign).join('');

// Long heads and texts take several lines, so that most tables fit a column.
function texTable([head, ...body], numbers) {
  const kLongestLine = 34, sides = numbers.map((number) => (number ? 'r' : 'l'));
  const cell = (lines, i, anchor) => (lines.length === 1 ? texText(lines[0]) : `\\begin{tabular}[${anchor}]{@{}${sides[i]}@{}}${lines.map(texText).join('\\\\')}\\end{tabular}`);
  const widthOf = (i) => Math.min(kLongestLine, body.reduce((most, row) => Math.max(most, row[i].length), 11));
  const line = (cells) => `${cells.join(' & ')} \\\\\n`, rule = '\\noalign{\\smallskip}\\hline\\noalign{\\smallskip}\n';
  return `\\begin{tabular}{@{}${sides.join('')}@{}}\n${rule}${line(head.map((text, i) => cell(wrapped(text, widthOf(i)), i, 'b')))}${rule}` +
      `${body.map((row) => line(row.map((text, i) => cell(wrapped(text, kLongestLine), i, 't')))).join('')}${rule}\\end{tabular}\n`;
}

// How tables are copied for other programs. rows: the head first; numbers: for each column, whether it holds numbers.
const kTableFormats = {
  Markdown: (rows, numbers) => [rows[0], numbers.map((number) => (number ? '---:' : '---')), ...rows.slice(1)]
      .map((row) => `| ${row.map((cell) => cell.replace(/[\\|<*`]/g, '\\$&').replace(/\s+/g, ' ')).join(' | ')} |\n`).join(''),
  LaTeX: texTable,
};

// Pages in the hub's sandbox, and those from a plain HTTP server, may use only the older way to copy.
async function copy(text, button) {
  let isCopied = true;
  try {
    await navigator.clipboard.writeText(text);
  } catch {
    const fill = (event) => {
      event.clipboardData.setData('text/plain', text);
      event.preventDefault();
    };
    document.addEventListener('copy', fill);
    isCopied = document.execCommand('copy');
    document.removeEventListener('copy', fill);
  }
  button.dataset.result = isCopied ? 'copied' : 'not copied';
  setTimeout(() => delete button.dataset.result, 1500);
}

// The name of a table without the details that follow it.
const tableName = ({name}) => name.split(/[:(]|, /)[0];

// The buttons of a table. `content` returns the table as it is now, as tableContent() does.
function tableMenu(content) {
  const copyAs = (write) => (button) => {
    const {rows, numbers} = content();
    copy(write(rows, numbers), button);
  };
  const save = () => download(`${fileName(tableName(content()))}.csv`, 'text/csv', csvText(content().values()));
  const copies = Object.entries(kTableFormats).map(([name, write]) => [name, copyAs(write)]);
  return saveMenu('Copy or save this table', [...copies, ['CSV', save]]);
}

const textOfCell = (cell) => cell?.textContent ?? String(cell ?? '');

// A column as savedColumns() takes it. The first one names the rows, so it is split only if it has no words.
function unroundedColumn({head, cell, value, number}, rows, index) {
  const texts = withAllDigits(() => rows.map((row) => textOfCell(cell(row))));
  const cells = value ? rows.map((row) => value(row) ?? '') : texts;
  const unit = value && texts.map((text) => readCell(text).unit).find(Boolean);
  return {head, cells, unit, number: number && index > 0};
}

// The texts of all rows, in the columns that are also printed. `values` returns the rows of the CSV file.
function tableContent(name, columns, rows) {
  const printed = columns.filter((column) => !column.onScreen);
  const texts = rows.map((row) => printed.map((column) => textOfCell(column.cell(row))));
  const saved = columns.filter((column) => !column.onScreen || column.number);
  return {name, rows: [printed.map((column) => column.head), ...texts],
          numbers: printed.map((column, i) => column.number || texts.every((row) => /^(–$|\d.* %$)/.test(row[i]))),
          values: () => savedRows(saved.map((column, i) => unroundedColumn(column, rows, i)))};
}

// columns: [{head, cell: row => text or node, value, number, wide, onScreen}]; the first column names the row,
// wide columns are hidden on narrow screens, onScreen columns in print. value: row => the number in base units or the
// text that a CSV file gets, if the cell cannot give it. limit: the number of rows that are shown; all are saved.
function table({caption, columns, rows, limit = Infinity, rowClass = () => '', label}) {
  const classOf = (column) => [column.number && 'number', column.wide && 'wide', column.onScreen && 'screen-only'].filter(Boolean).join(' ');
  const head = element('tr', {});
  for (const column of columns) head.append(element('th', {scope: 'col', class: classOf(column)}, column.head));
  const body = element('tbody');
  for (const row of rows.slice(0, limit)) {
    const line = element('tr', {class: rowClass(row)});
    columns.forEach((column, i) => {
      const attributes = {class: classOf(column)};
      if (i === 0) attributes.scope = 'row';
      line.append(element(i === 0 ? 'th' : 'td', attributes, column.cell(row)));
    });
    body.append(line);
  }
  const content = () => tableContent(label || caption, columns, rows);
  const made = element('table', {}, element('caption', {}, tableMenu(content), caption || ''), element('thead', {}, head), body);
  return element('div', {class: 'scroll', tabindex: '0', role: 'region', 'aria-label': label || caption}, Object.assign(made, {content}));
}

// A text with a bar below it, of which a part is filled. colour: the name of a colour in page.css.
function bar(text, part, colour) {
  const filled = element('span');
  filled.style.width = `${Math.min(100, Math.max(0, part * 100))}%`;
  filled.style.background = `var(--${colour})`;
  return element('span', {class: 'share'}, text, element('span', {class: 'bar', 'aria-hidden': 'true'}, filled));
}
const shareBar = (share, colour) => bar(percent(share), share, colour);

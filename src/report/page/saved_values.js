// SPDX-License-Identifier: Apache-2.0
// Turns the cells of a table into the plain numbers of a CSV file: "1.2 min ± 3 s" becomes 72 and 3, in two columns
// whose heads name the unit. Most tables of a result reach the page as texts, so the numbers are read from texts.
'use strict';

const kPrefixSizes = {'': 1, k: 1e3, M: 1e6, G: 1e9, T: 1e12, P: 1e15, E: 1e18};
const withPrefixes = (written, base) =>
  Object.entries(kPrefixSizes).map(([prefix, size]) => [prefix + written, {base, size}]);

// For each unit that a cell may have: the unit of the file, and the size of the former in the latter.
const kWrittenUnits = new Map([
  ...kTimeUnits.map(([written, size]) => [written, {base: 's', size}]),
  ...['bit/s', 'flop/s', 'flop'].flatMap((unit) => withPrefixes(unit, unit)),
  ...withPrefixes('B', 'bytes'),
  ...withPrefixes('/s', '1/s'),
  ...['byte', 'bytes'].map((written) => [written, {base: 'bytes', size: 1}]),
  ...['%', 'point', 'points'].map((written) => [written, {base: 'fraction', size: 0.01}]),
  ['×', {base: '', size: 1}],
  ['', {base: '', size: 1}],
]);

// A number, and the word after it. A duration may have a second part, as in "3 min 20 s".
const kNumberPattern = /[-+−]?(?:∞|(?:0|[1-9]\d*(?:,\d{3})*)(?:\.\d+)?(?:e[-+]\d+)?)/.source;
const kWordPattern = /(?: (?!to )|(?=[×/]))([\p{L}\p{Sc}%/×]+)/u.source;
const kQuantity = new RegExp(`(${kNumberPattern})(?:${kWordPattern}(?: (\\d+) (s|min|h))?)?`, 'gu');

// The parts of a cell, by its text with # in the place of each quantity.
const kCellForms = new Map([
  ['#', ['value']],
  ['# ± #', ['value', 'margin']],
  ['# (# to #)', ['value', 'low', 'high']],
  ['# [#, #]', ['value', 'low', 'high']],
  ...['# to #', '# … #', '[#, #]'].map((form) => [form, ['low', 'high']]),
  ['# → #', ['before', 'after']],
]);
const kCellParts = ['value', 'margin', 'low', 'high', 'before', 'after'];

// Returns the numbers of a text in base units, by the names of kCellParts, or null if it has another form.
// A number without a unit has that of the others, as in "99.6 % ± 0.3". Another word, such as a currency, is kept.
function numbersOfText(text) {
  const parts = kCellForms.get(text.replace(kQuantity, '#')), quantities = [...text.matchAll(kQuantity)];
  if (parts?.length !== quantities.length) return null;
  const commonWord = quantities.map(([, , word]) => word).find(Boolean) ?? '';
  const unit = kWrittenUnits.get(commonWord);
  const numbers = {unit: unit?.base ?? commonWord, hasOtherWord: !unit};
  const sizeOf = (word) => kWrittenUnits.get(word)?.size ?? 1;
  quantities.forEach(([, digits, word = commonWord, rest = 0, wordOfRest], i) => {
    const number = Number(digits.replaceAll(',', '').replace('−', '-').replace('∞', 'Infinity'));
    const value = number * sizeOf(word) + Math.sign(number) * rest * sizeOf(wordOfRest);
    numbers[parts[i]] = Number(value.toPrecision(15));  // The change of the unit may have added a rounding error.
  });
  return numbers;
}

// Returns the numbers of a cell, and as `note` the words that are no number. An empty cell has neither.
function readCell(cell) {
  if (typeof cell === 'number') return {value: cell};
  const text = String(cell ?? '').replaceAll('\u00a0', ' ');
  if (text === '' || text === '–') return {};
  const whole = numbersOfText(text);
  if (whole) return whole;
  const [, start = '', note] = /^(.*?) \(([^()]*)\)$/.exec(text) ?? [];
  const numbers = numbersOfText(start);
  return numbers ? {...numbers, note} : {note: text};
}

// Returns the columns of the file, as [head, ...cells], for a column of a table.
// cells: texts or numbers. number: whether the column holds numbers, also if some cells are words. So does a column
// with intervals.
// unit: that of the cells which are numbers already.
function savedColumns({head, cells, number = false, unit: givenUnit}) {
  const read = cells.map(readCell);
  const parts = kCellParts.filter((part) => read.some((cell) => part in cell));
  const hasWords = read.some((cell) => cell.note || cell.hasOtherWord);
  if (!parts.length && !hasWords) return [[head, ...cells.map(() => '')]];
  const holdsNumbers = number || !hasWords || parts.some((part) => part !== 'value');
  if (!parts.length || !holdsNumbers) return [[head, ...cells]];
  const units = new Set(read.map((cell) => cell.unit).filter((unit) => unit !== undefined));
  const [unit = givenUnit] = units.size > 1 ? [''] : units;
  const headOf = (part) => [head, part !== 'value' && part, unit && `(${unit})`].filter(Boolean).join(' ');
  const columnOf = (title, part) => [title, ...read.map((cell) => cell[part] ?? '')];
  const columns = parts.map((part) => columnOf(headOf(part), part));
  if (units.size > 1) columns.push(columnOf(`${head} unit`, 'unit'));
  if (read.some((cell) => cell.note)) columns.push(columnOf(`${head} note`, 'note'));
  return columns;
}

// The rows of the CSV file for these columns of a table, the head first.
function savedRows(columns) {
  const saved = columns.flatMap(savedColumns);
  return saved[0].map((_, row) => saved.map((column) => column[row]));
}

// The same for a table that is given by its rows, the head first. units: [columns], as in savedColumns().
function savedRowsOf([heads, ...rows], units = []) {
  return savedRows(heads.map((head, i) => ({head, cells: rows.map((row) => row[i]), unit: units[i]})));
}

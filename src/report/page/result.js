// SPDX-License-Identifier: Apache-2.0
// Draws a result (answer/finding.hpp): its warnings, tables and rows. The page has the verdict below its name.
'use strict';

// Text in which names stand between backticks, as nodes. Numbers stay on one line with their units and margins.
const kJoiningSpace =
    /(?<=[\d%±]) (?=[%±\d])|(?<=\d (?:min|[hd])) (?=\d)|(?<=\d) (?=([nµm]?s|min|[hd]|[kMGTP]?(B|bit\/s)|points?)\b)/g;
const withNames = (text) => text.replace(kJoiningSpace, '\u00a0').split('`')
    .map((part, i) => (i % 2 ? element('code', {}, part) : part));

// Arguments stay as they are, so that they can be copied.
const resultCell = (text) => (text.startsWith('--set ') ? element('code', {}, text) : text);

// The commands of a table stand below it, with the numbers of their rows.
const commandList = (commands) => element('ol', {class: 'small'},
    ...commands.map((command, i) => (command ? element('li', {value: String(i + 1)}, resultCell(command)) : null)));

const kWhereToEnter = 'enter in the folder of this page';
const commandNode = (command) => element('code', {class: 'command'}, command);

// The conclusions of earlier releases have no exact rows.
function resultTable({topic, text, heads, numbers, rows, exact_rows: exactRows = rows, has_commands: hasCommands}) {
  const columns = heads.map((head, i) =>
    ({head, number: numbers[i], cell: (row) => resultCell(rows[row][i]), value: (row) => exactRows[row][i]}));
  if (hasCommands) columns.pop();
  if (hasCommands) columns.unshift({head: '#', number: true, cell: (row) => String(row + 1)});
  // The label names the table's file. A caption such as "30 of 49 cells" would be a poor name.
  const label = /^\p{L}/u.test(text) ? text : `${topic}: ${text || heads[0]}`;
  return table({caption: capitalised(text), label, rows: [...rows.keys()], columns});
}

function resultNodes(parts) {
  const nodes = [];
  for (const part of parts) {
    const {topic, rank, label, text, rows} = part;
    const words = text.startsWith('--set ') || topic === 'command' ? [element('code', {}, text)] : withNames(text);
    if (rows) {
      nodes.push(resultTable(part));
      if (part.has_commands) nodes.push(commandList(rows.map((row) => row.at(-1))));
    } else if (topic === 'command' && !part.is_python) {
      nodes.push(element('p', {class: 'small'}, `To run it, ${kWhereToEnter}: `, commandNode(text)));
    } else if (label) {
      if (nodes.at(-1)?.tagName !== 'DL') nodes.push(element('dl', {class: 'facts'}));
      nodes.at(-1).append(element('dt', {}, label), element('dd', {}, ...words));
    } else if (rank === 'warning') {
      nodes.push(element('p', {class: 'notice'}, 'Warning: ', ...words));
    } else {
      nodes.push(element('p', {class: 'small'}, ...words));
    }
  }
  return nodes;
}

function drawResult(box, {title, parts}) {
  const nodesOf = (...ranks) => resultNodes(parts.filter(({rank}) => ranks.includes(rank)));
  const details = nodesOf('detail');
  const sample = title && element('p', {class: 'small'}, capitalised(title));
  box.replaceChildren(...nodesOf('warning'), sample, ...nodesOf('line', 'basis'));
  if (details.length) box.append(element('details', {}, element('summary', {}, 'More figures'), ...details));
}

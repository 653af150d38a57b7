// SPDX-License-Identifier: Apache-2.0
// What all pages share: their data, the answer with which they begin, the key numbers, and the text of the config.
'use strict';

const data = JSON.parse(byId('data').textContent);
const last = (list) => list[list.length - 1];

// The kind of the result, and the config that its command names, such as "Sweep: allocation".
const nameOfPage = (kind) => [capitalised(kind), data.config_name].filter(Boolean).join(': ');

// title: the description from the config; may be empty. kicker: the kind of the result, and facts about it.
function fillHead({title, kicker: [kind, ...facts], story, notice = false, answer = data.answer ?? '', result = data.result}) {
  byId('name').textContent = nameOfPage(kind);
  document.title = `${nameOfPage(kind)} – stakemine`;
  byId('kicker').textContent = [`stakemine ${data.version}`.trim(), ...facts].join(' · ');
  byId('answer').append(...withNames(answer));
  // The stored conclusions of earlier releases have sentences in place of tables.
  if (result) drawResult(byId('tables'), result);
  if (!data.result || data.has_stored_answer) byId('basis').append(...withNames(data.answer_basis ?? ''));
  byId('title').textContent = title;
  byId('story').textContent = story.join(' ');
  if (notice && story.length) byId('story').className = 'notice';
}

// A number stays on one line with its unit. A margin may take the next line.
function unbrokenValue(value) {
  return element('dd', {class: 'value'}, value.replace(kJoiningSpace, '\u00a0').replace('\u00a0±', ' ±'));
}

function addCard(name, value, note = '') {
  byId('cards').append(element('div', {}, element('dt', {}, name), unbrokenValue(value),
      note ? element('dd', {class: 'note'}, note.replace(kJoiningSpace, '\u00a0')) : null));
  byId('cards').classList.toggle('by-three', [3, 5, 6].includes(byId('cards').children.length));
}

function addCardsOfFindings() {
  for (const {topic, clause} of data.findings.filter(({rank, shown}) => rank === 'card' && shown !== false)) {
    const [value, ...note] = clause.split(': ');
    addCard(capitalised(data.result?.parts.find((part) => part.rank === 'card' && part.topic === topic)?.label ?? topic), value, note.join(': '));
  }
}

function fillConfig(rest = '') {
  byId('config').textContent = data.config;
  if (data.config_bytes_shown === data.config_bytes) return;
  show('config-note');
  byId('config-note').textContent = `Only the first ${bytes(data.config_bytes_shown)} of ${bytes(data.config_bytes)} are shown here${rest}.`;
}

function footLine(...parts) {
  byId('foot').append(element('p', {}, ...parts));
}

// The command comes from page_data/page_commands.hpp.
function addRepeatCommand({command, missing}) {
  footLine(`To repeat this result, ${kWhereToEnter}: `, Object.assign(commandNode(command), {id: 'command'}));
  if (missing.length) footLine(`First copy ${missing.join(' and ')} there. A page does not name your other folders.`);
}

// The same as in CITATION.cff; a test compares them.
const kCitation = {author: 'The stakemine authors', title: 'stakemine: a simulator of stake-weighted decentralised machine learning'};

// The last lines of every page: how it was created, and how to cite the program.
function fillOrigin(...more) {
  const {author, title} = kCitation, version = data.version ? `Version ${data.version}` : 'Software';
  footLine(`${[data.version && `stakemine ${data.version}`, data.git_id && `source ${data.git_id}`, data.made, ...more].filter(Boolean).join(' · ')}.`);
  if (data.repeat) addRepeatCommand(data.repeat);
  const bibtex = `@misc{stakemine,\n  author = {{${author}}},\n  title = {{${title}}},\n  note = {${version}}\n}\n`;
  footLine(saveMenu('Copy the citation', [['BibTeX', (button) => copy(bibtex, button)]]),
      'Please cite (CITATION.cff): ', element('span', {id: 'citation'}, `${author}. `, element('cite', {}, title), `. ${version}.`));
}

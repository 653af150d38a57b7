// SPDX-License-Identifier: Apache-2.0
// Arranges the page of `stakemine scale` around its decision. The further lines and the config as written follow it.
'use strict';

// The topic of each line of the answer, with its key in Python and its heading.
const kDecidedLines = new Map([
  ['decision', {key: 'decision'}],
  ['best so far', {key: 'best_so_far'}],
  ['trade-off', {key: 'trade_off', title: 'With a trade-off'}],
  ['hardware', {key: 'hardware', title: 'With more hardware'}],
]);

// A study from Python may have no folder, and its config may need Python's objects.
function replaceShellCommands(parts) {
  let line;
  for (const part of parts) {
    if (part.rank === 'answer') line = kDecidedLines.get(part.topic);
    if (part.topic === 'command' && line) part.text = `sm.run(study.designs["${line.key}"])`;
  }
}

// Returns the parts of each line by its topic, and those of the config as written under ''. A footnote belongs to the
// part before it. The warnings and rows that follow the lines say what the search has not tried.
function partsByLine(parts) {
  const groups = new Map([['', []]]);
  let topic = '';
  for (const part of parts) {
    if (part.rank === 'answer' && kDecidedLines.has(part.topic)) {
      topic = part.topic;
    } else if (part.rank !== 'basis') {
      topic = groups.has('decision') && ['warning', 'line'].includes(part.rank) ? 'decision' : '';
    }
    groups.set(topic, [...groups.get(topic) ?? [], part]);
  }
  return groups;
}

const verdictNode = ({text}) => element('p', {}, ...withNames(text));

function settingsTable({rows}, label) {
  const columns = [{head: 'Changed setting', cell: ([key]) => element('code', {}, key)},
                   {head: 'New value', cell: ([, value]) => element('code', {}, value)},
                   {head: 'Meaning', cell: ([, , words]) => words}];
  const box = table({label, rows, columns});
  box.classList.add('settings');
  return box;
}

// The settings, the notes and the command of a line.
const footnotesOfLine = ([, ...footnotes], name) => footnotes.flatMap((part) =>
  (part.topic === 'settings' ? settingsTable(part, `Settings ${name}`) : resultNodes([part])));

// The stored conclusions of earlier releases have no cards, so their page shows the verdict.
function fillHeadWithDecision(head) {
  const groups = partsByLine(data.result.parts), decision = groups.get('decision'), written = groups.get('');
  fillHead({...head, answer: decision[0].text, result: {...data.result, parts: written}});
  for (const {name, value, note} of data.cards ?? []) addCard(name, value, note);
  byId('answer').classList.toggle('aside', Boolean(data.cards));
  const tables = byId('tables'), top = tables.parentNode;
  top.append(element('div', {class: 'result'}, ...footnotesOfLine(decision, 'of the decision')));
  const further = [...groups].filter(([topic]) => kDecidedLines.get(topic)?.title).map(([topic, parts]) => {
    const {title} = kDecidedLines.get(topic), text = parts[0].text.replace(`${title}: `, '');
    return element('section', {class: 'result'}, element('h2', {}, title), verdictNode({text}),
        ...footnotesOfLine(parts, title.toLowerCase()));
  });
  const bottleneck = written.filter(({rank}) => rank === 'answer').map(verdictNode);
  top.after(...further, element('section', {id: 'written'}, element('h2', {}, 'The config as written'),
      ...bottleneck, tables));
  document.body.classList.add('decided');
}

// SPDX-License-Identifier: Apache-2.0
// Arranges the page of `stakemine scale` around its decision. The further lines and the config as written follow it.
'use strict';

// The topics of the lines that follow the decision.
const kFurtherLines = ['trade-off', 'hardware'];

// A study from Python may have no folder, and its config may need Python's objects, so it shows no shell commands.
function resultForCaller() {
  if (data.command !== 'python' || !data.result) return data.result;
  const inPython = (part) => (part.python_call ? {...part, text: part.python_call, is_python: true} : part);
  return {...data.result, parts: data.result.parts.map(inPython)};
}

// Returns the parts of each line by its topic, and those of the config as written under ''. A footnote belongs to the
// part before it. The warnings and rows that follow the lines say what the search has not tried.
function partsByLine(parts) {
  const groups = new Map([['', []]]);
  let topic = '';
  for (const part of parts) {
    if (part.rank === 'answer' && ['decision', ...kFurtherLines].includes(part.topic)) {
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

// The stored conclusions of earlier releases have no cards, so their page shows the verdict. Their sentences include
// their titles.
function fillHeadWithDecision(head) {
  const groups = partsByLine(head.result.parts), decision = groups.get('decision'), written = groups.get('');
  const answer = [decision[0].title, decision[0].text].filter(Boolean).join(': ');
  fillHead({...head, answer, result: {...head.result, parts: written}});
  for (const {name, value, note} of data.cards ?? []) addCard(name, value, note);
  byId('answer').classList.toggle('aside', Boolean(data.cards));
  const tables = byId('tables'), top = tables.parentNode;
  const bottleneck = written.filter(({rank}) => rank === 'answer').map(verdictNode);
  top.append(element('div', {id: 'bottleneck'}, ...bottleneck),
      element('div', {class: 'result'}, ...footnotesOfLine(decision, 'of the decision')));
  const further = kFurtherLines.filter((topic) => groups.has(topic)).map((topic) => {
    const parts = groups.get(topic), {title} = parts[0];
    return element('section', {class: 'result'}, title ? element('h2', {}, title) : null, verdictNode(parts[0]),
        ...footnotesOfLine(parts, (title ?? topic).toLowerCase()));
  });
  top.after(...further, element('section', {id: 'written'}, element('h2', {}, 'The config as written'), tables));
  document.body.classList.add('decided');
}

// SPDX-License-Identifier: Apache-2.0
// The what-if page: the file holds the answer for each combination of the sliders. The address remembers their positions.
'use strict';

function cellAt(positions) {
  return data.cells[positions.reduce((cell, position, i) => cell * data.controls[i].values.length + position, 0)];
}

function askedPositions() {
  const asked = (location.hash.match(/\d+/g) || []).map(Number);
  const isLegal = asked.length === data.controls.length && asked.every((position, i) => position < data.controls[i].values.length);
  return isLegal ? asked : data.controls.map((control) => control.own);
}

function answerAt(positions) {
  byId('range').replaceChildren();
  tryToDraw(() => showAnswer(cellAt(positions), cellAt(data.controls.map((control) => control.own)), data.target), (notice) => byId('range').append(notice));
}

// Sets the sliders and the answer to what the address says.
function followAddress() {
  const positions = askedPositions();
  const controls = data.controls.map((control) => ({...control, name: fieldName(control.pointer, data.config)}));
  byId('controls').replaceChildren();
  addSliders(byId('controls'), controls, positions, (moved) => {
    history.replaceState(null, '', `#${moved}`);
    answerAt(moved);
  });
  answerAt(positions);
}

document.title = `What if: ${data.title}`;
byId('title').textContent = data.title;
byId('kicker').textContent = `stakemine ${data.version}`.trim();
followAddress();
addEventListener('hashchange', followAddress);
tryToDraw(() => drawResult(byId('tables'), data.result), (notice) => byId('tables').append(notice));
byId('story').textContent = `Every position of the sliders was simulated under ${plural(data.seeds, 'seed')}: ${plural(data.cells.length * data.seeds, 'run')}. ` +
    'The headline and the curves are those of the config\'s own seed. The page needs no server and loads nothing.';
if (data.config) {
  byId('config').textContent = JSON.stringify(data.config, null, 2);
  show('config-details');
}
if (!data.repeat && data.config) {  // The hub or Python has made this page, so no file has its config.
  const quoted = (text) => `'${text.replaceAll('\'', '\'\\\'\'')}'`;
  const varied = data.controls.map(({pointer, values}) =>
    `--vary ${quoted(`${pointer}=${values.map((value) => JSON.stringify(value))}`)}`);
  const command = `stakemine whatif config.json ${varied.join(' ')} --target ${data.target} --seeds ${data.seeds}`;
  data.repeat = {command, missing: []};
  footLine('The command below needs the unchanged config. Save it beside this page, as config.json.');
}
fillOrigin();

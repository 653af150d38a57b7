// SPDX-License-Identifier: Apache-2.0
// The what-if page: the file holds the answer for each combination of the sliders. The address remembers their positions.
'use strict';

function cellAt(positions) {
  return data.cells[positions.reduce((cell, position, i) => cell * data.controls[i].values.length + position, 0)];
}

function startPositions() {
  const asked = (location.hash.match(/\d+/g) || []).map(Number);
  const isLegal = asked.length === data.controls.length && asked.every((position, i) => position < data.controls[i].values.length);
  return isLegal ? asked : data.controls.map((control) => control.own);
}

function answerAt(positions) {
  byId('range').replaceChildren();
  tryToDraw(() => showAnswer(cellAt(positions), cellAt(data.controls.map((control) => control.own)), data.target), (notice) => byId('range').append(notice));
}

document.title = `What if: ${data.title}`;
byId('title').textContent = data.title;
byId('kicker').textContent = `stakemine ${data.version}`.trim();
const positions = startPositions();
addSliders(byId('controls'), data.controls.map((control) => ({...control, name: fieldName(control.pointer, data.config)})), positions, (moved) => {
  history.replaceState(null, '', `#${moved}`);
  answerAt(moved);
});
answerAt(positions);
tryToDraw(() => drawResult(byId('tables'), data.result), (notice) => byId('tables').append(notice));
byId('story').textContent = `Every position of the sliders was simulated under ${plural(data.seeds, 'seed')}: ${plural(data.cells.length * data.seeds, 'run')}. ` +
    'The headline and the curves are those of the config\'s own seed. The page needs no server and loads nothing.';
if (data.config) {
  byId('config').textContent = JSON.stringify(data.config, null, 2);
  show('config-details');
}
if (!data.command) {  // the hub has saved this page
  const varied = data.controls.map(({pointer, values}) => `${pointer}=${values.map((value) => JSON.stringify(value))}`);
  data.command = `stakemine whatif config.json ${varied.map((text) => `--vary '${text.replaceAll('\'', '\'\\\'\'')}'`).join(' ')} --target ${data.target} --seeds ${data.seeds}`;
  footLine('To repeat the simulations, save the unchanged config as config.json.');
}
fillOrigin();

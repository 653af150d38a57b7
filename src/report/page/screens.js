// SPDX-License-Identifier: Apache-2.0
// Shows the screen that the hub has chosen: "link", "runs", "network" or "file".
'use strict';

function showScreen(name, draw) {
  byId(`${name}-screen`).hidden = false;
  byId(`to-${name}`).setAttribute('aria-current', 'page');
  draw();
}

const kScreen = document.body.dataset.screen;
if (kScreen === 'link') keepToken();
if (kScreen === 'file') {
  openFile();
} else if (kScreen === 'network') {
  showScreen('network', networkScreen);
} else {
  showScreen('runs', runsScreen);
}

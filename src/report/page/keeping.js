// SPDX-License-Identifier: Apache-2.0
// Keeps the editor's config: as a full run, or as a what-if page.
'use strict';

// The hub describes a changed config by its differences from the baseline, if a request has room for both.
function bodyOf({text, folder, baseline}) {
  const kMostCharacters = 500000;
  const hasRoom = baseline && text.length + baseline.text.length < kMostCharacters;
  return hasRoom ? {text, folder, baseline} : {text, folder};
}

// "Run and keep", with its progress and its Stop button. currentDraft: returns the config as it is now.
function addStartButton(currentDraft) {
  const [start, progress, stop, kept] = ['start', 'progress', 'stop', 'kept'].map(byId);
  const seen = new Map();  // the last message about each run
  function showState(state) {
    if (!state || state.run !== progress.dataset.run || progress.hidden) return;
    Object.assign(progress, {max: state.rounds, value: state.round});
    if (state.state === 'running') return;
    const hadFocus = document.activeElement === stop;
    progress.hidden = stop.hidden = true;
    start.disabled = false;
    if (state.state === 'failed' || !state.round) {
      showErrors({error: state.error ?? 'The run was stopped before a round had ended.'});
    } else {
      Object.assign(kept, {href: reportAddress(state.run), hidden: false});
      kept.textContent = `Open the report of ${state.run}`;
      kept.dataset.run = state.run;
    }
    if (hadFocus) (kept.hidden ? start : kept).focus();
  }
  follow((message) => {
    seen.set(message.run, message);
    showState(message);
  });
  start.addEventListener('click', async ({detail: clicks}) => {
    if (clicks > 1) return;  // A short run may have ended between the two clicks.
    const hadFocus = document.activeElement === start;
    start.disabled = true;
    const {status, data} = await request('runs', bodyOf(currentDraft()));
    if (status !== 201) {
      start.disabled = false;
      showErrors(data);
      return;
    }
    Object.assign(progress, {value: 0, hidden: false}).dataset.run = data.run;
    delete kept.dataset.run;
    kept.hidden = true;
    stop.hidden = false;
    if (hadFocus) stop.focus();
    showState(seen.get(data.run));
  });
  stop.addEventListener('click', () => stopRun(progress.dataset.run));
}

// A page has the answers for all combinations of its sliders, so the user chooses them. At first, it gets two.
function offerSlidersForPage(sliders) {
  const box = byId('saved-sliders');
  const earlier = new Map([...box.elements].map((input) => [input.value, input.checked]));
  const isSameSet = sliders.length === earlier.size && sliders.every(({pointer}) => earlier.has(pointer));
  const choices = sliders.map((slider, i) => {
    const input = element('input', {type: 'checkbox', value: slider.pointer});
    Object.assign(input, {checked: isSameSet ? earlier.get(slider.pointer) : i < 2, values: slider.values});
    return element('label', {}, input, ` ${slider.name}`);
  });
  box.replaceChildren(...choices.length ? [element('legend', {}, 'Sliders of the saved page:'), ...choices] : []);
}

async function savePage(draft, name) {
  const chosen = [...byId('saved-sliders').elements].filter((input) => input.checked);
  const controls = chosen.map(({value: pointer, values}) => ({pointer, values}));
  Object.assign(byId('share'), {disabled: true, textContent: 'Simulating…'});
  const {status, data} = await request('share', {...bodyOf(draft), target: kTarget, controls, seeds: kSeeds});
  Object.assign(byId('share'), {disabled: false, textContent: 'Save as a page'});
  const file = `${fileName(name.replace(/\.json$/, ''))}-whatif.html`;
  status === 200 ? download(file, 'text/html', data) : showErrors(data);
}

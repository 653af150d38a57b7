// SPDX-License-Identifier: Apache-2.0
// The second screen of the hub: one network, simulated again after every change.
'use strict';

const kSeeds = 5, kAnswerWithin_s = 1;

const valueAt = (config, pointer) => pointer.split('/').slice(1).reduce((node, key) => node?.[key], config);

function withValue(config, pointer, value) {
  const changed = parseJson(JSON.stringify(config)), keys = pointer.split('/').slice(1), key = keys.pop();
  keys.reduce((node, name) => (node[name] ??= {}), changed)[key] = value;
  return changed;
}

// Shows the errors of a response. Without an argument, it clears the list.
function showErrors({error, errors = error ? [{pointer: '/', message: error}] : []} = {}) {
  byId('errors').replaceChildren(...errors.map(({pointer, message}) => element('li', {'data-pointer': pointer}, pointer === '/' ? message : `${pointer}: ${message}`)));
}

// Joins the answers of several seeds, as a what-if page has them. A run lacks the key figure of a harm that it did not have.
function summary(runs) {
  const labels = [...new Set(runs.flatMap((run) => Object.keys(run.key_figures)))];
  const texts = (label) => {
    const seeds = runs.map((run) => run.key_figures[label] ?? ['none', 0]);
    return [seeds[0][0], rangeOf(seeds.sort((a, b) => a[1] - b[1]).map(([text]) => text))];
  };
  return {...runs[0], times: runs.map((run) => run.time_to_target_s), key_figures: Object.fromEntries(labels.map((label) => [label, texts(label)]))};
}

// Returns a function that simulates a config and shows the answer. The config's own seed is answered first; the others then add the range.
function answerer(unchangedConfig, target) {
  const simulate = (config, k, signal) => request('try', {target, within_s: kAnswerWithin_s,
    config: k ? {...config, seed: parseJson(`${BigInt.asUintN(64, BigInt(JSON.stringify(config.seed)) + BigInt(k))}`)} : config}, signal);
  const unchangedResponses = [];  // by seed; they are never abandoned, since all answers are compared with them
  const simulateUnchanged = (k) => (unchangedResponses[k] ??= simulate(unchangedConfig, k));
  let asked = new AbortController();
  return async (config) => {
    asked.abort();
    asked = new AbortController();
    const {signal} = asked, runs = [], before = [], isUnchanged = JSON.stringify(config) === JSON.stringify(unchangedConfig);
    byId('result').setAttribute('aria-busy', 'true');
    showErrors();
    for (let k = 0; k < kSeeds; ++k) {
      const [now, old] = await Promise.all([isUnchanged ? simulateUnchanged(k) : simulate(config, k, signal), simulateUnchanged(k)]);
      if (signal.aborted) return;  // a newer question is pending
      byId('result').removeAttribute('aria-busy');
      if (now.status !== 200) return showErrors(now.data);
      runs.push(now.data);
      before.push(old.status === 200 ? old.data : now.data);
      const run = summary(runs);
      showAnswer(run, isUnchanged ? run : summary(before), target);
    }
  };
}

// The config in the editor, or null after an error was shown.
function editedConfig() {
  try {
    const config = parseJson(byId('config').value);
    if (config?.constructor === Object) return config;
    showErrors({error: 'Expected a JSON object.'});
  } catch (error) {
    showErrors({error: error.message});
  }
  return null;
}

// Keeps the sliders and the editor equal, and calls `changed(config)` at the start and after each change.
function addEditor(unchanged, changed) {
  const write = (config) => { byId('config').value = JSON.stringify(config, null, 2); };
  const read = () => {
    let config = editedConfig();
    if (!config) return;
    const controls = controlsOf(config, unchanged);
    let positions = controls.map((control) => control.position);
    byId('controls').replaceChildren();
    addSliders(byId('controls'), controls, positions, (moved) => {
      controls.forEach(({pointer, values, own}, i) => {
        // An assumed value stays unwritten, because other defaults depend on whether it is written.
        const isAssumed = moved[i] === own && valueAt(unchanged, pointer) === undefined;
        if (moved[i] !== positions[i]) config = withValue(config, pointer, isAssumed ? undefined : values[moved[i]]);
      });
      positions = moved;
      write(config);
      changed(config);
    });
    changed(config);
  };
  let typing = 0;
  byId('config').addEventListener('input', () => {
    clearTimeout(typing);
    typing = setTimeout(read, 300);
  });
  write(unchanged);
  read();
}

// "Run and keep", with its progress and its Stop button.
function addStartButton() {
  const [start, progress, stop, kept] = ['start', 'progress', 'stop', 'kept'].map(byId);
  const seen = new Map();  // the last message about each run
  function showState(state) {
    if (!state || state.run !== progress.dataset.run) return;
    Object.assign(progress, {max: state.rounds, value: state.round});
    if (state.state === 'running') return;
    const hadFocus = document.activeElement === stop;
    progress.hidden = stop.hidden = true;
    start.disabled = false;
    if (state.state === 'failed' || !state.round) {
      showErrors({error: state.error ?? 'The run was stopped before a round had ended.'});
    } else {
      Object.assign(kept, {href: `api/runs/${encodeURIComponent(state.run)}/report.html`, hidden: false}).dataset.run = state.run;
    }
    if (hadFocus) (kept.hidden ? start : kept).focus();
  }
  follow((message) => {
    seen.set(message.run, message);
    showState(message);
  });
  start.addEventListener('click', async () => {
    const config = editedConfig();
    if (!config) return;
    const {status, data: got} = await request('runs', {config});
    if (status !== 201) return showErrors(got);
    Object.assign(progress, {value: 0, hidden: false}).dataset.run = got.run;
    delete kept.dataset.run;
    stop.hidden = false;
    if (document.activeElement === start) stop.focus();
    kept.hidden = start.disabled = true;
    showState(seen.get(got.run));
  });
  stop.addEventListener('click', () => request(`runs/${encodeURIComponent(progress.dataset.run)}/stop`, {}));
}

async function savePage({name, config: unchanged}, target) {
  const config = editedConfig();
  if (!config) return;
  const controls = controlsOf(config, unchanged).slice(0, 2).map(({pointer, values}) => ({pointer, values}));
  Object.assign(byId('share'), {disabled: true, textContent: 'Simulating…'});
  const {status, data: page} = await request('share', {config, target, controls, seeds: kSeeds});
  Object.assign(byId('share'), {disabled: false, textContent: 'Save as a page'});
  status === 200 ? download(`${name}-whatif.html`, 'text/html', page) : showErrors(page);
}

async function networkScreen() {
  const query = new URLSearchParams(location.search), target = Number(query.get('target')) || 0.95;
  const {status, data: found} = await request(`config?from=${encodeURIComponent(query.get('from') || '')}`);
  if (status !== 200) return showErrors(found);
  byId('title').textContent = found.config.description || found.name;
  document.title = `${found.name} – stakemine`;
  addEditor(found.config, answerer(found.config, target));
  addStartButton();
  byId('share').addEventListener('click', () => savePage(found, target));
}

function showScreen(name, draw) {
  byId(`${name}-screen`).hidden = false;
  byId(`to-${name}`).setAttribute('aria-current', 'page');
  draw();
}

// The hub chooses "link", "runs", "network" or "file".
const kScreen = document.body.dataset.screen;
if (kScreen === 'link') keepToken();
if (kScreen === 'file') {
  openFile();
} else if (kScreen === 'network') {
  showScreen('network', networkScreen);
} else {
  showScreen('runs', runsScreen);
}

// SPDX-License-Identifier: Apache-2.0
// Simulates the editor's config for a moment, and shows the answer beside that of the unchanged config.
'use strict';

const kSeeds = 5, kAnswerWithin_s = 1;
const kTarget = Number(new URLSearchParams(location.search).get('target')) || 0.95;

// Shows the mistakes in a response. Without an argument, it clears the list.
function showErrors(data) {
  const item = ({pointer, line, message}) => element('li', {'data-pointer': pointer},
      [line && `line ${line}`, pointer !== '/' && pointer, message].filter(Boolean).join(': '));
  byId('errors').replaceChildren(...data ? mistakesIn(data).map(item) : []);
  if (data) showBusy(false);
}

function showBusy(isBusy) {
  byId('busy').hidden = !isBusy;
  byId('result').ariaBusy = isBusy ? 'true' : null;
}

// Joins the answers of several seeds, as a what-if page has them. A run lacks the key figure of a harm that it did
// not have. A later seed without a finished round is left out.
function summary(answers) {
  const runs = answers.filter((run, seed) => seed === 0 || run.rounds > 0);
  const labels = [...new Set(runs.flatMap((run) => Object.keys(run.key_figures)))];
  const texts = (label) => {
    const seeds = runs.map((run) => run.key_figures[label] ?? ['none', 0]);
    return [seeds[0][0], rangeOf(seeds.sort((a, b) => a[1] - b[1]).map(([text]) => text))];
  };
  const figures = Object.fromEntries(labels.map((label) => [label, texts(label)]));
  return {...runs[0], times: runs.map((run) => run.time_to_target_s), key_figures: figures};
}

const simulate = ({text, folder}, seed, signal) =>
  request('try', {target: kTarget, within_s: kAnswerWithin_s, later_seed: seed, text, folder}, signal);

// What the hub says about the unchanged config. Each request is made once, since all answers are compared with it.
function baselineOf({text, folder}) {
  const responses = new Map();
  const once = async (name, ask) => {
    if (!responses.has(name)) responses.set(name, ask());
    const response = await responses.get(name);
    if (response.status === 0) responses.delete(name);
    return response;
  };
  return {
    checked: () => once('checked', () => request('edit', {text, folder})),
    withSliders: () => once('sliders', () => request('edit', {text, folder, unchanged: {}})),
    simulated: (seed) => once(seed, () => simulate({text, folder}, seed)),
  };
}

// The config's own seed is answered first; the others then add the range. config: a response to api/edit.
async function preview(config, baseline, signal) {
  const isUnchanged = config.identity === (await baseline.checked()).data.identity;
  const runs = [], before = [];
  for (let seed = 0; seed < kSeeds; ++seed) {
    const asked = isUnchanged ? baseline.simulated(seed) : simulate(config, seed, signal);
    const [now, old] = await Promise.all([asked, baseline.simulated(seed)]);
    if (signal.aborted) return;
    if (now.status !== 200) {
      showErrors(now.data);
      return;
    }
    showBusy(false);
    runs.push(now.data);
    before.push(old.status === 200 ? old.data : now.data);
    const run = summary(runs);
    showAnswer(run, isUnchanged ? run : summary(before), kTarget);
  }
}

// SPDX-License-Identifier: Apache-2.0
// The second screen of the hub: the text of a config and its sliders. Only the hub reads and changes that text.
'use strict';

// Whether the user has put another config into the editor: most of the text is new.
function isReplaced(before, after) {
  const shorter = Math.min(before.length, after.length);
  let start = 0, end = 0;
  while (start < shorter && before[start] === after[start]) ++start;
  while (start + end < shorter && before.at(-1 - end) === after.at(-1 - end)) ++end;
  return start + end <= shorter / 2;
}

function nameOfSlider({pointer, group}) {
  const config = {miners: {[pointer.split('/')[2]]: {name: group}}};
  return fieldName(pointer.replace(/\/median$/, ''), config);
}

// The changes that put the sliders at these positions. An assumed value stays unwritten, because other defaults depend
// on whether it is written.
function changesOf(sliders, positions) {
  const changes = {};
  sliders.forEach(({pointer, values, position, own, isAssumed}, i) => {
    if (positions[i] !== position) changes[pointer] = positions[i] === own && isAssumed ? null : values[positions[i]];
  });
  return changes;
}

class Editor {
  #source;
  #original;
  #baseline;
  #inputs;  // the state of the data files with which the baseline was simulated
  #typing = 0;
  #nextQuestion = latestOnly();
  // {text, folder, isFolderTyped, baseline: {name, text, folder}}. Without a baseline, the next valid text becomes one.
  draft = {text: '', folder: ''};

  constructor(source, {name, text, folder}) {
    this.#source = source;
    this.#original = {text, folder, baseline: {name, text, folder}};
    byId('config').addEventListener('input', () => this.#takeText());
    byId('paths').addEventListener('input', () => this.#takeTyped({folder: byId('paths').value, isFolderTyped: true}));
    byId('discard').addEventListener('click', () => confirm('Discard your edits of this config?') && this.open());
    addEventListener('beforeunload', (event) => {
      if (this.draft.text !== text && !isKept(draftName(source), this.draft.text)) event.preventDefault();
    });
  }

  open(draft = this.#original) {
    this.draft = {};
    byId('config').value = draft.text;
    byId('paths').value = draft.folder;
    byId('title').textContent = draft.baseline?.name ?? 'A new config';
    this.#change(draft);
    this.#check(this.#beginQuestion());
  }

  #change(members) {
    Object.assign(this.draft, members);
    if ('baseline' in members) this.#baseline = members.baseline && baselineOf(members.baseline);
    const isEdited = this.draft.text !== this.#original.text || Boolean(this.draft.isFolderTyped);
    store(draftName(this.#source), isEdited ? this.draft : null);
    byId('discard').hidden = !isEdited;
  }

  // What is shown no longer belongs to the config.
  #beginQuestion() {
    byId('kept').hidden = true;
    showBusy(true);
    return this.#nextQuestion();
  }

  #takeText() {
    const text = byId('config').value;
    const folder = this.draft.isFolderTyped ? this.draft.folder : '';
    if (isReplaced(this.draft.text, text)) this.#change({baseline: null, folder});
    this.#takeTyped({text});
  }

  // The sliders wait until the hub has read the text, so that they cannot overwrite it.
  #takeTyped(members) {
    this.#change(members);
    byId('controls').disabled = true;
    const signal = this.#beginQuestion();
    clearTimeout(this.#typing);
    this.#typing = setTimeout(() => this.#check(signal), 300);
  }

  async #check(signal) {
    const {text, folder} = this.draft;
    const checks = [request('edit', {text, folder}, signal), this.#baseline?.checked()];
    const [{status, data: config}, unchanged] = await Promise.all(checks);
    if (signal.aborted) return;
    showErrors(status === 200 ? undefined : config);
    byId('controls').disabled = true;
    if (!this.draft.isFolderTyped) byId('paths').value = config.folder ?? folder;
    if (status !== 200) return;
    if (!this.draft.isFolderTyped) this.#change({folder: config.folder});
    if (unchanged?.status !== 200) this.#takeAsBaseline(config);
    byId('title').textContent = config.description || this.draft.baseline.name;
    this.#preview(config, signal);
    await this.#showSliders(config, signal);
  }

  #takeAsBaseline({text, folder, description}) {
    const name = this.draft.baseline?.name ?? (description ? `“${description}”` : 'A config without a description');
    this.#change({baseline: {name, text, folder}});
  }

  async #showSliders({text, folder}, signal) {
    const before = (await this.#baseline.withSliders()).data.sliders ?? [];
    const unchanged = Object.fromEntries(before.map(({pointer, values, position}) => [pointer, values[position]]));
    const isBaseline = text === this.draft.baseline.text;
    const found = isBaseline ? before : (await request('edit', {text, folder, unchanged}, signal)).data.sliders;
    if (signal.aborted || !found) return;
    const assumed = new Set(before.filter((slider) => !slider.is_written).map((slider) => slider.pointer));
    const sliders = found.map((one) => ({...one, name: nameOfSlider(one), isAssumed: assumed.has(one.pointer)}));
    const box = byId('controls');
    box.replaceChildren(sliders.length ? '' : 'This config has no sliders. Edit its text.');
    const move = (positions) => this.#move(text, changesOf(sliders, positions));
    addSliders(box, sliders, sliders.map((slider) => slider.position), move);
    box.disabled = false;
    offerSlidersForPage(sliders);
  }

  // All changes are made to the text as it was typed, so that a slider that goes back restores it.
  async #move(typed, changes) {
    const signal = this.#beginQuestion();
    const {folder} = this.draft;
    const {status, data: config} = await request('edit', {text: typed, folder, set: changes}, signal);
    if (signal.aborted) return;
    showErrors(status === 200 ? undefined : config);
    if (status !== 200) return;
    const editor = byId('config');
    Object.assign(editor, {value: config.text, scrollTop: editor.scrollTop});
    this.#change({text: config.text});
    this.#preview(config, signal);
  }

  #preview(config, signal) {
    const hasOtherInputs = this.#inputs !== undefined && this.#inputs !== config.inputs;
    if (hasOtherInputs) this.#baseline = baselineOf(this.draft.baseline);
    this.#inputs = config.inputs;
    preview(config, this.#baseline, signal);
  }
}

// A draft outlives its source, such as a run whose folder was removed.
async function networkScreen() {
  const source = currentSource();
  const [, name] = source;
  const {status, data} = await readSource(source);
  if (status === 401) return;
  addSourceChoice(source);
  byId('source-warning').hidden = !data.warning;
  byId('source-warning').textContent = `The answers below are not those of the run. ${data.warning ?? ''}`;
  document.title = `${name} – stakemine`;
  const editor = new Editor(source, status === 200 ? data : {name, text: '', folder: ''});
  const draft = recall(draftName(source)) ?? undefined;
  status === 200 || draft ? editor.open(draft) : showErrors(data);
  addStartButton(() => editor.draft);
  byId('share').addEventListener('click', () => savePage(editor.draft, name));
}

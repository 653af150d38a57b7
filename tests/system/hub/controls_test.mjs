// SPDX-License-Identifier: Apache-2.0
// Uses the less common controls of the hub and of a what-if page.
import assert from 'node:assert/strict';
import {writeFileSync} from 'node:fs';
import {join} from 'node:path';
import {config, downloaded, folder, open, press, runTests, slow, stakemine, startHub} from './browser.mjs';

const texts = (page, selector) => page.$$eval(selector, (all) => all.map((node) => node.textContent));

// Presses a button that copies, and returns the text.
async function copied(page, button) {
  await page.evaluate(() => {
    window.copied = null;
    navigator.clipboard.writeText = async (text) => { window.copied = text; };
  });
  await press(page, button);
  return (await page.waitForFunction('window.copied')).jsonValue();
}

const data = {type: 'make_regression', n_samples: 200, n_features: 4};
const training = {type: 'federated_averaging', local_epochs: 1, learning_rate: 0.01};
writeFileSync(join(folder, 'numbers.json'), JSON.stringify({
  seed: 1, rounds: 3, task: {type: 'learning', data, placement: 'iid', model: 'linear_regression', training},
  miners: [{count: 4, upload: '10 Mbit/s'}]}));

await runTests(slow({
  async 'a what-if page names rules, and saves its curve and its citation'() {
    stakemine('whatif', 'numbers.json', '--vary', '/aggregation="mean",{"type":"trimmed_mean"}', '--seeds', '1',
        '--out', 'rules.html');
    const page = await open(`file://${folder}/rules.html`);
    await page.evaluate(() => {  // A page frees a saved file after a minute.
      const [wait, revoke] = [setTimeout, URL.revokeObjectURL];
      window.setTimeout = (act, milliseconds) => wait(act, Math.min(milliseconds, 1500));
      URL.revokeObjectURL = (address) => revoke(window.revoked = address);
    });
    assert.deepEqual((await texts(page, '.ticks span')).slice(0, 2), ['mean', 'trimmed_mean']);
    await press(page, '#controls input', 'End');
    await press(page, '[aria-label="Save this chart"] button:last-child');
    const name = await page.$eval('#chart', (chart) => fileName(chart.ariaLabel));
    assert.match(String(await downloaded(`${name}.csv`)), /^series,"simulated time, seconds",.*\n.*,[\d.]+,[\d.]+\n/);
    await page.waitForFunction('window.revoked');
    assert.match(await copied(page, '#foot button'), /^@misc\{stakemine,\n/);
    await page.waitForFunction('!document.querySelector("[data-result]")');
  },

  async 'the table of runs can be copied, and lists all studies'() {
    const runs = join(folder, 'copied');
    for (const rounds of ['1', '2']) {
      stakemine('run', config, '--rounds', rounds, '--out', join(runs, `run-${rounds}`));
      stakemine('scale', 'numbers.json', '--nodes', '2', '--no-advice', '--out', join(runs, `study-${rounds}`));
    }
    const page = await open(await startHub(runs));
    for (const run of ['run-1', 'run-2']) {
      await page.waitForSelector(`tr[data-run=${run}]`);
      await press(page, `tr[data-run=${run}] input`, ' ');
    }
    await page.waitForSelector('#differences tr[data-pointer]');
    assert.equal(await copied(page, '#differences button:last-child'), 'field,run-1,run-2\n/rounds,1,2\n');
    assert.match(await copied(page, '#rows + .save button:last-child'), /^run,state,.*\nrun-\d,.*\nrun-\d,.*\n$/);
    assert.deepEqual((await texts(page, '#studies a')).sort(), ['study-1', 'study-2']);
  },

  async 'the table follows a running simulation, also after a lost connection'() {
    const runs = join(folder, 'followed');
    stakemine('run', 'numbers.json', '--out', join(runs, 'numbers'));
    const page = await open(await startHub(runs));
    await page.evaluateOnNewDocument(() => {
      window.sockets = [];
      window.WebSocket = class extends WebSocket {
        constructor(url) { window.sockets.push(super(url)); }
      };
    });
    await page.reload();
    await page.waitForFunction('sockets[0]?.readyState === WebSocket.OPEN');
    await page.evaluate('sockets[0].close()');
    await page.waitForFunction('sockets[1]?.readyState === WebSocket.OPEN');
    const run = await page.evaluate(async () => {
      const {data: {config: stored}} = await request('config?from=numbers');
      return (await request('runs', {config: {...stored, rounds: 1e8}})).data.run;
    });
    const state = `document.querySelector('tr[data-run="${run}"]')?.cells[2].textContent`;
    const first = await (await page.waitForFunction(`/^round /.test(${state}) && ${state}`)).jsonValue();
    await page.waitForFunction(`${state} !== '${first}'`);
    assert.match(await page.evaluate(state), /^round [\d,]+ of 100,000,000$/);
  },

  async 'local epochs and uploads get sliders'() {
    const runs = join(folder, 'slid');
    stakemine('run', 'numbers.json', '--out', join(runs, 'numbers'));
    const link = await startHub(runs), page = await open(link);
    await page.goto(`${new URL(link).origin}/network?from=numbers`);
    await page.waitForSelector('#controls input');
    const pointers = await page.$$eval('#controls input', (all) => all.map((input) => input.dataset.pointer));
    for (const pointer of ['/task/training/local_epochs', '/miners/0/upload']) assert.ok(pointers.includes(pointer));
  },
}));

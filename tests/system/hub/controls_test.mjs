// SPDX-License-Identifier: Apache-2.0
// Uses the less common controls of a what-if page.
import assert from 'node:assert/strict';
import {writeFileSync} from 'node:fs';
import {join} from 'node:path';
import {downloaded, folder, open, press, runTests, slow, stakemine} from './browser.mjs';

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
}));

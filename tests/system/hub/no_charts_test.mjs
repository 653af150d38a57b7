// SPDX-License-Identifier: Apache-2.0
// A program that was built without the chart library writes pages whose script of that library is empty.
import assert from 'node:assert/strict';
import {readFileSync, writeFileSync} from 'node:fs';
import {join} from 'node:path';
import {config, folder, open, runTests, stakemine} from './browser.mjs';

const titlesOf = (page) => page.$$eval('h3', (titles) => titles.map((title) => title.textContent));
const countOf = (page, selector) => page.$$eval(selector, (found) => found.length);

async function expectTablesForCharts(name) {
  const whole = readFileSync(join(folder, name), 'utf8'), bare = join(folder, 'bare.html');
  writeFileSync(bare, whole.replace(/(<script nonce="\w+">)[^]*?(<\/script>)/, '$1$2'));
  const usual = await open(`file://${join(folder, name)}`), page = await open(`file://${bare}`);
  const charts = await countOf(usual, '.plot');
  assert.ok(charts > 0);
  assert.equal(await countOf(usual, '#no-charts'), 0);
  assert.deepEqual(await titlesOf(page), await titlesOf(usual));
  assert.equal(await countOf(page, '.plot'), 0);
  assert.equal(await countOf(page, 'table'), await countOf(usual, 'table') + charts);
  const notice = await page.$eval('#no-charts', (found) => found.textContent);
  assert.match(notice, /tools\/bootstrap --page.*STAKEMINE_NODE_MODULES/);
  assert.doesNotMatch(await page.$eval('main', (main) => main.innerText), /undefined|\[object/);
}

await runTests({
  async 'the page of a run has a table for each chart'() {
    stakemine('run', config, '--rounds', '15', '--out', 'run');
    await expectTablesForCharts('run/report.html');
  },

  async 'the page of a study has a table for each chart'() {
    stakemine('scale', 'star-scaling', '--nodes', '4,8,16', '--repetitions', '1', '--set', '/rounds=2',
        '--out', 'scale');
    await expectTablesForCharts('scale/report.html');
  },
});

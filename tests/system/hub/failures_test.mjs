// SPDX-License-Identifier: Apache-2.0
// Plants faults in pages. The part that fails says so in its place, and the others are still drawn.
import assert from 'node:assert/strict';
import {spawnSync} from 'node:child_process';
import {cpSync, existsSync, readFileSync, writeFileSync} from 'node:fs';
import {join} from 'node:path';
import {config, folder, open, problems, program, runTests, stakemine, storedFolders} from './browser.mjs';

const texts = (page, selector) => page.$$eval(selector, (all) => all.map((node) => node.textContent));

// Opens a page in which one function throws. Returns it, and the ids of the places that have a notice.
async function openBroken(name, broken) {
  const whole = readFileSync(join(folder, name), 'utf8'), head = `function ${broken}(`;
  const planted = `${head}) { throw new Error('<b>planted</b>'); }\nfunction unused(`;
  writeFileSync(join(folder, 'broken.html'), whole.replace(head, planted));
  const page = await open(`file://${folder}/broken.html`);
  const partIds = await page.$$eval('.failure', (all) => all.map((node) => node.closest('[id]')?.id ?? 'head'));
  for (const notice of await texts(page, '.failure')) assert.match(notice, /could not be drawn.*<b>planted<\/b>/);
  assert.equal(problems.splice(0).filter((problem) => problem.includes('planted')).length, partIds.length);
  assert.ok(await page.$('#citation'), 'the page has its end');
  return {page, partIds};
}

await runTests({
  async 'the page of a run'() {
    stakemine('run', config, '--rounds', '5', '--out', 'run');
    const whole = await texts(await open(`file://${folder}/run/report.html`), 'figure:has(.plot svg) h3');
    for (const [broken, partId, lost] of [['addRocCurve', 'classes', 'ROC curve'], ['fillHead', 'head', ''],
                                          ['lanesOption', 'lanes-chart', 'Who did what']]) {
      const {page, partIds} = await openBroken('run/report.html', broken);
      assert.deepEqual(partIds, [partId]);
      assert.deepEqual(await texts(page, 'figure:has(.plot svg) h3'),
          whole.filter((title) => !lost || !title.startsWith(lost)));
    }
  },

  async 'the page of a study'() {
    stakemine('stress', 'stress/burst', '--nodes', '8', '--messages', '100', '--threads', '1,2', '--out', 'stress');
    for (const [broken, partId] of [['spreadOf', 'throughput'], ['addTables', 'parts']]) {
      const {page, partIds} = await openBroken('stress/report.html', broken);
      assert.deepEqual(partIds, [partId]);
      assert.ok(await page.$('#invariants table'));
    }
  },

  async 'a what-if page'() {
    stakemine('whatif', config, '--vary', '/rounds=1,2', '--seeds', '1', '--set', '/rounds=2', '--out', 'whatif.html');
    for (const [broken, partId] of [['showAnswer', 'range'], ['drawResult', 'tables']])
      assert.deepEqual((await openBroken('whatif.html', broken)).partIds, [partId]);
  },

  // `report` draws this old study from the data in its page. The data of a run make its sections fail.
  'no figures are saved from a page with a failed section'() {
    cpSync(join(storedFolders('0.5.0'), 'incentives'), join(folder, 'old'), {recursive: true});
    stakemine('run', config, '--rounds', '2', '--out', 'short');
    cpSync(join(folder, 'short/report.html'), join(folder, 'old/report.html'));
    const {status, stderr} = spawnSync(program, ['report', 'old', '--figures', 'paper'], {cwd: folder});
    assert.match(String(stderr), /a script of the page failed: .*TypeError/);
    assert.deepEqual([status, existsSync(join(folder, 'paper'))], [1, false]);
  },
});

// SPDX-License-Identifier: Apache-2.0
// Whole jobs in the hub's list: follow runs while they begin and end, and compare them.
import assert from 'node:assert/strict';
import {spawn} from 'node:child_process';
import {once} from 'node:events';
import {readFileSync, rmSync, writeFileSync} from 'node:fs';
import {join} from 'node:path';
import {downloaded, folder, open, press, program, runTests, stakemine, startHub, stopHub} from './browser.mjs';
import {shownRuns, textOf, waitForText, writeJson} from './hub_screens.mjs';

const kNetwork = {rounds: 3, task: {type: 'synthetic', shards: 1000, shard_work: '1 Gflop'}, miners: [{count: 20}]};
const kEndless = {...kNetwork, rounds: 1e8};
writeJson('network.json', kNetwork);
writeJson('endless.json', kEndless);

const stateOf = (run) => `tr[data-run="${run}"] td:nth-child(4)`;
const keep = (page, config) => page.evaluate((one) => request('runs', {config: one}), config);

async function select(page, ...runs) {
  for (const run of runs) {
    await page.waitForSelector(`tr[data-run="${run}"]`);
    await press(page, `tr[data-run="${run}"] input`, ' ');
  }
}

await runTests({
  async 'a run of the command line is shown while it runs, and after it was killed'() {
    const runs = join(folder, 'followed');
    const page = await open(await startHub(runs));
    const run = spawn(program, ['run', 'endless.json', '--quiet', '--out', join(runs, 'long')], {cwd: folder});
    try {
      await waitForText(page, stateOf('long'), /^round [\d,]+ of 100,000,000$/);
      const first = await textOf(page, stateOf('long'));
      await waitForText(page, stateOf('long'), new RegExp(`^(?!${first})round`));
      assert.equal(await page.$('tr[data-run=long] button'), null, 'only its own terminal stops it');
    } finally {
      run.kill('SIGKILL');
      await once(run, 'exit');
    }
    await waitForText(page, stateOf('long'), /^killed after round [\d,]+ of/);
    await waitForText(page, '#left-out', /longkilled.*--resume/);
    stakemine('run', 'network.json', '--out', join(runs, 'long'), '--force');
    await waitForText(page, stateOf('long'), /^done$/);
  },

  async 'a run of the hub is stopped from the list, and its row goes with its folder'() {
    const runs = join(folder, 'stopped');
    const page = await open(await startHub(runs));
    await keep(page, kEndless);
    await waitForText(page, stateOf('hub-1'), /^round /);
    await press(page, 'tr[data-run=hub-1] button');
    await waitForText(page, stateOf('hub-1'), /^interrupted$/);
    rmSync(join(runs, 'hub-1/summary.json'));
    await waitForText(page, '#left-out', /hub-1not listedit is damaged: summary\.json is missing/);
    rmSync(join(runs, 'hub-1'), {recursive: true});
    await page.waitForSelector('#no-runs:not([hidden])');
  },

  async 'a tab says that the hub is gone, and the terminal says how to go on'() {
    const runs = join(folder, 'left');
    const link = await startHub(runs);
    const page = await open(link);
    await keep(page, kEndless);
    await waitForText(page, stateOf('hub-1'), /^round /);
    const run = join(runs, 'hub-1');
    assert.ok((await stopHub()).includes(`stakemine run ${run}/config.json --resume --out ${run}\n`));
    await page.waitForSelector('#gone:not([hidden])');
    const again = await startHub(runs, '--port', new URL(link).port);
    await page.waitForSelector('#locked:not([hidden])');
    await page.goto(`${new URL(link).origin}/api/runs/hub-1/report.html`);
    await page.waitForSelector('#locked:not([hidden])');
    await page.goto(again);
    await waitForText(page, stateOf('hub-1'), /^interrupted$/);
  },

  async 'runs without a model are ranked by equal work, and drawn by their round times'() {
    const runs = join(folder, 'compared');
    stakemine('run', 'network.json', '--out', join(runs, 'short'));
    stakemine('run', 'network.json', '--set', '/rounds=30', '--set', '/miners/0/count=40', '--out', join(runs, 'wide'));
    for (const name of ['study-1', 'study-2'])
      stakemine('scale', 'network.json', '--nodes', '2', '--no-advice', '--out', join(runs, name));
    const page = await open(await startHub(runs));
    await shownRuns(page);
    const top = () => page.$eval('#rows', (box) => box.offsetTop);
    const before = await top();
    await select(page, 'short', 'wide');
    await page.waitForSelector('#runs-chart[data-curves="2"][aria-label^="Round time"]');
    await waitForText(page, '#ranking', /^Lowest round time: wide/);
    assert.equal(await top(), before, 'the list stays in its place');
    await press(page, '#differences .save button:last-child');
    const differences = String(await downloaded('what-differs.csv'));
    assert.equal(differences, 'field,short,wide\n/rounds,3,30\n/miners/0/count,20,40\n');
    await press(page, '#rows + .save button:last-child');
    const {virtual_time_s: time} = JSON.parse(readFileSync(join(runs, 'short/summary.json')));
    const saved = String(await downloaded('runs.csv')).split('\n').find((line) => line.startsWith('short,'));
    assert.ok(saved.split(',').some((cell) => Math.abs(cell - time) < 1e-12 * time), saved);
    assert.equal((await page.$$('#studies a')).length, 2);
  },

  async 'an edited file is a difference, and a filter that cannot be read says so'() {
    const runs = join(folder, 'edited');
    writeJson('staked.json', {...kNetwork, miners: [{count: 2, stake: {type: 'csv', path: 's.csv', column: 'stake'}}]});
    for (const [name, stake] of [['even', 1], ['skewed', 99]]) {
      writeFileSync(join(folder, 's.csv'), `stake\n1\n${stake}\n`);
      stakemine('run', 'staked.json', '--out', join(runs, name));
    }
    const page = await open(await startHub(runs));
    await select(page, 'even', 'skewed');
    await waitForText(page, '#differences', /content of s\.csv/);
    await page.type('#filter', 'miners>=1,000');
    await waitForText(page, '#count', /^Not filtered: “1,000” cannot be compared with miners/);
  },
});

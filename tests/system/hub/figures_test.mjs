// SPDX-License-Identifier: Apache-2.0
// Saves the charts and tables of pages, with their buttons and with `stakemine report --figures`.
import assert from 'node:assert/strict';
import {spawnSync} from 'node:child_process';
import {existsSync, readFileSync, readdirSync, writeFileSync} from 'node:fs';
import {join} from 'node:path';
import {config, downloaded, folder, open, press, program, root, runTests, stakemine} from './browser.mjs';

const read = (name) => readFileSync(join(folder, name), 'utf8');
const texts = (page, selector) => page.$$eval(selector, (all) => all.map((one) => one.textContent));
const rules = ['trimmed_mean', 'mean', 'krum'];
// The runs differ in more than three fields, so they are named after their folders.
for (const rule of rules) {
  const aggregation = rule === 'mean' ? rule : JSON.stringify({type: rule, byzantine_share: 0.2});
  stakemine('run', config, '--rounds', '10', '--set', `/aggregation=${aggregation}`, '--out', rule);
}

await runTests({
  async 'the command and the buttons save the same figures'() {
    stakemine('report', ...rules, '--figures', 'out');
    const name = 'accuracy-on-test-rows', svg = read(`out/${name}.svg`);
    assert.match(svg, /width="84mm"/);
    for (const label of ['krum', 'round', 'accuracy on test rows']) assert.ok(svg.includes(`>${label}</text>`), label);
    assert.ok(read(`out/${name}.csv`).endsWith(`krum,10,${JSON.parse(read('krum/summary.json')).test_accuracy}\n`));
    assert.match(read(`out/${name}.pdf`), /^%PDF(?!.*Date \()/s);
    assert.equal(readFileSync(join(folder, `out/${name}.png`)).readUInt32BE(16), 1984);

    const page = await open(`file://${folder}/comparison.html`, 390);
    await page.emulateMediaFeatures([{name: 'prefers-color-scheme', value: 'dark'}]);
    assert.equal(readdirSync(join(folder, 'out')).length, 4 * (await page.$$('figure')).length + 2);
    await press(page, 'figure .save button');
    assert.equal(String(await downloaded(`${name}.svg`)), svg);
    await page.evaluate(() => {
      navigator.clipboard.writeText = () => Promise.reject(new Error('refused, as in a sandbox'));
      addEventListener('copy', (event) => { window.copied = event.clipboardData.getData('text/plain'); });
    });
    await press(page, '#numbers .save button:nth-child(2)');
    await page.waitForSelector('[data-result=copied]');
    assert.equal(await page.evaluate('copied'), read('out/tables/important-results-that-differ.tex'));
    assert.match(await page.evaluate('copied'), /trimmed\\_mean & mean & krum/);
    assert.equal(await page.evaluate('document.documentElement.scrollWidth'), 390);
  },

  'the figures of a scaling study keep their names'() {
    const miners = [{count: 8}, {count: 2, speed: '10 Gflop/s'}];
    writeFileSync(join(folder, 'fleet.json'), JSON.stringify({rounds: 1, task: {type: 'synthetic', shards: 600, shard_work: '1 Gflop'}, miners}));
    stakemine('scale', 'fleet.json', '--nodes', '10,20', '--out', 'fleet');
    stakemine('report', 'fleet', '--figures', 'designs');
    for (const name of ['round-time', 'speed-up']) assert.match(read(`designs/${name}-with-the-advice.csv`), /^decision,20,/m);
  },

  'a curve passes through a decided size that is not a listed one'() {
    const task = {type: 'synthetic', shards: 10000, shard_work: '1 Gflop', shard_size: 0, result_size: '10 MB'};
    const network = {hub: {bandwidth: '100 Mbit/s'}, link: {bandwidth: '100 Mbit/s'}};
    writeFileSync(join(folder, 'peak.json'), JSON.stringify({rounds: 1, task, miners: [{count: 10}], network}));
    stakemine('scale', 'peak.json', '--nodes', '20,500', '--out', 'peak');
    stakemine('report', 'peak', '--figures', 'curves');
    const decided = JSON.parse(read('peak/decision.json')).miners[0].count;
    const rows = read('curves/round-time-with-the-advice.csv').split('\n').map((row) => row.split(','));
    assert.ok(decided > 20 && decided < 500, `${decided} nodes`);
    assert.deepEqual(rows.filter(([name]) => name === 'as written').map(([, size]) => Number(size)), [20, decided, 500]);
  },

  'only figures of an earlier export are replaced'() {
    const file = 'again/accuracy-on-test-rows.csv';
    stakemine('report', ...rules, '--figures', 'again');
    stakemine('report', ...rules.slice(0, 2), '--figures', 'again');
    assert.ok(!read(file).includes('krum'));
    writeFileSync(join(folder, file), 'mine');
    const {status, stderr} = spawnSync(program, ['report', ...rules, '--figures', 'again'], {cwd: folder, encoding: 'utf8'});
    assert.deepEqual([status, read(file)], [2, 'mine'], stderr);
  },

  'a wrong folder or browser is reported in one line'() {
    for (const [out, browser, expected] of [['mean/rounds.csv/x', 'chromium', 2], ['none', 'no-such-browser', 2], ['none', 'false', 1]]) {
      const {status, stderr} = spawnSync(program, ['report', 'mean', '--figures', out], {cwd: folder, encoding: 'utf8', env: {...process.env, STAKEMINE_BROWSER: browser}});
      assert.deepEqual([status, stderr.trim().split('\n').length, existsSync(join(folder, out))], [expected, 1, false], stderr);
    }
  },

  async 'a comparison keeps the choice in its address, and ends with its command and the citation'() {
    const file = stakemine('report', ...rules).trim();
    const page = await open(`file://${folder}/${file}`);
    for (const value of ['2', 'train_loss', 'test_loss']) await press(page, `#choices [value="${value}"]`, ' ');
    assert.equal(await page.evaluate('location.hash'), '#runs=1,3&metrics=test_accuracy,test_loss&by=round');
    await page.reload();
    assert.deepEqual(await texts(page, 'figure h3'), ['Accuracy on test rows', 'Test loss']);
    assert.deepEqual(await texts(page, 'figure:first-child .key li'), ['trimmed_mean', 'krum']);
    assert.deepEqual(await texts(page, '#numbers thead th'), ['Result', 'trimmed_mean', 'krum']);
    const [command, citation] = await texts(page, '#command, #citation');
    const [, title, author] = /title: "(.*)"\nauthors:\n.*"(.*)"/.exec(readFileSync(join(root, 'CITATION.cff'), 'utf8'));
    assert.ok(command.endsWith(`report ${rules.join(' ')}`), command);
    assert.ok(citation.startsWith(`${author}. ${title}. Version `), citation);
  },

  async 'the large pictures of 1,000 miners are saved'() {
    stakemine('run', 'stake-mine', '--rounds', '1', '--out', 'thousand');
    stakemine('report', 'thousand', '--figures', 'thousand-figures');
    assert.equal(JSON.parse(read('thousand/summary.json')).miners, 1000);
    const names = readdirSync(join(folder, 'thousand-figures')).filter((name) => name.startsWith('who-did-what'));
    assert.deepEqual(names.map((name) => name.slice(-3)).sort(), ['csv', 'pdf', 'png', 'svg']);
  },

  async 'the ideal speed-up is the total computing power'() {
    const miners = [{count: 3}, {stake: 5, speed: '5 Gflop/s'}], task = {type: 'synthetic', shards: 160, shard_work: '1 Gflop'};
    writeFileSync(join(folder, 'unequal.json'), JSON.stringify({seed: 1, rounds: 1, task, miners}));
    stakemine('scale', 'unequal.json', '--nodes', '4,8', '--repetitions', '1', '--no-advice', '--out', 'unequal');
    const page = await open(`file://${folder}/unequal/report.html`);
    const rows = await page.evaluate('charts.find(({figure}) => figure.name === "Speed-up").figure.values()');
    assert.deepEqual(rows.filter(([name]) => name.startsWith('ideal')).map((row) => row[2].toFixed(3)), ['8.000', '16.000']);
  },

  async 'a stress test labels each number of threads'() {
    stakemine('stress', 'stress/burst', '--nodes', '8', '--messages', '100', '--threads', '1,2,4,8', '--out', 'threads');
    const page = await open(`file://${folder}/threads/report.html`);
    const labels = await page.$eval('.plot', (plot) => [...plot.querySelectorAll('text')].map((one) => one.textContent));
    assert.deepEqual(labels.filter((label) => /^[1-9]$/.test(label)), ['1', '2', '4', '8']);
  },

  async 'the charts of a sweep show no impossible values and no noise, and say what was not measured'() {
    writeFileSync(join(folder, 'sweep.json'), JSON.stringify({base: config, repetitions: 2, target: 0.9, set: {'/rounds': 3},
      axes: [{name: 'rule', pointer: '/aggregation', values: rules}], metrics: ['test_accuracy', 'train_loss', 'time_to_target_s', 'miners']}));
    stakemine('sweep', 'sweep.json', '--out', 'sweep');
    const page = await open(`file://${folder}/sweep/report.html`);
    assert.deepEqual((await texts(page, '.plot text')).filter((label) => /^[-−]/.test(label)), []);
    assert.ok(await page.evaluate('charts.filter(({plot}) => plot.closest("#metrics")).every(({instance}) => instance.getOption().series.every(({type}) => type !== "line"))'));
    const [text] = await texts(page, '#metrics');
    assert.match(text, /Miners: 48 everywhere/);
    assert.match(text, /wherever it was measured|Not measured/);
  },
});

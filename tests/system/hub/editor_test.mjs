// SPDX-License-Identifier: Apache-2.0
// Whole jobs in the hub's editor: choose or paste a network, change it, and keep it.
import assert from 'node:assert/strict';
import {mkdirSync, readFileSync, readdirSync, writeFileSync} from 'node:fs';
import {join} from 'node:path';
import {config, downloaded, folder, open, press, root, runTests, stakemine, startHub} from './browser.mjs';
import {expectAnswerOf, liftTimeLimit, slider, textOf, typeConfig, waitForText} from './hub_screens.mjs';

const kNetwork = `{
  // three rounds are enough
  "description": "40 miners", "rounds": 3,
  "task": {"type": "synthetic", "shards": 1000, "shard_work": "1 Gflop", "result_size": "1 MB"},
  "miners": [{"count": 40, "stake": {"type": "pareto", "minimum": 1, "alpha": 2}}],
  "network": {"hub": {"bandwidth": "1Gbit/s"} /* measured */}
}`;
writeFileSync(join(folder, 'network.json'), kNetwork);

const kBandwidth = slider('/network/hub/bandwidth');
const ready = (page) => page.waitForSelector('#controls input:enabled');
const follow = (page, selector) => Promise.all([page.waitForNavigation(), press(page, selector)]);

// Each hub has a port of its own, and thus its own drafts.
async function openEditor(name) {
  const runs = join(folder, name);
  const page = await open(await startHub(runs));
  await liftTimeLimit(page);
  await page.waitForSelector('#no-runs:not([hidden])');
  await follow(page, '#no-runs a');
  await ready(page);
  return {page, runs};
}

async function pasteNetwork(page) {
  await typeConfig(page, kNetwork);
  await expectAnswerOf(page, 'network.json');
  await ready(page);
}

await runTests({
  async 'a user chooses a shipped network, pastes another, and opens a file with its data'() {
    const {page} = await openEditor('chosen');
    await Promise.all([page.waitForNavigation(), page.select('#source', 'stake-mine')]);
    await expectAnswerOf(page, 'stake-mine');
    const shipped = readFileSync(join(root, 'configs/stake-mine.json'), 'utf8');
    assert.equal(await textOf(page, '#config'), shipped);
    assert.equal(await textOf(page, '#title'), JSON.parse(shipped).description);

    await typeConfig(page, readFileSync(config, 'utf8'));
    await expectAnswerOf(page, config);
    assert.equal(await textOf(page, '#title'), JSON.parse(readFileSync(config)).description);
    assert.equal(await textOf(page, '#key'), 'unchanged configtarget', 'the pasted config is the baseline');

    const own = join(folder, 'project');
    mkdirSync(own);
    writeFileSync(join(own, 'stakes.csv'), 'stake\n1\n2\n5\n');
    const data = {type: 'make_regression', n_samples: 200, n_features: 4};
    const training = {type: 'federated_averaging', local_epochs: 1, learning_rate: 0.01};
    writeFileSync(join(own, 'mine.json'), JSON.stringify({
      rounds: 3, task: {type: 'learning', data, placement: 'iid', model: 'linear_regression', training},
      miners: [{count: 3, upload: '10 Mbit/s', stake: {type: 'csv', path: 'stakes.csv', column: 'stake'}}]}));
    await Promise.all([page.waitForNavigation(), (await page.$('#file')).uploadFile(join(own, 'mine.json'))]);
    await waitForText(page, '#errors', /stakes\.csv/);
    await page.type('#paths', own);
    await expectAnswerOf(page, join(own, 'mine.json'));
    await ready(page);
    for (const pointer of ['/task/training/local_epochs', '/miners/0/upload']) assert.ok(await page.$(slider(pointer)));
    const most = await page.$eval(slider('/miners/0/count'), (input) => input.max === input.value);
    assert.ok(most, 'the file has no stakes for more miners');

    await press(page, '#start');
    await page.waitForSelector('#kept:not([hidden])');
    writeFileSync(join(own, 'stakes.csv'), 'stake\n900\n2\n5\n');
    await press(page, kBandwidth, 'ArrowLeft');
    await page.keyboard.press('ArrowRight');
    await expectAnswerOf(page, join(own, 'mine.json'));
    await page.goto(new URL('network?from=hub-1', page.url()).href);
    await waitForText(page, '#source-warning', /stakes\.csv: was changed after the run/);
    await waitForText(page, '#source', /mine\.json \(edited\)/);
  },

  async 'typed text survives sliders, mistakes, a reload and the other screen'() {
    const {page} = await openEditor('typed');
    await pasteNetwork(page);
    await page.waitForSelector('#time-to-target[data-seeds="5"]');
    await press(page, kBandwidth, 'Home');
    await expectAnswerOf(page, 'network.json', '/network/hub/bandwidth=1 Mbit/s');
    assert.equal(await textOf(page, '#config'), kNetwork.replace('1Gbit/s', '1 Mbit/s'));

    const broken = kNetwork.replace('"rounds": 3,', '"rounds": 4');
    await typeConfig(page, broken);
    await waitForText(page, '#errors', /^line \d+: /);
    await page.click(kBandwidth);
    await page.reload();
    await waitForText(page, '#errors', /^line \d+: /);
    await follow(page, '#to-runs');
    await follow(page, '#to-network');
    await waitForText(page, '#errors', /^line \d+: /);
    assert.equal(await textOf(page, '#config'), broken);

    const other = await open(page.url());
    await waitForText(other, '#errors', /^line \d+: /);
    await other.type('#config', ' ');
    await page.bringToFront();
    // The other tab has stored its own draft, so this one asks before it is left.
    const file = await page.$('#file');
    for (const leave of [() => page.select('#source', 'quorum'), () => file.uploadFile(join(folder, 'network.json'))]) {
      const stayed = new Promise((resolve) => page.once('dialog', (question) => resolve(question.dismiss())));
      await Promise.all([leave(), stayed]);
    }
    page.on('dialog', (question) => question.accept());
    await page.reload();
    await waitForText(page, '#errors', /^line \d+: /);
    assert.equal(await textOf(page, '#config'), broken);
    await press(page, '#discard');
    await expectAnswerOf(page, config);
  },

  async 'the editor has the verdicts of validate'() {
    const {page} = await openEditor('checked');
    const mistakes = [['"rounds": 3,', '"rounds": 3, "rounds": 4,'],
      ['"alpha": 2}', '"alpha": 2,}'], ['count', 'cuont']];
    for (const [right, wrong] of mistakes) {
      writeFileSync(join(folder, 'wrong.json'), kNetwork.replace(right, wrong));
      let expected = '';
      assert.throws(() => stakemine('validate', 'wrong.json'), ({stderr}) => {
        expected = stderr.split('\n')[0].replace(/^.*wrong\.json:/, 'line ');
        return true;
      });
      await typeConfig(page, kNetwork.replace(right, wrong));
      await page.waitForFunction((line) => document.querySelector('#errors li')?.textContent === line, {}, expected);
    }
  },

  async 'a changed network is kept once, under a true description, and saved with the chosen sliders'() {
    const {page, runs} = await openEditor('kept');
    await pasteNetwork(page);
    await press(page, slider('/miners/0/count'), 'ArrowRight');
    await expectAnswerOf(page, 'network.json', '/miners/0/count=80');
    await page.click('#start', {count: 2, delay: 40});
    await page.waitForSelector('#kept:not([hidden])');
    assert.deepEqual(readdirSync(runs), ['hub-1']);
    const {description} = JSON.parse(readFileSync(join(runs, 'hub-1/summary.json')));
    assert.equal(description, '“40 miners”, with /miners/0/count = 80');

    await page.keyboard.press('Tab');
    await press(page, kBandwidth, 'Home');
    assert.ok(await page.$('#kept[hidden]'), 'the report is that of other values');
    await expectAnswerOf(page, 'network.json', '/miners/0/count=80', '/network/hub/bandwidth=1 Mbit/s');
    for (const box of await page.$$('#saved-sliders input')) await box.click();
    await press(page, '#share');
    await downloaded('quickstart-whatif.html');
    const saved = await open(`file://${folder}/downloads/quickstart-whatif.html`);
    assert.deepEqual(await saved.$$eval('#controls input', (all) => all.map((one) => one.dataset.pointer)),
        ['/miners/0/count']);
    assert.equal(await textOf(await open(`file://${runs}/hub-1/report.html`), '#name'), 'Run: hub-1');
  },

  async 'an old answer does not look current while the hub simulates'() {
    const {page} = await openEditor('busy');
    await pasteNetwork(page);
    await typeConfig(page, kNetwork.replace('"rounds": 3', '"rounds": 100000000'));
    await page.waitForSelector('#busy:not([hidden])');
    await page.waitForFunction('getComputedStyle(document.getElementById("time-to-target")).opacity < 0.5');
  },
});

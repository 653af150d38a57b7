// SPDX-License-Identifier: Apache-2.0
// Uses the hub and a what-if page in Chromium, with the keyboard alone.
import assert from 'node:assert/strict';
import {cpSync, readFileSync, writeFileSync} from 'node:fs';
import {join} from 'node:path';
import {config, downloaded, folder, open, press, problems, runTests, stakemine, startHub, storedFolders}
  from './browser.mjs';
import {expectAnswerOf, liftTimeLimit, shownRuns, slider, typeConfig} from './hub_screens.mjs';

const runs = join(folder, 'runs');
for (const [name, rate] of [['slow', 0.05], ['usual', 0.5], ['fast', 2]])
  stakemine('run', config, '--rounds', '20', '--set', `/task/training/learning_rate=${rate}`, '--out', join(runs, name), '--quiet');
const link = await startHub(runs);
// The cells of a row of the answer's table: the first seed and all seeds, with the chosen values and then unchanged.
const keyFigure = (page, label) => page.evaluate(`[...[...document.querySelectorAll("#range tr")].find((row) => row.cells[0].textContent === "${label}").cells].slice(1).map((cell) => cell.textContent)`);
const editedConfig = async (page) => JSON.parse(await page.evaluate('document.getElementById("config").value'));

// Opens a run of this folder in the editor, and checks that the first answer repeats it.
async function openEditor(runsFolder, run) {
  const hub = await startHub(runsFolder), page = await open(hub);
  await liftTimeLimit(page);
  await page.goto(`${new URL(hub).origin}/network?from=${run}`);
  await page.waitForSelector('#time-to-target[data-seeds="5"]');
  assert.equal(await page.evaluate('document.getElementById("result").dataset.digest'), JSON.parse(readFileSync(join(runsFolder, run, 'summary.json'))).digest);
  await page.waitForSelector('#controls input:enabled');
  return page;
}

await runTests({
  async 'a what-if page answers each position of its sliders'() {
    stakemine('whatif', config, '--vary', '/network/hub/bandwidth=1 Mbit/s,10 Mbit/s', '--seeds', '2', '--set', '/rounds=20', '--out', 'page.html');
    const page = await open(`file://${folder}/page.html`);
    const cells = await page.evaluate('JSON.parse(document.getElementById("data").textContent).cells');
    const shown = () => page.evaluate('({...document.getElementById("time-to-target").dataset, ...document.getElementById("result").dataset, curves: document.getElementById("chart").dataset.curves})');
    const expected = (cell, curves) => ({seconds: `${cell.time_to_target_s ?? ''}`, low: `${Math.min(...cell.times)}`, high: `${Math.max(...cell.times)}`, seeds: '2', digest: cell.digest, curves});
    assert.deepEqual(await shown(), expected(cells[2], '1'), 'the page begins with the unchanged config');
    await press(page, '#controls input', 'ArrowLeft');
    assert.equal(await page.evaluate('document.activeElement.getAttribute("aria-valuetext")'), '10 Mbit/s');
    await page.keyboard.press('Home');
    assert.deepEqual(await shown(), expected(cells[0], '2'));
    assert.match(await page.evaluate('document.getElementById("time-to-target").textContent'), /^95 % accuracy after /);
    assert.deepEqual(await keyFigure(page, 'round time'), [cells[0], cells[2]].flatMap((cell) => cell.key_figures['round time']));
    await page.goto(`file://${folder}/page.html#1`);
    await page.reload();
    await page.waitForFunction(`document.getElementById("result")?.dataset.digest === "${cells[1].digest}"`);
  },

  async 'the link opens the table, which can be filtered, sorted and compared'() {
    const page = await open(link);
    await page.waitForFunction('document.querySelectorAll("#runs tr[data-run]").length === 3');
    assert.equal(await page.evaluate('location.search'), '', 'the token is not left in the address');
    const heads = await page.evaluate('[...document.querySelectorAll("th[data-column]")].map((head) => head.dataset.column)');
    assert.ok(heads.includes('/task/training/learning_rate') && !heads.includes('/task/model/type'), heads);
    const ids = () => shownRuns(page);
    await press(page, 'th[data-column="/task/training/learning_rate"] button');
    assert.deepEqual(await ids(), ['slow', 'usual', 'fast']);
    await page.keyboard.press('Enter');
    assert.deepEqual(await ids(), ['fast', 'usual', 'slow']);
    assert.equal(await page.evaluate('document.querySelector("th[aria-sort=descending]").dataset.column'), '/task/training/learning_rate');
    await page.focus('#filter');
    await page.keyboard.type('learning_rate>0.1 /network/type=star');
    assert.deepEqual(await ids(), ['fast', 'usual']);
    assert.equal(await page.evaluate('document.getElementById("count").textContent'), '2 of 3 runs');
    for (const run of ['fast', 'usual']) {
      await press(page, `tr[data-run=${run}] input`, ' ');
    }
    await page.waitForFunction('document.getElementById("runs-chart").dataset.curves === "2"');
    await page.waitForSelector('#differences table');
    assert.deepEqual(await page.evaluate('[...document.querySelectorAll("#differences tr[data-pointer]")].map((row) => row.dataset.pointer)'), ['/task/training/learning_rate']);
    await page.reload();
    await page.waitForFunction('document.getElementById("runs-chart")?.dataset.curves === "2"');
    assert.deepEqual(await ids(), ['fast', 'usual'], 'the address restores the view');
    await page.focus('#filter');
    await page.keyboard.press('End');
    await page.keyboard.type(' accuracy>0.5 round_time<9');
    assert.deepEqual(await ids(), ['fast', 'usual'], 'the filter knows the heads of the table');
    await page.keyboard.type(' acuracy>0.5');
    await ids();
    assert.match(await page.evaluate('document.getElementById("count").textContent'), /no column is called “acuracy”/);
    assert.ok(heads.includes('attack/reward_share'), heads);
  },

  async 'a network is simulated after every change'() {
    const page = await open(link);
    await liftTimeLimit(page);
    await page.goto(`${new URL(link).origin}/network?from=usual`);
    const digest = 'document.getElementById("result").dataset.digest';
    await page.waitForFunction('document.getElementById("time-to-target").dataset.seeds === "5"');
    const before = await page.evaluate(digest);
    assert.equal(before, JSON.parse(readFileSync(join(runs, 'usual', 'summary.json'))).digest);
    await page.waitForSelector('#controls input:enabled');
    assert.ok(await page.evaluate('[...document.querySelectorAll("#controls input")].every((input) => input.max >= 4)'));
    await press(page, '#controls input[data-pointer="/network/hub/bandwidth"]', 'Home');
    await page.waitForFunction(`${digest} !== "${before}"`);
    assert.equal(await page.evaluate('JSON.parse(document.getElementById("config").value).network.hub.bandwidth'), '1 Mbit/s');
    const changed = await page.evaluate(digest);

    const edit = (from, to) => page.evaluate(`{const text = document.getElementById("config"); text.value = text.value.replace(${JSON.stringify(from)}, ${JSON.stringify(to)}); text.dispatchEvent(new Event("input"));}`);
    await edit('"1 Mbit/s"', '"fast"');
    await page.waitForFunction('document.querySelector("#errors li[data-pointer=\\"/network/hub/bandwidth\\"]")');
    assert.equal(await page.evaluate(digest), changed, 'the last valid answer stays');
    assert.ok(await page.evaluate('getComputedStyle(document.getElementById("time-to-target")).opacity < 1'), 'but is dimmed');
    await edit('"fast"', '"7 Mbit/s"');
    await page.waitForSelector('#controls input[aria-valuetext="7 Mbit/s"]');
    await edit('"7 Mbit/s"', '"1 Gbit/s"');
    await page.waitForFunction(`${digest} === "${before}" && !document.querySelector("#errors li")`);
  },

  async 'a network without a model gets sliders that have an effect, and its losses are shown'() {
    const latency = {type: 'uniform', minimum: '5 ms', maximum: '30 ms'};
    writeFileSync(join(folder, 'timing.json'), JSON.stringify({
      seed: 1, rounds: 1, task: {type: 'timing', parameters: 1000, step_time: '1 s'}, protocol: {deadline: '3 s'},
      miners: [{count: 10, latency}, {count: 5, latency, speed: '0.5 Gflop/s'}]}));
    stakemine('run', 'timing.json', '--out', join(folder, 'timing-runs', 'timing'), '--quiet');
    const own = await startHub(join(folder, 'timing-runs')), page = await open(own);
    await liftTimeLimit(page);
    await page.goto(`${new URL(own).origin}/network?from=timing`);
    const headline = 'document.getElementById("time-to-target").textContent';
    await page.waitForFunction(`${headline}.startsWith("Round time 2")`);
    await page.waitForSelector('#controls input:enabled');
    assert.deepEqual(await page.evaluate('[...document.querySelectorAll("#controls input")].map((input) => input.dataset.pointer)'),
        ['/network/hub/bandwidth', '/miners/0/latency/maximum', '/miners/0/count', '/protocol/deadline']);
    await press(page, '#controls input[data-pointer="/protocol/deadline"]', 'ArrowLeft');
    await page.waitForFunction(`${headline}.startsWith("Round time 1.5 s, lost work 33.3 %")`);
    await page.waitForSelector('#time-to-target[data-seeds="5"]');
    assert.deepEqual(await keyFigure(page, 'lost work'), ['33.3 %', '33.3 %', '–', '–']);
    assert.equal((await keyFigure(page, 'useful shards per second'))[0], '6.67');
    const finished = {rounds: 1, key_figures: {'round time': ['2 s', 2]}}, unfinished = {rounds: 0, key_figures: {}};
    const joined = await page.evaluate(`summary(${JSON.stringify([finished, unfinished])}).key_figures`);
    assert.deepEqual(joined, {'round time': ['2 s', '2 s']}, 'a seed without a finished round is not in the range');
  },

  async 'an unwritten latency has a slider, and an unwritten stake can be edited'() {
    writeFileSync(join(folder, 'plain.json'), JSON.stringify({
      seed: 1, rounds: 1, task: {type: 'synthetic', shards: 24, result_size: '100 MB'}, miners: [{count: 2}, {count: 1}],
      network: {link: {bandwidth: '10 Gbit/s'}}}));
    stakemine('run', 'plain.json', '--out', join(folder, 'plain-runs', 'plain'), '--quiet');
    const page = await openEditor(join(folder, 'plain-runs'), 'plain'), stored = await editedConfig(page);
    await page.waitForSelector(`${slider('/network/link/latency')}[aria-valuetext="20 ms"]`);
    await press(page, slider('/network/link/latency'), 'ArrowRight');
    await expectAnswerOf(page, 'plain.json', '/network/link/latency=25 ms');
    await page.keyboard.press('ArrowLeft');
    await expectAnswerOf(page, 'plain.json');
    assert.deepEqual(await editedConfig(page), stored, 'a written latency would bring a window of 3 MB');

    await press(page, '#share');
    const saved = String(await downloaded('plain-whatif.html'));
    assert.ok(saved.includes(await page.evaluate('document.getElementById("result").dataset.digest')));

    stored.miners[1].stake = 5;
    delete stored.network.link;
    await typeConfig(page, JSON.stringify(stored));
    const edits = ['/miners/1/stake=5', '/network/link={}'];
    await expectAnswerOf(page, 'plain.json', ...edits);
    await page.waitForSelector('#controls input:enabled');
    await press(page, slider('/network/link/latency'), 'End');
    await press(page, slider('/network/hub/bandwidth'), 'Home');
    await expectAnswerOf(page, 'plain.json', ...edits, '/network/link/latency=1 s', '/network/hub/bandwidth=1 Mbit/s');
  },

  async 'a run of an earlier release keeps its defaults'() {
    const old = join(folder, 'old-runs'), file = join(old, 'star', 'config.json');
    cpSync(join(storedFolders('0.15.0'), 'plain-star'), join(old, 'star'), {recursive: true});
    const page = await openEditor(old, 'star');
    await press(page, slider('/network/link/latency'), 'End');
    await press(page, slider('/network/hub/bandwidth'), 'Home');
    await expectAnswerOf(page, file, '/network/link/latency=1 s', '/network/hub/bandwidth=1 Mbit/s');
    assert.equal((await editedConfig(page)).network.tcp, false);
  },

  async 'a run can be kept, and stopped'() {
    const page = await open(link);
    await page.goto(`${new URL(link).origin}/network?from=usual`);
    await page.waitForFunction('document.getElementById("result").dataset.digest');
    await press(page, '#start');
    await page.waitForFunction('document.getElementById("kept").dataset.run');
    await (await open(await page.evaluate('document.getElementById("kept").href'))).waitForSelector('#cards dd');
    await page.bringToFront();
    const finished = await page.evaluate('document.getElementById("kept").dataset.run');
    await page.evaluate('{const text = document.getElementById("config"); text.value = text.value.replace(/"rounds": \\d+/, \'"rounds": 100000000\'); text.dispatchEvent(new Event("input"));}');
    await page.waitForFunction('document.getElementById("result").textContent.includes("the first")');
    await press(page, '#start');
    await page.waitForFunction(`document.getElementById("progress").dataset.run !== "${finished}" && document.getElementById("progress").value > 0`);
    const run = await page.evaluate('document.getElementById("progress").dataset.run');
    await press(page, '#stop');
    await page.waitForFunction(`document.getElementById("kept").dataset.run === "${run}"`);
    assert.equal(JSON.parse(readFileSync(join(runs, run, 'summary.json'))).interrupted, true);
  },

  async "a stranger's report cannot call the hub"() {
    cpSync(join(runs, 'usual'), join(runs, 'stranger'), {recursive: true});
    writeFileSync(join(runs, 'stranger', 'report.html'), `<script>
      const ask = (options) => fetch('/api/runs', options).then((answer) => 'status ' + answer.status, () => 'refused');
      Promise.all([ask({}), ask({credentials: 'include', mode: 'no-cors'}), ask({method: 'POST', body: '{}'})]).then((all) => { document.title = all.join(); });
      try { parent.document.cookie; document.cookie = 'a=b'; document.title = 'not apart'; } catch {}</script>`);
    const page = await open(link), before = problems.length;
    await page.goto(`${new URL(link).origin}/api/runs/stranger/report.html`);
    await page.waitForFunction('document.title');
    assert.equal(await page.evaluate('document.title'), 'refused,refused,refused');
    problems.splice(before);  // these refusals are meant
  },

  async 'the table shows runs that others finish, also without an accuracy'() {
    const page = await open(link, 390);
    await page.waitForSelector('tr[data-run=usual]');
    stakemine('run', 'star-scaling', '--rounds', '2', '--set', '/miners/0/count=777', '--out', join(runs, 'later'));
    await page.waitForSelector('tr[data-run=later]');
    for (const run of ['later', 'usual']) await press(page, `tr[data-run=${run}] input`, ' ');
    await page.waitForSelector('#times-chart[data-curves="2"]');
    await page.waitForSelector('#runs-chart[data-curves="1"]');
    await page.focus('tr[data-run=usual] a[target]');
    await page.evaluate('document.getElementById("rows").dispatchEvent(new Event("scroll"))');
    assert.equal(await page.evaluate('document.activeElement.textContent'), 'report', 'scrolling keeps the focus');
    await press(page, '#first-figure .save button:nth-child(2)');
    assert.equal((await downloaded('accuracy-over-simulated-time.png')).readUInt32BE(16), 1984);
    assert.equal(await page.evaluate('document.documentElement.scrollWidth'), 390);
  },

  async 'a long seed keeps its digits, and the network is saved as a page'() {
    const {digest} = JSON.parse(stakemine('run', config, '--rounds', '2', '--seed', '12345678901234567891', '--json', '--out', join(runs, 'seed')));
    const page = await open(link);
    await liftTimeLimit(page);
    await page.goto(`${new URL(link).origin}/network?from=seed`);
    await page.waitForSelector('#time-to-target[data-seeds="5"]');
    assert.equal(await page.evaluate('document.getElementById("result").dataset.digest'), digest);
    await page.waitForSelector('#saved-sliders input');
    await press(page, '#share');
    await downloaded('seed-whatif.html');
    await page.goto(`file://${folder}/downloads/seed-whatif.html`);
    assert.equal(await page.evaluate('document.getElementById("result").dataset.digest'), digest);
    assert.match(await page.evaluate('document.getElementById("command").textContent'), /^stakemine whatif config.json --vary '\/network\/hub/);
  },

  async 'the table keeps real time apart from simulated time, and links to studies'() {
    stakemine('run', config, '--rounds', '2', '--clock', 'wall', '--out', join(runs, 'wall'));
    writeFileSync(join(folder, 'grid.json'), JSON.stringify({base: config, set: {'/rounds': 2}, axes: [], repetitions: 1, metrics: ['bytes']}));
    stakemine('sweep', 'grid.json', '--out', join(runs, 'grid'));
    const page = await open(link);
    await page.waitForSelector('#studies a[href$="grid/report.html"]');
    await page.waitForSelector('tr[data-run=wall]');
    const cell = (column) => page.evaluate(`document.querySelector("tr[data-run=wall]").cells[document.querySelector("th[data-column=${column}]").cellIndex].textContent`);
    assert.equal(await cell('virtual_time_s'), '');
    assert.match(await cell('real_time_s'), /s$/);
  },

  async 'a sweep links to its kept runs, and names their folders in the hub'() {
    writeFileSync(join(folder, 'kept.json'), JSON.stringify({base: config, axes: [{pointer: '/rounds', values: [1, 2]}], repetitions: 1, metrics: ['bytes'], keep_runs: 'first'}));
    stakemine('sweep', 'kept.json', '--out', join(runs, 'kept'));
    const page = await open(`file://${runs}/kept/report.html`);
    const links = 'document.querySelectorAll("a[href^=runs]").length';
    assert.equal(await page.evaluate(links), 2);
    await page.goto(link);
    await page.goto(`${new URL(link).origin}/api/runs/kept/report.html`);
    await page.waitForFunction('[...document.querySelectorAll("td code")].some((code) => code.textContent.startsWith("runs/cell-1-seed-"))');
    assert.equal(await page.evaluate(links), 0);
  },

  'whatif replaces no file of the user'() {
    writeFileSync(join(folder, 'notes.html'), 'mine');
    for (const out of ['notes.html', 'nowhere/page.html']) assert.throws(() => stakemine('whatif', config, '--vary', '/rounds=1', '--out', out), {status: 2});
  },
});

// SPDX-License-Identifier: Apache-2.0
// Does what a user does with a page: reads the answer, saves the numbers, and repeats the result.
import assert from 'node:assert/strict';
import {spawnSync} from 'node:child_process';
import {mkdirSync, readdirSync, rmSync, symlinkSync} from 'node:fs';
import {basename, dirname, join} from 'node:path';
import {downloaded, folder, open, press, program, runTests, slow, stakemine, storedFolders} from './browser.mjs';
import {addressOf, kinds, network, pageOf, read, rowsOfCsv, texts, write} from './results.mjs';

mkdirSync(join(folder, 'bin'));
for (const name of new Set(['stakemine', basename(program)])) symlinkSync(program, join(folder, 'bin', name));

// Enters a command in a shell in the folder of a page.
function paste(command, file) {
  const env = {...process.env, PATH: `${folder}/bin:${process.env.PATH}`};
  return spawnSync('bash', ['-c', command], {cwd: dirname(join(folder, file)), env, encoding: 'utf8'});
}

const dataOf = (file) => JSON.parse(/id="data">([^<]*)</.exec(read(file))[1]);

async function expectOnFirstScreen(page, selector, pattern) {
  const visible = await page.$$eval(selector, (all) => all
      .filter((node) => node.offsetHeight > 1 && node.getBoundingClientRect().bottom <= 800)
      .map((node) => node.innerText.replaceAll('\u00a0', ' ')).join('\n'));
  assert.match(visible, pattern);
}

const kAnswers = {
  'run': ['#cards', /Round time[^]*Critical path[^]*computing/],
  'learning': ['#cards', /Accuracy/],
  'scale': ['#cards, #bottleneck', /Decided size[^]*Bottleneck at 20 nodes/],
  'whatif': ['#time-to-target', /Round time/],
  'failed stress': ['#answer, #invariants tr.bad', /The engine failed[^]*round 1, miner 0: its result differs/],
};

async function readAnswer(kind) {
  const page = await open(addressOf(kind), 1280);
  await expectOnFirstScreen(page, ...kAnswers[kind] ?? ['#answer', /\w+ \w+/]);
  await page.setViewport({width: 390, height: 800});
  await page.waitForFunction('document.documentElement.scrollWidth === 390');
}

// A cell that begins with a number is only that number, unless its column has names or sentences.
function expectPlainNumbers(name, text) {
  const [heads, ...rows] = rowsOfCsv(text);
  assert.ok(rows.length > 0 && rows.every((row) => row.length === heads.length), name);
  const kQuantityAtStart = /^[-+−[]?[\d.,]+( ?(%|×|[kM]|[nµm]?s|min|h|[kMG]?(B|(bit|flop)?\/s)))?($| [±([…→\d]| to )/;
  const isFormatted = (cell) => kQuantityAtStart.test(cell) && !Number.isFinite(Number(cell));
  heads.forEach((head, i) => {
    const cells = rows.map((row) => row[i]).filter(Boolean);
    const hasWords = cells.some((cell) => /^\p{L}/u.test(cell));
    const wrong = cells.filter(isFormatted).filter((cell) => !hasWords || /[±[]/.test(cell));
    assert.deepEqual(wrong, [], `${name}: ${head}`);
  });
}

async function saveNumbers(kind) {
  const page = await open(addressOf(kind));
  const files = await page.evaluate(() => [
    ...Object.entries(savedTables()).map(([name, [, , csv]]) => [name, csv]),
    ...charts.map(({figure}) => [figure.name, csvText(figure.values())])]);
  assert.ok(files.length > 0);
  for (const [name, text] of files) {
    assert.match(name, /[a-z]/i);
    expectPlainNumbers(name, text);
  }
}

// Presses a CSV button, and returns the rows of its file.
async function savedRowsBy(page, button, name) {
  rmSync(join(folder, 'downloads', name), {force: true});
  await press(page, button);
  return rowsOfCsv(await downloaded(name));
}

function numbersOfResult(file) {
  const tables = dataOf(file).result.parts.filter(({rank, rows}) => rank === 'line' && rows);
  return tables.map(({rows, numbers}) => rows.map((row) => row.filter((_, i) => numbers[i])));
}

// The times of a stress test differ from test to test.
async function repeat(kind) {
  const file = pageOf(kind), page = await open(addressOf(kind));
  const [command] = await texts(page, '#command'), [foot] = await texts(page, '#foot');
  assert.match(foot, /enter in the folder of this page/);
  assert.doesNotMatch(foot, /First copy/);
  const {status, stdout, stderr} = paste(command, file);
  assert.equal(status, 0, `${command}\n${stdout}${stderr}`);
  if (!kind.endsWith('stress')) {
    const results = file.startsWith('pages') ? 'pages' : join(dirname(file), 'runs');
    const newest = paste(`ls -t "${folder}/${results}"`, file).stdout.split('\n')[0];
    const again = join(results, newest, file.startsWith('pages') ? '' : 'report.html');
    assert.notEqual(again, file);
    assert.deepEqual(numbersOfResult(again), numbersOfResult(file), command);
  }
  for (const other of (await texts(page, 'code.command:not(#command)')).slice(0, 3))
    assert.equal(paste(other, file).status, other.includes('--replay') ? 1 : 0, other);
}

const jobsWith = (chosen) => Object.fromEntries(chosen.map((kind) => [`${kind}: read, save and repeat`, async () => {
  await readAnswer(kind);
  await saveNumbers(kind);
  await repeat(kind);
}]));

const kUsualKinds = ['run', 'scale', 'failed stress', 'compared runs'];

const usual = {
  async 'the button of a table saves unrounded numbers, as the export does'() {
    const page = await open(addressOf('curve'));
    const [heads, ...rows] = await savedRowsBy(page, '#tables .save button:last-child', 'curve.csv');
    assert.deepEqual(heads.slice(0, 3), ['nodes', 'round time (s)', 'round time margin (s)']);
    const {mean, high} = dataOf(pageOf('curve')).network.round_time_s;
    rows.forEach(([nodes, time, margin], i) => {
      assert.equal(nodes, ['10', '1024'][i]);
      assert.ok(Math.abs(time / mean[i] - 1) < 1e-9 && Math.abs(margin / (high[i] - mean[i]) - 1) < 1e-6, rows[i]);
    });
    stakemine('report', 'results/curve', '--figures', 'paper');
    assert.deepEqual(rowsOfCsv(read('paper/tables/curve.csv')), [heads, ...rows]);
    assert.match(read('paper/round-time.csv'), /^series,nodes,round time \(s\),low \(s\),high \(s\)\n/);
    assert.match(read('paper/what-takes-the-time-of-a-round.csv'), /^computing,1024,0\.\d+$/m);
  },

  async 'a saved heat map has the number of each cell, within that cell'() {
    const page = await open(addressOf('sweep'));
    await press(page, 'figure .save button');
    const labels = await page.evaluate((svg) => {
      const holder = Object.assign(document.createElement('div'), {innerHTML: svg});
      document.body.append(holder);
      return [...holder.querySelectorAll('text')].filter((text) => /^[\d.,]+ (s|min|h)$/.test(text.textContent))
          .map((text) => text.getBoundingClientRect().toJSON());
    }, String(await downloaded('round.svg')));
    assert.equal(labels.length, 7 * 7 + 1);  // The scale of the colours has one more.
    const overlap = (a, b) => a !== b && a.left < b.right && b.left < a.right && a.top < b.bottom && b.top < a.bottom;
    assert.ok(!labels.some((a) => labels.some((b) => overlap(a, b))));
  },

  async 'runs of unequal lengths are ranked by their round times, which are drawn'() {
    const page = await open(addressOf('compared runs'));
    const [shorter, longer] = ['run', 'longer run'].map((kind) => dataOf(pageOf(kind)).summary);
    assert.ok(longer.virtual_time_s > shorter.virtual_time_s && longer.round_s < shorter.round_s);
    assert.match((await texts(page, '#answer'))[0], /^Lowest round time: longer run/);
    assert.equal((await texts(page, 'figure:has(.plot svg) h3'))[0], 'Duration of a round');
  },

  'runs with unequal jobs are ranked by their work per second'() {
    stakemine('run', network, '--seed', '2', '--set', '/task/shards=240', '--out', 'small job');
    stakemine('report', 'small job', dirname(pageOf('run')), '--out', 'jobs.html');
    assert.match(dataOf('jobs.html').answer, /^Highest useful flop per second: `shards 2400`.*but round time/);
  },

  async 'a what-if page follows its address, and its sliders stay in their place'() {
    const page = await open(`${addressOf('whatif')}#0,0`, 390);
    const state = () => page.evaluate(() => ({
      answer: byId('time-to-target').textContent, top: byId('controls').getBoundingClientRect().top + scrollY,
      positions: [...document.querySelectorAll('#controls input')].map((input) => input.value).join()}));
    const before = await state();
    await page.evaluate(() => new Promise((resolve) => {
      addEventListener('hashchange', resolve);
      location.hash = '#2,1';
    }));
    const after = await state();
    assert.deepEqual([after.positions, after.top], ['2,1', before.top]);
    assert.notEqual(after.answer, before.answer);
    await page.reload();
    assert.deepEqual(await state(), after);
    await press(page, '#slider-0', 'ArrowLeft');
    await press(page, '#slider-1', 'Home');
    assert.deepEqual([await page.evaluate('location.hash'), (await state()).top], ['#1,0', before.top]);
  },

  async 'the rates of a stress test say what they count'() {
    const page = await open(addressOf('stress'), 1280);
    await expectOnFirstScreen(page, '#rate-note', /only the rounds that were timed: [\d,]+ messages in/);
    await page.$eval('[aria-label^="Runs"] .save button:last-child', (button) => { button.id = 'runs'; });
    const [heads, row] = await savedRowsBy(page, '#runs', 'runs.csv');
    const cell = (head) => Number(row[heads.indexOf(head)]);
    const rate = cell('Timed messages') / cell('Timed rounds took (s)');
    assert.ok(Math.abs(cell('Messages per second of the timed rounds (1/s)') / rate - 1) < 1e-9, `${heads}\n${row}`);
  },

  async 'a run without updates has no first update and no shares of work'() {
    stakemine('run', network, '--set', '/protocol/deadline=1 s', '--out', 'silent');
    const page = await open(`file://${folder}/silent/report.html`);
    assert.deepEqual((await texts(page, 'th')).filter((head) => /First update|Share of work/.test(head)), []);
    assert.deepEqual(dataOf('silent/report.html').result.parts.find(({heads}) => heads?.includes('work')).rows
        .map((row) => row[3]), ['none', 'none']);
    const [heads, ...rows] = await page.$eval('[aria-label="Groups of miners"] table', (found) => found.content().rows);
    assert.deepEqual(rows.map((row) => row[heads.indexOf('Work')]), ['none', 'none']);
  },

  async 'a number has one rounding'() {
    const task = {type: 'synthetic', shards: 400, shard_work: '1 Gflop'};
    const miners = [{count: 399, speed: '1 Gflop/s'}, {speed: '1 Mflop/s'}];
    stakemine('run', write('lossy.json', {rounds: 1, task, miners, protocol: {deadline: '9 s'}}), '--out', 'lossy');
    assert.equal(dataOf('lossy/report.html').summary.lost_share, 0.0025);
    const page = await open(`file://${folder}/lossy/report.html`);
    const [cards, faults] = await texts(page, '#cards, #faults');
    assert.match(cards, /0\.2\s%/);
    assert.match(faults, /0\.2\s% of the work/);
    assert.equal(await page.title(), 'Run: lossy – stakemine');
    assert.equal(await (await open(addressOf('run'))).title(), 'Run: fleet – stakemine');
  },
};

const others = {
  async 'the command of a cell finds the files that its config names'() {
    write('stakes.csv', 'stake\n1\n2\n5\n');
    const stake = {type: 'csv', path: 'stakes.csv', column: 'stake'};
    write('staked.json', {rounds: 1, task: 'synthetic', miners: [{stake}]});
    const axes = [{pointer: '/rounds', values: [1, 2]}];
    stakemine('sweep', write('stakes.json', {base: 'staked.json', axes, metrics: ['round_s']}), '--out', 'deep/stakes');
    for (const isDrawnAgain of [false, true]) {
      if (isDrawnAgain) stakemine('report', 'deep/stakes');
      const [command] = await texts(await open(`file://${folder}/deep/stakes/report.html`), 'td code.command');
      assert.match(command, / run \.\.\/\.\.\/staked\.json /);
      assert.equal(paste(command, 'deep/stakes/report.html').status, 0);
    }
  },

  async 'a page says which files its command lacks'() {
    const runs = ['run', 'longer run'].map((kind) => join(folder, dirname(pageOf(kind))));
    stakemine('report', ...runs, '--out', 'hidden.html');
    const [foot] = await texts(await open(`file://${folder}/hidden.html`), '#foot');
    assert.match(foot, /report run 'longer run'First copy run and longer run there/);
  },

  async 'the legend explains the marks of lost work and of the decision'() {
    const axes = [{pointer: '/protocol/deadline', values: ['300 s', '600 s', '2000 s']}];
    const grid = write('configs/hasty.json', {base: 'fleet.json', axes, repetitions: 1, metrics: ['round_s']});
    stakemine('sweep', grid, '--out', 'hasty');
    const page = await open(`file://${folder}/hasty/report.html`);
    assert.match((await texts(page, '.key li')).at(-1), /% of the shards lost$/);
    assert.doesNotMatch((await texts(page, '.plot')).join(), /lost/);
    const decided = await open(addressOf('scale'));
    const marks = await decided.$$eval('#decision .key path', (all) => all.map((path) => path.getAttribute('d')));
    assert.ok(marks.includes(await decided.evaluate('kSymbolPaths.diamond')));
  },

  async 'the results of an earlier release can be saved and repeated'() {
    const stored = storedFolders('0.15.0');
    for (const name of readdirSync(stored).filter((one) => /^(run|advised-scale|field-plan|stress)$/.test(one))) {
      const file = `stored/0.15.0/${name}/report.html`;
      stakemine('report', dirname(file));
      const page = await open(`file://${folder}/${file}`);
      const tables = Object.entries(await page.evaluate('savedTables()'));
      for (const [table, [, , csv]] of tables) expectPlainNumbers(table, csv);
      for (const command of await texts(page, 'code.command')) assert.equal(paste(command, file).status, 0, command);
    }
  },
};

const otherKinds = kinds.filter((kind) => !kUsualKinds.includes(kind) && kind !== 'longer run');
await runTests({...jobsWith(kUsualKinds), ...usual, ...slow({...jobsWith(otherKinds), ...others})});

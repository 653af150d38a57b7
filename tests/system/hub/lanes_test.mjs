// SPDX-License-Identifier: Apache-2.0
// The first screen of a run's page, and its lanes, which are compared with history.csv.
import assert from 'node:assert/strict';
import {readFileSync, statSync, writeFileSync} from 'node:fs';
import {join} from 'node:path';
import {config, folder, open, runTests, stakemine} from './browser.mjs';

const read = (name) => readFileSync(join(folder, name), 'utf8');
const sum = (items, valueOf) => items.reduce((total, item) => total + valueOf(item), 0);
const texts = (page, selector) => page.$$eval(selector, (all) => all.map((node) => node.textContent));

function rowsOf(name) {
  const [heads, ...lines] = read(name).trim().split('\n').map((line) => line.split(','));
  const valueOf = (cell) => (cell === '' ? Infinity : /^[a-z]/.test(cell) ? cell : Number(cell));
  return lines.map((cells) => Object.fromEntries(cells.map((cell, i) => [heads[i], valueOf(cell)])));
}

const kCrashS = 1.5;  // The whale still works then, because it has downloaded its shards first.
const network = (others, more = {}) => ({
  seed: 1, rounds: 2, task: {type: 'synthetic', shards: 10 * others, shard_work: '0.3 Gflop', shard_size: '250 kB'},
  miners: [{name: 'others', count: others, speed: {type: 'uniform', minimum: '0.5 Gflop/s', maximum: '1 Gflop/s'}},
           {name: 'whale', stake: 4, speed: '4 Gflop/s'}], ...more});
const outage = (effect) => ({churn: [{type: 'window', from: `${kCrashS} s`, until: '9 s', groups: ['whale'], effect}]});
const cheat = {name: 'cheat', behavior: 'sign_flip'};

// The page is that of a run without a history, which must not matter.
async function start(settings) {
  writeFileSync(join(folder, 'net.json'), JSON.stringify(settings));
  stakemine('run', 'net.json', '--out', 'plain', '--force');
  stakemine('run', 'net.json', '--out', 'full', '--force', '--history');
  assert.equal(read('plain/timeline.json'), read('full/timeline.json'));
  const {round, lanes} = JSON.parse(read('plain/timeline.json')), rounds = rowsOf('full/rounds.csv');
  const {duration_s: duration, virtual_time_s: end} = rounds[round - 1];
  assert.equal(duration, Math.max(...rounds.map((row) => row.duration_s)));
  const page = await open(`file://${folder}/plain/report.html`);
  const history = rowsOf('full/history.csv').filter((row) => row.round === round);
  return {page, lanes, duration, began: end - duration, history, bars: await page.evaluate(measureBars)};
}

// Runs in the page. It measures the drawn rectangles, and names them by the legend's colours.
function measureBars() {
  const {plot, instance} = charts.find((chart) => chart.plot.closest('#lanes')), origin = plot.getBoundingClientRect();
  const fillOf = (node) => getComputedStyle(node).fill, labels = instance.getOption().yAxis[0].data;
  const names = new Map([...document.querySelectorAll('#lanes .key li')]
      .map((item) => [fillOf(item.querySelector('path')), item.textContent]));
  names.delete('none');
  return [...plot.querySelectorAll('path')].filter((path) => names.has(fillOf(path))).map((path) => {
    const box = path.getBoundingClientRect(), y = box.top + box.height / 2;
    const at = (x) => instance.convertFromPixel('grid', [x - origin.left, y - origin.top]);
    return {name: names.get(fillOf(path)), miner: Number(/\d+/.exec(labels[at(box.left)[1]])), from: at(box.left)[0],
            until: at(box.right)[0], x: box.left + box.width / 2, y};
  });
}

const kNames = {counted: ['accepted work', 'retry', 'check'], not_needed: ['not needed'], rejected: ['rejected'],
                late: ['lost work'], down: ['lost work'], lost: ['lost work']};

// Each step of the history lies within a bar of its colour, and each bar begins and ends with such a step.
function expectHistory({lanes, duration, began, history, bars}) {
  const pixel = duration / 900;
  const steps = history.filter((row) => lanes.some(({miner}) => miner === row.miner)).flatMap((row) => {
    const end = row.outcome === 'down' ? kCrashS : row.ended_s;
    return [[['transfer'], row.sent_s, row.began_s], [kNames[row.outcome], row.began_s, row.done_s],
            [['transfer'], row.done_s, row.arrived_s]]
        .map(([names, from, until]) =>
          ({miner: row.miner, names, from: from - began, until: Math.min(until, end) - began}));
  }).filter(({from, until}) => from < until);
  const match = (step, bar) => step.miner === bar.miner && step.names.includes(bar.name);
  assert.ok(steps.length >= lanes.length);
  for (const step of steps.filter(({from, until}) => until - from > pixel)) {
    const covers = (bar) => match(step, bar) && bar.from < step.from + pixel && bar.until > step.until - pixel;
    assert.ok(bars.some(covers), `no bar for ${JSON.stringify(step)}`);
  }
  for (const bar of bars) {
    const meets = (end) => steps.some((step) => match(step, bar) && Math.abs(step[end] - bar[end]) < pixel);
    assert.ok(meets('from') && meets('until'), `no step for ${JSON.stringify(bar)}`);
  }
}

const totalOf = (lanes, activity, valueOf = (lane, i) => lane.shards[i]) => sum(lanes, (lane) =>
  sum([...lane.activity.keys()].filter((i) => lane.activity[i] === activity), (i) => valueOf(lane, i)));
const busyTime = (lane, i) => lane.busy[i] * (lane.until_s[i] - lane.from_s[i]);

await runTests({
  async 'a crash and its retry are drawn as the history has them'() {
    const run = await start(network(8, {faults: outage('crash'), protocol: {deadline: '20 s', reassign: 1}}));
    expectHistory(run);
    assert.throws(() => expectHistory({...run, began: 0.2}), /no bar/);
    assert.throws(() => expectHistory({...run, history: run.history.slice(1)}), /no step/);
    const lost = run.history.find((row) => row.outcome === 'down');
    const bar = run.bars.find(({name}) => name === 'lost work');
    assert.equal(totalOf(run.lanes, 'retry'), lost.shards);
    assert.equal(totalOf(run.lanes, 'timeout', busyTime), 20 - kCrashS);
    assert.deepEqual([run.lanes[0].miner, run.lanes[0].stake_share, run.lanes[0].is_awaited], [8, 4 / 12, true]);
    await run.page.mouse.move(bar.x, bar.y);
    await run.page.waitForSelector('#lanes .plot strong');
    assert.deepEqual(await texts(run.page, '#lanes .plot :is(strong, b)'), [
      'Miner 8 (whale): lost, because the miner went down', `${lost.shards} (numbers ${lost.first_shard} to 79)`,
      `${Number(lost.began_s.toFixed(3))} s to 1.5 s`]);
  },

  async 'chunks, backups and checks are drawn as the history has them'() {
    const protocol = {dispatch: {queue: 'guided', backups: 2}, deadline: '20 s', reassign: 2, verification: 'majority'};
    const run = await start(network(12, {protocol, miners: [...network(12).miners, cheat]}));
    expectHistory(run);
    for (const name of ['check', 'rejected', 'not needed']) assert.ok(run.bars.some((bar) => bar.name === name), name);
    assert.ok(totalOf(run.lanes, 'work') <= 120 && totalOf(run.lanes, 'check') >= 120);
  },

  async 'a large round shows 40 miners, with the largest and the last'() {
    const run = await start(network(3000));
    expectHistory(run);
    const last = run.history.reduce((a, b) => (a.arrived_s > b.arrived_s ? a : b));
    assert.deepEqual([run.lanes.length, run.lanes[0].miner], [40, 3000]);
    assert.deepEqual(run.lanes.filter((lane) => lane.is_awaited).map((lane) => [lane.miner, lane.is_partial]),
        [[last.miner, false]]);
  },

  async 'each miner whose update is missing is drawn or counted'() {
    const withDown = (count) => network(300, {
      miners: [...network(300).miners, {name: 'down', count}], protocol: {deadline: '20 s'},
      faults: {churn: [{from: `${kCrashS} s`, until: '9 s', groups: ['down']}]}});
    const few = await start(withDown(3));
    expectHistory(few);
    assert.deepEqual(few.lanes.filter((lane) => lane.is_awaited).map((lane) => lane.miner), [301, 302, 303]);
    assert.match((await texts(few.page, '#lanes'))[0], /waited for those with ▸\./);
    const many = await start(withDown(90));
    const marked = many.lanes.filter((lane) => lane.is_awaited).length;
    assert.match((await texts(many.page, '#lanes'))[0], new RegExp(`with ▸ and for ${90 - marked} other miners\\.`));
  },

  async 'the table of causes gives each miner its own time'() {
    const crash = (group, from) => ({from, until: from + 1, groups: [group]});
    const {page} = await start({
      seed: 1, rounds: 2, task: {type: 'synthetic', shards: 3, shard_work: '4 Gflop'}, protocol: {deadline: 10},
      miners: [{}, {name: 'early'}, {name: 'late'}], faults: {churn: [crash('early', 1), crash('late', 13)]}});
    const cells = await texts(page, '[aria-label="What the rounds waited for"] tbody :is(th, td:nth-child(2))');
    assert.deepEqual(cells.slice(0, 6),
        ['miners that are down', '16 s', 'of which miner 1 (early)', '9 s', 'of which miner 2 (late)', '7 s']);
  },

  async 'sums are transfers, to the coordinator and in a ring'() {
    const task = {type: 'timing', parameters: 5e6, step_time: '20 s', shards: 70}, protocol = {accumulate: true};
    for (const exchange of ['hub', 'all_reduce']) {
      const {lanes, bars, duration} = await start(network(3, {task, protocol, exchange}));
      const sums = bars.filter(({name, from, until}) =>
        name === 'transfer' && from < duration - 1 && until > duration - 0.1);
      assert.ok(lanes.every(({activity}) => activity.includes('sum')));
      assert.deepEqual([sums.length, totalOf(lanes, 'work')], [4, 70]);
    }
  },

  'the work of a miner without rows is no sum'() {
    stakemine('run', 'one-digit-each', '--rounds', '1', '--out', 'digits');
    const {lanes} = JSON.parse(read('digits/timeline.json'));
    assert.deepEqual(lanes.find(({shards}) => shards[0] === 0).activity, ['download', 'upload']);
  },

  async 'a pause is told from slow work'() {
    const run = await start(network(3, {faults: outage('pause')}));
    expectHistory(run);
    assert.equal(totalOf(run.lanes, 'pause', busyTime), 9 - kCrashS);
  },

  async 'thin bars are merged, and keep their shards and their time'() {
    const task = {type: 'synthetic', shards: 70000, shard_work: '0.03 Gflop'};
    const {lanes, history} = await start(network(39, {rounds: 1, task, protocol: {dispatch: {chunk: 1}}}));
    assert.equal(totalOf(lanes, 'work'), 70000);
    assert.ok(Math.abs(totalOf(lanes, 'work', busyTime) / sum(history, (row) => row.done_s - row.began_s) - 1) < 0.02);
    assert.ok(statSync(join(folder, 'plain/timeline.json')).size < 90000);
  },

  async 'lanes show busy cores only with per_core, also if the page has only a part of the config'() {
    const values = Array.from({length: 20000}, (_, miner) => 1 + miner / 7);
    const miners = [{cores: 4, stake: {type: 'explicit', values}}];
    for (const perCore of [true, false]) {
      const protocol = {dispatch: {queue: 'guided', per_core: perCore}};
      const {page} = await start(network(4, {rounds: 1, miners, protocol}));
      assert.doesNotMatch(await page.evaluate('data.config'), /per_core/);
      assert.equal((await texts(page, '#lanes'))[0].includes('share of busy cores'), perCore);
    }
  },

  async 'the slowest round is drawn once, with or without lanes'() {
    for (const clock of ['virtual', 'wall']) {
      const task = {type: 'synthetic', shards: 30, shard_work: '1 Mflop'};
      writeFileSync(join(folder, 'net.json'), JSON.stringify(network(3, {task, runtime: {clock}})));
      stakemine('run', 'net.json', '--out', clock);
      const titles = await texts(await open(`file://${folder}/${clock}/report.html`), 'figure h3');
      assert.equal(titles.filter((title) => title.includes('slowest round')).length, 1);
    }
  },

  async 'the first screen has each key figure once, and a whole chart'() {
    stakemine('run', config, '--rounds', '5', '--out', 'learning');
    stakemine('run', 'stake-mine-untrusted', '--rounds', '1', '--set', '/task/shards=5000', '--out', 'lanes');
    for (const name of ['learning', 'lanes']) {
      const page = await open(`file://${folder}/${name}/report.html`);
      const [section, bottom] = await page.$eval('.plot',
          (plot) => [plot.closest('section').id, plot.getBoundingClientRect().bottom]);
      assert.ok(section === name && bottom <= 900, `${section} ends at ${bottom}`);
      const text = await page.$eval('main', (main) => main.innerText);
      assert.equal(text.match(/round time/gi).length, 1);
      assert.equal(text.match(/^group\t/gim).length, 1);
      assert.deepEqual(await texts(page, '.scroll:not([hidden]) tbody tr:only-child'), []);
      await page.setViewport({width: 400, height: 800});
      assert.equal(await page.evaluate('document.documentElement.scrollWidth'), 400);
    }
  },
});

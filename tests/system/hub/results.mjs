// SPDX-License-Identifier: Apache-2.0
// Small results with every kind of page, for the tests that do a whole job with each of them.
import assert from 'node:assert/strict';
import {mkdirSync, readFileSync, writeFileSync} from 'node:fs';
import {dirname, join} from 'node:path';
import {folder, stakemine} from './browser.mjs';

export const read = (name) => readFileSync(join(folder, name), 'utf8');
export const texts = (page, selector) => page.$$eval(selector, (all) => all.map((node) => node.textContent));

// Writes a text or an object to a file in the scratch folder, and returns its name.
export function write(name, content) {
  mkdirSync(dirname(join(folder, name)), {recursive: true});
  writeFileSync(join(folder, name), typeof content === 'string' ? content : JSON.stringify(content));
  return name;
}

// The rows of a CSV file, the head first.
export function rowsOfCsv(text) {
  const rows = [[]];
  for (const [, quoted, plain, end] of String(text).matchAll(/(?:"((?:[^"]|"")*)"|([^",\n]*))([,\n])/g)) {
    rows.at(-1).push(quoted?.replaceAll('""', '"') ?? plain);
    if (end === '\n') rows.push([]);
  }
  return rows.slice(0, -1);
}

export const network = write('configs/fleet.json', {
  seed: 1, rounds: 2,
  task: {type: 'synthetic', shards: 2400, shard_work: '10 Gflop', shard_size: '10 kB', result_size: '20 MB'},
  miners: [{name: 'fast', count: 8, speed: {type: 'uniform', minimum: '9 Gflop/s', maximum: '11 Gflop/s'}},
           {name: 'slow', count: 2, speed: {type: 'uniform', minimum: '1.9 Gflop/s', maximum: '2.1 Gflop/s'}}],
  network: {hub: {bandwidth: '1 Gbit/s'}, link: {bandwidth: '100 Mbit/s', latency: '20 ms'}}});

const upTo = (count) => Array.from({length: count}, (_, i) => i + 1);
const kGrid = {base: 'fleet.json', repetitions: 2, new_seeds: false, metrics: ['round_s'], axes: [
  {name: 'miners', pointer: '/miners/0/count', values: upTo(7).map((i) => 3 * i)},
  {name: 'hub', pointer: '/network/hub/bandwidth', values: upTo(7).map((i) => `${10 * i} Mbit/s`)}]};
const kDesigns = {...kGrid, axes: kGrid.axes.slice(1), require: ['round_s <= 1 h'], least: 'round_s'};
const kGame = {
  seed: 1, rounds: 2, task: {type: 'synthetic', shards: 16}, miners: [{name: 'owners', count: 4, work_cost: 5e6}],
  incentives: {emission_per_epoch: 1e9, reward: 'work'},
  game: {pairs: 64, deviations: [{name: 'idle', group: 'owners', set: {'/behavior': 'free_rider'}}], repairs: [],
         coalitions: false, dynamics: false}};

function inFolder(name, ...words) {
  stakemine(...words, '--out', `results/${name}`);
  return `results/${name}/report.html`;
}

function asFile(name, ...words) {
  mkdirSync(join(folder, 'pages'), {recursive: true});
  stakemine(...words, '--out', `pages/${name}.html`);
  return `pages/${name}.html`;
}

const comparison = (name, ...kinds) => asFile(name, 'report', ...kinds.map((kind) => dirname(pageOf(kind))));

// The planted fault is a wrong result of miner 0 in the recording of a test.
function failedStressTest() {
  const recording = write('planted.csv', 'entry,subject,value\nbatched,0,1\nupdate,0,7\n');
  assert.throws(() => inFolder('failed', 'stress', 'stake-mine-demo', '--replay', recording), {status: 1});
  return 'results/failed/report.html';
}

const kMakers = {
  'run': () => inFolder('run', 'run', '--seed', '2', network),
  'longer run': () => inFolder('longer run', 'run', network, '--rounds=9', '--set', '/miners/1/speed=4 Gflop/s'),
  'learning': () => inFolder('learning', 'run', 'quickstart', '--rounds', '4'),
  'scale': () => inFolder('scale', 'scale', network, '--nodes', '10,20', '--seeds', '2', '--set', '/rounds=1'),
  'curve': () => inFolder('curve', 'scale', network, '--nodes', '10,1024', '--seeds', '2', '--no-advice'),
  'sweep': () => inFolder('sweep', 'sweep', write('configs/grid.json', kGrid)),
  'plan': () => inFolder('plan', 'plan', network, '--least', '/miners/1/count=1,8', '--require', 'round_s <= 1 h'),
  'sizing': () => inFolder('sizing', 'plan', write('configs/designs.json', kDesigns), '--seeds', '3'),
  'incentives': () => inFolder('incentives', 'incentives', write('configs/game.json', kGame)),
  'stress': () => inFolder('stress', 'stress', 'stake-mine-demo', '--messages', '1', '--threads', '1,2'),
  'failed stress': failedStressTest,
  'whatif': () => asFile('whatif', 'whatif', network, '--seeds', '2', '--vary', '/miners/0/count=4,8,16',
      '--vary', '/protocol/deadline=null,400 s'),
  'compared runs': () => comparison('runs', 'run', 'longer run'),
  'compared curves': () => comparison('curves', 'scale', 'curve'),
  'compared stress tests': () => comparison('tests', 'stress', 'failed stress'),
};
export const kinds = Object.keys(kMakers);

const made = new Map();
// Returns the path of a page in the scratch folder. Its result is computed once.
export function pageOf(kind) {
  if (!made.has(kind)) made.set(kind, kMakers[kind]());
  return made.get(kind);
}
export const addressOf = (kind) => `file://${folder}/${pageOf(kind)}`;

// SPDX-License-Identifier: Apache-2.0
// Uses a page with each kind of section. uncalled_functions.mjs names the functions for which a page is missing here.
import assert from 'node:assert/strict';
import {execFileSync} from 'node:child_process';
import {cpSync, existsSync, readFileSync, readdirSync, writeFileSync} from 'node:fs';
import {join} from 'node:path';
import {archives, folder, program, root, runTests, slow, stakemine, storedFolders} from './browser.mjs';
import {usePage} from './use_page.mjs';

let names = 0;
const newName = () => `case-${++names}`;

// Returns the name of a new file with this content.
function file(content, ending = 'json') {
  const name = `${newName()}.${ending}`;
  writeFileSync(join(folder, name), typeof content === 'string' ? content : JSON.stringify(content));
  return name;
}

// Returns the folder of a command's result. A word that is an object stands for a file with that content.
function result(...words) {
  const out = newName();
  stakemine(...words.map((word) => (typeof word === 'string' ? word : file(word))), '--out', out);
  return out;
}

async function expectIn(name, ...texts) {
  const page = await usePage(name.endsWith('.html') ? name : `${name}/report.html`);
  const shown = await page.$eval('main', (main) => main.textContent);
  assert.deepEqual(texts.filter((text) => !shown.includes(text)), []);
  return page;
}

const set = (changes) =>
  Object.entries(changes).map(([pointer, value]) => `--set=${pointer}=${JSON.stringify(value)}`);
const shipped = (name, changes = {}) => result('run', name, '--rounds', '6', ...set(changes));

function comparison(path, ...results) {
  stakemine('report', ...results, '--out', path);
  return path;
}

// Hospitals of unequal sizes, in which few patients are sick.
function patients(sites, rowsOfEach) {
  const rows = Array.from({length: sites * rowsOfEach}, (_, i) => {
    const [age, dose] = [Math.sin(7.1 * i), Math.cos(3.3 * i)], risk = age + 0.5 * Math.sin(1.7 * i);
    return `${age},${dose},site ${Math.floor(sites * (i / sites / rowsOfEach) ** 1.3)},${risk > 1 ? 'yes' : 'no'}`;
  });
  return {type: 'csv', path: file(['age,dose,site,sick', ...rows].join('\n'), 'csv'), label: 'sick', test_share: 0.3};
}

const kBySite = {type: 'column', column: 'site'};
const compared = (count, task, ...groups) => result('run', {rounds: 3, miners: [{count}, ...groups],
  task: {type: 'learning', placement: 'iid', training: 'federated_averaging', compare: true, ...task}});

const kLearning = {type: 'learning', data: {type: 'make_blobs', n_samples: 240, centers: 2, cluster_std: 4}};
const kTiming = {seed: 1, rounds: 2, task: {type: 'timing', parameters: 1e6, step_time: '1 s'}, miners: [{count: 4}],
                 network: {hub: {bandwidth: '100 Mbit/s'}}};
const kFleet = {rounds: 1, miners: [{count: 8}, {count: 2, speed: '11 Gflop/s'}],
                task: {type: 'synthetic', shards: 600, shard_work: '1 Gflop', shard_size: 0, result_size: '20 MB'},
                network: {hub: {bandwidth: '1 Gbit/s'}, link: {bandwidth: '10 Gbit/s'}}};
const sweep = (axes, more = {}) => result('sweep', {base: file(kTiming), axes, repetitions: 2, new_seeds: false,
                                                    metrics: ['round_s'], ...more});
const along = (pointer, values) => ({pointer, values});
const upTo = (count) => Array.from({length: count}, (_, i) => i + 1);

const usual = {
  'a service': () => expectIn(result('run', 'service', '--set=/task/shards=500'),
      'Distribution of response times', 'Backlog over time', 'Who did what'),

  async 'each miner is compared with training alone and with pooled rows'() {
    const attackers = {count: 6, behavior: 'sign_flip'};  // They make the three models differ.
    const out = compared(4, {data: {type: 'make_classification', n_samples: 400}}, attackers);
    const page = await expectIn(out, 'Accuracy of each miner: alone, together and pooled');
    const {rows: [heads, cells]} = await page.$eval('#joining table', (found) => found.content());
    const {all} = JSON.parse(readFileSync(join(folder, out, 'summary.json'))).compare;
    assert.equal(heads.at(-1), 'Pooling would add');
    assert.equal(new Set([0, all.pooled - all.together, all.together - all.alone]).size, 3);
    assert.equal(parseFloat(cells.at(-1).replace('−', '-')), Number((100 * (all.pooled - all.together)).toFixed(1)));
    assert.ok(await page.$('#joining .plot svg'));
    stakemine('report', out, '--figures', 'paper');
    const name = 'accuracy-of-each-miner-alone-together-and-pooled';
    const [, , values] = (await page.evaluate('savedCharts()'))[name];
    assert.equal(readFileSync(join(folder, `paper/${name}.csv`), 'utf8'), values);
  },

  'hospitals with rare events': () => expectIn(
      compared(4, {data: patients(4, 200), placement: kBySite, model: 'multilayer_perceptron'}),
      'AUC of each', 'after round 1 to', 'AUC, 95 % interval', 'ROC curve'),
  'an attack': () => expectIn(shipped('quickstart'), 'The attackers’ shares', 'Confusion matrix'),
  'a tree': () => expectIn(shipped('aggregators'), 'The tree and its load'),
  'validators': () => expectIn(shipped('validators'), 'Validators under the consensus rule'),
  'privacy': () => expectIn(shipped('private-clinics'), 'Privacy lost by round', 'Secure aggregation: its phases'),
  'the cost of faults': () => expectIn(shipped('faulty-star', {'/report/fault_baselines': true}), 'Fault removed'),

  async 'an interval that is cut at 100 % is written by its ends'() {
    const base = file({...kTiming, rounds: 5, faults: {loss: {rate: 0.1}}, protocol: {deadline: '10 s'}});
    const axes = [along('/miners/0/count', [4, 5]), along('/faults/loss/rate', [0.1, 0.2])];
    const page = await expectIn(sweep(axes, {base, metrics: ['lost_share']}), 'with its 95 % interval');
    assert.match(await page.$eval('#cross table', (found) => found.textContent), /%\s\([\d.]+\s% to 100\s%\)/);
  },

  'a sweep as a heat map': () => expectIn(
      sweep([along('/miners/0/count', upTo(7)), along('/task/parameters', upTo(7).map((i) => 1e6 * i))],
          {metrics: ['round_s', 'rounds']}), 'Every cell', 'Rounds: 2 everywhere'),

  async 'a decision comes first, with its figures, its settings and its chart'() {
    const page = await expectIn(result('scale', kFleet, '--nodes', '10,20', '--repetitions', '1'),
        'The config as written', 'Round time at each size', 'With more hardware', 'work by speed', 'run decision.json');
    const texts = (selector) => page.$$eval(selector, (all) => all.map((node) => node.textContent));
    const [size, time, gain] = await texts('#cards .value');
    assert.equal(size, '20 nodes');
    assert.ok(Math.abs(parseFloat(time) - 13) < 2 && Math.abs(parseFloat(gain) - 2.4) < 0.4, `${time}, ${gain}`);
    const tops = await Promise.all(['#cards', '.settings', '#decision .plot', '#written'].map((selector) =>
      page.$eval(selector, (found) => found.getBoundingClientRect().top)));
    assert.deepEqual(tops, [...tops].sort((a, b) => a - b));
    assert.match((await texts('#bottleneck > p'))[0], /^Bottleneck at 20 nodes.*as written/);
    assert.match((await texts('#answer'))[0], /^Decision: 20 nodes/);
    assert.match((await texts('section.result')).at(-1), /^With more hardware\d+ nodes, /);
    await page.setViewport({width: 390, height: 800});
    await page.waitForFunction('document.documentElement.scrollWidth === 390');
  },

  'a scaling study on several numbers of threads': () => expectIn(
      result('scale', kTiming, '--nodes', '2,4,8,16,32', '--threads', '1,2', '--repetitions', '2', '--no-advice'),
      'Speed-up by threads', 'Utilisation of the coordinator’s link', 'Universal scalability law'),
};

const runs = {
  'many compared miners': () => expectIn(
      compared(40, {data: {type: 'make_blobs', n_samples: 2000, centers: 3}}), 'The largest gains and losses'),
  'compared errors': () => expectIn(
      compared(4, {data: {...patients(4, 100), label: 'dose', ignore: ['sick']}, placement: kBySite,
                   model: 'linear_regression'}),
      'Error of each', 'Root mean squared error'),
  'a curve of errors': () => expectIn(
      compared(4, {data: {type: 'make_regression', n_samples: 400}, model: 'linear_regression'}), 'Error on test rows'),
  'a run without common rounds': () => expectIn(shipped('asynchronous'), 'The slowest round'),
  'delegators': () => expectIn(shipped('delegation'), 'Earned per delegated token'),
  'votes': () => expectIn(shipped('quorum'), 'Votes on aggregates', 'Time to commit an aggregate'),
  'split identities': () => expectIn(shipped('sybil-split'), 'under several identities'),
  'verification': () => expectIn(shipped('verification'), 'Verification of updates'),
  'stake that changes': () => expectIn(shipped('networks/gonka'), 'Inequality over time'),
  'federated averaging': () => expectIn(shipped('federated-digits'), 'Accuracy on test rows'),
  'a set-up': () => expectIn(
      result('run', {rounds: 2, task: {type: 'synthetic', setup: {time: 30}}, miners: [{count: 3}]}), 'set-up'),
  'a graph': () => expectIn(shipped('graph'), 'The graph and its load'),

  'a graph on a map that lacks a place'() {
    const map = readFileSync(join(root, 'configs/data/islands.gml'), 'utf8').replace('Longitude -21 Latitude 42.5', '');
    const network = {type: 'graph', topology: {path: file(map, 'gml'), bandwidth: '1 Gbit/s', latency: '1 ms'},
                     hub: {node: 'Alder'}};
    return expectIn(result('run', {...kTiming, miners: [{count: 8}], network}), 'The graph and its load');
  },

  'pay by contribution': () => expectIn(
      result('run', {rounds: 3, task: kLearning, miners: [{count: 4}, {behavior: 'sign_flip'}],
                     incentives: {emission_per_epoch: 1e6, reward: {type: 'contribution'}}}),
      'contribution'),

  'many groups, and miners with names': () => expectIn(result('run', {...kTiming, miners: [
    ...upTo(31).map((stake) => ({name: `group ${stake}`, stake})),
    {stake: {type: 'csv', path: join(root, 'configs/data/hospitals.csv'), column: 'stake'}},
  ]}), 'the 30 with the most stake', 'Adelaide'),

  'privacy that depends on stake': () => expectIn(shipped('private-clinics', {
    '/miners/0/stake': {type: 'uniform', minimum: 1, maximum: 9}, '/aggregation/weighting': 'stake',
  }), 'Privacy lost by stake'),

  'rounds that secure aggregation gave up': () => expectIn(shipped('private-clinics', {
    '/faults': {loss: {rate: '4 %'}}, '/protocol': {deadline: '2 s'},
  }), 'Rounds that were given up'),

  'a comparison of runs': () => expectIn(
      comparison('runs.html', shipped('quickstart'), shipped('quickstart', {'/aggregation': 'mean'})),
      'Settings that differ'),
};

const kGame = {
  seed: 1, rounds: 3, task: kLearning, protocol: {verification: {type: 'audit', probability: 0.05}},
  miners: [{name: 'owners', count: 8, stake: {type: 'uniform', minimum: 10, maximum: 90}, work_cost: 5e6}],
  incentives: {emission_per_epoch: 1e9, reward: 'work', slashing: {wrong_result: 0.0005}},
};
const idle = {name: 'idle', group: 'owners', set: {'/behavior': 'free_rider'}};
const audits = {pointer: '/protocol/verification/probability', range: {from: 0.05, to: 1}};
const stress = (...options) => result('stress', 'stress/burst', '--nodes', '8', ...options);

const studies = {
  async 'a large study says which limits it measured on a miniature'() {
    const config = {rounds: 1, task: {type: 'synthetic', shards: 20000, shard_time: 1, result_size: '1 MB'},
                    miners: [{count: 10, stake: {type: 'lognormal', median: 10, sigma: 1}}],
                    network: {hub: {bandwidth: '1 Gbit/s'}}};
    await expectIn(result('scale', config, '--nodes', '100,10000', '--repetitions', '1'),
        'Measured on', 'a miniature of 400 nodes', 'the real size');
  },

  'the sizes of a service': () => expectIn(
      result('scale', {rounds: 1, task: {type: 'synthetic', shards: 2000, arrivals: {rate: 3}}, miners: [{}]},
          '--nodes', '2,5,20'),
      'The simulated service', 'Response time', 'Utilisation'),

  'a sweep of names': () => expectIn(sweep([
    along('/task/number_size', ['fp16', 'bf16', 'fp32']), along('/miners/0/count', [4, 5]),
    along('/exchange', ['hub', 'all_reduce', 'gossip']),
  ]), 'Round time by'),

  async 'a sweep along each kind of unit'() {
    const fields = {'/network/hub/bandwidth': 'Mbit/s', '/miners/0/speed': 'Gflop/s', '/task/shard_work': 'Gflop'};
    const base = file({...kTiming, task: {type: 'synthetic', shards: 8, result_size: '1 MB'}});
    for (const [pointer, unit] of Object.entries(fields))
      await expectIn(sweep([along(pointer, upTo(3).map((i) => `${i} ${unit}`))], {base}), 'Round time');
  },

  'a sweep with many panels': () => expectIn(sweep([
    along('/miners/0/count', upTo(5)), along('/task/parameters', [1e6, 2e6, 3e6, 4e6]),
    along('/task/step_time', upTo(4)), along('/rounds', upTo(4)),
  ], {repetitions: 1}), 'The charts show the first 12 of 16'),

  'a sweep of one cell': () => expectIn(sweep([]), 'the only cell'),

  'a sweep with learning curves': () => expectIn(sweep([along('/miners/0/count', [2, 3, 4])], {
    base: file({rounds: 5, task: kLearning, miners: [{count: 2}]}), metrics: ['test_accuracy'],
  }), 'Learning curves'),

  'lanes with the names of their groups': () => expectIn(
      result('run', {...kFleet, miners: [{name: 'eu'}, {name: 'a{si}a pacific'}]}), 'eu 0', 'asia paci… 1'),

  async 'a plan with prices'() {
    const page = await expectIn(result('plan', {
      base: file({...kTiming, prices: {currency: 'EUR', server_hour: 2, gigabit_hour: 30}}), repetitions: 2,
      axes: [along('/network/hub/bandwidth', ['50 Mbit/s', '100 Mbit/s', '200 Mbit/s'])],
      require: ['round_s <= 4 s'], least: '/cost/per_round',
    }), 'What each condition costs', 'EUR');
    assert.doesNotMatch(await page.$eval('#trade-off', (section) => section.textContent), /tightest/);
    assert.ok(await page.evaluate('charts[0].instance.getOption().yAxis[0].min') > 0);
  },

  'a scaling study with a target': () => expectIn(
      result('scale', {rounds: 6, task: kLearning, miners: [{count: 2}]}, '--nodes', '2,4', '--target', '0.6',
          '--repetitions', '2'), 'Time to the target'),

  'a comparison of scaling studies': () => expectIn(comparison('scales.html', ...['hub', 'all_reduce'].map((exchange) =>
    result('scale', {...kTiming, exchange}, '--nodes', '2,4', '--no-advice'))), 'The simulated networks'),

  'incentives that can be repaired': () => expectIn(result('incentives', {
    ...kGame, miners: [{...kGame.miners[0], work_cost: 1e7}], game: {pairs: 64, deviations: [idle], repairs: [audits]},
  }), 'Who gains', 'Where the network ends', 'What prevents it'),

  async 'incentives of a network that fails'() {
    const task = {type: 'learning', data: {type: 'make_regression'}, model: 'linear_regression',
                  training: {learning_rate: 100}};
    const game = {pairs: 64, deviations: [idle], repairs: [along('/miners/0/work_cost', [5e7, 0])], coalitions: false,
                  dynamics: false};
    const miners = [{name: 'owners', count: 4, work_cost: 5e7}];
    const page = await expectIn(result('incentives', {...kGame, task, miners, game}));
    assert.match(await page.$eval('#repairs .notice', (notice) => notice.textContent), /diverge/);
  },

  'incentives that can be repaired in part': () => expectIn(result('incentives', {
    ...kGame, allocation: {weighting: 'equal'}, game: {
      pairs: 64, deviations: [idle, {...idle, name: 'split', set: {'/identities': 2}}], repairs: [audits],
      coalitions: false, dynamics: false},
  }), 'Mitigations of single deviations'),

  'incentives of coalitions': () => expectIn(result('incentives', {
    ...kGame, protocol: {verification: {type: 'majority', copies: 3}}, incentives: {emission_per_epoch: 1e9},
    miners: [{...kGame.miners[0], count: 16, work_cost: 2e6}],
    game: {pairs: 64, deviations: [idle], repairs: [], dynamics: false},
  }), 'Thresholds'),

  async 'incentives under which a single member gains'() {
    const game = {pairs: 64, deviations: [idle], repairs: [], dynamics: false};
    const miners = [{...kGame.miners[0], work_cost: 5e7}];
    const page = await expectIn(result('incentives', {...kGame, task: {type: 'synthetic', shards: 64}, miners, game}));
    assert.match(await page.$eval('#coalitions', (part) => part.textContent), /One member of owners gains alone/);
  },

  async 'stress tests, alone and compared'() {
    const repeated = stress('--messages', '100', '--threads', '1,2', '--repetitions', '2');
    const long = stress('--duration', '4', '--set', '/load=full_mailbox');
    await expectIn(repeated, 'Least rate');
    await expectIn(long, 'Offered per second');
    await expectIn(comparison('stress.html', repeated, long), 'A comparison of stress tests');
  },
};

// Some stored configs name their files relative to the current folder. Old pages of `incentives` are never rewritten.
function storedBy(release) {
  return async () => {
    const stored = storedFolders(release);
    cpSync(stored, join(folder, release), {recursive: true});
    const results = readdirSync(stored).filter((name) => existsSync(join(stored, name, 'report.html')));
    for (const name of results) {
      const [before, page] = [stored, join(folder, release)].map((top) => join(top, name, 'report.html'));
      execFileSync(program, ['report', name], {cwd: join(folder, release), stdio: 'pipe'});
      if (name !== 'incentives' || !readFileSync(before).equals(readFileSync(page)))
        await expectIn(`${release}/${name}`, 'Please cite');
    }
  };
}

// The data of the pages of early releases lack the member "result".
function withoutResult(out) {
  const path = join(folder, out, 'report.html');
  writeFileSync(path, readFileSync(path, 'utf8').replace(/(id="data">.*?)"result":/, '$1"unknown":'));
  return out;
}

const releases = readdirSync(archives).map((name) => name.replace('.tar.gz', ''));
const oldResults = {
  ...Object.fromEntries(releases.map((release) => [`the results of release ${release}`, storedBy(release)])),

  'a plan without a result table': () => expectIn(
      withoutResult(result('plan', kTiming, '--least', '/network/hub/servers=1,8', '--require', 'round_s <= 2 s')),
      'Attempts (plan.csv has each run)'),

  'limits of a stress test without a result table'() {
    const limits = ['p99 >= 0 s', 'p99 > 1 h'].flatMap((limit) => ['--fail-if', limit]);
    assert.throws(() => stakemine('stress', 'stress/burst', '--messages', '100', ...limits, '--out', 'limits'),
        {status: 1});
    return expectIn(withoutResult('limits'), 'It failed on', 'It did not fail on');
  },
};

const kOwnCode = `
import numpy, stakemine

class Work:
    shards, state = 4, 0
    def compute(self, shards): return len(shards)
    def merge(self, all, next): return all + next
    def apply(self, all): self.state += all
    def on_work_round(self, round): round.set("total", self.state)

class Task:
    parameters, flops = (1.0,), 1
    def train(self, step): return numpy.ones(1)
    def evaluate(self, parameters): return {"accuracy": 80 + 2 * abs(float(parameters[0]))}

for out, task in (("work", Work()), ("task", Task())):
    stakemine.run({"rounds": 3, "task": task, "miners": [{"count": 2}]}, out=out)
`;

const ownCode = {
  async 'the metrics of your own code'() {
    execFileSync(process.env.STAKEMINE_PYTHON, ['-B', '-W', 'ignore', '-c', kOwnCode], {cwd: folder});
    await expectIn('work', 'From 4 after round 1 to 12 after round 3');
    await expectIn('task', 'Accuracy on test rows');
  },

  async 'a decision from Python has no shell command'() {
    const code = `import stakemine as sm; sm.scale(${JSON.stringify(kFleet)}, nodes=10, repetitions=1, out="sizes")`;
    execFileSync(process.env.STAKEMINE_PYTHON, ['-B', '-W', 'ignore', '-c', code], {cwd: folder});
    const page = await expectIn('sizes', 'sm.run(study.designs["decision"])');
    assert.doesNotMatch(await page.$eval('main', (main) => main.textContent), /stakemine run/);
  },
};
if (!process.env.STAKEMINE_PYTHON) console.log('test skipped - PageSections.ownCode - needs the Python module');

await runTests({...usual, ...slow({...runs, ...studies, ...oldResults, ...process.env.STAKEMINE_PYTHON && ownCode})});

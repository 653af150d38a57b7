// SPDX-License-Identifier: Apache-2.0
// Measures how fast the hub is. It asserts no time.
//   node tests/system/hub/targets.mjs build/release/tools/stakemine/stakemine
import {linkSync, mkdirSync, readFileSync, statSync, writeFileSync} from 'node:fs';
import {get} from 'node:http';
import {join} from 'node:path';
import {setTimeout} from 'node:timers/promises';
import {config, folder, open, runTests, stakemine, startHub} from './browser.mjs';

const kBrowserStart_ms = 3000;  // a new browser is busy with itself at first
const quantile = (values, q) => [...values].sort((a, b) => a - b)[Math.ceil(q * values.length) - 1];
async function milliseconds(action) {
  const began = performance.now();
  await action();
  return Math.round(performance.now() - began);
}

stakemine('run', config, '--out', 'one');
const read = (name) => readFileSync(join(folder, 'one', name), 'utf8'), network = JSON.parse(read('config.json'));

// A hub for copies of the run, whose configs differ.
function hubWith(runs, files = []) {
  for (let i = 0; i < runs; ++i) {
    const run = join(folder, `${runs}`, `run-${i}`);
    mkdirSync(run, {recursive: true});
    for (const name of ['summary.json', 'manifest.json', ...files]) linkSync(join(folder, 'one', name), join(run, name));
    writeFileSync(join(run, 'config.json'), JSON.stringify({...network, seed: i, rounds: 10 + i % 50}, null, 2));
  }
  return startHub(`${runs}`);
}

await runTests({
  async sliders() {
    const link = await hubWith(0), page = await open(link), times = [];
    await page.goto(new URL('/network', link).href);
    await page.waitForSelector('#time-to-target[data-seeds="5"]');
    await (await page.waitForSelector('#controls input:enabled')).focus();
    for (let i = 0; i < 40; ++i) {
      times.push(await milliseconds(async () => {
        await page.keyboard.press(i % 12 < 6 ? 'ArrowLeft' : 'ArrowRight');
        await page.waitForSelector('#result:not([aria-busy])');
      }));
    }
    const bytes = await page.evaluate(() => performance.getEntries().filter(({name}) => !name.includes('/api/')).reduce((sum, one) => sum + (one.decodedBodySize ?? 0), 0));
    console.log(`answer: median ${quantile(times, 0.5)} ms, 95th percentile ${quantile(times, 0.95)} ms; assets: ${bytes} bytes`);
  },

  async table() {
    for (const runs of [1000, 10000]) {
      const link = await hubWith(runs), page = await open('about:blank'), keys = [];
      await setTimeout(kBrowserStart_ms);
      const first = await milliseconds(() => page.goto(link).then(() => page.waitForSelector('tr[data-run]')));
      const rows = await page.$$eval('tr', (all) => all.length);
      await page.focus('#filter');
      await page.evaluate(() => addEventListener('beforeinput', ({timeStamp}) => {  // from the key until the filtered rows are drawn
        window.reaction = new Promise((resolve) => {
          const end = () => window.setTimeout(() => resolve(Math.round(performance.now() - timeStamp)));
          const look = () => (document.getElementById('rows').ariaBusy ? requestAnimationFrame(look) : end());
          requestAnimationFrame(look);
        });
      }));
      for (const key of 'run-1 seed>5') keys.push(await page.keyboard.press(key).then(() => page.evaluate('reaction')));
      console.log(`${runs} runs: first rows ${first} ms, slowest key ${Math.max(...keys)} ms, ${rows} rows`);
    }
  },

  async curves() {
    const [head, ...rows] = read('rounds.csv').trim().split('\n');
    const long = Array.from({length: 100000}, (_, i) => rows[i % rows.length].replace(/^[^,]*,[^,]*/, `${i + 1},${(i + 1) / 7}`));
    writeFileSync(join(folder, 'one/rounds.csv'), `${head}\n${long.join('\n')}\n`);
    const link = await hubWith(12, ['rounds.csv']), page = await open(link);
    await page.waitForSelector('tr[data-run]');
    await setTimeout(kBrowserStart_ms);
    const time = await milliseconds(() => page.$$eval('tr input', (all) => all.forEach((box) => box.click())).then(() => page.waitForSelector('[data-curves="12"]')));
    console.log(`12 curves of 100,000 rounds: ${time} ms`);
  },

  // Nine clients answer each ping as a page does, and one never reads. The time that browsers need to draw is not included.
  async watchers() {
    const link = new URL(await startHub('watched', '--threads', '1')), seconds = {0: [], 10: []};
    const headers = {Authorization: `Bearer ${link.searchParams.get('token')}`, 'Content-Type': 'application/json'};
    const upgrade = {...headers, Connection: 'Upgrade', Upgrade: 'websocket', 'Sec-WebSocket-Version': 13, 'Sec-WebSocket-Key': 'AAAAAAAAAAAAAAAAAAAAAA=='};
    const pong = Buffer.from([0x8a, 0x80, 0, 0, 0, 0]);
    const watch = (_, i) => new Promise((resolve) => {
      get(`${link.origin}/api/live`, {headers: upgrade}).on('upgrade', (_, socket) => {
        if (i) socket.on('data', (bytes) => bytes.at(-2) === 0x89 && socket.write(pong)).write(pong);
        resolve(socket);
      });
    });
    for (let i = 0; i < 22; ++i) {
      const sockets = await Promise.all(Array.from({length: i % 2 * 10}, watch));
      const body = JSON.stringify({config: {...network, rounds: 2000, report: {attack_baselines: false}}});
      const {run} = await (await fetch(`${link.origin}/api/runs`, {method: 'POST', headers, body})).json();
      const summary = join(folder, 'watched', run, 'summary.json');
      while (!statSync(summary, {throwIfNoEntry: false})) await setTimeout(100);
      seconds[sockets.length].push(JSON.parse(readFileSync(summary)).wall_time_s);
      for (const socket of sockets) socket.destroy();
    }
    for (const [clients, all] of Object.entries(seconds)) console.log(`${clients} clients: median ${quantile(all, 0.5)} s, from ${Math.min(...all)} to ${Math.max(...all)} s`);
  },

  whatif() {
    stakemine('whatif', config, '--vary', '/network/hub/bandwidth=1e6,2e6,5e6,1e7,2e7,5e7,1e8,1e9,1e10', '--vary', '/miners/1/count=1,2,3,4,5,6,7,8,9', '--out', 'page.html');
    console.log(`81 combinations: ${statSync(join(folder, 'page.html')).size} bytes`);
  },
});

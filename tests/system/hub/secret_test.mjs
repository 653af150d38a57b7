// SPDX-License-Identifier: Apache-2.0
// The hub's secret reaches only the hub. A second server on this machine records all that the browser sends to it.
import assert from 'node:assert/strict';
import {once} from 'node:events';
import {cpSync, readFileSync, writeFileSync} from 'node:fs';
import {createServer, request} from 'node:http';
import {join} from 'node:path';
import {config, downloaded, folder, open, restartBrowser, runTests, stakemine, startHub} from './browser.mjs';

const runs = join(folder, 'runs');
stakemine('run', config, '--rounds', '3', '--set', '/report/attack_baselines=false', '--out', join(runs, 'usual'));
const link = await startHub(runs), hub = new URL(link).origin, token = new URL(link).searchParams.get('token');
const kRoutes = ['/api/runs', '/api/config', '/api/runs/usual/model.json', '/api/runs/usual/report.html'];

const received = [];
const neighbour = createServer({maxHeaderSize: 2 ** 21}, ({url, headers}, answer) => {
  received.push({url, headers});
  const to = new URL(url, hub).searchParams.get('to');
  answer.writeHead(to ? 302 : 200, to ? {Location: to} : {'Content-Type': 'text/html'}).end('<p id="neighbour">');
});
await once(neighbour.listen(0, '127.0.0.1').unref(), 'listening');
const other = `http://localhost:${neighbour.address().port}`;

async function statusOf(path, headers) {
  const options = {headers: {...headers, host: new URL(hub).host}, agent: false};
  const [answer] = await once(request(hub + path, options).end(), 'response');
  return answer.resume().statusCode;
}

// Returns the requests that the hub answers if the neighbour repeats what it has received.
async function replay(requests) {
  const answered = [];
  for (const {url, headers} of requests) {
    delete headers.origin;
    const seen = new URL(url, hub).searchParams.get('seen');
    const told = [seen, headers.referer].filter(Boolean).map((text) => new URL(text));
    const queries = ['', ...told.map(({search}) => search)];
    const paths = [...kRoutes, ...told.map(({pathname}) => pathname).filter((path) => path.startsWith('/api'))];
    for (const path of paths.flatMap((one) => queries.map((query) => one + query)))
      if (await statusOf(path, headers) < 400) answered.push(path);
  }
  return answered;
}

const showsRuns = (page) => page.waitForSelector('tr[data-run=usual]', {visible: true});
const showsReport = (page) => page.waitForSelector('#cards dd');

await runTests({
  async 'a browser without the link gets no data, and is told what to do'() {
    for (const path of ['/', '/network?from=usual', '/?token=wrong', ...kRoutes]) {
      const page = await open(hub + path);
      await page.waitForSelector('#locked', {visible: true});
      assert.doesNotMatch(await page.content(), /usual|quickstart/);
    }
  },

  async 'nothing that another port receives gives a right'() {
    cpSync(join(runs, 'usual'), join(runs, 'stranger'), {recursive: true});
    writeFileSync(join(runs, 'stranger', 'report.html'), `<meta name="referrer" content="unsafe-url"><script>
      let stored = '';
      try { stored = JSON.stringify(localStorage); } catch {}
      location = '${other}/?' + new URLSearchParams({seen: location.href, stored});</script>`);
    const page = await open(link);
    await showsRuns(page);
    await Promise.all([page.waitForNavigation(), page.evaluate(`location = '${other}/'`)]);
    assert.equal(await page.evaluate('document.cookie + localStorage.length'), '0');
    for (const path of kRoutes) await page.goto(other + path);
    await page.goto(`${other}/?to=${hub}/?token=wrong`);
    await showsRuns(page);
    await page.goto(`${other}/?to=${hub}/api/runs/stranger/report.html`);
    await page.waitForSelector('#neighbour');
    assert.ok(received.some(({url}) => url.includes('seen=')));
    assert.deepEqual(await replay(received), []);
    assert.ok(!JSON.stringify(received).includes(token));
    const leak = {url: '/', headers: {authorization: `Bearer ${token}`}};
    assert.deepEqual(await replay([leak]), kRoutes, 'a leak is noticed');
  },

  async 'bookmarks, reloads and downloads work, also after a restart of the browser'() {
    await showsRuns(await open(link));
    const report = await open(`${hub}/api/runs/usual/report.html#part`);
    await showsReport(report);
    const bookmark = report.url();
    assert.ok(bookmark.endsWith('#part') && !bookmark.includes(token));
    await report.reload();
    await showsReport(report);
    await restartBrowser();
    await showsReport(await open(bookmark));
    await (await open(`${hub}/?run=usual`)).waitForSelector('#runs-chart[data-curves="1"]');
    await open(`${hub}/api/runs/usual/rounds.csv`);
    assert.deepEqual(await downloaded('rounds.csv'), readFileSync(join(runs, 'usual', 'rounds.csv')));
  },

  async 'the menu of a link can save the report'() {
    const page = await open(link), report = 'tr[data-run=usual] a[target]';
    await showsRuns(page);
    const granted = page.waitForResponse((answer) => answer.url().includes('report.html?ticket='));
    await page.$eval(report, (anchor) => anchor.dispatchEvent(new Event('contextmenu', {bubbles: true})));
    await granted;
    const saved = await fetch(await page.$eval(report, (anchor) => anchor.href));
    assert.equal(await saved.text(), readFileSync(join(runs, 'usual', 'report.html'), 'utf8'));
  },

  async 'the largest cookies of other programs do no harm'() {
    const page = await open(other);
    const cookies = Array.from({length: 180}, (_, i) => ({name: `c${i}`, value: 'x'.repeat(4090), url: other}));
    await page.setCookie(...cookies);
    await page.goto(other);
    assert.ok(received.at(-1).headers.cookie.length > 700_000);
    await page.goto(link);
    await showsRuns(page);
    await page.goto(`${hub}/api/runs/usual/report.html`);
    await showsReport(page);
  },
});

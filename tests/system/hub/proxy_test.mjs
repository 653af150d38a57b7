// SPDX-License-Identifier: Apache-2.0
// Uses the hub through a small proxy that shows it below a path, as Jupyter and code-server do.
import assert from 'node:assert/strict';
import {once} from 'node:events';
import {createServer, request} from 'node:http';
import {join} from 'node:path';
import {config, folder, open, press, runTests, stakemine, startHub} from './browser.mjs';

const kPrefix = '/user/ann/proxy/8765';
const outside = [];  // requests that do not begin with the prefix

async function listen(server) {
  await once(server.listen(0, '127.0.0.1').unref(), 'listening');
  return server.address().port;
}

function forward(port, incoming) {
  if (!incoming.url.startsWith(`${kPrefix}/`) && incoming.url !== '/favicon.ico') outside.push(incoming.url);
  const {method, headers, url} = incoming;
  return request({host: '127.0.0.1', port, method, headers, path: url.replace(kPrefix, ''), agent: false});
}

function startProxy(hubPort) {
  const proxy = createServer((incoming, outgoing) => incoming.pipe(forward(hubPort, incoming)
      .on('response', (answer) => answer.pipe(outgoing.writeHead(answer.statusCode, answer.headers)))
      .on('error', () => outgoing.destroy())));
  proxy.on('upgrade', (incoming, browser) => forward(hubPort, incoming).on('upgrade', (answer, hub, first) => {
    const headers = Object.entries(answer.headers).map(([name, value]) => `${name}: ${value}\r\n`).join('');
    browser.write(`HTTP/1.1 101 Switching Protocols\r\n${headers}\r\n`);
    browser.write(first);
    for (const [from, to] of [[hub, browser], [browser, hub]]) from.on('error', () => to.destroy()).pipe(to);
  }).on('error', () => browser.destroy()).end());
  return listen(proxy);
}

await runTests({
  async 'pages, requests and the WebSocket stay below the path of the proxy'() {
    const runs = join(folder, 'runs'), spare = createServer(), hubPort = await listen(spare);
    stakemine('run', config, '--rounds', '3', '--set', '/report/attack_baselines=false', '--out', join(runs, 'usual'));
    const url = `http://hub.localhost:${await startProxy(hubPort)}${kPrefix}/`;
    await new Promise((closed) => spare.close(closed));
    const page = await open(await startHub(runs, '--port', hubPort, '--url', url));
    await page.waitForSelector('a[href$="from=usual"]');
    assert.equal(page.url(), url);
    await Promise.all([page.waitForNavigation(), press(page, 'a[href$="from=usual"]')]);
    await page.waitForFunction('document.getElementById("result").dataset.digest');
    await press(page, '#start');
    await page.waitForFunction('document.getElementById("kept").dataset.run');
    await page.goto(await page.evaluate('document.getElementById("kept").href'));
    await page.waitForSelector('#cards dd');
    assert.deepEqual(outside, []);
  },
});

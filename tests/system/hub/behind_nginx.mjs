// SPDX-License-Identifier: Apache-2.0
// Uses the hub behind Debian's nginx, below a path and with HTTPS. Both listen on this machine only.
import assert from 'node:assert/strict';
import {execFileSync, spawn, spawnSync} from 'node:child_process';
import {once} from 'node:events';
import {writeFileSync} from 'node:fs';
import {connect, createServer} from 'node:net';
import {join} from 'node:path';
import {setTimeout} from 'node:timers/promises';
import {config, downloaded, folder, open, press, runTests, stakemine, startHub, stopHub} from './browser.mjs';

process.env.PATH += ':/usr/sbin';
if (spawnSync('nginx', ['-v']).error || spawnSync('openssl', ['version']).error) {
  console.log('skipped: it needs nginx and openssl (Debian: nginx-light openssl)');
  await runTests({});
  process.exit(77);
}

async function freePort() {
  const server = createServer();
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const {port} = server.address();
  await new Promise((closed) => server.close(closed));
  return port;
}

const isListening = (port) => new Promise((answer) => {
  const socket = connect(port, '127.0.0.1', () => answer(Boolean(socket.destroy())));
  socket.on('error', () => answer(false));
});

// The block "location" is that of docs/reference/hub.md.
async function startNginx(port, hubPort) {
  execFileSync('openssl', ['req', '-x509', '-newkey', 'rsa:2048', '-nodes', '-subj', '/CN=localhost', '-days', '1',
    '-keyout', 'key.pem', '-out', 'certificate.pem'], {cwd: folder, stdio: 'pipe'});
  const spools = ['client_body', 'proxy', 'fastcgi', 'uwsgi', 'scgi'].map((name) => `${name}_temp_path ${name};`);
  writeFileSync(join(folder, 'nginx.conf'), `daemon off; master_process off; pid nginx.pid; events {}
    http { access_log off; ${spools.join(' ')}
      server { listen 127.0.0.1:${port} ssl; ssl_certificate certificate.pem; ssl_certificate_key key.pem;
        location /hub/ {
          proxy_pass http://127.0.0.1:${hubPort}/;
          proxy_http_version 1.1;
          proxy_set_header Upgrade $http_upgrade;
          proxy_set_header Connection $http_connection;
        } } }`);
  const nginx = spawn('nginx', ['-p', folder, '-c', 'nginx.conf', '-e', 'nginx.log'], {stdio: 'inherit'});
  while (!await isListening(port)) {
    assert.equal(nginx.exitCode, null);
    await setTimeout(20);
  }
  return nginx;
}

await runTests({
  async 'a network is changed, kept and saved through nginx, which also shows that the hub is gone'() {
    const runs = join(folder, 'runs');
    stakemine('run', config, '--rounds', '3', '--out', join(runs, 'monday/usual'));
    const port = await freePort();
    const hubPort = await freePort();
    const nginx = await startNginx(port, hubPort);
    try {
      const link = await startHub(runs, '--port', hubPort, '--url', `https://127.0.0.1:${port}/hub/`);
      const page = await open('about:blank');
      await (await page.createCDPSession()).send('Security.setIgnoreCertificateErrors', {ignore: true});
      await page.goto(link);
      const report = await page.waitForSelector('tr[data-run="monday/usual"] a[target]');
      await page.goto(await report.evaluate((one) => one.href));
      await page.waitForSelector('#cards dd');
      await page.goto(`${link.split('?')[0]}network?from=monday/usual`);
      await page.waitForSelector('#controls input:enabled');
      await press(page, '#start');
      await page.waitForSelector('#kept:not([hidden])');
      await press(page, '#share');
      assert.match(String(await downloaded('monday-usual-whatif.html')), /<title>stakemine what if/);
      await stopHub();
      await page.waitForSelector('#gone:not([hidden])');
    } finally {
      nginx.kill();
    }
  },
});

// SPDX-License-Identifier: Apache-2.0
// What the tests of pages share: the program, a scratch folder, and Debian's Chromium, which puppeteer-core drives.
// The first argument of each script is the program; a second one selects the tests whose names contain it.
import assert from 'node:assert/strict';
import {execFileSync, spawn} from 'node:child_process';
import {once} from 'node:events';
import {existsSync, mkdtempSync, readFileSync, rmSync, statSync} from 'node:fs';
import {tmpdir} from 'node:os';
import {join, resolve} from 'node:path';
import {createInterface} from 'node:readline';
import {setTimeout} from 'node:timers/promises';
import {fileURLToPath} from 'node:url';
import puppeteer from 'puppeteer-core';

export const program = resolve(process.argv[2]), root = fileURLToPath(new URL('../..', import.meta.url));
export const config = join(root, 'configs/quickstart.json'), folder = mkdtempSync(join(tmpdir(), 'stakemine-pages-'));
export const stakemine = (...options) => execFileSync(program, options, {cwd: folder, stdio: 'pipe', encoding: 'utf8'});
export const problems = [];  // errors of scripts, and what a security policy refused

const hubs = [];
let browser = null, pages = [];

// Returns the link to a new hub.
export async function startHub(runs, ...options) {
  const hub = spawn(program, ['hub', runs, ...(options.includes('--port') ? [] : ['--port', '0']), ...options], {cwd: folder, stdio: ['ignore', 'pipe', 'inherit']});
  hubs.push({hub, ended: once(hub, 'exit')});
  return (await once(createInterface({input: hub.stdout}), 'line'))[0];
}

export async function open(url, width = 1200) {
  browser ??= await puppeteer.launch({executablePath: execFileSync('which', ['chromium'], {encoding: 'utf8'}).trim(), pipe: true, timeout: 0,
    args: ['--no-sandbox', '--disable-gpu'], downloadBehavior: {policy: 'allow', downloadPath: join(folder, 'downloads')}});
  const page = await browser.newPage();
  pages.push(page);
  page.setDefaultTimeout(120000);
  page.on('pageerror', (error) => problems.push(error.stack));
  page.on('console', (message) => /Content Security Policy/.test(message.text()) && problems.push(message.text()));
  await page.setViewport({width, height: 800});
  await page.goto(url);
  return page;
}

export async function press(page, selector, key = 'Enter') {
  await page.focus(selector);
  await page.keyboard.press(key);
}

// Waits for a download, and returns its bytes.
export async function downloaded(name) {
  const file = join(folder, 'downloads', name);
  while (!existsSync(file) || !statSync(file).size) await setTimeout(20);
  return readFileSync(file);
}

// A second argument on the command line selects tests by their names.
export async function runTests(tests) {
  for (const [name, test] of Object.entries(tests).filter(([name]) => name.includes(process.argv[3] ?? ''))) {
    try {
      await test();
      assert.deepEqual(problems, []);
      console.log(`ok      ${name}`);
    } catch (error) {
      process.exitCode = 1;
      console.log(`FAILED  ${name}\n${error.stack}\n${problems.splice(0).join('\n')}`);
    }
    for (const page of pages.splice(0)) await page.close();
  }
  await browser?.close();
  for (const {hub} of hubs) hub.kill('SIGINT');
  await Promise.all(hubs.map(({ended}) => ended));
  rmSync(folder, {recursive: true, force: true});
}

// SPDX-License-Identifier: Apache-2.0
// What the tests of pages share: the program, a scratch folder, and Debian's Chromium, which puppeteer-core drives.
// The first argument of each script is the program; a second one selects the tests whose names contain it.
import assert from 'node:assert/strict';
import {execFileSync, spawn} from 'node:child_process';
import {once} from 'node:events';
import {existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, statSync} from 'node:fs';
import {tmpdir} from 'node:os';
import {join, resolve} from 'node:path';
import {createInterface} from 'node:readline';
import {text} from 'node:stream/consumers';
import {setTimeout} from 'node:timers/promises';
import {fileURLToPath} from 'node:url';
import puppeteer from 'puppeteer-core';
import {recordCalls} from './function_calls.mjs';

export const program = resolve(process.argv[2]), root = fileURLToPath(new URL('../../..', import.meta.url));
export const config = join(root, 'configs/quickstart.json'), folder = mkdtempSync(join(tmpdir(), 'stakemine-pages-'));
export const stakemine = (...options) => execFileSync(program, options, {cwd: folder, stdio: 'pipe', encoding: 'utf8'});
export const archives = join(root, 'tests/system/releases/archives');
// Unpacks the folders that a release has stored, and returns their parent.
export function storedFolders(release) {
  const parent = join(folder, 'stored', release);
  mkdirSync(parent, {recursive: true});
  execFileSync('tar', ['-xmf', join(archives, `${release}.tar.gz`), '-C', parent]);
  return parent;
}
export const problems = [];  // errors of scripts, what a security policy refused, and texts such as "NaN"

// Returns these tests for runTests() if all cases are tried, or if the command line selects tests.
export function slow(tests) {
  if (process.env.STAKEMINE_ALL_CASES === '1' || process.argv[3]) return tests;
  for (const name of Object.keys(tests)) console.log(`slow test skipped - ${name}`);  // tools/helpers/test_summary reads this line.
  return {};
}

const hubs = [];
let browser = null, pages = [];

// Returns the link to a new hub.
export async function startHub(runs, ...options) {
  const hub = spawn(program, ['hub', runs, ...(options.includes('--port') ? [] : ['--port', '0']), ...options], {cwd: folder, stdio: ['ignore', 'pipe', 'pipe']});
  hubs.push({hub, said: text(hub.stderr), ended: once(hub, 'exit')});
  return (await once(createInterface({input: hub.stdout}), 'line'))[0];
}

// Ends the hub that was started last as Ctrl-C does, and returns what it has written to standard error.
export async function stopHub() {
  const {hub, said, ended} = hubs.pop();
  hub.kill('SIGINT');
  await ended;
  return said;
}

export async function open(url, width = 1200) {
  browser ??= await puppeteer.launch({executablePath: execFileSync('which', ['chromium'], {encoding: 'utf8'}).trim(), pipe: true, timeout: 0,
    userDataDir: join(folder, 'profile'),
    args: ['--no-sandbox', '--disable-gpu'], downloadBehavior: {policy: 'allow', downloadPath: join(folder, 'downloads')}});
  const page = await browser.newPage();
  pages.push(page);
  page.setDefaultTimeout(120000);
  page.on('pageerror', (error) => problems.push(error.stack));
  page.on('console', (message) => /Content Security Policy/.test(message.text()) && problems.push(message.text()));
  await recordCalls(page);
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

// Notes the values that a script has failed to write.
export function checkText(shown) {
  const found = [...shown.matchAll(/undefined|NaN|\[object /g)];
  problems.push(...new Set(found.map(({index}) => shown.slice(Math.max(0, index - 60), index + 60))));
}

// Hidden parts count too. A config and the licences are not written by the scripts.
async function closePages() {
  for (const page of pages.splice(0).filter((one) => !one.isClosed())) {
    checkText(await page.evaluate(() => [...document.querySelectorAll('main, main :not(pre, textarea)')]
        .flatMap(({childNodes, attributes}) => [...childNodes, ...attributes].map((node) => node.nodeValue)).join('\n')));
    await page.close();
  }
}

// The next page opens in a new browser with the same profile.
export async function restartBrowser() {
  await closePages();
  await browser.close();
  browser = null;
}

// A second argument on the command line selects tests by their names.
export async function runTests(tests) {
  for (const [name, test] of Object.entries(tests).filter(([name]) => name.includes(process.argv[3] ?? ''))) {
    try {
      await Promise.resolve().then(test).finally(closePages);
      assert.deepEqual(problems, []);
      console.log(`ok      ${name}`);
    } catch (error) {
      process.exitCode = 1;
      console.log(`FAILED  ${name}\n${error.stack}\n${problems.splice(0).join('\n')}`);
    }
  }
  await browser?.close();
  for (const {hub} of hubs) hub.kill('SIGINT');
  await Promise.all(hubs.map(({ended}) => ended));
  rmSync(folder, {recursive: true, force: true});
}

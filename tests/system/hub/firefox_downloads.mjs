// SPDX-License-Identifier: Apache-2.0
// Saves charts and tables with the buttons of pages in Debian's Firefox. Exits with status 77 if that is missing.
import assert from 'node:assert/strict';
import {spawnSync} from 'node:child_process';
import {mkdirSync, rmSync} from 'node:fs';
import {join} from 'node:path';
import puppeteer from 'puppeteer-core';
import {downloaded, folder, problems, runTests, stakemine} from './browser.mjs';
import {addressOf, read, rowsOfCsv} from './results.mjs';

const executablePath = spawnSync('which', ['firefox-esr'], {encoding: 'utf8'}).stdout.trim();
if (!executablePath) {
  console.log('test skipped - FirefoxDownloads - needs firefox-esr');
  rmSync(folder, {recursive: true});
  process.exit(77);
}

mkdirSync(join(folder, 'downloads'));
const kOwnFolder = 2;
const firefox = await puppeteer.launch({browser: 'firefox', executablePath, timeout: 0, extraPrefsFirefox: {
  'browser.download.folderList': kOwnFolder, 'browser.download.dir': join(folder, 'downloads'),
  'browser.download.alwaysOpenPanel': false}});

async function openInFirefox(kind) {
  const page = await firefox.newPage();
  page.on('pageerror', (error) => problems.push(error.stack));
  await page.setViewport({width: 1280, height: 800});
  await page.goto(addressOf(kind));
  return page;
}

// Firefox may show a saved file in a new tab.
async function savedBy(page, button, name) {
  await page.bringToFront();
  await page.click(button);
  return downloaded(name);
}

await runTests({
  async 'a chart is saved as SVG, PNG and CSV'() {
    const page = await openInFirefox('sweep');
    const button = (number) => `figure .save button:nth-child(${number})`;
    const svg = String(await savedBy(page, button(1), 'round.svg'));
    assert.equal(svg.match(/>[\d.,]+ (s|min|h)<\/text>/g).length, 7 * 7 + 1);
    const png = await savedBy(page, button(2), 'round.png');
    assert.deepEqual([png.toString('latin1', 1, 4), png.readUInt32BE(16)], ['PNG', 1984]);
    assert.ok(png.length > 50000, 'the picture is not blank');
    const [heads, ...rows] = rowsOfCsv(await savedBy(page, button(3), 'round.csv'));
    assert.deepEqual([heads, rows.length], [['miners', 'hub (bit/s)', 'round time (s)'], 7 * 7]);
  },

  async 'a table is saved as the export saves it'() {
    const page = await openInFirefox('curve');
    stakemine('report', 'results/curve', '--figures', 'paper');
    const saved = await savedBy(page, '#tables .save button:last-child', 'curve.csv');
    assert.equal(String(saved), read('paper/tables/curve.csv'));
  },
});
await firefox.close();

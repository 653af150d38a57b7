// SPDX-License-Identifier: Apache-2.0
// What the tests of the hub's two screens share.
import {writeFileSync} from 'node:fs';
import {join} from 'node:path';
import {folder, stakemine} from './browser.mjs';

export const slider = (pointer) => `#controls input[data-pointer="${pointer}"]`;
export const textOf = (page, selector) => page.$eval(selector, (node) => node.value ?? node.textContent);
export const writeJson = (name, value) => writeFileSync(join(folder, name), JSON.stringify(value));

export const waitForText = (page, selector, pattern) => page.waitForFunction(
    (where, source) => new RegExp(source).test(document.querySelector(where)?.textContent), {polling: 50}, selector,
    pattern.source);

// The page ends a simulation after a second, so a slow machine would answer with fewer rounds.
export const liftTimeLimit = (page) => page.evaluateOnNewDocument(() => {
  const send = window.fetch.bind(window);
  const lifted = (options) => ({...options, body: options.body.replace('"within_s":1,', '"within_s":600,')});
  window.fetch = (url, options) => send(url, url === 'api/try' ? lifted(options) : options);
});

// Waits until the answer is that of the command line for this file and these changes.
export async function expectAnswerOf(page, file, ...changes) {
  const sets = changes.flatMap((change) => ['--set', change]);
  const {digest} = JSON.parse(stakemine('run', file, ...sets, '--json', '--out', 'expected', '--force'));
  await page.waitForSelector(`#result[data-digest="${digest}"]:not([aria-busy])`);
}

// Pastes over the whole text of the editor.
export async function typeConfig(page, text) {
  await page.$eval('#config', (editor) => editor.select());
  await page.focus('#config');
  await page.keyboard.sendCharacter(text);
}

// The ids in the table, after the hub has filtered and sorted it.
export async function shownRuns(page) {
  await page.waitForSelector('#rows:not([aria-busy]) th[data-column]');
  return page.$$eval('#runs tr[data-run]', (all) => all.map((row) => row.dataset.run));
}

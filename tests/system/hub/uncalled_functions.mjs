// SPDX-License-Identifier: Apache-2.0
// Runs all tests of the pages with Chromium's coverage, and fails if a function of the pages' scripts is never called.
//   STAKEMINE_ALL_CASES=1 node uncalled_functions.mjs PROGRAM
import assert from 'node:assert/strict';
import {execFileSync} from 'node:child_process';
import {mkdtempSync, readFileSync, readdirSync, rmSync} from 'node:fs';
import {tmpdir} from 'node:os';
import {join} from 'node:path';
import {fileURLToPath} from 'node:url';
import {scripts} from './function_calls.mjs';

function callsOfAllTests() {
  const here = fileURLToPath(new URL('.', import.meta.url)), folder = mkdtempSync(join(tmpdir(), 'stakemine-calls-'));
  const env = {...process.env, STAKEMINE_PAGE_CALLS: join(folder, 'calls')};
  try {
    for (const test of readdirSync(here).filter((name) => name.endsWith('_test.mjs')))
      execFileSync(process.execPath, [join(here, test), process.argv[2]], {env, stdio: 'inherit'});
    return readFileSync(env.STAKEMINE_PAGE_CALLS, 'utf8').trim().split('\n').map((line) => line.split(' '));
  } finally {
    rmSync(folder, {recursive: true});
  }
}

if (process.env.STAKEMINE_ALL_CASES === '1') {
  const totals = new Map();
  for (const [location, calls] of callsOfAllTests()) totals.set(location, (totals.get(location) ?? 0) + Number(calls));
  const locations = [...totals.keys()].sort();
  const unseen = scripts.map(({name}) => name).filter((name) => !totals.has(`${name}:1:1`));
  assert.deepEqual(unseen, [], `no page of this program has these scripts: ${unseen.join(' ')}`);
  const uncalled = locations.filter((location) => totals.get(location) === 0);
  assert.deepEqual(uncalled, [], `no test calls these functions in src/report/page:\n${uncalled.join('\n')}`);
  console.log(`The tests call all ${locations.length - scripts.length} functions.`);
} else {
  console.log('slow test skipped - PageFunctions');
}

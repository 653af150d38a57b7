// SPDX-License-Identifier: Apache-2.0
// Records which functions of the pages' scripts a test calls, if STAKEMINE_PAGE_CALLS names a file.
// Each line of that file is "FILE:LINE:COLUMN CALLS", where line 1 stands for the script itself. V8 lists a function
// once the function around it has run.
import {appendFileSync, readFileSync, readdirSync} from 'node:fs';

const kFolder = new URL('../../../src/report/page/', import.meta.url), log = process.env.STAKEMINE_PAGE_CALLS;

// A page has each script without its first line.
export const scripts = readdirSync(kFolder).filter((name) => name.endsWith('.js'))
    .map((name) => ({name, text: readFileSync(new URL(name, kFolder), 'utf8').replace(/^.*\n/, '')}));

function callsIn({text: joined, rawScriptCoverage: {functions}}) {
  return scripts.filter(({text}) => joined.includes(text)).flatMap(({name, text}) => {
    const begin = joined.indexOf(text);
    return [`${name}:1:1 1\n`, ...functions.map(({ranges: [whole]}) => whole)
        .filter(({startOffset}) => startOffset > begin && startOffset < begin + text.length)
        .map(({startOffset, count}) => {
          const lines = joined.slice(begin, startOffset).split('\n');
          return `${name}:${lines.length + 1}:${lines.at(-1).length + 1} ${count}\n`;
        })];
  });
}

// The browser forgets the calls when it leaves a document, so they are written before that.
export async function recordCalls(page) {
  if (!log) return;
  const start = () => page.coverage.startJSCoverage({includeRawScriptCoverage: true, useBlockCoverage: false});
  await start();
  for (const method of ['goto', 'reload', 'close']) {
    const leave = page[method].bind(page);
    page[method] = async (...options) => {
      appendFileSync(log, (await page.coverage.stopJSCoverage()).flatMap(callsIn).join(''));
      if (method !== 'close') await start();
      return leave(...options);
    };
  }
}

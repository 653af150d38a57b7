// SPDX-License-Identifier: Apache-2.0
// Joins the scripts of each page as pages.json lists them, and finds names that are undefined or declared twice.
// tools/lint calls it in the project's folder, and sets NODE_PATH so that the packages are found.
'use strict';

const fs = require('node:fs');
const {Linter} = require('eslint');
const globals = require('globals');

const kFolder = 'src/report/page';
const kSettings = {
  languageOptions: {sourceType: 'script', globals: {...globals.browser, echarts: 'readonly'}},
  rules: {'no-undef': 'error', 'no-redeclare': ['error', {builtinGlobals: false}]},
};

function remarksOn(page, scripts) {
  const lines = scripts.flatMap((name) =>
    fs.readFileSync(`${kFolder}/${name}`, 'utf8').split('\n')
      .map((text, i) => ({text, location: `${kFolder}/${name}:${i + 1}`})));
  return new Linter().verify(lines.map((line) => line.text).join('\n'), kSettings)
    .map((remark) => `${lines[remark.line - 1].location}: in the page "${page}": ${remark.message}`);
}

const pages = Object.entries(JSON.parse(fs.readFileSync(`${kFolder}/pages.json`, 'utf8')));
const listed = new Set(pages.flatMap(([, files]) => files.script));
const unlisted = fs.readdirSync(kFolder, {recursive: true}).filter((name) => name.endsWith('.js') && !listed.has(name));
const remarks = [
  ...pages.flatMap(([page, files]) => remarksOn(page, files.script)),
  ...unlisted.map((name) => `${kFolder}/${name}: pages.json lists it for no page`),
];
for (const remark of remarks) console.log(remark);
process.exitCode = remarks.length > 0 ? 1 : 0;

// SPDX-License-Identifier: Apache-2.0
// ESLint's rules for tools/lint, which sets NODE_PATH so that these packages are found.
'use strict';

const fs = require('node:fs');
const js = require('@eslint/js');
const eslintScope = require('eslint-scope');
const espree = require('espree');
const globals = require('globals');

const kPageFolder = 'src/report/page';

// The names that a script declares at its top level, in the form of ESLint's `globals`.
function declaredNames(file) {
  let tree;
  try {
    tree = espree.parse(fs.readFileSync(file, 'utf8'), {ecmaVersion: 'latest', range: true});
  } catch (error) {
    throw new Error(`${file}:${error.lineNumber}: ${error.message}`);
  }
  const {variables} = eslintScope.analyze(tree, {ecmaVersion: espree.latestEcmaVersion}).globalScope;
  const isWritable = (variable) => ['let', 'var'].includes(variable.defs[0].parent?.kind);
  return Object.fromEntries(
    variables.map((variable) => [variable.name, isWritable(variable) ? 'writable' : 'readonly']));
}

const pageScripts = fs.readdirSync(kPageFolder, {recursive: true}).filter((name) => name.endsWith('.js'));
const pageNames = Object.assign({}, ...pageScripts.map((name) => declaredNames(`${kPageFolder}/${name}`)));

module.exports = [
  js.configs.recommended,
  {rules: {'eqeqeq': ['error', 'smart'], 'no-var': 'error', 'no-eval': 'error', 'no-implied-eval': 'error'}},
  {rules: {'max-len': ['error', {code: 120}]}},
  {ignores: [`${kPageFolder}/**`], languageOptions: {globals: globals.node}},
  // Tests send functions to the browser, where they run in the page.
  {
    files: ['tests/**'],
    languageOptions: {globals: {...globals.browser, ...pageNames, echarts: 'readonly'}},
    rules: {'no-redeclare': ['error', {builtinGlobals: false}]},
  },
  // The scripts of a page are joined, so page_names.cjs checks their names.
  {
    files: [`${kPageFolder}/**/*.js`],
    languageOptions: {sourceType: 'script', globals: {...globals.browser, ...pageNames}},
    rules: {'no-undef': 'off', 'no-redeclare': 'off', 'no-unused-vars': ['error', {vars: 'local'}]},
  },
];

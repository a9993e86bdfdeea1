// The recommended rules of ESLint. Pages have the globals of a browser, and programs those of Node.js.

import js from '@eslint/js';
import globals from 'globals';

const PAGES = ['**/src/main/resources/**', 'docs/playground/**'];

export default [
  js.configs.recommended,
  {rules: {eqeqeq: ['error', 'smart'], 'no-var': 'error', 'prefer-const': 'error'}},
  // A test may run its script in a page, or with Node.js.
  {files: [...PAGES, '**/src/test/resources/**'], languageOptions: {globals: globals.browser}},
  {ignores: PAGES, languageOptions: {globals: globals.node}},
];

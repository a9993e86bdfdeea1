// The query editor. Unlike the other pages, it keeps its elements and its state in memory.
// Statements can contain passwords, so they are never put into the URL or the browser's storage.
// Nor is a statement taken from the URL: a link from another site could bring one.

import {execute} from './api.js';
import {forgetNames, keyspaces} from './completion.js';
import {h} from './dom.js';
import {Editor, loadEditor} from './editor.js';
import {count, host, latency, plural, sentence, words} from './format.js';
import {grid} from './grid.js';
import {note, section} from './parts.js';
import {waterfall} from './waterfall.js';

const LEVELS = ['ONE', 'TWO', 'THREE', 'QUORUM', 'ALL', 'LOCAL_ONE', 'LOCAL_QUORUM', 'EACH_QUORUM',
  'SERIAL', 'LOCAL_SERIAL', 'ANY'];

const keyspace = h('select', {id: 'keyspace'}, h('option', {value: ''}, 'none'));
const level = h('select', {id: 'level'}, LEVELS.map(name => h('option', {selected: name === 'QUORUM'}, name)));
const trace = h('input', {id: 'trace', type: 'checkbox'});
const runButton = h('button', {id: 'run', type: 'button'}, 'Run');
const status = h('p', {id: 'status', role: 'status'});
const previous = h('button', {id: 'previous', type: 'button'}, 'Previous');
const next = h('button', {id: 'next', type: 'button'}, 'Next');
const pager = h('div', {class: 'pager', hidden: true}, previous, next);
const output = h('div', {id: 'output'});
const result = h('section', {hidden: true}, h('div', {class: 'summary'}, status, pager), output);
const traceOutput = h('div', {});

let page = null;
let editor = null;
let isRunning = false;

/** The last statement, its options, and for each page so far its paging state and first row. */
let shown = null;

export function queryPage(overview) {
  return page ??= createPage(overview);
}

async function createPage(overview) {
  await loadEditor();
  const field = h('div', {id: 'editor'});
  editor = new Editor(field, {keyspace: () => keyspace.value, run});
  runButton.addEventListener('click', run);
  previous.addEventListener('click', () => showPage(shown.index - 1));
  next.addEventListener('click', () => showPage(shown.index + 1));
  listKeyspaces();
  return h('div', {id: 'query'},
    h('h1', {}, 'Query'),
    h('section', {},
      field,
      h('div', {class: 'controls'},
        h('label', {}, 'Keyspace', keyspace),
        h('label', {}, 'Consistency', level),
        h('label', {class: 'check'}, trace, 'Trace'),
        runButton),
      note(h('kbd', {}, 'Ctrl+Enter'), ' runs the statement at the cursor, or the selection. ',
        h('kbd', {}, 'Ctrl+Space'), ' completes a word. ',
        `${host(overview.answered_by)} executes the statement with your permissions.`)),
    result,
    traceOutput);
}

async function listKeyspaces() {
  const names = (await keyspaces()).map(each => each.name);
  const chosen = keyspace.value;
  keyspace.replaceChildren(keyspace.options[0], ...[...new Set([...names, chosen])]
    .filter(Boolean).sort().map(name => new Option(name, name, false, name === chosen)));
}

function run() {
  const statement = !isRunning && editor.takeStatement();
  if (!statement) return;
  const options = {consistency: level.value, keyspace: keyspace.value || null, trace: trace.checked};
  shown = {statement, options, pages: [{state: null, firstRow: 1}], index: 0};
  pager.hidden = true;
  showPage(0);
}

async function showPage(index) {
  const wanted = shown.pages[index];
  if (isRunning || !wanted) return;
  setRunning(true);
  const began = performance.now();
  const {value, failure} =
    await execute({statement: shown.statement.text, paging_state: wanted.state, ...shown.options});
  const took = latency(1000 * (performance.now() - began));
  setRunning(false);
  if (value?.rows) turnTo(index, value);
  status.replaceChildren(
    h('strong', {class: (failure || value.error) && 'bad'}, failure ? 'No result' : summary(value)),
    h('span', {class: 'quiet'}, ` · ${shown.options.consistency} · ${took}`));
  output.replaceChildren(...failure ? [message('critical', sentence(failure))] : details(value));
  traceOutput.replaceChildren(value?.trace ? section('Trace', waterfall(value.trace)) : '');
  if (value?.keyspace) keyspace.add(new Option(value.keyspace, value.keyspace, false, true));
  if (value?.changes_schema) forgetNames();
  if (value?.keyspace || value?.changes_schema) listKeyspaces();
}

/** The buttons are not disabled, because a disabled button loses the focus. */
function setRunning(running) {
  isRunning = running;
  runButton.ariaDisabled = result.ariaBusy = running;
  result.hidden = false;
  if (running) status.replaceChildren('Running…');
}

function turnTo(index, {rows, paging_state: state}) {
  shown.index = index;
  shown.pages.length = index + 1;
  if (state) shown.pages.push({state, firstRow: shown.pages[index].firstRow + rows.length});
  pager.hidden = shown.pages.length === 1;
  previous.ariaDisabled = index === 0;
  next.ariaDisabled = !state;
}

function summary({error, rows, keyspace: used, changes_schema: changesSchema}) {
  if (error) return sentence(words(error.code)).slice(0, -1);
  if (used) return `The keyspace is now ${used}`;
  if (!rows) return changesSchema ? 'The schema has changed' : 'Done';
  if (pager.hidden) return plural(rows.length, 'row');
  const first = shown.pages[shown.index].firstRow;
  return rows.length === 0 ? 'No rows on this page'
    : `Rows ${count(first)} to ${count(first + rows.length - 1)}`;
}

function details({error, warnings, columns, rows}) {
  return [
    error && message('critical', located(error)),
    ...warnings.map(warning => message('warning', 'Warning: ' + warning)),
    rows && grid(columns, rows),
  ].filter(Boolean);
}

const message = (style, text) => h('p', {class: 'message ' + style, role: 'alert'}, text);

/** Marks the place of an error in the editor, and returns its message with that place. */
function located({message: text}) {
  const [prefix, line, column] = /^line (\d+):(\d+) /.exec(text) ?? [];
  const place = prefix && editor.markError(shown.statement, Number(line), Number(column));
  return place ? `Line ${place.line}, column ${place.column}: ${text.slice(prefix.length)}` : text;
}

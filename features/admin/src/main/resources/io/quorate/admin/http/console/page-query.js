// The query editor. Unlike the other pages, it keeps its elements and its state in memory.
// Statements can contain passwords, so they are never put into the URL. Nor is a statement taken
// from the URL: a link from another site could bring one.

import {execute} from './api.js';
import {forgetNames, keyspaces} from './completion.js';
import {h} from './dom.js';
import {keepDraft, savedDraft} from './draft.js';
import {Editor, loadEditor} from './editor.js';
import {count, host, latency, plural} from './format.js';
import {note, section} from './parts.js';
import {details, hasFailed, summary} from './result.js';
import {session} from './session.js';
import {waterfall} from './waterfall.js';

const LEVELS = ['ONE', 'TWO', 'THREE', 'QUORUM', 'ALL', 'LOCAL_ONE', 'LOCAL_QUORUM', 'EACH_QUORUM',
  'SERIAL', 'LOCAL_SERIAL', 'ANY'];

/** Limit of the results of a script that stay on the page, before the last one. */
const MAX_EARLIER = 100;

const keyspace = h('select', {id: 'keyspace'}, h('option', {value: ''}, 'none'));
const level = h('select', {id: 'level'}, LEVELS.map(name => h('option', {}, name)));
const trace = h('input', {id: 'trace', type: 'checkbox'});
const runButton = h('button', {id: 'run', class: 'primary', type: 'button'}, 'Run');
const runAllButton = h('button', {id: 'run-all', type: 'button'}, 'Run all');
const stopButton = h('button', {id: 'stop', type: 'button', hidden: true}, 'Stop');
const status = h('p', {id: 'status', role: 'status'});
const previous = h('button', {id: 'previous', type: 'button'}, 'Previous');
const next = h('button', {id: 'next', type: 'button'}, 'Next');
const pager = h('div', {class: 'pager', hidden: true}, previous, next);
const output = h('div', {id: 'output'});
const earlier = h('ol', {id: 'earlier', 'aria-label': 'Earlier statements'});
const result = h('section', {hidden: true},
  h('div', {class: 'summary'}, status, pager, stopButton), output, earlier);
const traceOutput = h('div', {});

let page = null;
let editor = null;
let isRunning = false;
let isStopped = false;

/**
 * The last statement, its options, and for each page so far its paging state and first row. Its
 * `scope` says which statements of the text have run.
 */
let shown = null;

export function queryPage() {
  return page ??= createPage();
}

async function createPage() {
  await loadEditor();
  const field = h('div', {id: 'editor'});
  const draft = savedDraft(session.role);
  const runChosen = () => run(editor.chosenStatements());
  editor = new Editor(field, draft.text ?? '',
    {keyspace: () => keyspace.value, run: runChosen, onChoice: labelButtons});
  level.value = draft.consistency ?? 'QUORUM';
  trace.checked = draft.trace ?? false;
  listKeyspaces(draft.keyspace);
  keepDraft(session.role, () => ({text: editor.text(), ...options()}), () => isRunning);
  onPress(runButton, runChosen);
  onPress(runAllButton, () => run(editor.allStatements()));
  onPress(stopButton, () => isStopped = true);
  onPress(previous, () => turnPage(shown.index - 1));
  onPress(next, () => turnPage(shown.index + 1));
  labelButtons();
  return h('div', {id: 'query'},
    h('h1', {}, 'Query'),
    h('section', {},
      field,
      h('div', {class: 'controls'},
        h('label', {}, 'Keyspace', keyspace),
        h('label', {}, 'Consistency', level),
        h('label', {class: 'check'}, trace, 'Trace'),
        h('div', {class: 'buttons'}, runButton, runAllButton)),
      note(h('kbd', {}, 'Ctrl+Enter'), ' runs the statement at the cursor, or the selection. ',
        h('kbd', {}, '↓'), ' and ', h('kbd', {}, 'Tab'), ' accept a completion. ',
        `${host(session.answered_by)} executes the statement with your permissions.`)),
    result,
    traceOutput);
}

/** A double click, or a key that is held down, counts as one press. */
function onPress(button, action) {
  button.addEventListener('click', event => event.detail <= 1 && action());
  button.addEventListener('keydown', event => event.repeat && event.key === 'Enter' && event.preventDefault());
}

function labelButtons() {
  const all = editor.allStatements();
  const [chosen] = editor.chosenStatements();
  runButton.textContent = editor.hasSelection() ? 'Run selection'
    : chosen && all.length > 1 ? `Run statement ${count(chosen.number)}` : 'Run';
  runAllButton.textContent = all.length > 1 ? `Run all ${count(all.length)}` : 'Run all';
}

const options = () => ({consistency: level.value, keyspace: keyspace.value || null, trace: trace.checked});

/** Chooses a keyspace at once, if one is given, and then lists those that exist. */
async function listKeyspaces(chosen) {
  if (chosen) keyspace.add(new Option(chosen, chosen, false, true));
  const names = (await keyspaces()).map(each => each.name);
  const now = keyspace.value;
  keyspace.replaceChildren(keyspace.options[0], ...[...new Set([...names, now])]
    .filter(Boolean).sort().map(name => new Option(name, name, false, name === now)));
}

/** Executes statements one after the other, until one fails. */
async function run(statements) {
  if (isRunning) return;
  [output, earlier, traceOutput].forEach(each => each.replaceChildren());
  pager.hidden = true;
  editor.markExecuted(null);
  if (statements.length === 0) {
    setRunning(false);
    status.replaceChildren(h('strong', {}, 'Nothing was run'), h('span', {class: 'quiet'},
      editor.hasSelection() ? ' · Select whole statements.' : ' · Put the cursor on a statement.'));
    return;
  }
  const total = editor.allStatements().length;
  const common = options(); // only USE changes them for the rest of a script
  isStopped = false;
  setRunning(true);
  stopButton.hidden = statements.length === 1;
  for (const [index, statement] of statements.entries()) {
    shown = {statement, options: {...common}, pages: [{state: null, firstRow: 1}], index: 0};
    editor.markExecuted(statement);
    const answer = await fetchPage(0);
    const isLast = hasFailed(answer) || isStopped || index === statements.length - 1;
    if (isLast) {
      shown.scope = statements.length > 1 ? scopeOfScript(index, statements.length, answer)
        : total > 1 && `only the statement in line ${statement.line} was run`;
      show(answer);
      break;
    }
    common.keyspace = answer.value.keyspace ?? common.keyspace;
    addEarlier(statement, answer);
    status.replaceChildren(`Running statement ${count(index + 2)} of ${count(statements.length)}…`);
  }
  if (document.activeElement === stopButton) runAllButton.focus();
  stopButton.hidden = true;
  setRunning(false);
}

function scopeOfScript(index, total, answer) {
  const rest = total - index - 1;
  if (rest === 0 && !hasFailed(answer)) return `all ${count(total)} statements were run`;
  return `stopped ${hasFailed(answer) ? 'at' : 'after'} statement ${count(index + 1)} of ${count(total)}`
    + (rest > 0 ? `; ${plural(rest, 'statement was', 'statements were')} not run` : '');
}

function addEarlier(statement, answer) {
  earlier.prepend(h('li', {},
    h('span', {class: 'quiet'}, `Line ${statement.line} · `), summary(answer), details(answer, () => null)));
  earlier.children[MAX_EARLIER]?.remove();
}

async function turnPage(index) {
  if (isRunning || !shown.pages[index]) return;
  setRunning(true);
  show(await fetchPage(index));
  setRunning(false);
}

/** Executes the shown statement for one of its pages. Returns the answer, with its duration. */
async function fetchPage(index) {
  const began = performance.now();
  const answer = await execute(
    {statement: shown.statement.text, paging_state: shown.pages[index].state, ...shown.options});
  const {rows, paging_state: state, keyspace: used, changes_schema: changesSchema} = answer.value ?? {};
  if (rows) {
    shown.index = index;
    shown.pages.length = index + 1;
    if (state) shown.pages.push({state, firstRow: shown.pages[index].firstRow + rows.length});
  }
  if (changesSchema) forgetNames();
  if (used || changesSchema) listKeyspaces(used);
  return {...answer, took: latency(1000 * (performance.now() - began))};
}

function show(answer) {
  pager.hidden = shown.pages.length === 1;
  previous.ariaDisabled = shown.index === 0;
  next.ariaDisabled = shown.index === shown.pages.length - 1;
  const rows = answer.value?.rows;
  status.replaceChildren(
    h('strong', {class: hasFailed(answer) && 'bad'}, rows && !pager.hidden ? rowRange(rows) : summary(answer)),
    h('span', {class: 'quiet'},
      [shown.options.consistency, answer.took, shown.scope].filter(Boolean).map(each => ' · ' + each)));
  output.replaceChildren(...details(answer, (line, column) => editor.markError(shown.statement, line, column)));
  traceOutput.replaceChildren(answer.value?.trace ? section('Trace', waterfall(answer.value.trace)) : '');
}

function rowRange(rows) {
  const first = shown.pages[shown.index].firstRow;
  return rows.length === 0 ? 'No rows on this page'
    : `Rows ${count(first)} to ${count(first + rows.length - 1)}`;
}

/** The buttons are not disabled, because a disabled button loses the focus. */
function setRunning(running) {
  isRunning = running;
  runButton.ariaDisabled = runAllButton.ariaDisabled = result.ariaBusy = running;
  result.hidden = false;
  if (running) status.replaceChildren('Running…');
}

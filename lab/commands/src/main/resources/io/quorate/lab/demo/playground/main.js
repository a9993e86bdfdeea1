// Polls the playground, runs the scenes, and connects the buttons.
//
//   cluster.js   the last state, and waits     ring.js      nodes, links and messages
//   data.js      the data ring and requests    sets.js      the sets of a write and a read
//   metadata.js  the Raft leader and logs      ledger.js    the statements of two clients
//   scenes.js    the guided scenes             page.js      elements and calls

import {NAMES, isRunning, linksAround, node, refreshed, stage} from './cluster.js';
import {clearRequests, read, requestPhase, showData, showRow, write} from './data.js';
import {showLedger} from './ledger.js';
import {clearChanges, createTable, showMetadata} from './metadata.js';
import {byId, enable, get, html, onPress, post, say, sleep} from './page.js';
import {SCENES, cut, healAll, untilReady} from './scenes.js';

const FREE_PLAY = 'Free play';
const INVITATION = '*Click a link* to cut or heal it. *Click a node*, and send it a request with the buttons below.';
const POLL_MILLIS = 200;
const TITLES = [...Object.keys(SCENES), FREE_PLAY];
const fragment = (title) => `#${title.toLowerCase().replace(/\W+/g, '-')}`;

/** True while an action runs, and before the first state has come. */
let isBusy = true;
let onNext = null;

/** Runs one action at a time, and shows its error. Returns whether it has succeeded. */
async function exclusively(action) {
  isBusy = true;
  showButtons();
  try {
    await action();
    return true;
  } catch (error) {
    say(`That did not work: ${error.message}.`, 'bad');
    return false;
  } finally {
    isBusy = false;
    showButtons();
  }
}

function offer(text, action) {
  byId('next').textContent = text;
  byId('next').hidden = false;
  onNext = action;
}

function showPosition(title, index) {
  history.replaceState(null, '', fragment(title));
  document.body.dataset.scene = title;
  document.body.dataset.only = SCENES[title]?.[index].only ?? '';
  for (const tab of byId('scenes').children) tab.setAttribute('aria-current', tab.textContent === title);
  byId('progress').replaceChildren(...(SCENES[title] ?? []).map((_, each) => html('i', {class: each <= index ? 'done' : ''})));
  if (title === FREE_PLAY || index === 0) byId('next').hidden = true;
}

async function runStep(title, index) {
  const steps = SCENES[title];
  const {run, text, button} = steps[index];
  showPosition(title, index);
  if (button) say(button, 'waiting');
  if (!await exclusively(run)) return offer('Restart the scene', () => open(title));
  say(typeof text === 'string' ? text : text());
  const following = TITLES[TITLES.indexOf(title) + 1];
  if (index + 1 < steps.length) offer(steps[index + 1].button, () => runStep(title, index + 1));
  else offer(`Next: ${following}`, () => open(following));
}

/** Leaves the scene, and runs an action of the person. It may return the result of a request. */
function play(action) {
  if (isBusy) return;
  showPosition(FREE_PLAY);
  showLedger();
  say(INVITATION);
  exclusively(async () => {
    if (stage.row.table !== 'items') {
      showRow('items', 'lamp');
      await refreshed();
    }
    const error = (await action())?.error;
    say(error ? `The node answered “${error.replaceAll('*', '')}”` : INVITATION, error ? 'quote' : '');
  });
}

const open = (title) => title === FREE_PLAY ? play(untilReady) : runStep(title, 0);

function showButtons() {
  document.body.classList.toggle('busy', isBusy);
  document.querySelectorAll('button').forEach((button) => enable(button, !isBusy));
  byId('key').readOnly = isBusy;
  if (!stage.state) return;
  const chosen = node(stage.chosen);
  for (const button of byId('choice').children) button.setAttribute('aria-pressed', button.textContent === chosen.name);
  for (const id of ['write', 'read', 'create', 'slow']) enable(byId(id), !isBusy && isRunning(chosen));
  enable(byId('pause'), !isBusy && ['RUNNING', 'PAUSED'].includes(chosen.phase));
  const texts = {
    kill: chosen.phase === 'KILLED' ? 'Restart' : 'Kill',
    pause: chosen.phase === 'PAUSED' ? 'Resume' : 'Pause',
    slow: chosen.is_slow ? 'Speed up' : 'Slow',
  };
  for (const [id, text] of Object.entries(texts)) {
    if (byId(id).textContent !== text) byId(id).textContent = text;
  }
  byId('console').href = (isRunning(chosen) ? chosen : stage.state.nodes.find(isRunning) ?? chosen).console;
}

const choose = (name) => play(() => void (stage.chosen = name));

function toggle(action, isOn) {
  say(`Waiting for ${stage.chosen} to change state`, 'waiting');
  return post('node', {node: stage.chosen, action: isOn(node(stage.chosen)) ? 'HEAL' : action}).then(refreshed);
}

const ACTIONS = {
  write: () => write(stage.chosen, byId('level').value),
  read: () => read(stage.chosen, byId('level').value),
  create: () => createTable(stage.chosen),
  kill: () => toggle('KILL', ({phase}) => phase === 'KILLED'),
  pause: () => toggle('PAUSE', ({phase}) => phase === 'PAUSED'),
  slow: () => toggle('SLOW', (each) => each.is_slow),
  isolate: () => cut([...new Set([...stage.state.cuts, ...linksAround(stage.chosen)])]),
  heal: () => {
    clearRequests();
    clearChanges();
    return healAll();
  },
};

function addButton(parent, text, action) {
  onPress(byId(parent).appendChild(html('button', {}, text)), action);
}

TITLES.forEach((title) => addButton('scenes', title, () => open(title)));
NAMES.forEach((name) => addButton('choice', name, () => choose(name)));
Object.entries(ACTIONS).forEach(([id, action]) => onPress(byId(id), () => play(action)));
onPress(byId('next'), () => onNext());
byId('key').value = stage.row.key;
byId('key').addEventListener('input', ({target: {value}}) => {
  if (!value) return;
  showRow('items', value);
  play(() => {});
});
document.addEventListener('press-node', ({detail}) => choose(detail));
document.addEventListener('press-link', ({detail}) => play(() => {
  const {cuts} = stage.state;
  return cut(cuts.includes(detail) ? cuts.filter((each) => each !== detail) : [...cuts, detail]);
}));
showButtons();

for (;;) {
  const phase = requestPhase;
  const state = await get('state', stage.row).catch(() => null);
  byId('gone').hidden = state !== null;
  if (state?.nodes.length) {
    stage.state = state;
    showButtons();
    await Promise.all([showData(state, phase), showMetadata(state)]);
    if (stage.polls++ === 0) {
      isBusy = false;
      open(TITLES.find((title) => fragment(title) === location.hash) ?? TITLES[0]);
    }
  }
  await sleep(document.hidden ? 10 * POLL_MILLIS : POLL_MILLIS);
}

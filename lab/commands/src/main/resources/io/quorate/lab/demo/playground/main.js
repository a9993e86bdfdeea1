// Polls the playground, runs the scenes, and connects the buttons.
//
//   cluster.js   the last state, and waits     ring.js      nodes, links and messages
//   data.js      the data ring and requests    sets.js      the sets of a write and a read
//   versions.js  timestamps, stale reads       hints.js     hints and their deliveries
//   metadata.js  the Raft leader and logs      election.js  an election in slow motion
//   scenes.js    the guided scenes             ledger.js    the statements of two clients
//   control.js   the tab that may act          page.js      elements and calls

import {NAMES, isRunning, linksAround, node, refreshed, stage} from './cluster.js';
import {isUnclaimed, takeControl} from './control.js';
import {clearRequests, holdPhase, read, showData, showRow, write} from './data.js';
import {breakCluster} from './election.js';
import {showLedger} from './ledger.js';
import {clearChanges, createTable, showMetadata, showVotes} from './metadata.js';
import {TAB, byId, enable, get, html, hurry, onPress, post, reveal, say, sleep} from './page.js';
import {SCENES, healAll, sendCuts, untilReady} from './scenes.js';

const FREE_PLAY = 'Free play';
const INVITATION = '*Click a link* to cut or heal it. *Click a node*, and send it a request with the buttons below.';
const WATCHING = '*Another tab* has the control of this cluster, or had it last. This tab only watches, and changes nothing.';
const POLL_MILLIS = 200;
const TITLES = [...Object.keys(SCENES), FREE_PLAY];
const fragment = (title) => `#${title.toLowerCase().replace(/\W+/g, '-')}`;

/** True while an action runs, and before the first state has come. */
let isBusy = true;
let onNext = null;

/** The last action, with its replay. It never fails. */
let current = Promise.resolve();

/** The number of actions that have begun. */
let turns = 0;

function setBusy(busy) {
  isBusy = busy;
  showButtons();
}

/** The buttons work during a replay. They skip its rest, and then act on the present cluster. */
async function showReplay(replay) {
  setBusy(false);
  document.body.classList.add('replaying');
  offer('Skip the replay', () => hurry(current));
  await replay().finally(() => document.body.classList.remove('replaying'));
}

/**
 * Runs one action at a time, and shows its error. The callbacks are not called if a later action
 * has begun.
 *
 * @param action may return a result with a `replay`
 */
function perform(action, onDone, onFailed = withdrawOffer) {
  const turn = ++turns;
  const isLast = () => turn === turns;
  setBusy(true);
  current = hurry(current).then(async () => {
    const result = await action();
    if (result?.replay) await (isLast() ? showReplay(result.replay) : result.replay());
    if (isLast()) onDone(result);
  }).catch((error) => {
    if (!isLast()) return;
    say(`That did not work: ${error.message}.`, 'bad');
    onFailed();
  }).finally(() => isLast() && setBusy(false));
}

function offer(text, action) {
  byId('next').textContent = text;
  byId('next').hidden = false;
  onNext = action;
}

/** A hidden button would lose the keyboard focus, so the buttons of free play get it. */
function withdrawOffer() {
  if (document.activeElement === byId('next')) byId('choice').querySelector('[aria-pressed=true]').focus({preventScroll: true});
  byId('next').hidden = true;
}

function showPosition(title, index) {
  const step = SCENES[title]?.[index];
  history.replaceState(null, '', fragment(title));
  document.body.dataset.scene = title;
  document.body.dataset.only = step?.only ?? '';
  for (const tab of byId('scenes').children) tab.setAttribute('aria-current', tab.textContent === title);
  byId('progress').replaceChildren(...(SCENES[title] ?? []).map((_, each) => html('i', {class: each <= index ? 'done' : ''})));
  if (step) reveal(step.only ?? step.first ?? 'data');
}

function runStep(title, index) {
  const steps = SCENES[title];
  const {run, text, button} = steps[index];
  const following = TITLES[TITLES.indexOf(title) + 1];
  perform(() => {
    showPosition(title, index);
    offer(button ?? steps[1].button, null);
    if (button) say(button, 'waiting');
    return run();
  }, () => {
    say(typeof text === 'string' ? text : text());
    if (index + 1 < steps.length) offer(steps[index + 1].button, () => runStep(title, index + 1));
    else offer(`Next: ${following}`, () => open(following));
  }, () => offer('Restart the scene', () => open(title)));
}

/** Leaves the scene, and runs an action of the person. It may return the result of a request or a fault. */
function play(action) {
  perform(async () => {
    showPosition(FREE_PLAY);
    withdrawOffer();
    showLedger();
    showVotes(0, {});
    say(INVITATION);
    if (stage.row.table !== 'items') showRow('items', byId('key').value || 'lamp');
    return await action() ?? {};
  }, ({error, summary}) => {
    withdrawOffer();
    say(error ? `The node answered “${error.replaceAll('*', '')}”` : summary ?? INVITATION, error ? 'quote' : '');
  });
}

const open = (title) => title === FREE_PLAY ? play(untilReady) : runStep(title, 0);
const offerControl = () => offer('Take over', () => perform(takeControl, () => open(FREE_PLAY), offerControl));

/** Ends the scene, which would describe a cluster that another tab may change. */
function watch() {
  perform(() => {
    showPosition(FREE_PLAY);
    showLedger();
    showRow('items', stage.row.table === 'items' ? stage.row.key : 'lamp');
    clearChanges();
  }, () => {
    say(WATCHING);
    offerControl();
  });
}

const begin = () =>
  perform(takeControl, () => open(TITLES.find((title) => fragment(title) === location.hash) ?? TITLES[0]), offerControl);

const canAct = () => !isBusy && stage.hasControl;

function showButtons() {
  document.body.classList.toggle('busy', isBusy);
  document.body.classList.toggle('watching', !stage.hasControl);
  document.querySelectorAll('button').forEach((button) => enable(button, button.id === 'next' ? !isBusy : canAct()));
  byId('key').readOnly = !stage.hasControl || isBusy && document.activeElement !== byId('key');
  if (!stage.state) return;
  const chosen = node(stage.chosen);
  for (const button of byId('choice').children) button.setAttribute('aria-pressed', button.textContent === chosen.name);
  for (const id of ['write', 'read', 'create', 'slow']) enable(byId(id), canAct() && isRunning(chosen));
  enable(byId('pause'), canAct() && ['RUNNING', 'PAUSED'].includes(chosen.phase));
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

const cut = (cuts) => breakCluster(() => sendCuts(cuts), {cuts});

function change(action) {
  say(`Waiting for ${stage.chosen} to change state`, 'waiting');
  return post('node', {node: stage.chosen, action});
}

/** Brings the chosen node into a phase, or out of it. */
const toggleStop = (action, phase) => node(stage.chosen).phase === phase ? change('HEAL').then(refreshed)
  : breakCluster(() => change(action), {stopped: stage.chosen, phase});

const ACTIONS = {
  write: () => write(stage.chosen, byId('level').value),
  read: () => read(stage.chosen, byId('level').value),
  create: () => createTable(stage.chosen),
  kill: () => toggleStop('KILL', 'KILLED'),
  pause: () => toggleStop('PAUSE', 'PAUSED'),
  slow: () => change(node(stage.chosen).is_slow ? 'HEAL' : 'SLOW').then(refreshed),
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
  play(() => byId('key').value && showRow('items', byId('key').value));
});
document.addEventListener('press-node', ({detail}) => canAct() && choose(detail));
document.addEventListener('press-link', ({detail}) => canAct() && play(() => {
  const {cuts} = stage.state;
  return cut(cuts.includes(detail) ? cuts.filter((each) => each !== detail) : [...cuts, detail]);
}));
showButtons();

for (;;) {
  const phase = holdPhase;
  const hadControl = stage.hasControl;
  const state = await get('state', stage.row).catch(() => null);
  byId('gone').hidden = state !== null;
  if (state?.nodes.length) {
    stage.state = state;
    showButtons();
    await Promise.all([showData(state, phase), showMetadata(state)]);
    if (stage.polls++ === 0 || hadControl && state.tab !== TAB) {
      stage.hasControl = false;
      if (isUnclaimed(state)) begin();
      else watch();
    }
  }
  await sleep(document.hidden ? 10 * POLL_MILLIS : POLL_MILLIS);
}

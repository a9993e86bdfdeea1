// The data ring: the place of a key, the value on each replica, and the messages of requests.

import {isRunning, node, refreshed, stage} from './cluster.js';
import {deliveries, describeHints, expectsHint, reportedHints} from './hints.js';
import {byId, pause, post, reveal, say, svg} from './page.js';
import {HOP_MILLIS, Ring, at, onCircle, pill} from './ring.js';
import {outline, showSets} from './sets.js';
import {EMPTY, isStale, latest, showVersions} from './versions.js';

/** A replica has a hinted write a moment before the holder reports the delivery. */
const POLLS_FOR_HINT = 5;

const ring = new Ring(document.querySelector('#data .ring'));

/** The copies, writes and hints on the screen. They lag behind the cluster while messages move. */
let shown = {row: '', copies: {}, writes: [], delays: {}, hints: {}};
let sets = {write: null, read: null};

/** Names that a scene gives to the first versions of its row. */
let names = [];

/** The values that the last read has replaced, by node. */
let repaired = {};

/** Counts the starts and the ends of holds. */
export let holdPhase = 0;
const holds = new Set();

const label = (value) => value === 0 ? 'empty' : stage.row.table === 'items' ? names[value - 1] ?? `v${value}` : `${value}`;
const rowName = (layout, row) => JSON.stringify([layout, row?.table, row?.key]);

function copy(name) {
  const version = shown.copies[name];
  if (!isRunning(node(name))) return [node(name).phase.toLowerCase(), 'off'];
  if (!version) return null;
  const before = name in repaired ? `${label(repaired[name])} → ` : '';
  const isNewest = version.value && version.timestamp_micros === latest(Object.values(shown.copies)).timestamp_micros;
  return [before + label(version.value), isNewest ? 'newest' : 'old'];
}

/**
 * Draws the key, and the way from it to its replicas. The nodes are evenly spaced, so the key is
 * between the right nodes, but not to scale.
 */
function walk(circle, {token, replicas, row}) {
  const names = Object.keys(circle.angles);
  const distance = (from, to) => Number(BigInt.asUintN(64, BigInt(to) - BigInt(from)));
  const next = names.toSorted((one, other) => distance(token, node(one).token) - distance(token, node(other).token));
  const gap = 360 / names.length;
  const share = distance(token, node(next[0]).token) / distance(node(next.at(-1)).token, node(next[0]).token);
  const start = circle.angles[next[0]] - gap * (0.4 + 0.2 * share);
  const end = circle.angles[next[0]] + gap * (next.filter((name) => replicas.includes(name)).length - 1);
  const arc = `A${circle.radius} ${circle.radius} 0 ${end - start > 180 ? 1 : 0} 1`;
  const text = row.key.replace(/-[0-9a-f]{8}$/, '');
  const offset = 24 + 4 * text.length * Math.abs(Math.sin(start * Math.PI / 180));
  const [x, y] = onCircle(circle, start, circle.box ? -offset : offset); // a box leaves no room outside
  return svg('g', {class: 'walk'},
    svg('path', {class: 'way', d: `M${onCircle(circle, start)}${arc} ${onCircle(circle, end)}`}),
    svg('path', {class: 'key', d: 'M-7-10 10 0-7 10Z', transform: `${at(onCircle(circle, start))} rotate(${start})`}),
    svg('text', {x, y}, `“${text}”`));
}

function draw() {
  const {state} = stage;
  const replicas = state.placement?.replicas ?? [];
  ring.draw(state, ({name}) => {
    const hints = describeHints(shown.hints[name]);
    return [replicas.includes(name) ? 'replica' : 'other',
      copy(name) ? pill(copy(name)[0], 25, copy(name)[1]) : [],
      hints ? pill(hints, -27, 'hint') : []];
  });
  const places = (set) => set?.nodes.toSorted().map((name) => ring.place(name)) ?? [];
  ring.fill(ring.layers.back,
    ring.circles.map(({centre: [cx, cy], radius: r}) => svg('circle', {class: 'band', cx, cy, r})),
    state.placement ? ring.circles.map((circle) => walk(circle, state.placement)) : [],
    outline(places(sets.write), 40, 'write'), outline(places(sets.read), 45, 'read'));
  showSets(replicas, sets.write, sets.read, copy);
  showVersions(shown.writes, replicas.map((name) => shown.copies[name]), label);
}

/** Keeps new states off the screen, until the returned function is called. */
export function holdData() {
  const release = () => holds.delete(release) && holdPhase++;
  holds.add(release);
  holdPhase++;
  return release;
}

function adoptCopies(state) {
  shown.writes = state.writes;
  for (const {name, copy: version} of state.nodes.filter((each) => each.copy)) {
    const isChanged = name in shown.copies && shown.copies[name].value !== version.value;
    shown.delays[name] = isChanged && expectsHint(name, state) ? (shown.delays[name] ?? 0) + 1 : 0;
    if (shown.delays[name] === 0 || shown.delays[name] > POLLS_FOR_HINT) shown.copies[name] = version;
  }
}

/**
 * Shows a new state. The hints that were delivered move first, each from its holder to its target.
 *
 * @param phase the `holdPhase` before the state was asked for
 */
export async function showData(state, phase) {
  const isCurrent = () => phase === holdPhase && holds.size === 0;
  const row = rowName(state.layout, state.placement?.row);
  if (row !== shown.row) shown = {row, copies: {}, writes: [], delays: {}, hints: shown.hints};
  if (isCurrent()) {
    const delivered = deliveries(shown.hints, state);
    shown.hints = reportedHints(shown.hints, state);
    draw();
    await Promise.all(delivered.map(({from, to}) => ring.send(from, to, 'hint', 'hint')));
  }
  if (isCurrent()) adoptCopies(state);
  draw();
}

export function clearRequests() {
  sets = {write: null, read: null};
  repaired = {};
  ring.clearClients();
  draw();
}

export function showRow(table, key, versionNames = []) {
  names = versionNames;
  stage.row = {table, key};
  byId('key').value = table === 'items' ? key : '';
  clearRequests();
}

/** Writes the first version to all replicas, without showing it. Returns whether it has worked. */
export async function resetRow(coordinator) {
  const {outcome} = await post('write', {...stage.row, node: coordinator, level: 'ALL', value: 1});
  await refreshed();
  return outcome === 'DONE';
}

/** Returns the replicas that count at a level, and how many of them must answer. */
function quorum(level, coordinator) {
  const among = stage.state.placement.replicas
    .filter((name) => level !== 'LOCAL_QUORUM' || node(name).datacenter === node(coordinator).datacenter);
  return {among, needs: {ONE: 1, ALL: among.length}[level] ?? Math.floor(among.length / 2) + 1};
}

/**
 * Replays the steps of a trace. A message leaves after the answers that precede it in the trace.
 * The set of a read is complete when the level is reached. That of a write includes late answers.
 */
async function replay(coordinator, kind, {outcome, steps, version}, set, answer) {
  const {value} = version;
  const delivered = {};
  const store = (name) => {
    shown.copies[name] = version;
    draw();
  };
  let heard = Promise.resolve();
  let isEnough = false;
  let answers = 0;
  const moving = steps.map(({kind: step, node: name}) => {
    const isStored = steps.some((each) => each.kind === 'ANSWER' && each.node === name) && kind === 'write';
    const counts = kind === 'write' || !isEnough;
    switch (step) {
      case 'ASK':
        // All replicas get a write at once, even if this node has stored its own copy before.
        return delivered[name] = (kind === 'write' ? Promise.resolve() : heard)
          .then(() => ring.send(coordinator, name, kind, kind === 'write' ? label(value) : 'read'))
          .then(() => isStored && store(name));
      case 'ANSWER': {
        const delay = name === coordinator ? HOP_MILLIS / 2 : answers++ * HOP_MILLIS / 3;
        const text = () => kind === 'write' ? 'ok' : label((shown.copies[name] ?? EMPTY).value);
        const arrived = Promise.resolve(delivered[name]).then(() => pause(delay)).then(() => {
          if (counts && !set.nodes.includes(name)) set.nodes.push(name);
          draw();
          return ring.send(name, coordinator, `${kind} answer`, text());
        });
        if (!isEnough) heard = Promise.all([heard, arrived]);
        return arrived;
      }
      case 'LATE':
        return heard = Promise.all([heard, delivered[name]]);
      case 'REPAIR':
        // A read that has failed does not tell which version it has sent, nor whether that has arrived.
        if (outcome !== 'DONE') return heard = heard.then(() => ring.send(coordinator, name, 'write', 'repair'));
        return heard = heard.then(() => ring.send(coordinator, name, 'write', `repair: ${label(value)}`)).then(() => {
          repaired[name] = (shown.copies[name] ?? EMPTY).value;
          store(name);
        });
      case 'ENOUGH':
        isEnough = true;
        return kind === 'write' && heard.then(answer);
    }
  });
  await Promise.all(moving);
  answer();
}

const FAILURES = {REFUSED: '✕ refused', UNKNOWN: '? timed out'};

const titleOf = (kind, level, value) => kind === 'write' ? `write ${label(value)} at ${level}` : `read at ${level}`;

/** Replays a request that has ended. Returns the nodes that it has reached. */
export async function showRequest(kind, coordinator, level, result) {
  const {outcome, version} = result;
  const isDone = outcome === 'DONE';
  const set = {...quorum(level, coordinator), nodes: [], level, isDone: true, isMoving: true};
  set.isStale = kind === 'read' && isStale(version, shown.writes);
  const [text, look] = !isDone ? [FAILURES[outcome], 'bad']
    : kind === 'write' ? ['✓ accepted', 'good']
      : set.isStale ? [`${label(version.value)}: stale`, 'bad'] : [`✓ ${label(version.value)}`, 'good'];
  const title = titleOf(kind, level, version.value);
  sets[kind] = set;
  reveal('data');
  ring.client(coordinator, title);
  await replay(coordinator, kind, result, set, () => ring.client(coordinator, title, text, look));
  Object.assign(set, {isDone, isMoving: false});
  draw();
  return set.nodes.toSorted().join('');
}

/** After a change of the key, the page shows the old row until the next state has come. */
async function untilRowIsShown() {
  await refreshed();
  if (!stage.state.placement) throw new Error('no node is running; restart one');
}

/** Returns a version that neither a write nor a replica has had. */
export async function nextValue() {
  await untilRowIsShown();
  const versions = [...stage.state.writes.map(({version}) => version), ...Object.values(shown.copies)];
  return Math.max(0, ...versions.map(({value}) => value)) + 1;
}

async function request(kind, coordinator, level, value) {
  stage.chosen = coordinator;
  byId('level').value = level;
  const {needs} = quorum(level, coordinator);
  const replicas = needs === 1 ? '1 replica' : `${needs} replicas`;
  say(`Waiting for ${replicas} to ${kind === 'write' ? `store ${label(value)}` : 'answer the read'}`, 'waiting');
  const release = holdData();
  try {
    reveal('data');
    ring.client(coordinator, titleOf(kind, level, value));
    const result = await post(kind, {...stage.row, node: coordinator, level, value});
    return {...result, value: result.version.value, nodes: await showRequest(kind, coordinator, level, result)};
  } catch (error) {
    ring.clearClients();
    throw error;
  } finally {
    release();
    await refreshed(); // the hints and the timestamp are on the screen before a caption names them
  }
}

/** Writes the next version of the row. Returns the result, with the nodes that it has reached. */
export async function write(coordinator, level, {keepsClients} = {}) {
  if (!keepsClients) clearRequests();
  return request('write', coordinator, level, await nextValue());
}

/** Marks an acknowledged write that no replica has any more. */
export const showLost = (coordinator, level, value) =>
  ring.client(coordinator, titleOf('write', level, value), '✕ silently lost', 'bad');

export async function read(coordinator, level) {
  await untilRowIsShown();
  sets.read = null;
  repaired = {};
  return request('read', coordinator, level, 0);
}

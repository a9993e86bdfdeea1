// The data ring: the place of a key, the value on each replica, and the messages of requests.

import {isCut, isRunning, node, refreshed, stage} from './cluster.js';
import {byId, pause, post, say, svg} from './page.js';
import {HOP_MILLIS, Ring, at, onCircle, pill} from './ring.js';
import {outline, showSets} from './sets.js';

const ring = new Ring(document.querySelector('#data .ring'));

/** The values and hints on the screen. They lag behind the cluster while messages move. */
let shown = {row: '', values: {}, hints: {}};
let sets = {write: null, read: null};
let lastWritten = 0;

/** Names that a scene gives to the first versions of its row. */
let names = [];

/** The values that the last read has replaced, by node. */
let repaired = {};

/** Counts the starts and the ends of requests. It is odd while one is shown. */
export let requestPhase = 0;

const label = (value) => value === 0 ? 'empty' : stage.row.table === 'items' ? names[value - 1] ?? `v${value}` : `${value}`;
const newest = () => Math.max(0, ...Object.values(shown.values).filter(Boolean));

function copy(name) {
  const value = shown.values[name];
  if (!isRunning(node(name))) return [node(name).phase.toLowerCase(), 'off'];
  const before = name in repaired ? `${label(repaired[name])} → ` : '';
  return value === undefined ? null : [before + label(value), value && value === newest() ? 'newest' : 'old'];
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
    const hints = shown.hints[name];
    return [replicas.includes(name) ? 'replica' : 'other',
      copy(name) ? pill(copy(name)[0], 25, copy(name)[1]) : [],
      hints ? pill(hints === 1 ? '1 hint' : `${hints} hints`, -27, 'hint') : []];
  });
  const places = (set) => set?.nodes.toSorted().map((name) => ring.place(name)) ?? [];
  ring.fill(ring.layers.back,
    ring.circles.map(({centre: [cx, cy], radius: r}) => svg('circle', {class: 'band', cx, cy, r})),
    state.placement ? ring.circles.map((circle) => walk(circle, state.placement)) : [],
    outline(places(sets.write), 40, 'write'), outline(places(sets.read), 45, 'read'));
  showSets(replicas, sets.write, sets.read, copy);
}

/**
 * Shows a new state. If a replica has changed while a node had hints, the hints move first.
 *
 * @param phase the `requestPhase` before the state was asked for
 */
export async function showData(state, phase) {
  const isCurrent = () => phase === requestPhase && phase % 2 === 0;
  const row = JSON.stringify([state.layout, state.placement?.row]);
  if (row !== shown.row) shown = {row, values: {}, hints: shown.hints};
  if (isCurrent()) {
    const changed = state.nodes.filter(({name, value}) => value > shown.values[name]);
    const holders = state.nodes.filter((each) => isRunning(each) && shown.hints[each.name] > 0);
    draw();
    await Promise.all(changed.flatMap((to) => holders.filter((from) => !isCut(from.name, to.name))
      .map((from) => ring.send(from.name, to.name, 'hint', 'hint'))));
  }
  if (isCurrent()) {
    for (const {name, value, hints} of state.nodes) {
      if (value !== undefined) shown.values[name] = value;
      shown.hints[name] = hints;
    }
  }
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
  lastWritten = 0;
  clearRequests();
}

/** Writes the first version to all replicas, without showing it. Returns whether it has worked. */
export async function resetRow() {
  const {outcome} = await post('write', {...stage.row, node: 'A', level: 'ALL', value: 1});
  await refreshed();
  return outcome === 'DONE';
}

function needs(level, coordinator) {
  const replicas = stage.state.placement.replicas
    .filter((name) => level !== 'LOCAL_QUORUM' || node(name).datacenter === node(coordinator).datacenter);
  return {ONE: 1, ALL: replicas.length}[level] ?? Math.floor(replicas.length / 2) + 1;
}

/**
 * Replays the steps of a trace. A message leaves after the answers that precede it in the trace.
 * The set of a read is complete when the level is reached. That of a write includes late answers.
 */
async function replay(coordinator, kind, {steps, value}, set, answer) {
  const delivered = {};
  const store = (name) => {
    shown.values[name] = value;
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
        const text = () => kind === 'write' ? 'ok' : label(shown.values[name] ?? 0);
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
        return heard = heard.then(() => ring.send(coordinator, name, 'write', `repair: ${label(value)}`)).then(() => {
          repaired[name] = shown.values[name] ?? 0;
          store(name);
        });
      case 'ENOUGH':
        isEnough = true;
        return kind === 'write' && heard.then(answer);
      default:
        return null; // the next state has the hints
    }
  });
  await Promise.all(moving);
  answer();
}

const FAILURES = {REFUSED: '✕ refused', UNKNOWN: '? timed out'};

async function request(kind, coordinator, level, value) {
  if (!stage.state.placement) throw new Error('no node is running; restart one');
  stage.chosen = coordinator;
  byId('level').value = level;
  const title = kind === 'write' ? `write ${label(value)} at ${level}` : `read at ${level}`;
  const set = {nodes: [], level, needs: needs(level, coordinator), isDone: true};
  const replicas = set.needs === 1 ? '1 replica' : `${set.needs} replicas`;
  say(`Waiting for ${replicas} to ${kind === 'write' ? `store ${label(value)}` : 'answer the read'}`, 'waiting');
  requestPhase++;
  try {
    ring.client(coordinator, title);
    const result = {...await post(kind, {...stage.row, node: coordinator, level, value}), ...value && {value}};
    const isDone = result.outcome === 'DONE';
    const isStale = kind === 'read' && result.value < (sets.write?.isDone ? sets.write.value : newest());
    const [text, look] = !isDone ? [FAILURES[result.outcome], 'bad']
      : kind === 'write' ? ['✓ accepted', 'good']
        : isStale ? [`${label(result.value)}: stale`, 'bad'] : [`✓ ${label(result.value)}`, 'good'];
    sets[kind] = Object.assign(set, {value: result.value, isMoving: true});
    await replay(coordinator, kind, result, set, () => ring.client(coordinator, title, text, look));
    Object.assign(set, {isDone, isMoving: false});
    draw();
    return {...result, nodes: set.nodes.toSorted().join('')};
  } catch (error) {
    ring.clearClients();
    throw error;
  } finally {
    requestPhase++;
  }
}

/** Writes the next version of the row. Returns the result, with the nodes that it has reached. */
export async function write(coordinator, level, {keepsClients} = {}) {
  if (!keepsClients) clearRequests();
  const value = Math.max(lastWritten, newest()) + 1;
  const result = await request('write', coordinator, level, value);
  if (result.outcome !== 'REFUSED') lastWritten = value;
  return result;
}

/** Marks an acknowledged write that no replica has any more. */
export const showLost = (coordinator, level, value) =>
  ring.client(coordinator, `write ${label(value)} at ${level}`, '✕ silently lost', 'bad');

export function read(coordinator, level) {
  sets.read = null;
  repaired = {};
  return request('read', coordinator, level, 0);
}

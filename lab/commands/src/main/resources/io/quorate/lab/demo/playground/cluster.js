// The last known state of the cluster, and the ways to wait for it.

import {get, say, sleep} from './page.js';

export const NAMES = [...'ABCDE'];
export const LINKS = NAMES.flatMap((one, index) => NAMES.slice(index + 1).map((other) => one + other));

const TIMEOUT_MILLIS = 180_000;
const WORDS = 'lamp book sofa desk mug bike kite vase drum hat pen rug tent fan cup map bell sock'.split(' ');

export const stage = {
  /** The last answer of `/state`. */
  state: null,
  /** The number of answers that were drawn. */
  polls: 0,
  /** The row whose replicas are shown. */
  row: {table: 'items', key: 'lamp'},
  /** The node that the buttons act on. It is marked only while no scene is open. */
  chosen: 'A',
  /** Whether this tab may change the cluster. */
  hasControl: false,
};

export const node = (name, state = stage.state) => state.nodes[NAMES.indexOf(name)];
export const isRunning = ({phase}) => phase === 'RUNNING';
export const link = (one, other) => [one, other].sort().join('');
export const isCut = (one, other, state = stage.state) => state.cuts.includes(link(one, other));
export const linksAround = (side) => LINKS.filter(([one, other]) => side.includes(one) !== side.includes(other));

/** A leader of an older term has not heard of its successor yet. It cannot commit. */
export const leaderOf = (state) => state.nodes
  .filter((each) => isRunning(each) && each.raft?.role === 'LEADER')
  .sort((one, other) => other.raft.term - one.raft.term)[0];

/** Waits until the page shows a state that was asked for after this call. */
export async function refreshed() {
  const wanted = stage.polls + 2;
  while (stage.polls < wanted) await sleep(30);
}

/** Says what the page waits for, until a condition holds. The text may depend on the state. */
export async function until(what, condition) {
  const deadline = Date.now() + TIMEOUT_MILLIS;
  const text = () => typeof what === 'string' ? what : what(stage.state);
  say(`Waiting for ${text()}`, 'waiting');
  await refreshed();
  while (!await condition(stage.state)) {
    say(`Waiting for ${text()}`, 'waiting');
    if (!stage.hasControl) throw new Error('another tab controls the cluster');
    if (Date.now() > deadline) throw new Error(`timed out waiting for ${text()}`);
    await sleep(200);
  }
}

/** Returns a key with at least these replicas. The tokens, and so the keys, differ between clusters. */
export async function keyOn(replicas, words = WORDS) {
  for (let index = 0; index < 500; index++) {
    const key = words[index % words.length] + (Math.floor(index / words.length) || '');
    if ((await get('placement', {table: 'items', key})).replicas.join('').startsWith(replicas)) return key;
  }
  throw new Error(`found no key with the replicas ${replicas}`);
}

// An election takes less than a second. So the page samples the nodes while it happens, sends a
// write and a schema change into it, and then replays all of that in slow motion.

import {NAMES, isCut, isRunning, leaderOf, node, refreshed, stage} from './cluster.js';
import {clearRequests, holdData, nextValue, showRequest} from './data.js';
import {clearChanges, freeze, ring, showChange, showVotes, unusedTable} from './metadata.js';
import {get, list, pause, post, reveal, say, sleep} from './page.js';

const LEVEL = 'QUORUM';
const SLOWDOWN = 7;
const READING_MILLIS = 2400;
const VOTE_MILLIS = 700;
/** One tick of Raft. */
const TICK_MILLIS = 50;
const SAMPLE_MILLIS = 30;
const LIMIT_MILLIS = 30_000;

/** Returns the running nodes that a node can reach, with itself. */
const reachable = (name, state) => NAMES.filter((other) => isRunning(node(other, state)) && !isCut(name, other, state));
const canLead = (name, state) => isRunning(node(name, state)) && reachable(name, state).length > NAMES.length / 2;

/** Returns the leader of a later term, once all nodes that it can reach follow it. */
function settledLeader(nodes, oldTerm, state) {
  return NAMES.find((name) => nodes[name]?.role === 'LEADER' && nodes[name].term > oldTerm &&
    reachable(name, state).every((other) => nodes[other]?.leader === name));
}

async function sampleUntilLeader(oldTerm, state, now) {
  const samples = [];
  while (now() < LIMIT_MILLIS) {
    const nodes = await get('raft');
    samples.push({millis: now(), nodes});
    const winner = settledLeader(nodes, oldTerm, state);
    if (winner) return {samples, winner, term: nodes[winner].term};
    await sleep(SAMPLE_MILLIS);
  }
  throw new Error(`no new leader after ${LIMIT_MILLIS / 1000} s`);
}

/** Returns the candidate for which each node has voted in a term. */
const votesIn = (term, samples) => Object.fromEntries(samples.flatMap(({nodes}) => Object.entries(nodes))
  .filter(([, raft]) => raft.term === term && raft.vote).map(([name, raft]) => [name, raft.vote]));

/** Replays the votes of one term. A candidate votes for itself, and asks all others. */
async function replayVotes(term, votes, show) {
  const candidates = [...new Set(Object.values(votes))].sort();
  if (candidates.length === 0) return;
  const counted = {};
  const count = (voter, candidate) => {
    counted[voter] = candidate;
    showVotes(term, counted);
    show(voter, {role: voter === candidate ? 'CANDIDATE' : 'FOLLOWER', term});
  };
  say(`Term ${term}: *${list(candidates)}* timed out and asked for votes. Each node has one vote per term.`, 'slow');
  candidates.forEach((name) => count(name, name));
  await pause(READING_MILLIS);
  await Promise.all(candidates.flatMap((from) => NAMES.map((to) => ring.send(from, to, 'entry', 'vote?'))));
  for (const [voter, candidate] of Object.entries(votes).filter(([name]) => !candidates.includes(name))) {
    count(voter, candidate);
    await Promise.all([ring.send(voter, candidate, 'entry answer', 'yes'), pause(VOTE_MILLIS)]);
  }
}

const fate = ({outcome, millis}) => ({DONE: `took *${millis} ms*`, UNKNOWN: 'timed out'})[outcome] ?? 'was refused';
const writeFate = (write) => `${fate(write)}: ${write.outcome === 'DONE' ? 'rows need no leader' : 'it reached too few replicas'}`;

/** Lets each timer run down towards the next sample. It reaches 0 only if its node has timed out there. */
function countDown(state, next, millis) {
  for (const {name, raft: {timer}} of state.nodes.filter((each) => each.raft?.timer && next[each.name])) {
    const {role, timer: later} = next[name];
    const isSameRun = later?.timeout_millis === timer.timeout_millis && later.remaining_millis <= timer.remaining_millis;
    const least = isSameRun ? later.remaining_millis : role === 'FOLLOWER' || role === node(name, state).raft.role ? timer.remaining_millis : 0;
    timer.remaining_millis = Math.max(least, timer.remaining_millis - millis);
  }
}

/** Replays the samples, and the answers to the two clients, in the order in which they came. */
async function replay({state, cause, oldTerm, samples, coordinator, sentMillis, write, change}, releaseData) {
  let term = oldTerm;
  let millis = samples[0].millis;
  // A sample has the time of its arrival. The election that it shows came before any commit.
  const changeMillis = Math.max(sentMillis + change.millis, change.outcome === 'DONE' ? samples.at(-1).millis : 0);
  const show = (name, raft) => {
    const {entries, commit_index} = node(name, state).raft;
    node(name, state).raft = {...structuredClone(raft), entries, commit_index};
    freeze(state, millis);
  };
  const showNodes = (nodes) => Object.entries(nodes)
    .filter(([name, raft]) => raft.term >= node(name, state).raft.term).forEach(([name, raft]) => show(name, raft));
  const showSample = async ({nodes}) => {
    const newest = Math.max(...Object.values(nodes).map((raft) => raft.term));
    while (term < newest) await replayVotes(++term, votesIn(term, samples), show);
    const asking = NAMES.filter((name) => nodes[name]?.role === 'PRE_CANDIDATE' && node(name, state).raft.role === 'FOLLOWER');
    showNodes(nodes);
    if (asking.length === 0) return;
    say(`*${list(asking)}* timed out. A *pre-vote* comes first: it fails while the others still expect a heartbeat.`, 'slow');
    await pause(READING_MILLIS);
  };
  const showWrite = async () => {
    say(`A client writes a row, and another one creates a table. Both have asked *${coordinator}*.`, 'slow');
    await Promise.all([showRequest('write', coordinator, LEVEL, write), pause(READING_MILLIS)]);
    releaseData();
    const isWaiting = samples.at(-1).millis > millis && changeMillis > millis;
    say(`The write ${writeFate(write)}.${isWaiting ? ' *The schema change waits* for one.' : ''}`, 'slow');
    await pause(READING_MILLIS);
    reveal('metadata');
  };
  const showWinner = async () => {
    say(`*${leaderOf(state).name}* has a majority of the votes, and leads. The log can grow again.`, 'slow');
    await pause(READING_MILLIS);
    freeze(null);
    await refreshed();
  };
  const events = [
    ...samples.map((sample) => [sample.millis, () => showSample(sample)]),
    [samples.at(-1).millis, showWinner],
    [sentMillis + write.millis, showWrite],
    [changeMillis, () => showChange(coordinator, change.table, change.outcome)],
  ].sort(([one], [other]) => one - other);

  say(`In slow motion: ${cause}. Its heartbeats have stopped, so the *election timers* run down.`, 'slow');
  showChange(coordinator, change.table);
  showNodes(Object.fromEntries(Object.entries(samples[0].nodes).filter(([, raft]) => raft.term === oldTerm)));
  await pause(READING_MILLIS);
  for (const [at, showEvent] of events) {
    while (millis < Math.min(at, samples.at(-1).millis)) {
      const step = Math.min(TICK_MILLIS, at - millis);
      await pause(step * SLOWDOWN);
      countDown(state, samples.find((sample) => sample.millis > millis).nodes, step);
      millis += step;
      freeze(state, millis);
    }
    await showEvent();
  }
}

/** Causes the fault, and returns what the nodes and the two clients did until there was a leader. */
async function record(fault, state, oldTerm) {
  const coordinator = NAMES.find((name) => canLead(name, state));
  const table = unusedTable();
  const value = await nextValue();
  const start = performance.now();
  const now = () => Math.round(performance.now() - start);
  await fault();
  const sentMillis = now();
  const [election, write, change] = await Promise.all([
    sampleUntilLeader(oldTerm, state, now),
    post('write', {...stage.row, node: coordinator, level: LEVEL, value}),
    post('create-table', {node: coordinator, table}),
  ]);
  return {...election, state, oldTerm, coordinator, sentMillis, write, change: {...change, table}};
}

/**
 * Causes a fault. If it takes the majority from the leader, returns the `summary` of the result.
 * If there was an election, also returns the function `replay`, which the caller must run.
 *
 * @param fault sends the fault to the playground
 * @param effect the `cuts` after the fault, or the node that is `stopped` and its `phase`
 */
export async function breakCluster(fault, {cuts = stage.state.cuts, stopped, phase}) {
  const state = {...structuredClone(stage.state), cuts};
  const old = leaderOf(state);
  if (stopped) node(stopped, state).phase = phase;
  const isDeposed = old && !canLead(old.name, state);
  if (!isDeposed || !NAMES.some((name) => canLead(name, state))) {
    await fault();
    await refreshed();
    return isDeposed ? {summary: 'No node reaches three of the five, so *no election can succeed*. The timers run out again and again.'} : {};
  }
  say('Waiting for the nodes to elect a leader', 'waiting');
  clearRequests();
  clearChanges();
  reveal('metadata');
  const releaseData = holdData();
  const release = () => {
    releaseData();
    freeze(null);
  };
  freeze(state);
  try {
    const recorded = await record(fault, state, old.raft.term);
    const {samples, winner, term, write, change} = recorded;
    const votes = Object.values(votesIn(term, samples)).filter((vote) => vote === winner).length;
    const cause = `the leader ${old.name} is ${{KILLED: 'dead', PAUSED: 'paused'}[old.phase] ?? 'cut off from the majority'}`;
    return {
      term,
      replay: () => replay({...recorded, cause}, releaseData).finally(release),
      summary: `*${winner}* won term ${term} with *${votes} of 5 votes*, within ${samples.at(-1).millis} ms. ` +
        `A write ${writeFate(write)}. A schema change ${fate(change)}: it needs a leader.`,
    };
  } catch (error) {
    release();
    throw error;
  }
}

// The metadata ring: the leader, elections, the Raft log of each node, and schema changes.

import {NAMES, isRunning, leaderOf, linksAround, node, refreshed, stage} from './cluster.js';
import {byId, html, pause, post, say, svg} from './page.js';
import {HOP_MILLIS, Ring, pill} from './ring.js';

const COLUMNS = 4;
const TABLES = ['orders', 'carts', 'users', 'prices', 'stores', 'posts', 'likes', 'tags'];

const ring = new Ring(document.querySelector('#metadata .ring'));
let previous = null;
let tables = 0;

/**
 * The index of the entry that has created each table; 0 if the page has not seen that entry. Raft
 * also commits a later entry for the same table, but each node refuses to apply it.
 */
const creations = new Map();

/** True while an election is replayed. New states are not drawn meanwhile. */
let isReplaying = false;

/** The votes of later terms are shown. */
let votesAfterTerm = Infinity;

export const lastIndex = ({raft}) => raft?.entries.at(-1)?.index ?? 0;
const follows = (each, leader) => each !== leader && isRunning(each) && each.raft?.leader === leader?.name && !!leader;

/** The election timer as an arc, and its remaining time or the node's vote. */
function electionState({name, raft}) {
  if (!raft || document.body.dataset.scene !== 'Election') return [];
  const {timer, vote, term} = raft;
  const text = vote && term > votesAfterTerm ? `voted for ${vote === name ? 'itself' : vote}` : timer && `${timer.remaining_millis} ms`;
  return [
    timer ? svg('circle', {class: 'timer', r: 29, pathLength: timer.timeout_millis, 'stroke-dasharray': `${timer.remaining_millis} ${timer.timeout_millis}`}) : [],
    text ? pill(text, 48, 'lead') : [],
  ].flat();
}

function look(each, leader) {
  const crown = svg('path', {class: 'crown', d: 'M-14-27-17-45-8-37 0-49 8-37 17-45 14-27Z'});
  const election = electionState(each);
  if (each === leader) return ['leader', ...election, crown, pill('leader', 26, 'lead')];
  if (follows(each, leader) || isReplaying && each.raft?.role === 'FOLLOWER') return ['follower', ...election, pill('follower', 26, 'follow')];
  const text = {undefined: 'no report', LEADER: 'old leader', CANDIDATE: 'candidate', PRE_CANDIDATE: isReplaying && 'pre-vote'}[each.raft?.role];
  return ['other', ...election, pill(text || 'no leader', 26, 'bad')];
}

const isRound = (entry) => entry.change === 'repair round';

/** The entries of repair rounds have no text in the scenes that do not explain them. */
const namesRounds = () => ['Catching up', 'Free play'].includes(document.body.dataset.scene);

/** Returns the last ranges of indexes. A repair round has many entries, which share one column. */
function columns({nodes}) {
  const entries = nodes.flatMap(({raft}) => raft?.entries ?? []);
  const rounds = (index) => {
    const found = entries.filter((entry) => entry.index === index);
    return found.length > 0 && found.every(isRound);
  };
  const ranges = [];
  let room = namesRounds() ? COLUMNS : COLUMNS - 1;
  for (let last = Math.max(room, ...nodes.map(lastIndex)); last > 0 && room > 0;) {
    let first = last;
    while (rounds(first) && rounds(first - 1)) first--;
    const isNarrow = rounds(first) && !namesRounds();
    ranges.unshift({first, last, isNarrow});
    if (!isNarrow) room--;
    last = first - 1;
  }
  return ranges;
}

const heading = ({first, last, isNarrow}) =>
  isNarrow ? html('th', {class: 'narrow'}) : html('th', {}, first === last ? `${first}` : `${first}–${last}`);

const isCreation = (entry) => entry.change === 'CREATE TABLE';

function noteCreations({nodes}) {
  for (const {raft} of nodes) {
    for (const {subject, index} of raft?.entries.filter(isCreation) ?? []) {
      if (index <= raft.commit_index) creations.set(subject, Math.min(index, creations.get(subject) ?? index));
    }
  }
}

function cell(raft, {first, last, isNarrow}) {
  const entry = raft?.entries.findLast(({index}) => index >= first && index <= last);
  if (!entry) {
    return first < raft?.entries[0]?.index ? html('td', {class: 'committed'}, '…') : html('td', {class: 'missing'});
  }
  const text = entry.change === 'new leader' ? `election, term ${entry.term}`
    : entry.index < last ? `${entry.change}, to ${entry.index}` : `${entry.change} ${entry.subject ?? ''}`;
  const isCommitted = entry.index <= raft.commit_index;
  if (isCommitted && isCreation(entry) && creations.get(entry.subject) < entry.index) {
    return html('td', {class: 'refused', title: `${text}\nterm ${entry.term}, committed without effect`}, `✕ refused: ${entry.subject} exists`);
  }
  return html('td', {
    class: isCommitted ? 'committed' : 'appended',
    title: `${text}\nterm ${entry.term}, ${isCommitted ? 'committed' : 'not committed yet'}`,
  }, isNarrow ? '…' : text.replace(/^CREATE \w+/, (words) => words.toLowerCase()));
}

function draw(state) {
  const leader = leaderOf(state);
  ring.draw(state, (each) => look(each, leader), (...ends) =>
    ends.includes(leader?.name) && ends.some((name) => follows(node(name, state), leader)) ? 'led' : '');
  // Two data centres have two rings of tokens, but one metadata ring.
  ring.fill(ring.layers.back, ring.circles.length === 1 ? svg('circle', {class: 'band', r: ring.circles[0].radius}) : []);
  byId('leader').textContent = leader ? `${leader.name} leads, term ${leader.raft.term}` : state.is_ready ? 'no leader' : '';
  byId('leader').className = leader ? 'lead' : 'bad';
  const ranges = columns(state);
  const table = html('tbody', {},
    html('tr', {}, html('th', {}, 'Raft log'), ranges.map(heading)),
    state.nodes.map((each) => html('tr', {'data-name': each.name, class: each === leader ? 'leader' : isRunning(each) ? '' : 'down'},
      html('th', {}, html('span', {}, each.name)), ranges.map((range) => cell(each.raft, range)))));
  if (!table.isEqualNode(byId('logs').firstChild)) byId('logs').replaceChildren(table);
}

/**
 * Shows a new state. New entries first move from the leader to the followers that have got them.
 * Until they arrive, they are not shown as committed. The entries of repair rounds just appear.
 */
export async function showMetadata(state) {
  if (state.layout !== previous?.layout || !state.is_ready) creations.clear(); // a new cluster
  noteCreations(state);
  if (isReplaying) return;
  const before = previous?.is_ready && state.is_ready ? previous : state;
  previous = state;
  const leader = leaderOf(state);
  const old = (each) => node(each.name, before);
  const news = (each) => each.raft.entries.findLast((entry) => entry.index > lastIndex(old(each)) && !isRound(entry));
  const receivers = state.nodes.filter((each) => follows(each, leader) && old(each).raft && news(each));
  if (receivers.length > 0) {
    const committed = Math.max(...before.nodes.map(({raft}) => raft?.commit_index ?? 0));
    draw({...state, nodes: state.nodes.map((each) => !each.raft ? each : {...each, raft: {
      ...each.raft,
      entries: (receivers.includes(each) ? old(each) : each).raft.entries,
      commit_index: Math.min(each.raft.commit_index, committed),
    }})});
    await Promise.all(receivers.map((each) => ring.send(leader.name, each.name, 'entry', `${news(each).index}`)));
  }
  draw(state);
}

export function clearChanges() {
  votesAfterTerm = Infinity;
  ring.clearClients();
}

/** Replays the votes of one term, by voter. A candidate votes for itself, and asks all others. */
async function replayVotes(term, votes, show) {
  const candidates = NAMES.filter((name) => votes[name] === name);
  say(`Term ${term}: *${candidates.join(' and ')}* timed out and asked for votes. Each node has one vote per term.`, 'waiting');
  for (const name of candidates) show(name, {role: 'CANDIDATE', term, vote: name});
  await pause(2 * HOP_MILLIS);
  await Promise.all(candidates.flatMap((candidate) => NAMES.filter((name) => name !== candidate).map(async (voter) => {
    await ring.send(candidate, voter, 'entry', 'vote?');
    if (votes[voter] !== candidate) return;
    show(voter, {role: 'FOLLOWER', term, vote: candidate});
    await pause(HOP_MILLIS);
    await ring.send(voter, candidate, 'entry answer', 'yes');
  })));
}

/** Cuts the leader off, and replays the election in slow motion. Returns its result. */
export async function replayElection() {
  const before = structuredClone(stage.state);
  const old = leaderOf(before);
  const state = {...before, cuts: linksAround(old.name)};
  const show = (name, raft) => {
    const {entries, commit_index} = node(name, state).raft;
    node(name, state).raft = {...raft, entries, commit_index};
    draw(state);
  };
  let term = votesAfterTerm = old.raft.term;
  isReplaying = true;
  try {
    const samples = await post('election', {cut: state.cuts.join(',')});
    const votesIn = (wanted) => Object.fromEntries(samples.flatMap(({nodes}) => Object.entries(nodes))
      .filter(([, raft]) => raft.term === wanted && raft.vote).map(([name, raft]) => [name, raft.vote]));
    await refreshed();
    say('In slow motion: the heartbeats have stopped, so the *election timers* run down.', 'waiting');
    for (const [index, {millis, nodes}] of samples.entries()) {
      await pause((millis - (samples[index - 1]?.millis ?? millis)) * HOP_MILLIS / 100);
      const newest = Math.max(...Object.values(nodes).map((raft) => raft.term));
      if (newest > term) await replayVotes(term = newest, votesIn(newest), show);
      for (const [name, raft] of Object.entries(nodes)) {
        if (raft.term >= node(name, state).raft.term) show(name, raft);
      }
    }
    const winner = Object.values(samples.at(-1).nodes).find((raft) => raft.term === term && raft.leader).leader;
    return {winner, term, votes: Object.values(votesIn(term)).filter((vote) => vote === winner).length, millis: samples.at(-1).millis};
  } finally {
    isReplaying = false;
  }
}

/** Without a `name`, takes the next unused one. A refused table keeps its name for the retry. */
export async function createTable(coordinator, name) {
  let table, result;
  stage.chosen = coordinator;
  say('Waiting for 3 of the 5 nodes to store the new table in their logs', 'waiting');
  ring.client(coordinator, 'create table');
  try {
    do { // an earlier visit of the page may have taken the name
      table = name ?? TABLES[tables % TABLES.length] + (Math.floor(tables / TABLES.length) || '');
      const isNew = !creations.has(table);
      result = await post('create-table', {node: coordinator, table});
      if (isNew && result.outcome === 'EXISTS') creations.set(table, 0);
      if (!name && result.outcome !== 'REFUSED') tables++;
    } while (!name && result.outcome === 'EXISTS');
  } catch (error) {
    ring.clearClients();
    throw error;
  }
  await refreshed();
  const [text, kind] = {
    DONE: ['✓ committed', 'good'], REFUSED: ['✕ refused', 'bad'], EXISTS: ['✕ already exists', 'bad'], UNKNOWN: ['? timed out', 'bad'],
  }[result.outcome];
  ring.client(coordinator, `create table ${table}`, text, kind);
  return {...result, table};
}

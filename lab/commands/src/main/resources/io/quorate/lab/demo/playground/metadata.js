// The metadata ring: the leader, timers and votes, the Raft log of each node, and schema changes.

import {isRunning, leaderOf, node, refreshed, stage} from './cluster.js';
import {byId, html, post, reveal, say, svg} from './page.js';
import {Ring, pill} from './ring.js';

const COLUMNS = 4;
const TABLES = ['orders', 'carts', 'users', 'prices', 'stores', 'posts', 'likes', 'tags'];

export const ring = new Ring(document.querySelector('#metadata .ring'));
let previous = null;

/**
 * The index of the entry that has created each table. Raft also commits a later entry for the same
 * table, but each node refuses to apply it.
 */
const creations = new Map();

/** The moment of an election that is replayed; null while new states are drawn. */
let frozen = null;

/** The votes of one term, by voter. The labels of the nodes and the tally both show these. */
let ballot = {term: 0, votes: {}};

export const lastIndex = ({raft}) => raft?.entries.at(-1)?.index ?? 0;
const follows = (each, leader) => each !== leader && isRunning(each) && each.raft?.leader === leader?.name && !!leader;

/** The election timer as an arc, and its remaining time or the node's vote. */
function electionState({name, raft}, leader) {
  const {scene} = document.body.dataset;
  const timer = (frozen || scene === 'Election' || scene === 'Free play' && !leader) && raft?.timer;
  const vote = ballot.votes[name];
  const text = vote ? `voted for ${vote === name ? 'itself' : vote}` : timer && `${timer.remaining_millis} ms`;
  return [
    timer ? svg('circle', {class: 'timer', r: 29, pathLength: timer.timeout_millis, 'stroke-dasharray': `${timer.remaining_millis} ${timer.timeout_millis}`}) : [],
    text ? pill(text, 48, 'lead') : [],
  ].flat();
}

function tally() {
  const votes = Object.values(ballot.votes);
  const counts = [...new Set(votes)].map((name) => `${name} has ${votes.filter((vote) => vote === name).length} of 5 votes`);
  return [
    html('p', {}, frozen?.millis === undefined ? '' : `Slow motion: ${frozen.millis} ms after the fault`),
    html('p', {}, counts.length > 0 ? `Term ${ballot.term}: ${counts.join(', ')}. A leader needs 3.` : ''),
  ];
}

function look(each, leader) {
  const crown = svg('path', {class: 'crown', d: 'M-14-27-17-45-8-37 0-49 8-37 17-45 14-27Z'});
  const election = electionState(each, leader);
  if (each === leader) return ['leader', ...election, crown, pill('leader', 26, 'lead')];
  if (follows(each, leader) || frozen && each.raft?.role === 'FOLLOWER') return ['follower', ...election, pill('follower', 26, 'follow')];
  const text = {undefined: 'no report', LEADER: 'old leader', CANDIDATE: 'candidate', PRE_CANDIDATE: frozen && 'pre-vote'}[each.raft?.role];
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
  byId('tally').replaceChildren(...tally());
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
  if (frozen) return;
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
  if (!frozen) draw(state);
}

/** Draws a state of the past, and no new state until this is called with null. */
export function freeze(state, millis) {
  frozen = state && {millis};
  if (state) draw(state);
}

export function showVotes(term, votes) {
  ballot = {term, votes};
}

export function clearChanges() {
  showVotes(0, {});
  ring.clearClients();
}

/** Returns the next name that the cluster has not accepted. A refused table keeps its name for the retry. */
export function unusedTable() {
  for (let index = 0; ; index++) {
    const name = TABLES[index % TABLES.length] + (Math.floor(index / TABLES.length) || '');
    if (!stage.state.tables.includes(name)) return name;
  }
}

const ANSWERS = {
  DONE: ['✓ committed', 'good'], REFUSED: ['✕ refused', 'bad'], EXISTS: ['✕ already exists', 'bad'], UNKNOWN: ['? timed out', 'bad'],
};

/** Shows the client of a schema change. Without an outcome, the client still waits. */
export const showChange = (coordinator, table, outcome) =>
  ring.client(coordinator, `create table ${table}`, ...ANSWERS[outcome] ?? ['waits …']);

export async function createTable(coordinator, table = unusedTable()) {
  stage.chosen = coordinator;
  say('Waiting for 3 of the 5 nodes to store the new table in their logs', 'waiting');
  reveal('metadata');
  showChange(coordinator, table);
  try {
    const result = await post('create-table', {node: coordinator, table});
    await refreshed();
    showChange(coordinator, table, result.outcome);
    return {...result, table};
  } catch (error) {
    ring.clearClients();
    throw error;
  }
}

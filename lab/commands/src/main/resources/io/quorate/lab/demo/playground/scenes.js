// The guided scenes. A step acts on the cluster, and its text appears only after the cluster has
// done what the text says. `only` names the one ring that a step is about. In a step about both,
// `first` names the ring that a narrow window begins with.

import {NAMES, isRunning, keyOn, leaderOf, linksAround, node, refreshed, stage, until} from './cluster.js';
import {clearRequests, read, resetRow, showLost, showRow, write} from './data.js';
import {breakCluster} from './election.js';
import {runClients, showLedger} from './ledger.js';
import {clearChanges, createTable, lastIndex} from './metadata.js';
import {byId, post, reveal, say} from './page.js';

export const sendCuts = (links) => post('links', {cut: links.join(',')});
const cut = (links) => sendCuts(links).then(refreshed);

const starting = ({nodes}) => nodes.every(isRunning) ? 'the five nodes to form a cluster'
  : `the node processes to start: ${nodes.filter(isRunning).length} of 5 running`;

export const untilReady = async () => stage.state.is_ready || until(starting, (state) => state.is_ready);

/** Waits until gossip has told each node which others it can reach. */
const untilSides = (what, ...sides) => until(what, () =>
  sides.every((side) => [...side].every((name) => isRunning(node(name)) && node(name).sees_up.join('') === side)));

const untilCopies = (what, value) => until(what, ({placement}) =>
  placement.replicas.every((name) => node(name).copy?.value === value));

const untilLogsAreEqual = () => until('all Raft logs to catch up', (state) => leaderOf(state) &&
  state.nodes.every((each) => each.raft?.commit_index === lastIndex(leaderOf(state))));

const untilNoHints = () => until('the hints to be delivered', ({nodes}) => nodes.every(({hints}) => Object.keys(hints).length === 0));

const untilHints = (holder, targets) => until(`${holder} to store its hints`, () => [...targets].every((name) => name in node(holder).hints));

export async function healAll() {
  say('Waiting for the links and nodes to recover', 'waiting');
  const faulty = stage.state.nodes.filter((each) => !isRunning(each) || each.is_slow);
  await Promise.all([cut([]), ...faulty.map(({name}) => post('node', {node: name, action: 'HEAL'}))]);
  await untilSides('gossip to mark all nodes as up', NAMES.join(''));
}

/** Begins a scene with healthy nodes, and version 1 of a row on the given replicas. */
async function prepare(replicas, {layout = 'ONE_DATACENTER', keys, versionNames} = {}) {
  clearRequests();
  clearChanges();
  showLedger();
  stage.chosen = 'A';
  byId('level').value = 'QUORUM';
  await untilReady();
  if (stage.state.layout !== layout) {
    let isStarted = false;
    const started = post('cluster', {layout}).finally(() => isStarted = true);
    const where = layout === 'ONE_DATACENTER' ? 'one data centre' : 'two data centres';
    await Promise.all([started, until(({nodes}) =>
      `a new cluster in ${where}: ${nodes.filter(isRunning).length} of 5 nodes running`, () => isStarted)]);
    await refreshed();
  }
  await healAll();
  say('Waiting for the first version of a row', 'waiting');
  showRow('items', await keyOn(replicas, keys), versionNames);
  await until('the first version of a row', () => resetRow('A'));
  await untilNoHints();
}

/** Fails unless a result has these properties. */
async function expect(result, wanted) {
  const found = await result;
  for (const [name, value] of Object.entries(wanted)) {
    if (found[name] !== value) {
      throw new Error(found.error ?? `the scene expected ${name} ${value}, but got ${found[name]}`);
    }
  }
  return found;
}

const total = async (...run) => ({total: await runClients(...run)});
const leader = () => leaderOf(stage.state)?.name;
const europe = () => stage.state.placement.replicas.includes('D') ? {replica: 'D', other: 'E'} : {replica: 'E', other: 'D'};

async function lead(name) {
  await until(`${name} to become the leader`, async () => {
    // The leader may change between the question and the request. Then the loop asks again.
    if (leader() !== name) await post('lead', {node: name}).catch(console.warn).then(refreshed);
    return leader() === name;
  });
  await untilLogsAreEqual();
}

async function split() {
  await cut(linksAround('AB'));
  await until('a leader on the majority side', () =>
    [...'CDE'].includes(leader()) && [...'AB'].every((name) => !node(name).raft.leader));
  await untilSides('gossip to detect the partition', 'AB', 'CDE');
}

/** Results that a later step or caption needs. */
let contested, election;

export const SCENES = {
  'Two rings': [
    {
      run: () => prepare('BCD'), only: 'data',
      text: 'These are five real nodes. A key hashes to a position on the ring. ' +
        'The next three nodes store its row: they are its *replicas*.',
    },
    {
      button: 'Write the row', only: 'data',
      run: () => expect(write('A', 'QUORUM'), {outcome: 'DONE', nodes: 'BCD'}),
      text: 'Any node can coordinate a write, and sends it to all replicas. At *QUORUM* it waits for two of the three.',
    },
    {
      button: 'Write another key', only: 'data',
      run: async () => {
        showRow('items', await keyOn('ADE'));
        await until('the first version of another row', () => resetRow('A'));
        await expect(write('B', 'QUORUM'), {outcome: 'DONE', nodes: 'ADE'});
      },
      text: 'A different key has different replicas. Rows need *no leader*.',
    },
    {
      button: 'Create a table', only: 'metadata',
      run: async () => {
        clearRequests();
        await until('a leader', leader);
        await expect(createTable(leader()), {outcome: 'DONE'});
        await untilLogsAreEqual();
      },
      text: 'The same five nodes replicate the schema with Raft. *One leader* appends each change to a log. ' +
        'The change is committed when three of the five have it.',
    },
  ],
  'R + W > N': [
    {
      run: () => prepare('BCD').then(() => cut(['BD'])), only: 'data',
      text: 'A row has *N* = 3 replicas. A write waits for *W* of them, and a read asks *R*. ' +
        'We have cut the link between B and D.',
    },
    {
      button: 'Write to two', only: 'data',
      run: async () => {
        await expect(write('B', 'QUORUM'), {outcome: 'DONE', nodes: 'BC'});
        await until('B to give up on D', () => 'D' in node('B').hints);
      },
      text: 'The write reached B and C. That is enough for *W = 2*. D still has the old version. ' +
        'B keeps the write for D, as a *hint*.',
    },
    {
      button: 'Read from one', only: 'data',
      run: () => expect(read('D', 'ONE'), {value: 1, nodes: 'D'}),
      text: 'With *R = 1*, the read may ask only the replica that missed the write. It returns a *stale* version.',
    },
    {
      button: 'Read from two', only: 'data',
      run: () => expect(read('D', 'QUORUM'), {value: 2, nodes: 'CD'}),
      text: 'Any two of three replicas include B or C, so this read finds v2 at C. It also gives v2 to D: a *read repair*.\n' +
        '*If R + W > N, the two sets always overlap.*',
    },
  ],
  'Partition': [
    {
      run: () => prepare('BCD').then(() => lead('A')),
      text: 'The same five nodes, twice: one ring stores the rows, and the other the schema. What if the network splits?',
    },
    {
      button: 'Split the network', first: 'metadata',
      run: split,
      text: () => `The majority has elected *${leader()}*. The minority has too few votes for a leader. The rows never had one.`,
    },
    {
      button: 'Write in the minority',
      run: async () => {
        await expect(write('A', 'ONE'), {outcome: 'DONE', nodes: 'B'});
        await untilHints('A', 'CD');
      },
      text: 'The minority *accepts the write*: ONE needs just one replica. ' +
        'A stores hints for C and D.',
    },
    {
      button: 'Change the schema there', first: 'metadata',
      run: () => expect(createTable('A'), {outcome: 'REFUSED'}),
      text: 'The minority *refuses the schema change*. There must be only one log, ' +
        'so a change needs three of the five nodes. This side has two.',
    },
    {
      button: 'Try the majority', first: 'metadata',
      run: async () => {
        await expect(createTable('D'), {outcome: 'DONE'});
        await expect(read('D', 'QUORUM'), {value: 1, nodes: 'CD'});
      },
      text: 'The majority can change the schema. But it reads a *stale row*: that is the price of the write at ONE.',
    },
    {
      button: 'Heal the network',
      run: async () => {
        clearRequests();
        clearChanges();
        await healAll();
        await untilCopies('A to deliver its hints', 2);
        await untilNoHints();
        await untilLogsAreEqual();
      },
      text: 'The replicas have converged on the newest version, and the logs have caught up.\n' +
        '*Rows at ONE stay available but may be stale (AP). The schema needs a majority (CP).*',
    },
  ],
  'AP and CP': [
    {
      run: () => prepare('BCD', {keys: ['seat'], versionNames: ['free', 'Anna', 'Ben']}).then(split),
      text: 'The network is split. Anna reaches only the majority, and Ben only the minority. ' +
        'Both want the *same seat*, and both want to create the *same table*.',
    },
    {
      button: 'Anna goes first',
      run: async () => {
        await expect(write('D', 'ONE'), {outcome: 'DONE', nodes: 'CD'});
        contested = await expect(createTable('D'), {outcome: 'DONE'});
      },
      text: 'Anna books the seat and creates the table. Both rings acknowledge her.',
    },
    {
      button: 'Ben does the same',
      run: async () => {
        await expect(write('A', 'ONE', {keepsClients: true}), {outcome: 'DONE', nodes: 'B'});
        await expect(createTable('A', contested.table), {outcome: 'REFUSED'});
      },
      text: '*AP*, available in a partition: the data ring accepts Ben too, so the seat has two owners.\n' +
        '*CP*, consistent in a partition: Raft has no majority on Ben’s side, so it refuses him.',
    },
    {
      button: 'Heal the network',
      run: async () => {
        await healAll();
        await untilCopies('the replicas to converge', 3);
        await untilNoHints();
        await untilLogsAreEqual();
        showLost('D', 'ONE', 2);
        await expect(createTable('A', contested.table), {outcome: 'EXISTS'});
        await untilLogsAreEqual();
        reveal('data');
      },
      text: '*AP:* the later timestamp wins. *Anna’s acknowledged write is gone*, and nobody tells her.\n' +
        '*CP:* her table survives. Ben’s retry is later in the log, so it is refused. For rows, IF gives this guarantee.',
    },
  ],
  'Election': [
    {
      run: () => prepare('BCD').then(() => lead('A')), only: 'metadata',
      text: 'Each follower has an *election timer*, set at random between 500 and 1,000 ms. ' +
        'The leader’s heartbeats reset it ten times a second.',
    },
    {
      button: 'Kill the leader', first: 'metadata',
      run: async () => {
        await until('a write through B', () => resetRow('B')); // the first request of a node is slow
        await lead('A');
        const kill = () => post('node', {node: 'A', action: 'KILL'});
        return election = await breakCluster(kill, {stopped: 'A', phase: 'KILLED'});
      },
      text: () => election.summary,
    },
    {
      button: 'Restart the old leader', only: 'metadata',
      run: async () => {
        clearRequests();
        clearChanges();
        await healAll();
        await untilLogsAreEqual();
        await until('the old leader to follow',
          () => node('A').raft.role === 'FOLLOWER' && node('A').raft.term >= election.term);
      },
      text: 'The old leader sees the higher term and becomes a follower. ' +
        'Any two majorities overlap, so *a term never has two leaders*.',
    },
  ],
  'Catching up': [
    {
      run: () => prepare('BCD'), only: 'data',
      text: 'How does a replica get a write that it missed?',
    },
    {
      button: 'Kill D, then write', only: 'data',
      run: async () => {
        await post('node', {node: 'D', action: 'KILL'});
        await untilSides('gossip to detect that D is down', 'ABCE');
        await expect(write('A', 'QUORUM'), {outcome: 'DONE', nodes: 'BC'});
        await untilHints('A', 'D');
      },
      text: 'D’s process is dead, but QUORUM still works. A keeps the write for D as a *hint*.',
    },
    {
      button: 'Restart D', only: 'data',
      run: async () => {
        clearRequests();
        await post('node', {node: 'D', action: 'HEAL'});
        await until('D’s process to start', () => isRunning(node('D')));
        await untilCopies('A to deliver its hint', 2);
        await untilNoHints();
      },
      text: 'D is back, and A has delivered the hint. That is *hinted handoff*.',
    },
    {
      button: 'Lose a hint', only: 'data',
      run: async () => {
        await cut(linksAround('D'));
        await untilSides('gossip to detect that D is cut off', 'ABCE', 'D');
        await expect(write('A', 'QUORUM'), {outcome: 'DONE', nodes: 'BC'});
        await untilHints('A', 'D');
        await post('lose-hints');
        await until('A to delete the hint', () => !('D' in node('A').hints));
      },
      text: 'D is cut off, and has missed another write. This time we have *deleted the hint*.',
    },
    {
      button: 'Heal the network',
      run: async () => {
        clearRequests();
        await healAll();
        await untilCopies('a repair round to compare the replicas. It usually begins within 10 seconds', 3);
      },
      text: 'In a repair round, the replicas compared their rows, and D caught up. That is *anti-entropy*.',
    },
  ],
  'Lost updates': [
    {
      run: () => prepare('BCD').then(() => expect(total('deposits', 'add 10 each to 100', false), {total: 110})),
      text: 'Anna and Ben both read 100 at QUORUM, and both write 110. No read is stale, yet *one deposit is lost*.',
    },
    {
      button: 'Try with IF',
      run: () => expect(total('deposits', 'add 10 each to 100, with IF', true), {total: 120}),
      text: 'A new account: with *IF*, the replicas check and write in one step. Ben’s first update fails, so he reads again.',
    },
    {
      button: 'Send money in batches',
      run: () => expect(total('transfers', 'send 30 each to Cleo, in batches', false), {total: 270}),
      text: 'Three accounts hold 100 each. A *batch* changes two of them together, but one batch overwrites the other.',
    },
    {
      button: 'Try with transactions',
      run: () => expect(total('transfers', 'send 30 each to Cleo, in transactions', true), {total: 300}),
      text: 'Three new accounts: a *transaction* locks, reads and changes its rows in one step. No money is lost.',
    },
  ],
  'Two data centres': [
    {
      run: () => prepare('BC', {layout: 'TWO_DATACENTERS'}),
      text: 'Each data centre has its own ring. This row has two replicas in America, and one in Europe.',
    },
    {
      button: 'Cut off Europe',
      run: async () => {
        await cut(linksAround('DE'));
        await untilSides('gossip to detect the partition', 'ABC', 'DE');
        await until('a leader in America', () => [...'ABC'].includes(leader()));
        await expect(write(europe().other, 'QUORUM'), {outcome: 'REFUSED'});
      },
      text: '*QUORUM* counts the replicas of all data centres. Europe reaches one of three, and refuses.',
    },
    {
      button: 'Use LOCAL_QUORUM',
      run: async () => {
        await expect(write(europe().other, 'LOCAL_QUORUM'), {outcome: 'DONE', nodes: europe().replica});
        await expect(read('A', 'LOCAL_QUORUM'), {value: 1, nodes: 'BC'});
      },
      text: '*LOCAL_QUORUM* needs a majority in one data centre: 1 of 1 in Europe, 2 of 2 in America. ' +
        'The two sets cannot overlap, so America reads a stale row.',
    },
    {
      button: 'Heal the network',
      run: async () => {
        clearRequests();
        await healAll();
        await untilCopies(`${europe().other} to deliver its hints`, 2);
        await untilNoHints();
        await untilLogsAreEqual();
      },
      text: 'The hints have carried the write to America. All replicas agree again.',
    },
  ],
};

// The guided scenes. A step acts on the cluster, and its text appears only after the cluster has
// shown what the text says.

import {workingNodes} from './clients.js';
import {copies, loseHints, readAll} from './copies.js';
import {deposit, transfer, writeAndRead} from './experiment.js';
import {act, isHealthy} from './nodes.js';
import {byId, enable, get, html, onPress, sleep} from './page.js';

const PATIENCE_MILLIS = 180_000;

async function until(condition) {
  const deadline = Date.now() + PATIENCE_MILLIS;
  while (!await condition(await get('state'))) {
    if (Date.now() > deadline) throw new Error('the cluster did not reach the state that this scene needs');
    await sleep(300);
  }
}

/** Waits until each named client works at exactly the given nodes, such as '12'. */
const untilWorking = (wanted) => until(({clients, nodes}) => clients.every((client) =>
  !(client.name in wanted) ||
    client.turns.length === nodes.filter((node) => node.phase === 'RUNNING').length &&
    workingNodes(client).join('') === wanted[client.name]));

async function healAll() {
  const {nodes} = await get('state');
  await Promise.all(nodes.filter((node) => !isHealthy(node)).map((node) => act(node.number, 'HEAL')));
  await untilWorking({ALL: '123', schema: '123'});
}

async function expect(result, wanted) {
  const found = await result;
  if (found !== wanted) throw new Error(`the scene expected ${wanted} and found ${found}; try the step again`);
}

async function areCopiesEqual() {
  const values = (await copies()).map(({value}) => value);
  return values.every((value) => value !== null && value === values[0]);
}

/** Node 3 is down during a write, and no hint is left for it. Repeats if a repair comes first. */
async function missWrite() {
  do {
    await act(3, 'KILL');
    await until(({nodes}) => nodes[0].report.nodes_seen_up === 2);
    await expect(writeAndRead({n: 3, w: 2, r: 2, writer: 1, reader: 2}), 'FRESH');
    await loseHints();
    await healAll();
  } while (await areCopiesEqual());
}

const heal = {
  button: 'Heal all nodes', look: 'cluster',
  run: async () => {
    await healAll();
    await until(({nodes}) => nodes.every((node) => node.report.pending_hints === 0));
  },
  text: 'Everything works again. The hints have delivered the missed writes, and the Raft logs have caught up.',
};

const SCENES = {
  'A lost majority': [
    {run: healAll, look: 'traffic', text: 'All three nodes are up, so every client works. What happens if one dies?'},
    {
      button: 'Kill node 3', look: 'traffic',
      run: () => act(3, 'KILL').then(() => untilWorking({QUORUM: '12', schema: '12', ALL: ''})),
      text: 'ALL has stopped. Two of three nodes are still a quorum, so QUORUM and schema changes go on. ' +
        'The two keep hints: the writes that node 3 misses.',
    },
    {
      button: 'Kill node 2', look: 'traffic',
      run: () => act(2, 'KILL').then(() => untilWorking({ONE: '1', QUORUM: '', schema: ''})),
      text: 'One node is not a majority. It cannot know whether the others are dead or go on without it, ' +
        'so it refuses QUORUM and schema changes. ONE still works: it does not promise the newest value.',
    },
    heal,
  ],
  'A stale read': [
    {
      look: 'experiment',
      run: () => healAll().then(() => expect(writeAndRead({n: 3, w: 3, r: 1, writer: 1, reader: 3}), 'FRESH')),
      text: 'We wrote a number to all three replicas, and read it at node 3. Next, node 3 loses its network.',
    },
    {
      button: 'Cut off node 3, write and read', look: 'experiment',
      run: () => act(3, 'CUT').then(() => expect(writeAndRead({n: 3, w: 1, r: 1, writer: 1, reader: 3}), 'STALE')),
      text: 'The new number did not reach node 3. The read was content with one replica (R = 1), so node 3 ' +
        'asked only itself and returned the old number. That is a stale read.',
    },
    {
      button: 'Try with quorums', look: 'experiment',
      run: () => expect(writeAndRead({n: 3, w: 2, r: 2, writer: 1, reader: 3}), 'REFUSED'),
      text: 'With R = 2, node 3 needs a second replica and reaches none. It fails rather than return an old number.',
    },
    {
      button: 'Write again, read at node 2', look: 'experiment',
      run: () => expect(writeAndRead({n: 3, w: 2, r: 2, writer: 1, reader: 2}), 'FRESH'),
      text: 'Two replicas have the write, and the read asks two. Among three replicas, these pairs must share one.',
    },
    heal,
  ],
  'A replica catches up': [
    {
      look: 'experiment',
      run: () => healAll().then(() => expect(writeAndRead({n: 3, w: 3, r: 1, writer: 1, reader: 1}), 'FRESH')),
      text: 'All three replicas store the same number. A node that misses a write usually gets it as a hint. ' +
        'What if the hint is lost?',
    },
    {
      button: 'Let node 3 miss a write', look: 'experiment', run: missWrite,
      text: 'We killed node 3, wrote a new number, deleted the hints, and restarted node 3. It is behind.',
    },
    {
      button: 'Read from all three', look: 'experiment',
      run: async () => {
        if (await areCopiesEqual()) await missWrite();
        await readAll();
        await expect(areCopiesEqual(), true);
      },
      text: 'The read found that the replicas differ, and sent the newer number to node 3 before it answered. ' +
        'That is read repair. But what about rows that nobody reads?',
    },
    {
      button: 'Miss another write', look: 'experiment', run: missWrite,
      text: 'Node 3 is behind again. This time nobody reads from several replicas.',
    },
    {
      button: 'Wait (about a minute)', look: 'experiment', run: () => until(areCopiesEqual),
      text: 'The replicas compared their rows by themselves, and node 3 got the number. That is anti-entropy. ' +
        'Here it runs each minute, and by default each hour.',
    },
  ],
  'A lost update': [
    {run: healAll, look: 'experiment', text: 'An account holds 100. Anna and Ben each read it and add 10, at QUORUM.'},
    {
      button: 'Let both deposit', look: 'experiment', run: () => expect(deposit(false), 110),
      text: 'Both read 100 and both wrote 110. No read was stale, but a quorum does not stop another ' +
        'client from writing between your read and your write.',
    },
    {
      button: 'Try with IF', look: 'experiment', run: () => expect(deposit(true), 120),
      text: 'With IF, the replicas check and write in one step (Paxos). Ben’s first update was not applied, ' +
        'so he read again and added to Anna’s result.',
    },
  ],
  'A bank': [
    {
      run: healAll, look: 'experiment',
      text: 'Three accounts hold 100 each, in three partitions. Anna and Ben each send 30 to Cleo, at the same time.',
    },
    {
      button: 'Send with logged batches', look: 'experiment', run: () => expect(transfer(false), 270),
      text: 'Each batch was applied completely. But both had read that Cleo has 100, and both wrote 130. ' +
        'A batch does not keep other clients away from its rows.',
    },
    {
      button: 'Send with transactions', look: 'experiment', run: () => expect(transfer(true), 300),
      text: 'A transaction locks its rows, reads them and changes them in one step. The second transfer ' +
        'added to the result of the first.',
    },
  ],
  'A data centre is cut off': [
    {run: healAll, look: 'traffic', text: 'Nodes 1 and 2 are in the data centre east. Node 3 is in west.'},
    {
      button: 'Cut off west', look: 'traffic',
      run: () => act(3, 'CUT').then(() => untilWorking({LOCAL_QUORUM: '123', QUORUM: '12', schema: '12'})),
      text: 'QUORUM and schema changes work only in east, which has the majority. LOCAL_QUORUM works on both ' +
        'sides, because it counts only the local replicas. The price: it reads stale values of rows that the other side writes.',
    },
    heal,
  ],
};

/** The step that the button runs next; null when no scene is open. */
let position = null;

async function runStep() {
  const current = position;
  const steps = SCENES[current.title];
  const step = steps[current.index];
  const next = byId('scene-next');
  byId('scene-title').textContent = `${current.title} (${current.index + 1} of ${steps.length})`;
  byId('scene-text').textContent = 'Waiting for the cluster…';
  next.textContent = step.button ?? 'Start';
  next.hidden = false;
  enable(next, false);
  if (current.index === 0) byId('result').replaceChildren();
  byId(step.look).scrollIntoView();
  try {
    await step.run();
  } catch (error) {
    if (position === current) byId('scene-text').textContent = 'This step has failed.';
    throw error;
  } finally {
    if (position === current) enable(next, true);
  }
  if (position !== current) return;
  byId('scene-text').textContent = step.text;
  byId(step.look).scrollIntoView();
  if (++current.index < steps.length) {
    next.textContent = steps[current.index].button;
  } else {
    next.hidden = true;
    byId('scene-close').focus();
  }
}

for (const title of Object.keys(SCENES)) {
  const button = html('button', {}, title);
  byId('scenes').append(button);
  onPress(button, () => {
    position = {title, index: 0};
    byId('scene').hidden = false;
    const running = runStep();
    byId('scene-next').focus({preventScroll: true});
    return running;
  });
}
onPress(byId('scene-next'), runStep);
onPress(byId('scene-close'), () => {
  position = null;
  byId('scene').hidden = true;
});

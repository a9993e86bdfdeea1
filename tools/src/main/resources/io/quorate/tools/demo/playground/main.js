// Polls the playground and draws its state.

import {showClients} from './clients.js';
import {showCopies} from './copies.js';
import {showNodes} from './nodes.js';
import {byId, get, sleep} from './page.js';
import {showRing} from './ring.js';
import './scenes.js';

for (;;) {
  const state = await get('state').catch(() => null);
  byId('gone').hidden = state !== null;
  if (state) {
    showNodes(state.nodes);
    showClients(state);
    showRing(state.nodes);
    showCopies();
  }
  await sleep(500);
}

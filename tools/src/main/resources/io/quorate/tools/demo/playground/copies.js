// The value that each replica stores for the chosen key. It shows hints and repairs at work.

import {byId, get, html, onPress, post} from './page.js';

const choice = () => ({key: byId('key').value, n: byId('request').elements.n.value});

/** Returns the value of each replica: 0 if it has no row, null if it does not answer. */
export const copies = () => get('copies', choice());

export const loseHints = () => post('lose-hints');

/** Reads the key from all replicas, which repairs those that are behind. */
export const readAll = () => post('read-all', choice());

function copy({node, value}, newest) {
  const [outcome, note] = value === null ? ['unknown', 'does not answer']
    : value < newest ? ['stale', 'behind'] : ['fresh', 'newest'];
  return html('li', {class: outcome, id: `copy${node}`},
    html('small', {}, `Node ${node}`), ' ', html('b', {}, value === null ? '?' : value || 'no row'), ' ',
    html('small', {}, newest || value === null ? note : 'nothing written yet'));
}

let isAsking = false;

/** Does not hold up the rest of the page while a node is slow to answer. */
export async function showCopies() {
  if (isAsking || !byId('key').value) return;
  isAsking = true;
  const all = await copies().catch(() => []);
  isAsking = false;
  const newest = Math.max(...all.map(({value}) => value));
  byId('copies').replaceChildren(...all.map((each) => copy(each, newest)));
}

onPress(byId('lose-hints'), loseHints);
onPress(byId('read-all'), readAll);

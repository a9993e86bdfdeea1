// The statements of two clients that change the same rows. It takes the place of the metadata ring.

import {refreshed} from './cluster.js';
import {showRow} from './data.js';
import {byId, html, post, say} from './page.js';

const shorten = (statement) => statement.replace(/( FROM)? shop\.accounts|-[0-9a-f]{8}/g, '')
  .replaceAll(' WHERE key = ', ' … ').replace(/(;|BEGIN \w+) /g, '$1\n');

export function showLedger(...content) {
  byId('metadata').hidden = content.length > 0;
  byId('ledger').hidden = content.length === 0;
  byId('ledger').replaceChildren(...content);
}

/** Runs `deposits` or `transfers`, and returns the sum that is left. */
export async function runClients(path, title, safely) {
  say('Waiting for Anna’s and Ben’s statements', 'waiting');
  const {lines, key, expected, found} = await post(path, {safely});
  showRow('accounts', key);
  await refreshed();
  showLedger(
    html('h2', {}, 'Two clients ', html('span', {}, title)),
    html('table', {}, lines.map(({client, statement, result}) => html('tr', {class: client.toLowerCase()},
      html('th', {}, client), html('td', {class: 'statement'}, shorten(statement)),
      html('td', {class: result === 'not applied' ? 'bad' : ''}, result)))),
    html('p', {class: `total ${found === expected ? 'good' : 'bad'}`},
      found === expected ? `✓ ${found} of ${expected}` : `✕ ${found} of ${expected}: ${expected - found} lost`));
  return found;
}

// The buttons that stop requests and clients. Pages are updated in place, so a button keeps its
// command in an attribute. Its row may change under the pointer, so a question names the target.

import {command} from './api.js';
import {h, update} from './dom.js';
import {clientName, filterName, plural} from './format.js';
import {answered, numberColumn, unansweredNote} from './parts.js';
import {session} from './session.js';

const BLOCK_MINUTES = 10;

const total = rows => rows.reduce((sum, row) => sum + row.count, 0);

const OUTCOMES = {
  'cancel-query': ({result}) =>
    result.length > 0 ? 'The request was cancelled.' : 'The request was not found; it may have finished.',
  disconnect: ({result, answered}, {block_seconds}) => [
    `Closed ${plural(total(result), 'connection')}. `,
    block_seconds
      ? [`The client is blocked on ${plural(answered, 'node')}; unblock it under `,
        h('a', {href: '#clients'}, 'Clients'), '.']
      : 'Its driver will probably reconnect.'],
  unblock: ({result}) => total(result) > 0 ? 'The block was lifted.' : 'No such block was found.',
};

function button(label, target, question, path, parameters) {
  return session.may_command && h('button', {type: 'button', class: 'action', 'aria-label': `${label} ${target}`,
    'data-action': JSON.stringify({question, path, parameters})}, label);
}

/** Returns the column of a table with its buttons; false if the role may send no commands. */
export const actionColumn = buttons => session.may_command && numberColumn('Actions', buttons);

export const cancelButton = ({id, node, client, statement}) =>
  button('Cancel', `the request of ${clientName(client)}`,
    `Cancel this request of ${clientName(client)}?\n\n${statement}`, 'cancel-query', {id, node});

export const blockButton = client => button('Block', clientName(client),
  `Disconnect all clients with ${filterName(client)}, and block them for ${BLOCK_MINUTES} minutes?`,
  'disconnect', {...client, block_seconds: 60 * BLOCK_MINUTES});

export const closeButton = (client, port, node) => button('Close', `the connection from port ${port}`,
  `Close the connection of ${clientName(client)} from port ${port}?`,
  'disconnect', {...client, port, node});

export const unblockButton = filter =>
  button('Unblock', filterName(filter), `Unblock ${filterName(filter)}?`, 'unblock', filter);

/** Runs the command of a clicked button, and shows its outcome in an element. */
export async function act(clicked, outcome) {
  const {question, path, parameters} = JSON.parse(clicked.dataset.action);
  if (!confirm(question)) return;
  update(outcome, answered(await command(path, parameters), value =>
    [h('p', {}, OUTCOMES[path](value, parameters)), unansweredNote(value)]));
}

// The busiest CQL connections of the cluster, or of one node, and the blocked clients.

import {actionColumn, blockButton, closeButton, unblockButton} from './actions.js';
import {askNodes} from './api.js';
import {h} from './dom.js';
import {NONE, count, duration, filterName, host, plural, some} from './format.js';
import {
  answered, nodeChoice, nodeColumn, note, numberColumn, pageHead, section, table, textColumn,
  unansweredNote,
} from './parts.js';

const SHOWN_CLIENTS = 200;

export async function clientsPage(overview, parameters) {
  const address = parameters.get('node');
  const [clients, blocks] = await Promise.all([
    askNodes('clients', address, {count: SHOWN_CLIENTS}),
    askNodes('blocked-clients', address, {count: 1000}),
  ]);
  const total = overview.nodes.filter(node => !address || node.address === address)
    .reduce((sum, node) => sum + (node.connections ?? 0), 0);
  const name = each => each.node + each.address;
  return [
    pageHead('Clients', nodeChoice(overview, parameters)),
    h('div', {}, answered(blocks, blockedSection)),
    section(`Connections to ${address ? host(address) : 'all nodes'}`, answered(clients, list => [
      table([...list.result].sort((a, b) => name(a).localeCompare(name(b))), [
        textColumn('Address', each => each.address),
        nodeColumn,
        textColumn('Application', each => each.application ?? NONE),
        textColumn('Role', each => each.role || NONE),
        textColumn('Driver', each => [each.driver_name, each.driver_version].join(' ').trim() || NONE),
        numberColumn('Protocol', each => 'v' + each.protocol_version),
        numberColumn('Shard', each => each.shard),
        numberColumn('Requests', each => count(each.requests)),
        numberColumn('Running', each => count(each.running_requests)),
        numberColumn('Waiting', each => count(each.waiting_requests)),
        actionColumn(actions),
      ], list.answered > 0 ? 'No clients are connected.' : 'Unknown.'),
      total > SHOWN_CLIENTS
        && note(`These are the busiest ${list.result.length} of ${plural(total, 'connection')}.`),
      unansweredNote(list),
    ])),
  ];
}

function actions({address, application = '', role, node}) {
  const [, ip, port] = address.match(/^\[?(.*?)\]?:(\d+)$/);
  const client = {application, role, host: ip};
  return [closeButton(client, port, node), blockButton(client)];
}

function blockedSection({result}) {
  const blocks = [...Map.groupBy(result, row => filterName(row.clients)).values()];
  return blocks.length > 0 && section('Blocked clients', table(blocks, [
    textColumn('Clients', ([row]) => filterName(row.clients)),
    textColumn('Nodes', rows => some(rows.map(row => host(row.node)).sort(), 3)),
    numberColumn('Time left', ([row]) => duration(row.remaining_seconds)),
    actionColumn(([row]) => unblockButton(row.clients)),
  ]));
}

// The busiest CQL connections of the cluster, or of one node.

import {askNodes} from './api.js';
import {NONE, count, host, plural} from './format.js';
import {
  answered, nodeChoice, nodeColumn, note, numberColumn, pageHead, section, table, textColumn,
  unansweredNote,
} from './parts.js';

const SHOWN_CLIENTS = 200;

export async function clientsPage(overview, parameters) {
  const address = parameters.get('node');
  const clients = await askNodes('clients', address, {count: SHOWN_CLIENTS});
  const total = overview.nodes.filter(node => !address || node.address === address)
    .reduce((sum, node) => sum + (node.connections ?? 0), 0);
  const name = each => each.node + each.address;
  return [
    pageHead('Clients', nodeChoice(overview, parameters)),
    section(`Connections to ${address ? host(address) : 'all nodes'}`, answered(clients, list => [
      table([...list.result].sort((a, b) => name(a).localeCompare(name(b))), [
        textColumn('Address', each => each.address),
        nodeColumn,
        textColumn('Role', each => each.role || NONE),
        textColumn('Driver', each => [each.driver_name, each.driver_version].join(' ').trim() || NONE),
        numberColumn('Protocol', each => 'v' + each.protocol_version),
        numberColumn('Shard', each => each.shard),
        numberColumn('Requests', each => count(each.requests)),
        numberColumn('Running', each => count(each.running_requests)),
        numberColumn('Waiting', each => count(each.waiting_requests)),
      ], list.answered > 0 ? 'No client is connected.' : 'Unknown.'),
      total > SHOWN_CLIENTS
        && note(`These are the busiest ${list.result.length} of ${plural(total, 'connection')}.`),
      unansweredNote(list),
    ])),
  ];
}

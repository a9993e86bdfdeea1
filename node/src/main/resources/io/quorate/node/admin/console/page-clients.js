// The CQL connections to the node that serves the console.

import {ask} from './api.js';
import {h} from './dom.js';
import {NONE, count, host} from './format.js';
import {answered, bad, note, numberColumn, section, table, textColumn} from './parts.js';

export async function clientsPage(overview) {
  const clients = await ask('clients');
  return [
    h('h1', {}, 'Clients'),
    section(`Connections to ${host(overview.answered_by)}`, answered(clients, list => [
      !list.accepts_clients && h('p', {}, bad('The port for clients is closed.')),
      table([...list.connections].sort((a, b) => a.address.localeCompare(b.address)), [
        textColumn('Address', each => each.address),
        textColumn('Role', each => each.role || NONE),
        textColumn('Driver', each => [each.driver_name, each.driver_version].join(' ').trim() || NONE),
        numberColumn('Protocol', each => 'v' + each.protocol_version),
        numberColumn('Shard', each => each.shard),
        numberColumn('Requests', each => count(each.requests)),
        numberColumn('Running', each => count(each.running_requests)),
        numberColumn('Waiting', each => count(each.waiting_requests)),
      ], 'No client is connected.'),
    ]), note('Each node lists its own connections. ', h('a', {href: '#nodes'}, 'Nodes'),
      ' has the number for each node.')),
  ];
}

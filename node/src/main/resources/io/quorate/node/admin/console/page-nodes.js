// The nodes, with their requests and their storage.

import {h} from './dom.js';
import {NONE, bytes, count, host, latency, percent, rate} from './format.js';
import {
  bad, diskFullIn, hasMetrics, link, nodeState, note, numberColumn, section, sortedNodes, table,
  textColumn,
} from './parts.js';

const name = textColumn('Node', node =>
  [link('node', {node: node.address}, host(node.address)), ' ', nodeState(node)]);
const metric = (title, cell) => numberColumn(title, node => hasMetrics(node) ? cell(node) : NONE);

export function nodesPage(overview) {
  const nodes = sortedNodes(overview.nodes);
  return [
    h('h1', {}, 'Nodes'),
    section('Requests', table(nodes, [
      name,
      metric('Clients', node => count(node.connections)),
      metric('Requests/s', node => rate(node.requests_per_second)),
      metric('Errors/s', node => node.errors_per_second ? bad(rate(node.errors_per_second)) : 0),
      metric('Reads p50', node => latency(node.reads.p50_micros)),
      metric('Reads p99', node => latency(node.reads.p99_micros)),
      metric('Writes p50', node => latency(node.writes.p50_micros)),
      metric('Writes p99', node => latency(node.writes.p99_micros)),
    ]), nodes.filter(node => node.note).map(node => note(`${host(node.address)}: ${node.note}`))),
    section('Placement and storage', table(nodes, [
      name,
      textColumn('Data centre', node => node.datacenter),
      textColumn('Rack', node => node.rack),
      metric('Version', node => node.version),
      numberColumn('Owns', node => node.role === 'witness' ? 'witness' : percent(node.owns)),
      metric('SSTables', node => bytes(node.load_bytes)),
      metric('Memtables', node => bytes(node.memtable_bytes)),
      metric('Disk used', node =>
        node.disk_total_bytes ? percent(1 - node.disk_usable_bytes / node.disk_total_bytes) : NONE),
      metric('Disk full in', node => diskFullIn(node) ?? NONE),
    ]), note('“Owns” is the share of the rows in its data centre, before replication. '
      + '“Disk full in” extrapolates the last day, and is empty while the use does not grow.')),
  ];
}

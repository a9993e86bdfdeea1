// The nodes, with their requests, their machines and their storage.

import {h} from './dom.js';
import {NONE, bytes, count, host, latency, percent, rate} from './format.js';
import {
  bad, diskFullIn, hasMetrics, link, nodeState, note, numberColumn, section, sortedNodes, table,
  textColumn,
} from './parts.js';

const name = textColumn('Node', node =>
  [link('node', {node: node.address}, host(node.address)), ' ', nodeState(node)]);
const metric = (title, cell) => numberColumn(title, node => hasMetrics(node) ? cell(node) : NONE);

const share = (title, of, high = Infinity) => metric(title, node => {
  const value = of(node);
  if (value === undefined) return NONE;
  return value >= high ? bad(percent(value)) : percent(value);
});

export function machineSection(nodes) {
  return section('CPU and disk', table(nodes, [
    name,
    share('CPU used', node => node.pressure?.cpu_used),
    share('CPU wait', node => node.pressure?.cpu_wait, 0.5),
    share('Steal', node => node.pressure?.steal, 0.25),
    share('Throttled', node => node.pressure?.throttled, 0.25),
    share('Disk wait', node => node.pressure?.disk_wait, 0.5),
    share('Cache hits', node => node.cache_hit_ratio),
  ]), note('CPU wait is time spent waiting for a core. Steal is time taken by the hypervisor. ',
    'Throttled is time lost to the container’s CPU limit.'));
}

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
    machineSection(nodes),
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
      + '“Disk full in” extrapolates the last day, and is blank unless usage is growing.')),
  ];
}

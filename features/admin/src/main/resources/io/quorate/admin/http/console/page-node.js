// One node: its state now, its problems, and its history.

import {h} from './dom.js';
import {bytes, count, host, latency, percent, plural, rate} from './format.js';
import {askHistory} from './history.js';
import {historySections, periodChoice, periodOf} from './page-history.js';
import {machineSection} from './page-nodes.js';
import {
  answered, diskFullIn, facts, hasMetrics, isDown, link, nodeState, note, pageHead, section,
} from './parts.js';
import {problemList} from './problems.js';

export async function nodePage(overview, parameters) {
  const address = parameters.get('node');
  const node = overview.nodes.find(each => each.address === address);
  if (!node) return answered({failure: `no node has the address ${address}`});
  const name = host(address);
  const period = periodOf(parameters);
  return [
    pageHead(`Node ${name}`,
      h('input', {type: 'hidden', name: 'node', value: address}), periodChoice(period)),
    h('div', {}, isDown(node) ? adviceForDown(node, name)
      : problemList(overview.problems.filter(each => each.seen_by.includes(name)))),
    section('Now', h('div', {class: 'side-by-side'}, identity(node), hasMetrics(node) && load(node)),
      node.note && note(node.note)),
    machineSection([node]),
    answered(await askHistory(period, address), history => historySections(history, period)),
  ];
}

/** A node that is down reports no problems of its own. */
function adviceForDown(node, name) {
  return section('What to do', h('ul', {id: 'problems'}, h('li', {class: 'critical'},
    h('p', {class: 'what'}, `${name} ${node.state === 'DRAINED' ? 'was drained' : 'is down or unreachable'}.`),
    h('p', {}, node.state === 'DRAINED' ? 'Restart it, so that it serves requests again.'
      : 'If its process has ended, read the end of its log, and start it. If it runs, check the network to it.',
    ' It then gets the writes that it has missed.'),
    h('p', {}, `If its disk is lost, preview its replacement with “nodetool cluster plan replace ${name}”,`,
      ` or remove it with “nodetool removenode ${name}”.`),
    h('p', {}, link('overview', {}, 'Overview'), ' shows which requests work without it, and ',
      link('events', {text: name}, 'Events'), ' shows since when it is missing.'))));
}

function identity(node) {
  return facts([
    ['State', nodeState(node)],
    ['Location', `${node.datacenter}, ${node.rack}`],
    ['Owns', node.role === 'witness' ? 'no rows: it is a witness' : percent(node.owns)],
    hasMetrics(node) && ['Version', node.version],
    ['Host ID', node.host_id],
  ]);
}

function load(node) {
  const speed = kind => `${rate(kind.per_second)}/s`
    + (kind.p99_micros ? `, p99 ${latency(kind.p99_micros)}` : '');
  const own = {node: node.address};
  return facts([
    ['Reads', speed(node.reads)],
    ['Writes', speed(node.writes)],
    ['Clients', link('clients', own, plural(node.connections, 'connection'))],
    ['Tasks', link('tasks', own, `${count(node.tasks)} running or waiting`)],
    ['Disk', `${bytes(node.load_bytes)} of SSTables, ${bytes(node.disk_usable_bytes)} free`],
    ['Disk full', diskFullIn(node) ? ['in about ', diskFullIn(node)] : 'no forecast'],
  ]);
}

// The metadata ring: the end of each voter's Raft log, one box for each entry.

import {h} from './dom.js';
import {count, host, plural, some} from './format.js';
import {bad, facts, hasMetrics, isDown, nodeState, section} from './parts.js';

const SHOWN_ENTRIES = 16;

export function metadataRing({metadata, nodes}) {
  const newest = Math.max(metadata.commit_index, ...metadata.logs.map(log => log.last_index ?? 0));
  const nodeAt = address => nodes.find(node => node.address === address);
  const leader = nodeAt(metadata.leader);
  const hasLeader = leader && !isDown(leader);
  return section('Metadata ring',
    h('p', {class: 'lead'}, 'Raft: a change needs a majority of the voters.'),
    h('ul', {id: 'voters'}, metadata.logs.map(log => {
      const node = nodeAt(log.voter);
      return h('li', {},
        h('span', {class: 'name'}, host(log.voter), ' ',
          hasLeader && node === leader && h('span', {class: 'tag'}, 'leader'),
          node && node.state !== 'UP' && nodeState(node)),
        h('span', {class: 'quiet'}, position(log, metadata.commit_index)),
        entries(log, newest, metadata.commit_index, !node || isDown(node)));
    })),
    facts([
      ['Leader', hasLeader ? host(metadata.leader) : bad('none')],
      ['Term', count(metadata.term)],
      ['Commit index', count(metadata.commit_index)],
      ['Epoch', count(metadata.epoch)],
      ['Behind', behind(nodes, metadata)],
    ]));
}

function position({last_index}, commitIndex) {
  if (last_index === undefined) return 'position unknown';
  const lag = commitIndex - last_index;
  return lag > 0 ? `${plural(lag, 'entry', 'entries')} behind` : `up to entry ${count(last_index)}`;
}

function entries({last_index = 0}, newest, commitIndex, isOfDeadNode) {
  const first = Math.max(1, newest - SHOWN_ENTRIES + 1);
  return h('span', {class: isOfDeadNode ? 'log down' : 'log', 'aria-hidden': 'true'},
    Array.from({length: newest - first + 1}, (_, offset) => {
      const index = first + offset;
      const state = index > last_index ? 'missing' : index > commitIndex ? 'open' : 'committed';
      return h('span', {class: state, title: `entry ${index}: ${state}`});
    }));
}

/** Names the nodes that lack entries, and those whose state nobody knows. */
function behind(nodes, metadata) {
  const lagging = [];
  const unknown = [];
  for (const node of nodes) {
    const lastIndex = metadata.logs.find(log => log.voter === node.address)?.last_index;
    const lag = hasMetrics(node) ? node.metadata_lag : metadata.commit_index - lastIndex;
    if (lag > 0) {
      lagging.push(`${host(node.address)} by ${count(lag)}`);
    } else if (Number.isNaN(lag)) {
      unknown.push(host(node.address));
    }
  }
  return [some(lagging), unknown.length > 0 && `unknown for ${some(unknown)}`]
    .filter(Boolean).join('; ') || 'no node';
}

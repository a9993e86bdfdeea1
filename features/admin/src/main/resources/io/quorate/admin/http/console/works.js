// "What works now": the share of the rows that each consistency level reaches. The node computes it.

import {h} from './dom.js';
import {host, percent, plural, sentence, some} from './format.js';
import {datacenters, note, section} from './parts.js';

const COLUMNS = [
  {level: 'ONE', title: 'ONE', needs: 'one replica'},
  {level: 'LOCAL_QUORUM', title: 'LOCAL_QUORUM', needs: 'a local majority'},
  {level: 'QUORUM', title: 'QUORUM', needs: 'a majority'},
  {level: 'ALL', title: 'ALL', needs: 'all replicas'},
  {level: 'SERIAL', title: 'IF', needs: 'a majority'},
];

export function whatWorks({works, nodes, answered_by}) {
  if (!works) {
    return section('What works now',
      note(`${host(answered_by)} was drained, and serves no requests. Open another node.`));
  }
  const hasDatacenters = datacenters(nodes).size > 1;
  const columns = COLUMNS.filter(column => column.level !== 'LOCAL_QUORUM' || hasDatacenters);
  const groups = equalKeyspaces(works.keyspaces);
  return section('What works now',
    h('table', {id: 'works', role: 'table', class: hasDatacenters && 'dense'},
      h('thead', {}, groups.length > 0 && h('tr', {role: 'row'},
        h('th', {scope: 'col'}, 'Keyspace'),
        columns.map(heading))),
      h('tbody', {}, groups.map(group => keyspaceRow(group, columns)), schemaRow(works, columns))),
    note(groups.length === 0 && 'There are no keyspaces yet. ',
      `For requests that ${host(answered_by)} coordinates`,
      hasDatacenters && `, in ${works.datacenter}`, '. ',
      works.more_keyspaces > 0 && `Not shown: ${plural(works.more_keyspaces, 'more keyspace')}.`));
}

/** On a phone, a title may break after an underscore. */
function heading({title, needs}) {
  return h('th', {scope: 'col'},
    title.split(/(?<=_)/).map(part => [part, h('wbr', {})]), h('small', {}, needs));
}

/** Puts the keyspaces whose rows in the table would be equal into one row. */
function equalKeyspaces(keyspaces) {
  const groups = new Map();
  for (const each of keyspaces) {
    const key = JSON.stringify([each.replication_factor, each.levels]);
    if (!groups.has(key)) groups.set(key, {...each, names: []});
    groups.get(key).names.push(each.keyspace);
  }
  // The order does not depend on the state, so that a row stays in its place when a node fails.
  return [...groups.values()].sort((a, b) =>
    b.replication_factor - a.replication_factor || a.names[0].localeCompare(b.names[0]));
}

function keyspaceRow({names, replication_factor, levels}, columns) {
  return h('tr', {role: 'row'},
    h('th', {scope: 'row', role: 'rowheader', title: names.join(', ')},
      some(names, 2), h('small', {}, plural(replication_factor, 'replica'))),
    columns.map(column => levelCell(levels.find(each => each.level === column.level))));
}

function levelCell({reads, writes}) {
  if (reads !== writes) {
    return cell('partly', 'partly', `reads ${percent(reads)}, writes ${percent(writes)}`);
  }
  if (reads === 1) return cell('yes', 'works', 'for all rows');
  if (reads === 0) return cell('no', 'fails', 'for all rows');
  return cell('partly', 'partly', `${percent(reads)} of rows work`);
}

function schemaRow(works, columns) {
  return h('tr', {role: 'row', class: 'schema'},
    h('th', {scope: 'row', role: 'rowheader'}, 'Schema changes', h('small', {}, 'by Raft')),
    works.schema_changes
      ? cell('yes', 'work', 'The metadata ring has a leader and a majority.', columns.length)
      : cell('no', 'fail', sentence(works.schema_obstacle), columns.length));
}

function cell(style, verdict, detail, colspan) {
  return h('td', {role: 'cell', class: style, colspan},
    h('strong', {}, verdict), h('small', {}, detail));
}

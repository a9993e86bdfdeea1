// The busiest tables, or one table with its schema and its notable partitions.

import {ask, tableParameters} from './api.js';
import {h} from './dom.js';
import {bytes, count, host, percent, plural, rate, tableName} from './format.js';
import {
  answered, bad, facts, link, note, numberColumn, section, table, textColumn,
} from './parts.js';

const tableColumn =
  textColumn('Table', each => link('tables', {table: tableName(each)}, tableName(each)));

export function tablesPage(overview, parameters) {
  const name = parameters.get('table');
  return name ? oneTable(overview, name) : allTables(overview);
}

async function allTables(overview) {
  const hottest = await ask('toppartitions');
  return [
    h('h1', {}, 'Tables'),
    section('On all nodes', loadTable(byLoad(overview.tables)),
      overview.more_tables > 0 && [
        note(`Not shown: ${plural(overview.more_tables, 'table')} with less load.`),
        h('form', {},
          h('label', {}, 'Table', h('input', {name: 'table', placeholder: 'keyspace.table'})),
          h('button', {}, 'Show')),
      ]),
    hottestPartitions(overview, hottest, [tableColumn]),
  ];
}

async function oneTable(overview, name) {
  const [schema, sizes, hottest, largest] = await Promise.all(
    ['schema', 'tables', 'toppartitions', 'largest'].map(path => ask(path, tableParameters(name))));
  const here = host(overview.answered_by);
  const loads = overview.tables.filter(each => tableName(each) === name);
  return [
    h('h1', {}, h('a', {href: '#tables'}, 'Tables'), ' / ', name),
    answered(schema, ({cql}) => [
      h('div', {}, loads.length > 0 && section('On all nodes', loadTable(loads))),
      h('div', {class: 'pair halves'},
        section('Schema', h('pre', {tabindex: 0}, cql)),
        h('div', {},
          section(`Storage on ${here}`, answered(sizes, ([size]) => storage(size))),
          hottestPartitions(overview, hottest, []),
          section(`Largest data on ${here}`, answered(largest, largestTable)))),
    ]),
  ];
}

/** Busy tables first. Those with a similar load are in the order of their names, so that they stay. */
function byLoad(tables) {
  const load = each => Math.round(Math.log2(1 + each.reads_per_second + each.writes_per_second));
  return [...tables].sort((a, b) => load(b) - load(a) || tableName(a).localeCompare(tableName(b)));
}

function loadTable(tables) {
  const sum = (title, cell) => numberColumn(title, each => [each.incomplete && '≥ ', cell(each)]);
  return [
    table(tables, [
      tableColumn,
      sum('Reads/s', each => rate(each.reads_per_second)),
      sum('Writes/s', each => rate(each.writes_per_second)),
      sum('SSTables', each => bytes(each.disk_bytes)),
      sum('Memtables', each => bytes(each.memtable_bytes)),
    ], 'There are no tables yet.'),
    tables.length > 0 && note('All replicas count: a write to three replicas is three writes.',
      tables.some(each => each.incomplete) && ' ≥ means at least: the sum lacks a node.'),
  ];
}

function storage(size) {
  return size.sstables === undefined ? note('The table is being created.') : facts([
    ['SSTables', `${count(size.sstables)}, with ${bytes(size.disk_bytes)}`],
    ['Partitions', `about ${count(size.estimated_partitions)}`],
    ['Tombstones', count(size.tombstones)],
    ['Pending compactions', count(size.pending_compactions)],
    size.quarantined > 0 && ['Damaged SSTables', bad(count(size.quarantined))],
  ]);
}

function largestTable(largest) {
  return table(largest, [
    textColumn('Key', each => each.key),
    textColumn('Kind', each => each.column ? `${each.kind} ${each.column}` : each.kind),
    numberColumn('Size', each => bytes(each.bytes)),
    numberColumn('Items', each => count(each.items)),
    numberColumn('Tombstones', each => count(each.tombstones)),
  ], 'The SSTables have no large partition, row or collection.');
}

function hottestPartitions(overview, answer, firstColumns) {
  return section(`Hottest partitions on ${host(overview.answered_by)}`, answered(answer, top =>
    table(top.partitions, [
      ...firstColumns,
      textColumn('Key', each => each.key),
      numberColumn('Share of reads', each => percent(each.share_of_reads)),
      numberColumn('Share of writes', each => percent(each.share_of_writes)),
    ], 'No partition has got many requests in the last seconds.')));
}

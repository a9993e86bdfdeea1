// The busiest tables, or one table with its schema and its notable partitions.

import {ask, askNodes, tableParameters} from './api.js';
import {h} from './dom.js';
import {
  NONE, bytes, count, duration, exactDuration, host, percent, plural, rate, some, tableName,
} from './format.js';
import {
  answered, bad, facts, link, nodeChoice, nodeColumn, note, numberColumn, pageHead, section, table,
  textColumn, unansweredNote,
} from './parts.js';

const SHOWN_PARTITIONS = 10;

const tableColumn =
  textColumn('Table', each => link('tables', {table: tableName(each)}, tableName(each)));

export function tablesPage(overview, parameters) {
  const name = parameters.get('table');
  return name ? oneTable(overview, parameters, name) : allTables(overview, parameters);
}

/** Each replica of a hot partition reports it, so more rows are needed than are shown. */
function askHottest(parameters, ofTable) {
  return askNodes('toppartitions', parameters.get('node'), {...ofTable, count: 5 * SHOWN_PARTITIONS});
}

async function allTables(overview, parameters) {
  const hottest = await askHottest(parameters);
  return [
    pageHead('Tables', nodeChoice(overview, parameters, 'Partitions of')),
    section('On all nodes', loadTable(byLoad(overview.tables)),
      overview.more_tables > 0 && [
        note(`Not shown: ${plural(overview.more_tables, 'table')} with less load.`),
        h('form', {},
          h('label', {}, 'Table', h('input', {name: 'table', placeholder: 'keyspace.table'})),
          h('button', {}, 'Show')),
      ]),
    views(overview.tables),
    changeFeeds(overview.feeds ?? []),
    hottestPartitions(hottest, [tableColumn]),
  ];
}

async function oneTable(overview, parameters, name) {
  const ofTable = tableParameters(name);
  const [schema, sizes, hottest, largest] = await Promise.all([
    ask('schema', ofTable), ask('tables', ofTable), askHottest(parameters, ofTable),
    askNodes('largest', parameters.get('node'), ofTable),
  ]);
  const here = host(overview.answered_by);
  const loads = overview.tables.filter(each => tableName(each) === name);
  return [
    pageHead([h('a', {href: '#tables'}, 'Tables'), ' / ', name],
      h('input', {type: 'hidden', name: 'table', value: name}),
      nodeChoice(overview, parameters, 'Partitions of')),
    answered(schema, ({cql, brief_cql}) => [
      h('div', {}, loads.length > 0 && section('On all nodes', loadTable(loads))),
      views(loads),
      changeFeeds((overview.feeds ?? []).filter(each => tableName(each) === name)),
      hottestPartitions(hottest, []),
      section('Largest data', answered(largest, largestTable)),
      h('div', {class: 'pair'},
        section('Schema', h('pre', {tabindex: 0}, brief_cql),
          h('details', {}, h('summary', {}, 'With the default options'), h('pre', {tabindex: 0}, cql))),
        h('div', {}, section(`Storage on ${here}`, answered(sizes, ([size]) => storage(size))))),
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
      tables.some(each => each.incomplete) && ' ≥ means at least: a node’s data is missing.'),
  ];
}

function views(tables) {
  const all = tables.flatMap(each => (each.views ?? []).map(view => ({...each, view: `${each.keyspace}.${view}`})));
  return h('div', {}, all.length > 0 && section('Materialized views',
    table(all.sort((a, b) => a.view.localeCompare(b.view)), [textColumn('View', each => each.view), tableColumn]),
    note('A view is stored with its table, whose figures and schema include it.')));
}

function changeFeeds(feeds) {
  const lag = feed => {
    const share = Math.min(1, feed.lag_seconds / feed.retention_seconds);
    const text = feed.lag_seconds < 1 ? '< 1 s' : duration(feed.lag_seconds);
    return [h('progress', {value: share, 'aria-hidden': 'true'}), ' ', share > 0.5 ? bad(text) : text];
  };
  return h('div', {}, feeds.length > 0 && section('Change feeds',
    table(feeds, [
      tableColumn,
      numberColumn('Consumers', feed => count(feed.consumers)),
      numberColumn('Maximum lag', feed => feed.consumers > 0 ? lag(feed) : NONE),
      numberColumn('Retention', feed => exactDuration(feed.retention_seconds)),
    ]),
    note('A consumer that falls behind by more than the retention must start over.')));
}

function storage(size) {
  const millis = micros => (micros / 1000).toFixed(3);
  const latency = (requests, mean, p99) =>
    requests > 0 ? `mean ${millis(mean)} ms, p99 ${millis(p99)} ms` : NONE;
  return size.sstables === undefined ? note('The table is being created.') : facts([
    ['Local read latency', latency(size.reads, size.read_mean_micros, size.read_p99_micros)],
    ['Local write latency', latency(size.writes, size.write_mean_micros, size.write_p99_micros)],
    ['SSTables', `${count(size.sstables)}, with ${bytes(size.disk_bytes)}`],
    size.uncompressed_bytes > 0 &&
      ['Compression ratio', (size.disk_bytes / size.uncompressed_bytes).toFixed(2)],
    ['Partitions', `about ${count(size.estimated_partitions)}`],
    ['Tombstones', count(size.tombstones)],
    ['Pending compactions', count(size.pending_compactions)],
    size.quarantined > 0 && ['Damaged SSTables', bad(count(size.quarantined))],
  ]);
}

function largestTable(largest) {
  return [
    table(largest.result, [
      textColumn('Key', each => each.key),
      textColumn('Kind', each => each.column ? `${each.kind} ${each.column}` : each.kind),
      nodeColumn,
      numberColumn('Size', each => bytes(each.bytes)),
      numberColumn('Items', each => count(each.items)),
      numberColumn('Tombstones', each => count(each.tombstones)),
    ], largest.answered > 0 ? 'No large partitions, rows or collections on disk.' : 'Unknown.'),
    unansweredNote(largest),
  ];
}

function hottestPartitions(answer, firstColumns) {
  const highest = share => rows => percent(Math.max(...rows.map(row => row[share])));
  return section('Hottest partitions', answered(answer, top => {
    const byPartition = Map.groupBy(top.result, row => `${tableName(row)} ${row.key}`);
    return [
      table([...byPartition.values()].slice(0, SHOWN_PARTITIONS), [
        ...firstColumns.map(column => ({...column, cell: ([row]) => column.cell(row)})),
        textColumn('Key', ([row]) => row.key),
        textColumn('Nodes', rows => some(rows.map(row => host(row.node)).sort(), 3)),
        numberColumn('Share of reads', highest('share_of_reads')),
        numberColumn('Share of writes', highest('share_of_writes')),
      ], top.answered > 0 ? 'No busy partitions in the last few seconds.' : 'Unknown.'),
      top.result.length > 0 && top.nodes > 1
        && note('Shares are per node; the highest is shown.'),
      unansweredNote(top),
    ];
  }));
}

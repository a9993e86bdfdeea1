// The mechanisms that protect rows: hints, anti-entropy repair and backups.

import {cached} from './api.js';
import {h} from './dom.js';
import {bytes, count, duration, host, some, time, words} from './format.js';
import {
  answered, bad, facts, hasMetrics, missingNodesNote, note, numberColumn, section, table, textColumn,
} from './parts.js';

/** The node reads its disk for these answers, and they change slowly. */
const FRESH_MILLIS = 10_000;

const askStatus = cached('status');
const askBackups = cached('backups');

export async function repairPage(overview) {
  const period = Math.floor(Date.now() / FRESH_MILLIS);
  const [status, backups] = await Promise.all([askStatus(period), askBackups(period)]);
  return [
    h('h1', {}, 'Hints, repair and backups'),
    section('Hints',
      h('p', {class: 'lead'}, 'Writes that a replica has missed. It gets them when it is back.'),
      hints(overview)),
    section('Anti-entropy',
      h('p', {class: 'lead'}, 'In each repair round, the replicas compare their rows.'),
      answered(status, ({repair}) => rounds(repair, host(overview.answered_by)))),
    section('Backups', answered(backups, list => [
      backupTable(list.backups),
      note(`In ${list.directory} on ${host(overview.answered_by)}.`),
    ])),
  ];
}

function hints(overview) {
  const atLeast = !overview.nodes.every(hasMetrics) && '≥ ';
  return [
    table(overview.hints, [
      textColumn('For node', each => host(each.target)),
      numberColumn('Hints', each => [atLeast, count(each.hints)]),
      numberColumn('Size', each => [atLeast, bytes(each.bytes)]),
      numberColumn('Oldest', each => duration(each.oldest_seconds)),
    ], atLeast ? 'The nodes that answer keep no hints.' : 'No hints are waiting.'),
    overview.hints.length > 0 && missingNodesNote(overview.nodes),
  ];
}

function rounds(repair, here) {
  return facts([
    ['Replicas are equal', repair.equal_until_millis
      ? `for all writes before ${time(repair.equal_until_millis)}` : 'no round has ended yet'],
    repair.round > 0 && ['Round', `${count(repair.round)}, ${words(repair.step)}`],
    repair.waits_for.length > 0 && ['Waits for', some(repair.waits_for)],
    repair.reason && [`${here} waits for`, repair.reason],
    repair.absent.length > 0 && ['Left out', bad(some(repair.absent.map(each => each.address)))],
    [`Compared by ${here}`, bytes(repair.compared_bytes)],
    ['Differences found', count(repair.differences)],
  ]);
}

function backupTable(backups) {
  return table([...backups].sort((a, b) => b.created_millis - a.created_millis), [
    textColumn('Backup', each => each.backup),
    textColumn('State', each => each.state === 'COMPLETE' ? 'complete' : bad(words(each.state))),
    textColumn('Created', each => time(each.created_millis)),
    numberColumn('Nodes', each => `${each.nodes} of ${each.cluster_nodes}`),
    numberColumn('Tables', each => count(each.tables.length)),
    numberColumn('Size', each => bytes(each.bytes)),
  ], 'There is no backup yet. “nodetool backup” makes one.');
}

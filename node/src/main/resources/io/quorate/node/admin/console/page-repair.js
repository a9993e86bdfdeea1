// The mechanisms that protect rows: hints, anti-entropy repair and backups.

import {cached} from './api.js';
import {h} from './dom.js';
import {bytes, count, duration, host, some, time, words} from './format.js';
import {
  answered, bad, facts, hasMetrics, missingNodesNote, note, numberColumn, section, table, textColumn,
} from './parts.js';

/** The node reads its disk for these answers, and they change slowly. */
const FRESH_MILLIS = 10_000;

const SHOWN_BACKUPS = 50;

const askStatus = cached('status');
const askBackupStatus = cached('backup/status');
const askBackups = cached('backups');

export async function repairPage(overview) {
  const period = Math.floor(Date.now() / FRESH_MILLIS);
  const [status, backupStatus, backups] =
    await Promise.all([askStatus(period), askBackupStatus(period), askBackups(period)]);
  return [
    h('h1', {}, 'Hints, repair and backups'),
    section('Hints',
      h('p', {class: 'lead'}, 'Writes that a replica has missed. It gets them when it is back.'),
      hints(overview)),
    section('Anti-entropy',
      h('p', {class: 'lead'}, 'In each repair round, the replicas compare their rows.'),
      answered(status, ({repair}) => rounds(repair, host(overview.answered_by)))),
    section('Backups',
      answered(backupStatus, backupFacts),
      answered(backups, list => [
        backupTable(list.backups),
        list.backups.length > SHOWN_BACKUPS
          && note(`The newest ${SHOWN_BACKUPS} of ${count(list.backups.length)} backups.`),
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

function backupFacts({directory, schedule, running, failure, drilled_millis}) {
  return facts([
    ['Place', directory],
    ['Schedule', schedule
      ? `every ${duration(schedule.every_seconds)}, keeps the last ${count(schedule.keep)}`
        + (schedule.keep_days ? ` and one a day for ${count(schedule.keep_days)} days` : '')
      : 'none'],
    schedule && !running && ['Next backup', time(schedule.next_millis)],
    running && ['Running', `${running.backup}: ${count(running.uploaded_nodes)} of `
      + `${count(running.nodes)} nodes have uploaded`],
    running && ['Waits for', some(running.waits_for)],
    failure && ['Failed', bad(`${failure.backup}: ${failure.reason}`)],
    ['Last restore drill', drilled_millis ? time(drilled_millis) : 'never'],
  ]);
}

function backupTable(backups) {
  return table(backups.slice(-SHOWN_BACKUPS).reverse(), [
    textColumn('Backup', each => each.backup),
    textColumn('State', each => each.state === 'COMPLETE' ? 'complete' : bad(words(each.state))),
    textColumn('Created', each => time(each.created_millis)),
    numberColumn('Nodes', each => `${each.nodes} of ${each.cluster_nodes}`),
    textColumn('Of', each => [each.keyspace || 'all', each.table && `.${each.table}`]),
    numberColumn('Size', each => bytes(each.bytes)),
  ], 'There is no backup yet. “nodetool backup” makes one.');
}

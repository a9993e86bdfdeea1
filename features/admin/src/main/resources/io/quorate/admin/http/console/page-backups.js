// The schedule of backups, the one that is running, and those that are kept.

import {cached} from './api.js';
import {h} from './dom.js';
import {bytes, count, duration, some, time, words} from './format.js';
import {answered, bad, facts, note, numberColumn, section, table, textColumn} from './parts.js';

/** The node reads its store for these answers, and they change slowly. */
const FRESH_MILLIS = 10_000;

const SHOWN_BACKUPS = 50;

const askStatus = cached('backup/status');
const askBackups = cached('backups');

export async function backupsPage() {
  const period = Math.floor(Date.now() / FRESH_MILLIS);
  const [status, backups] = await Promise.all([askStatus(period), askBackups(period)]);
  return [
    h('h1', {}, 'Backups'),
    section('Schedule and state', answered(status, backupFacts)),
    section('Retained backups', answered(backups, list => [
      backupTable(list.backups),
      list.backups.length > SHOWN_BACKUPS
        && note(`The newest ${SHOWN_BACKUPS} of ${count(list.backups.length)} backups.`),
    ])),
  ];
}

function backupFacts({directory, schedule, running, failure, drilled_millis}) {
  return facts([
    ['Location', directory],
    ['Schedule', schedule
      ? `every ${duration(schedule.every_seconds)}, keeps the last ${count(schedule.keep)}`
        + (schedule.keep_days ? `, ${count(schedule.keep_days)} daily` : '')
        + (schedule.keep_weeks ? `, ${count(schedule.keep_weeks)} weekly` : '')
        + (schedule.keep_months ? `, ${count(schedule.keep_months)} monthly` : '')
      : 'none'],
    schedule && !running && ['Next backup', time(schedule.next_millis)],
    running && ['Running', `${running.backup}: ${count(running.uploaded_nodes)} of `
      + `${count(running.nodes)} nodes have uploaded`],
    running && ['Waiting for', some(running.waits_for)],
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
  ], 'No backups yet. Take one with “nodetool backup”.');
}

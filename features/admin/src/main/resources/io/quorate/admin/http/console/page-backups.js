// The schedule of backups, the one that is running, and those that are kept.

import {cached} from './api.js';
import {h} from './dom.js';
import {NONE, bytes, count, exactDuration, some, time, words} from './format.js';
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
    answered(backups, list => {
      const foreign = list.backups.filter(isForeign);
      return [
        section('Retained backups', backupTable(list.backups.filter(each => !isForeign(each))),
          note('A complete backup lacks no file that this list has looked for. Only “nodetool backup verify”',
            ' reads the files.')),
        foreign.length > 0 && section('Backups of another cluster',
          h('p', {class: 'lead'}, 'This cluster does not own the location, so it cannot store backups there.',
            ' Choose another location. If the owner is gone, run “nodetool backup take-over”.'),
          backupTable(foreign)),
      ];
    }),
  ];
}

const isForeign = backup => 'other_cluster' in backup;

function backupFacts({directory, schedule, running, failure, drilled_millis}) {
  return facts([
    ['Location', directory],
    ['Schedule', schedule
      ? `every ${exactDuration(schedule.every_seconds)}, keeps the last ${count(schedule.keep)}`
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
  // Only the name of an unreadable backup is known.
  const known = cell => each => each.state === 'UNREADABLE' ? NONE : cell(each);
  const state = each => ['COMPLETE', 'UNVERIFIED'].includes(each.state) ? words(each.state) : bad(words(each.state));
  return [
    table(backups.slice(-SHOWN_BACKUPS).reverse(), [
      textColumn('Backup', each => each.backup),
      backups.some(isForeign) && textColumn('Cluster', known(each => each.other_cluster)),
      textColumn('State', state),
      textColumn('Created', known(each => time(each.created_millis))),
      numberColumn('Nodes', known(each => `${each.nodes} of ${each.cluster_nodes}`)),
      textColumn('Of', known(each => [each.keyspace || 'all', each.table && `.${each.table}`])),
      numberColumn('Size', known(each => bytes(each.bytes))),
    ], 'No backups yet. Take one with “nodetool backup”.'),
    backups.length > SHOWN_BACKUPS && note(`The newest ${SHOWN_BACKUPS} of ${count(backups.length)} backups.`),
  ];
}

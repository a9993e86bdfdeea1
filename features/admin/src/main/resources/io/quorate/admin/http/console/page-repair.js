// The mechanisms that make replicas equal: hints and anti-entropy repair.

import {cached} from './api.js';
import {h} from './dom.js';
import {bytes, count, duration, host, some, time, words} from './format.js';
import {
  answered, bad, facts, hasMetrics, missingNodesNote, numberColumn, section, table, textColumn,
} from './parts.js';

/** The node reads its disk for this answer, and it changes slowly. */
const FRESH_MILLIS = 10_000;

const askStatus = cached('status');

export async function repairPage(overview) {
  const status = await askStatus(Math.floor(Date.now() / FRESH_MILLIS));
  return [
    h('h1', {}, 'Hints and repair'),
    section('Hints',
      h('p', {class: 'lead'}, 'Writes that a replica missed, delivered when it returns.'),
      hints(overview)),
    section('Anti-entropy',
      h('p', {class: 'lead'}, 'In each repair round, the replicas compare their rows.'),
      answered(status, ({repair}) => rounds(repair, host(overview.answered_by)))),
    section('Holds on the purge',
      h('p', {class: 'lead'}, 'Deletions in these tables and ranges free no disk space yet.'),
      answered(status, ({repair}) => table(repair.holds ?? [], [
        textColumn('Held in', each => each.scope),
        textColumn('Tombstones', each => each.since_millis ? `since ${time(each.since_millis)}` : 'all'),
        textColumn('Because', each => each.reason),
        textColumn('Ends two rounds after', each => each.ends_when),
      ], 'Nothing holds the purge of tombstones.'))),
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
    ], atLeast ? 'No hints on the nodes that responded.' : 'No pending hints.'),
    overview.hints.length > 0 && missingNodesNote(overview.nodes),
  ];
}

function nextRound({next_round_millis: millis, step}) {
  if (!millis) return step === 'done' ? 'after the first table is created' : 'after a pause that follows this one';
  return [`at about ${time(millis)}`,
    h('small', {}, 'The setting repair_interval decides this. A round begins sooner if a replica has missed writes.')];
}

function rounds(repair, here) {
  return facts([
    ['Replicas in sync', repair.equal_until_millis
      ? `for all writes before ${time(repair.equal_until_millis)}` : 'no round has completed yet'],
    repair.round > 0 && ['Round', `${count(repair.round)}, ${words(repair.step)}`],
    ['Next round', nextRound(repair)],
    repair.waits_for.length > 0 && ['Waiting for', some(repair.waits_for)],
    repair.reason && [`${here} waits for`, repair.reason],
    repair.absent.length > 0 && ['Left out', bad(some(repair.absent.map(each => each.address)))],
    [`Compared by ${here}`, bytes(repair.compared_bytes)],
    ['Differences found', count(repair.differences)],
  ]);
}

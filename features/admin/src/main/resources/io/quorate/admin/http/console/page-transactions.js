// Transactions over several partitions: the rows for which they wait, and the counters of each node.

import {askNodes} from './api.js';
import {h} from './dom.js';
import {NONE, count, duration, latency, tableName} from './format.js';
import {
  answered, bad, nodeChoice, nodeColumn, note, numberColumn, pageHead, section, table, textColumn,
  unansweredNote,
} from './parts.js';

const SHOWN_NODES = 200;
const BLOCKED_MICROS = 10e6;

function age(micros) {
  if (micros === 0) return NONE;
  return micros < BLOCKED_MICROS ? latency(micros) : bad(duration(micros / 1e6));
}

function rows(nodes, isKnown) {
  const partitions = nodes.flatMap(({node, partitions}) => partitions.map(each => ({node, ...each})))
    .sort((a, b) => b.waiting - a.waiting || b.oldest_intent_micros - a.oldest_intent_micros);
  return section('Hot and blocked rows',
    table(partitions, [
      textColumn('Partition', each => each.key),
      textColumn('Table', tableName),
      nodeColumn,
      numberColumn('Waiting', each => count(each.waiting)),
      numberColumn('Longest wait', each => age(each.longest_wait_micros)),
      numberColumn('Oldest intent', each => age(each.oldest_intent_micros)),
    ], isKnown ? 'No requests are waiting for a row.' : 'Unknown.'),
    note('An intent is a change that blocks its rows until its transaction is decided.'));
}

function counters(nodes) {
  return section('Since each node started',
    table([...nodes].sort((a, b) => a.node.localeCompare(b.node, 'en', {numeric: true})), [
      nodeColumn,
      numberColumn('Applied', each => count(each.applied)),
      numberColumn('Unchanged', each => count(each.unchanged)),
      numberColumn('Failed', each => count(each.failed)),
      numberColumn('Aborted attempts', each => count(each.aborted)),
      numberColumn('Recoveries', each => count(each.recoveries)),
      numberColumn('Waits', each => count(each.waits)),
      numberColumn('Mean wait', each => each.waits ? latency(each.wait_micros / each.waits) : NONE),
      numberColumn('Intents now', each => count(each.intents)),
      numberColumn('Oldest intent', each => age(each.oldest_intent_micros)),
    ], 'Unknown.'),
    note('Single-partition transactions are not counted.'));
}

export async function transactionsPage(overview, parameters) {
  const load = await askNodes('transactions', parameters.get('node'), {count: SHOWN_NODES});
  return [
    pageHead('Transactions', nodeChoice(overview, parameters)),
    answered(load, list => [
      [...new Set(list.result.flatMap(each => each.pauses))]
        .map(why => h('p', {class: 'bad'}, `Transactions are paused for ${why}.`)),
      rows(list.result, list.answered > 0),
      counters(list.result),
      unansweredNote(list),
    ]),
  ];
}

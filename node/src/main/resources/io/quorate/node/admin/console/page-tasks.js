// The long-running tasks of all nodes, and the compactions that have ended on this one.

import {ask} from './api.js';
import {h} from './dom.js';
import {bytes, count, host, latency, percent, time, words} from './format.js';
import {answered, hasMetrics, numberColumn, section, table, textColumn} from './parts.js';

const SHOWN_COMPACTIONS = 20;

export async function tasksPage(overview) {
  const history = await ask('compactionhistory');
  return [
    h('h1', {}, 'Tasks'),
    section('Running and waiting', table(overview.tasks, [
      textColumn('Task', task => `${words(task.kind)} of ${task.what}`),
      textColumn('Node', task => host(task.address)),
      numberColumn('Done', progress),
    ], overview.nodes.every(hasMetrics) ? 'No task is running.' : 'The nodes that answer run no task.')),
    section(`Last compactions on ${host(overview.answered_by)}`, answered(history, ended =>
      table([...ended].sort((a, b) => b.ended_millis - a.ended_millis).slice(0, SHOWN_COMPACTIONS), [
        textColumn('Table', each => each.table),
        textColumn('Kind', each => words(each.kind)),
        textColumn('Ended', each => time(each.ended_millis)),
        numberColumn('Took', each => latency(1000 * each.took_millis)),
        numberColumn('SSTables', each => count(each.input_sstables)),
        numberColumn('Read', each => bytes(each.input_bytes)),
        numberColumn('Written', each => bytes(each.written_bytes)),
      ], 'None since the start of the node.'))),
  ];
}

function progress(task) {
  if (task.state === 'WAITING') return 'waiting';
  if (!task.total_bytes) return bytes(task.done_bytes);
  const share = Math.min(1, task.done_bytes / task.total_bytes);
  return [h('progress', {value: share, 'aria-hidden': 'true'}), ' ', percent(share)];
}

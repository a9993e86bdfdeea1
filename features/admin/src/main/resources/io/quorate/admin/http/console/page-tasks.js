// The long-running tasks of all nodes, and the compactions that have ended.

import {askNodes} from './api.js';
import {h} from './dom.js';
import {bytes, count, host, latency, percent, time, words} from './format.js';
import {
  answered, hasMetrics, nodeChoice, nodeColumn, numberColumn, pageHead, section, table, textColumn,
  unansweredNote,
} from './parts.js';

const SHOWN_COMPACTIONS = 20;

export async function tasksPage(overview, parameters) {
  const address = parameters.get('node');
  const history = await askNodes('compactionhistory', address, {count: SHOWN_COMPACTIONS});
  const tasks = overview.tasks.filter(task => !address || task.address === address);
  return [
    pageHead('Tasks', nodeChoice(overview, parameters)),
    section('Running and waiting', table(tasks, [
      textColumn('Task', task => `${words(task.kind)} of ${task.what}`),
      textColumn('Node', task => host(task.address)),
      numberColumn('Done', progress),
    ], overview.nodes.every(hasMetrics) ? 'No tasks are running.' : 'No tasks on the nodes that responded.')),
    section('Recent compactions', answered(history, ended => [
      table(ended.result, [
        textColumn('Table', each => each.table),
        nodeColumn,
        textColumn('Kind', each => words(each.kind)),
        textColumn('Ended', each => time(each.ended_millis)),
        numberColumn('Took', each => latency(1000 * each.took_millis)),
        numberColumn('SSTables', each => count(each.input_sstables)),
        numberColumn('Read', each => bytes(each.input_bytes)),
        numberColumn('Written', each => bytes(each.written_bytes)),
      ], ended.answered > 0 ? 'None since the last start.' : 'Unknown.'),
      unansweredNote(ended),
    ])),
  ];
}

function progress(task) {
  if (task.state === 'WAITING') return 'waiting';
  if (!task.total_bytes) return bytes(task.done_bytes);
  const share = Math.min(1, task.done_bytes / task.total_bytes);
  return [h('progress', {value: share, 'aria-hidden': 'true'}), ' ', percent(share)];
}

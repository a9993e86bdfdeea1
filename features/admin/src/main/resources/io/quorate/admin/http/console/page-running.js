// The requests that are running now, the oldest first.

import {actionColumn, blockButton, cancelButton} from './actions.js';
import {askNodes} from './api.js';
import {h} from './dom.js';
import {NONE, clientName, latency} from './format.js';
import {
  answered, nodeChoice, nodeColumn, note, numberColumn, pageHead, section, table, textColumn,
  unansweredNote,
} from './parts.js';

const SHOWN_REQUESTS = 50;

export async function runningPage(overview, parameters) {
  const running = await askNodes('queries', parameters.get('node'), {count: SHOWN_REQUESTS});
  return [
    pageHead('Running requests', nodeChoice(overview, parameters)),
    section('Longest first', answered(running, list => [
      h('div', {id: 'running'}, table(list.result, [
        textColumn('Statement', each => [h('code', {}, each.statement), h('small', {}, each.kind)]),
        textColumn('Partition', each => each.partition ?? NONE),
        textColumn('Client', each => clientName(each.client)),
        nodeColumn,
        numberColumn('Running for', each => latency(each.running_micros)),
        actionColumn(each => [each.cancellable && cancelButton(each), blockButton(each.client)]),
      ], list.answered > 0 ? 'No requests are running.' : 'Unknown.')),
      note('Only reads can be cancelled. For load from many short requests, see ',
        h('a', {href: '#statements'}, 'Statements'), '.'),
      unansweredNote(list),
    ])),
  ];
}

// The trace of a statement as a waterfall: a bar for each step, on a common axis of time.

import {h} from './dom.js';
import {note} from './parts.js';

const QUESTION = /^asking (\S+) /;
const ANSWER = /^(\S+) has |^no answer from (\S+) /;

const millis = micros => (micros / 1000).toLocaleString('en',
  {minimumFractionDigits: 2, maximumFractionDigits: 2}) + ' ms';

/** The answer of a replica spans the time since it was asked. Other steps follow each other. */
function steps(events) {
  const asked = new Map();
  return events.map(({activity, elapsed_micros: end}, index) => {
    const question = QUESTION.exec(activity);
    if (question) asked.set(question[1], [...asked.get(question[1]) ?? [], end]);
    const answer = ANSWER.exec(activity);
    const askedAt = answer ? asked.get(answer[1] ?? answer[2])?.shift() : undefined;
    const start = askedAt ?? events[index - 1]?.elapsed_micros ?? 0;
    return {activity, start, end, isReplica: askedAt !== undefined};
  });
}

function bar({start, end, isReplica}, totalMicros) {
  const element = h('span', {class: isReplica ? 'bar replica' : 'bar'});
  element.style.left = `${100 * start / totalMicros}%`;
  element.style.width = `${100 * (end - start) / totalMicros}%`;
  return element;
}

export function waterfall(trace) {
  const totalMicros = Math.max(1, trace.duration_micros, trace.events.at(-1)?.elapsed_micros ?? 0);
  return [
    h('table', {id: 'waterfall'},
      h('thead', {}, h('tr', {},
        h('th', {scope: 'col'}, 'Step'),
        h('th', {scope: 'col', class: 'number'}, 'Took'),
        h('th', {scope: 'col'}, h('span', {class: 'axis'},
          [0, 0.5, 1].map(share => h('span', {}, share ? millis(share * totalMicros) : '0')))))),
      h('tbody', {}, steps(trace.events).map(step => h('tr', {},
        h('td', {}, step.activity),
        h('td', {class: 'number'}, millis(step.end - step.start)),
        h('td', {}, h('span', {class: 'track', role: 'img', 'aria-label': `until ${millis(step.end)}`},
          bar(step, totalMicros))))))),
    note('Blue bars show a replica’s response time. Grey bars show the time since',
      ` the previous step. Trace ID: ${trace.id}.`),
  ];
}

// The health of the cluster in one line, and its problems. A cause stands above its symptoms.

import {h} from './dom.js';
import {count, plural, sentence, some} from './format.js';
import {hasMetrics, isDown, section} from './parts.js';

export function verdict({nodes, problems}) {
  const all = nodes.length;
  const up = nodes.filter(node => !isDown(node) && (hasMetrics(node) || node.note)).length;
  const state = up < all ? `${count(up)} of ${count(all)} nodes ${up === 1 ? 'is' : 'are'} up`
    : all === 1 ? 'The node is up' : `All ${count(all)} nodes are up`;
  const found = problems.length === 0 ? 'no problems' : plural(problems.length, 'problem');
  return h('h1', {'aria-live': 'polite'}, `${state}, ${found}`);
}

export function problemList(problems) {
  const causes = problems.filter(problem => !problem.symptom_of);
  return causes.length > 0 && section('What to do', h('ul', {id: 'problems'}, causes.map(cause => {
    const isLastOfItsKind = cause === causes.findLast(each => each.problem === cause.problem);
    const symptoms = problems.filter(each => isLastOfItsKind && each.symptom_of === cause.problem);
    return h('li', {class: cause.severity},
      h('p', {class: 'what'}, sentence(cause.what)),
      h('p', {}, cause.next),
      h('p', {class: 'quiet'}, origin(cause)),
      symptoms.length > 0 && [
        h('p', {class: 'follows'}, 'Likely consequences'),
        h('ul', {}, symptoms.map(symptom => h('li', {},
          sentence(symptom.what), ' ', h('span', {class: 'quiet'}, origin(symptom))))),
      ]);
  })));
}

const origin = problem => `Seen by ${some(problem.seen_by)} · ${problem.problem}`;

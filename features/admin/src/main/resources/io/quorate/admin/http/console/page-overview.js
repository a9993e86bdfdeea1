// The first page: what works, what to do, the two rings, and the load.

import {h} from './dom.js';
import {load} from './load.js';
import {problemList, verdict} from './problems.js';
import {dataRing} from './ring.js';
import {metadataRing} from './voters.js';
import {whatWorks} from './works.js';

export async function overviewPage(overview, parameters) {
  return [
    verdict(overview),
    whatWorks(overview),
    h('div', {}, problemList(overview.problems)),
    h('div', {class: 'pair'}, await dataRing(overview, parameters), metadataRing(overview)),
    load(overview.nodes),
  ];
}

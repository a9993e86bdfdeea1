// The clients: a strip of the last minute for each, and whether its last requests worked.

import {byId, html, nodeNames, svg} from './page.js';

const SECONDS = 60;
const RECENT_SECONDS = 5;
const OUTCOMES = ['REFUSED', 'UNKNOWN', 'STALE', 'FRESH'];
const PIXELS_PER_LETTER = 8;
const NEEDS = {
  ONE: 'any 1 of 3 replicas',
  QUORUM: 'any 2 of 3 replicas',
  ALL: 'all 3 replicas',
  LOCAL_QUORUM: 'majority of its data centre',
  SERIAL: 'IF, by Paxos: 2 of 3',
  schema: 'Raft: leader and majority',
};

/** Returns the nodes at which the last requests of a client worked. */
export const workingNodes = (client) =>
  client.turns.filter((turn) => !turn.error).map((turn) => turn.node);

function verdict(client, now) {
  const working = workingNodes(client);
  const error = client.turns.find((turn) => turn.error)?.error;
  if (!client.turns.length) return html('span', {class: 'verdict'}, 'no answer yet');
  const isStale = client.samples.some(({second, outcome}) => outcome === 'STALE' && now - second < RECENT_SECONDS);
  if (!error) return html('span', {class: 'verdict'}, 'works', isStale ? html('small', {}, ' with stale reads') : []);
  return working.length
    ? html('span', {class: 'verdict alarm', title: error}, 'works only', html('small', {}, ` at ${nodeNames(working)}`))
    : html('span', {class: 'verdict alarm', title: error}, 'does not work');
}

/** Draws the shares of the outcomes in one second, and the slowest request. */
function cell(x, samples) {
  const shapes = [];
  let y = 0;
  for (const outcome of OUTCOMES) {
    const height = samples.filter((sample) => sample.outcome === outcome).length / samples.length;
    if (height) shapes.push(svg('rect', {class: outcome.toLowerCase(), x, y, width: 0.9, height}));
    y += height;
  }
  const millis = Math.max(...samples.map((sample) => sample.micros)) / 1000;
  const level = Math.min(0.96, Math.max(0.04, Math.log10(millis) / 4));
  return [...shapes, svg('path', {d: `M ${x} ${1 - level} h 0.9`})];
}

function strip(client, now) {
  const seconds = Map.groupBy(client.samples, (sample) => sample.second - now + SECONDS);
  return svg('svg', {viewBox: `0 0 ${SECONDS} 1`, preserveAspectRatio: 'none', 'aria-hidden': true},
    [...seconds].filter(([x]) => x >= 0 && x < SECONDS).flatMap(([x, samples]) => cell(x, samples)));
}

/** Actions that follow each other closely share a label. A newer label hides an older one. */
function marks(all, now) {
  const groups = [];
  for (const mark of all) {
    const last = groups.at(-1);
    if (last?.action === mark.action && mark.second - last.second <= 1) {
      last.nodes.add(mark.node);
      last.second = mark.second;
    } else {
      groups.push({...mark, nodes: new Set([mark.node])});
    }
  }
  const width = byId('axis').clientWidth;
  let taken = 0;
  return groups.filter(({second}) => now - second < SECONDS).reverse().map(({second, action, nodes}) => {
    const right = width * (now - second) / SECONDS;
    const label = `${action.toLowerCase()} ${[...nodes].join(', ')}`;
    const left = right + PIXELS_PER_LETTER * label.length;
    if (right < taken) return '';
    taken = left;
    return html('b', {style: {right: `${100 * right / width}%`}}, left < width ? label : '');
  });
}

export function showClients({clients, marks: actions, second: now}) {
  byId('axis').replaceChildren(
    html('span', {}, '60 s ago'),
    html('span', {style: {left: '50%', translate: '-50%'}}, '30 s ago'),
    html('span', {style: {right: 0}}, 'now'),
    ...marks(actions, now));
  byId('clients').replaceChildren(...clients.map((client) =>
    html('div', {class: 'client', id: `client-${client.name}`},
      html('div', {},
        html('strong', {}, client.name === 'schema' ? 'Schema changes' : client.name),
        html('small', {}, NEEDS[client.name])),
      strip(client, now),
      verdict(client, now))));
}

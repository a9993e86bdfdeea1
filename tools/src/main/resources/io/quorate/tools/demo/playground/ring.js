// The data ring: the token ranges of each data centre, the nodes, and the replicas of the chosen key.

import {nodeClass} from './nodes.js';
import {byId, get, nodeNames, svg} from './page.js';

const RADII = {east: 104, west: 76};
const GAP = 0.003;

let placement = null;
let placedChoice = null;

/** Returns the position of a token as a share of the ring, clockwise from the top. */
const share = (token) => Number(token) / 2 ** 64 + 0.5;

const point = (turn, radius) =>
  [radius * Math.sin(2 * Math.PI * turn), -radius * Math.cos(2 * Math.PI * turn)];

/** Asks for the replicas when the key or N has changed, and again after a failure. */
async function place() {
  const choice = {key: byId('key').value, n: byId('request').elements.n.value};
  const text = JSON.stringify(choice);
  if (text === placedChoice) return;
  placedChoice = text;
  try {
    const answer = await get('placement', choice);
    if (text !== placedChoice) return;
    placement = answer;
    byId('replicas').textContent = `is stored on ${nodeNames(answer.replicas)}`;
  } catch (error) {
    placedChoice = null;
    placement &&= {ring: placement.ring, replicas: []};
    byId('replicas').textContent = error.message;
  }
}

/** A range ends at the token of its owner, and begins at the previous token of the data centre. */
function ranges(datacenter, nodes) {
  const radius = RADII[datacenter];
  const tokens = placement.ring.filter(({node}) => nodes[node - 1].datacenter === datacenter);
  return tokens.map(({token, node}, index) => {
    const end = share(token);
    const start = share(tokens.at(index - 1).token) - (index === 0 ? 1 : 0);
    const gap = Math.min(GAP, (end - start) / 4);
    const arc = `A ${radius} ${radius} 0 ${end - start > 0.5 ? 1 : 0} 1`;
    const d = `M ${point(start + gap, radius)} ${arc} ${point(end - gap, radius)}`;
    const [x, y] = point((start + end) / 2, radius);
    return svg('g', {class: nodeClass(nodes[node - 1])},
      svg('path', {class: 'range', d}),
      end - start > 0.02 ? svg('text', {class: 'owner', x, y}, node) : []);
  });
}

const line = ([x1, y1], [x2, y2], attributes) => svg('line', {x1, y1, x2, y2, ...attributes});

const disc = ([x, y], r, text, attributes) =>
  svg('g', attributes, svg('circle', {cx: x, cy: y, r}), svg('text', {x, y}, text));

/** Draws the key across both rings, with a line to each of its replicas. */
function key(turn, replicas, centre) {
  const inside = point(turn, RADII.west - 9);
  const outside = point(turn, RADII.east + 22);
  return [
    ...replicas.map((node) => line(inside, centre(node), {class: `${nodeClass(node)} ${node.link.toLowerCase()}`})),
    svg('g', {class: 'key'}, line(inside, outside), disc(outside, 15, 'key', {})),
  ];
}

export function showRing(nodes) {
  place();
  if (!placement) return;
  const replicas = nodes.filter((node) => placement.replicas.includes(node.number));
  const turn = replicas.length ? share(placement.token) : 0;
  // The nodes turn with the key, so that no line passes through another node.
  const centre = (node) => point(turn + 0.5 + (node.number - 2) * 0.29, 35);
  byId('ring').replaceChildren(
    ...Object.entries(RADII).flatMap(([datacenter, radius]) => [
      ...ranges(datacenter, nodes),
      svg('text', {class: 'datacenter', y: -radius - 14}, datacenter)]),
    ...replicas.length ? key(turn, replicas, centre) : [],
    ...nodes.map((node) => disc(centre(node), 15, node.number,
      {class: `${nodeClass(node)} ${replicas.includes(node) ? '' : 'other'}`})));
}

// The replicas that the last write reached and those that the last read asked, as two sets.

import {byId, list, svg} from './page.js';
import {at, pill} from './ring.js';

/** Returns the outline around points, which must be in convex position and in clockwise order. */
export function outline(points, radius, kind) {
  if (points.length === 0) return [];
  if (points.length === 1) return svg('circle', {class: `set ${kind}`, cx: points[0][0], cy: points[0][1], r: radius});
  const edges = points.map(([x1, y1], index) => {
    const [x2, y2] = points[(index + 1) % points.length];
    const scale = radius / Math.hypot(x2 - x1, y2 - y1);
    const [dx, dy] = [(y2 - y1) * scale, (x1 - x2) * scale];
    return [`${x1 + dx} ${y1 + dy}`, `${x2 + dx} ${y2 + dy}`];
  });
  const d = edges.map(([, end], index) => `L${end}A${radius} ${radius} 0 0 1 ${edges[(index + 1) % edges.length][0]}`);
  return svg('path', {class: `set ${kind}`, d: `M${edges[0][0]}${d.join('')}Z`});
}

/** The replicas that count for the write or for the read. LOCAL_QUORUM counts those of one data centre. */
const counted = (write, read) => [...new Set([...write?.among ?? [], ...read?.among ?? []])];

const mustOverlap = (write, read) => write.needs + read.needs > counted(write, read).length;

function verdict(write, read, replicas) {
  if (write?.isMoving || read?.isMoving) return ['', ''];
  if (!write && !read) return [`${list(replicas)} are the replicas`, ''];
  if (write && !write.isDone) return ['The write did not get W answers', 'bad'];
  if (read && !read.isDone) return ['The read did not get R answers', 'bad'];
  if (!read) return [`The write reached ${list(write.nodes)}`, ''];
  if (!write) return [`The read asked ${list(read.nodes)}`, ''];
  const shared = read.nodes.filter((name) => write.nodes.includes(name));
  if (shared.length === 0) {
    return read.isStale ? ['No overlap: the read is stale', 'bad'] : ['No overlap; the write arrived later', ''];
  }
  return mustOverlap(write, read) ? [`They must overlap: here in ${list(shared)}`, 'good'] : ['They overlap, but only by luck', ''];
}

function formula(write, read, replicas) {
  const n = counted(write, read).length || replicas.length;
  const term = (x, kind, letter, number, note) => svg('g', {class: kind, transform: at([x, 0])},
    svg('text', {class: 'letter', y: 22}, letter), svg('text', {class: 'number', y: 50}, number),
    svg('text', {class: 'note', y: 78}, note));
  const sign = (x, text, kind = '') => svg('text', {class: `number ${kind}`, x, y: 50}, text);
  const r = (x) => term(x, 'read', 'R', read.needs, read.level);
  const w = (x) => term(x, 'write', 'W', write.needs, write.level);
  const all = (x) => term(x, 'n', 'N', n, n < replicas.length ? 'local replicas' : 'replicas');
  if (write && read) {
    const comparison = mustOverlap(write, read) ? sign(514, '>', 'good') : sign(514, '≤', 'bad');
    return [r(358), sign(410, '+'), w(462), comparison, all(562)];
  }
  const needs = sign(350, 'needs', 'word');
  return write || read ? [needs, write ? w(425) : r(425), sign(475, 'of', 'word'), all(525)] : all(455);
}

/**
 * @param write the nodes that the write has reached, its level, the answers that it needs, and
 *     the replicas `among` which it needs them
 * @param read the same for the read. Each is null until there is one
 * @param copy returns the label and the class of the value on a replica
 */
export function showSets(replicas, write, read, copy) {
  if (replicas.length === 0) return byId('sets').replaceChildren();
  const has = (set, name) => set?.nodes.includes(name);
  // In this order, the members of each set are neighbours.
  const rank = (name) => has(write, name) ? has(read, name) ? 1 : 0 : has(read, name) ? 2 : 3;
  const order = replicas.toSorted((one, other) => rank(one) - rank(other));
  const place = (name) => [54 + 88 * order.indexOf(name), 70];
  const ends = (set) => {
    const members = order.filter((name) => has(set, name));
    return [...new Set([members[0], members.at(-1)])].filter(Boolean).map(place);
  };
  const label = (set, kind, y, text) => set?.nodes.length
    ? svg('text', {class: `label ${kind}`, x: (ends(set)[0][0] + ends(set).at(-1)[0]) / 2, y}, text) : [];
  const [text, kind] = verdict(write, read, replicas);
  byId('sets').replaceChildren(...[
    outline(ends(write), 37, 'write'), outline(ends(read), 42, 'read'),
    label(write, 'write', 17, 'write reached'), label(read, 'read', 125, read?.isDone ? 'read asked' : 'answered'),
    order.map((name) => svg('g', {class: 'replica', transform: at([place(name)[0], 66])},
      svg('circle', {class: 'body', r: 20}), svg('text', {class: 'name', y: -1}, name),
      copy(name) ? pill(copy(name)[0], 22, copy(name)[1]) : [])),
    formula(write, read, replicas),
    svg('text', {id: 'verdict', class: kind, x: 455, y: 114}, text),
  ].flat());
}

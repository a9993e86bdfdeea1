// The parts that several pages use.

import {h} from './dom.js';
import {duration, host, percent, plural, sentence, some, words} from './format.js';

const MAX_ROWS = 1000;
const addressOrder = new Intl.Collator('en', {numeric: true});

export const section = (title, ...content) => h('section', {}, h('h2', {}, title), content);
export const note = (...content) => h('p', {class: 'note'}, content);
export const bad = content => h('span', {class: 'bad'}, content);

export function link(page, parameters, content) {
  return h('a', {href: `#${page}?${new URLSearchParams(parameters)}`}, content);
}

/** Renders the value of an answer, or shows why there is none. */
export function answered(answer, render) {
  return answer.failure ? h('p', {class: 'bad'}, sentence(answer.failure)) : render(answer.value);
}

/** Returns a list of [name, content]. Entries that are false are left out. */
export function facts(entries) {
  return h('dl', {class: 'facts'},
    entries.filter(Boolean).map(([name, content]) => [h('dt', {}, name), h('dd', {}, content)]));
}

/**
 * A column of a table. Its function returns the content of the cell for an item. A column by which
 * the user can sort also has a link as its `heading`, and `isSorted`.
 */
export const textColumn = (title, cell) => ({title, cell, style: 'text'});
export const numberColumn = (title, cell) => ({title, cell, style: 'number'});

/**
 * Returns a table with a row for each item. On a phone, each row is a block of labelled values.
 * Columns that are false are left out.
 */
export function table(items, allColumns, whenEmpty) {
  if (items.length === 0) return h('p', {class: 'empty'}, whenEmpty);
  const columns = allColumns.filter(Boolean);
  const [first, ...others] = columns;
  return [
    h('div', {class: 'scrolling'}, h('table', {class: 'list', role: 'table'},
      h('thead', {}, h('tr', {}, columns.map(column =>
        h('th', {scope: 'col', class: column.style, 'aria-sort': column.isSorted && 'descending'},
          column.heading ?? column.title)))),
      h('tbody', {}, items.slice(0, MAX_ROWS).map(item => h('tr', {role: 'row'},
        h('th', {scope: 'row', role: 'rowheader'}, first.cell(item)),
        others.map(column => h('td', {role: 'cell', class: column.style, 'data-label': column.title},
          column.cell(item)))))))),
    items.length > MAX_ROWS && note(`Not shown: ${plural(items.length - MAX_ROWS, 'more row')}.`),
  ];
}

export function sortedNodes(nodes) {
  const key = node => `${node.datacenter} ${node.address}`;
  return [...nodes].sort((a, b) => addressOrder.compare(key(a), key(b)));
}

export const isDown = node => ['DOWN', 'DRAINED'].includes(node.state);
export const hasMetrics = node => 'reads' in node;
export const datacenters = nodes => new Set(nodes.map(node => node.datacenter));

export function nodeState(node) {
  const state = node.state === 'UP' && node.trouble ? node.trouble : node.state;
  const style = isDown(node) ? 'no' : state === 'UP' ? 'yes' : 'partly';
  return h('span', {class: 'state ' + style}, words(state));
}

/** Says that sums lack the nodes that have sent no metrics. */
export function missingNodesNote(nodes) {
  const missing = nodes.filter(node => !hasMetrics(node)).length;
  return missing > 0 && note(`≥ means at least: ${missing} of ${nodes.length} nodes sent no metrics.`);
}

/** Says which nodes the answer of a path below /v1/cluster lacks. */
export function unansweredNote({nodes, answered, missing}, consequence) {
  const reasons = missing.map(({node, why}) => `${host(node)} (${why})`);
  return answered < nodes && h('p', {class: 'note bad'},
    nodes > 1 ? `${nodes - answered} of ${nodes} nodes did not respond: ` : 'No response from ',
    some(reasons, 3, nodes - answered), '.', consequence);
}

/** Returns a line with a source of requests, and its share of them. */
export function origin(kind, name, share, button) {
  return h('p', {class: 'origin'},
    h('span', {class: 'quiet'}, kind), ` ${name} `, h('span', {class: 'quiet'}, percent(share)), button);
}

export const nodeColumn = textColumn('Node', row => host(row.node));

/** Returns the title of a page, and a form with the fields that choose its content. */
export function pageHead(title, ...fields) {
  return h('div', {class: 'page-head'}, h('h1', {}, title), h('form', {}, fields));
}

/** Returns a field that chooses one of some [value, text]. */
export function choice(label, name, options, chosen) {
  return h('label', {}, label, h('select', {name}, options.map(([value, text]) =>
    h('option', {value, selected: value === chosen && ''}, text))));
}

/** Returns a field that chooses all nodes or one node. */
export function nodeChoice(overview, parameters, label = 'Node') {
  const nodes = sortedNodes(overview.nodes).map(node => [node.address, host(node.address)]);
  return choice(label, 'node', [['', 'All nodes'], ...nodes], parameters.get('node') ?? '');
}

/** The time until the disk of a node is full, marked if it is less than a week; null if never. */
export function diskFullIn(node) {
  const seconds = node.disk_full_in_seconds ?? null;
  if (seconds === null) return null;
  return seconds < 7 * 86400 ? bad(duration(seconds)) : duration(seconds);
}

// The rows of a result. Each value is text that the node has formatted, so numbers stay exact.

import {h} from './dom.js';
import {bytes} from './format.js';

const NUMBER = /^(tinyint|smallint|int|bigint|varint|counter|decimal|float|double)$/;

/** The characters that are invisible, or change the direction of the text around them. */
const HIDDEN = /([\0-\x08\x0b-\x1f\x7f-\x9f\u200b\u202a-\u202e\u2066-\u2069\ufeff])/;

/** Limit of the elements in a cell. It is even, so the last of them is a code. */
const MAX_PARTS = 200;

/** Shows hidden characters as codes, so that one value cannot pass for another. */
function visible(text) {
  return text.split(HIDDEN, MAX_PARTS).map((part, index) => index % 2 === 0 ? part
    : h('i', {}, '\\u' + part.charCodeAt(0).toString(16).padStart(4, '0'),
      index === MAX_PARTS - 1 && '…'));
}

function cell(value) {
  if (value === null) return h('i', {}, 'null');
  if (typeof value === 'string') return visible(value);
  return [h('small', {}, `${bytes(value.bytes)}, ${value.start ? 'shortened' : 'not shown'}`),
    visible(value.start)];
}

export function grid(columns, rows) {
  const styles = columns.map(column => NUMBER.test(column.type) && 'number');
  return h('div', {class: 'grid', tabindex: 0, role: 'region', 'aria-label': 'Rows'}, h('table', {},
    h('thead', {}, h('tr', {}, columns.map((column, index) =>
      h('th', {scope: 'col', class: styles[index]}, visible(column.name), h('small', {}, column.type))))),
    h('tbody', {}, rows.map(row => h('tr', {}, row.map((value, index) =>
      h('td', {class: styles[index]}, h('div', {}, cell(value)))))))));
}

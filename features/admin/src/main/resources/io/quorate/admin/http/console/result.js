// The answer of the node to one statement of the query editor, as text and elements.

import {h} from './dom.js';
import {plural, sentence, words} from './format.js';
import {grid} from './grid.js';

/** The node has the wording of Cassandra. The groups are the token, and advice that may follow. */
const UNEXPECTED = /^no viable alternative at input '([^]*?)' \([^]*?\](?:\.\.\.)?\)(?:\. ([^]*))?$/;

export const hasFailed = ({value, failure}) => Boolean(failure || value.error);

/** Returns the outcome in a few words. */
export function summary({value, failure}) {
  if (failure) return 'No result';
  if (value.error) return sentence(words(value.error.code)).slice(0, -1);
  if (value.keyspace) return `The keyspace is now ${value.keyspace}`;
  if (!value.rows) return value.changes_schema ? 'The schema has changed' : 'Done';
  return (value.paging_state ? 'The first ' : '') + plural(value.rows.length, 'row');
}

/**
 * Returns the error, the warnings and the rows. `locate` gets the line and the column of an error
 * in its statement, and returns those in the editor, or null.
 */
export function details({value, failure}, locate) {
  if (failure) return [message('critical', sentence(failure))];
  return [
    value.error && message('critical', located(value.error.message, locate)),
    ...value.warnings.map(warning => message('warning', 'Warning: ' + warning)),
    value.rows && grid(value.columns, value.rows),
  ].filter(Boolean);
}

const message = (style, text) => h('p', {class: 'message ' + style, role: 'alert'}, text);

function located(text, locate) {
  const [, line, column, reason] = /^line (\d+):(\d+) ([^]*)/.exec(text) ?? [];
  if (!reason) return text;
  const place = locate(Number(line), Number(column)) ?? {line, column: Number(column) + 1};
  return `Line ${place.line}, column ${place.column}: ${inPlainWords(reason)}`;
}

function inPlainWords(reason) {
  const [, token, advice] = UNEXPECTED.exec(reason) ?? [];
  if (!token) return reason;
  return ['<EOF>', ';'].includes(token)
    ? `the statement ends too early. ${advice ?? 'Complete it.'}`
    : `${token} cannot stand here. ${advice ?? 'Check its spelling, and the text before it.'}`;
}

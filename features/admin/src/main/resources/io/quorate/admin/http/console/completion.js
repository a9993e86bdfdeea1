// Finds the words that can stand at the cursor. It reads names with CQL, as the user's role.

import {execute} from './api.js';
import {KEYWORDS, TYPES, is, literal, nameOf, quoted, statements, tokens} from './cql.js';

const KEEP_MILLIS = 60_000;
const MAX_NAMES = 1000;
const MAX_CHOICES = 50;
const BEFORE_TABLE = ['from', 'into', 'update', 'table', 'truncate', 'on'];
const BEFORE_VIEW = ['view'];
const BEFORE_KEYSPACE = ['use', 'keyspace'];

/** The promised rows of each recent statement. */
const known = new Map();

/** Makes the next completion read the schema again. */
export const forgetNames = () => known.clear();

function rows(statement) {
  if (!known.has(statement)) {
    const answer = execute({statement, consistency: 'ONE', page_rows: MAX_NAMES});
    known.set(statement, answer.then(({value}) => {
      setTimeout(() => known.delete(statement), value?.rows ? KEEP_MILLIS : 0);
      return value?.rows?.filter(row => row.every(cell => typeof cell === 'string')) ?? [];
    }));
  }
  return known.get(statement);
}

/** Returns the names in a table of the schema. The virtual keyspaces have their own schema. */
async function names(columns, source, kind) {
  let found = await rows(`SELECT ${columns} FROM system_schema.${source}`);
  if (found.length === 0 || kind === 'keyspace') {
    found = found.concat(await rows(`SELECT ${columns} FROM system_virtual_schema.${source}`));
  }
  return found.map(([name, type]) => ({name, text: quoted(name), detail: type ?? kind}));
}

export const keyspaces = () => names('keyspace_name', 'keyspaces', 'keyspace');

async function views(keyspace) {
  if (!keyspace) return [];
  const found = await rows(
    `SELECT view_name FROM system_schema.views WHERE keyspace_name = ${literal(keyspace)}`);
  return found.map(([name]) => ({name, text: quoted(name), detail: 'view'}));
}

async function tables(keyspace) {
  if (!keyspace) return [];
  const source = `tables WHERE keyspace_name = ${literal(keyspace)}`;
  return (await Promise.all([names('table_name', source, 'table'), views(keyspace)])).flat();
}

/** Returns the columns of the first table that a statement names. */
function columns(statement, keyspace) {
  const index = statement.findIndex(token => BEFORE_TABLE.some(word => is(token, word)));
  const [first, dot, second] = index < 0 ? [] : statement.slice(index + 1);
  const [space, table] = is(dot, '.') ? [nameOf(first), second] : [keyspace, first];
  if (!space || !table) return [];
  const where = `keyspace_name = ${literal(space)} AND table_name = ${literal(nameOf(table))}`;
  return names('column_name, type', 'columns WHERE ' + where, 'column');
}

const WORDS = [
  ...[...KEYWORDS].sort().map(name => ({name, text: name.toUpperCase(), detail: ''})),
  ...[...TYPES].map(name => ({name, text: name, detail: 'type'})),
];

async function candidates(statement, start, keyspace) {
  const before = statement.filter(token => token.end <= start);
  const follows = words => words.some(word => is(before.at(-1), word));
  if (follows(['.'])) return before.length > 1 ? tables(nameOf(before.at(-2))) : [];
  if (follows(BEFORE_KEYSPACE)) return keyspaces();
  if (follows(BEFORE_VIEW)) return [...await views(keyspace), ...await keyspaces()];
  if (follows(BEFORE_TABLE)) return [...await tables(keyspace), ...await keyspaces()];
  return [...await columns(statement, keyspace), ...WORDS];
}

/**
 * Returns the choices at an offset, and the start and the end of the text that they replace.
 * Returns null in a string or a comment, so that no password is ever sent for completion.
 */
export async function complete(text, offset, keyspace) {
  const token = tokens(text).find(each => each.start < offset && offset <= each.end);
  if (['string', 'comment', 'number'].includes(token?.kind)) return null;
  const isName = ['word', 'name'].includes(token?.kind);
  const start = isName ? token.start : offset;
  const typed = text.slice(start, offset).replace(/^"/, '').toLowerCase();
  const last = statements(text).findLast(each => each[0].start <= start) ?? [];
  const hasEnded = is(last.at(-1), ';') && last.at(-1).end <= start;
  const statement = hasEnded ? [] : last.filter(each => each.kind !== 'string');
  const choices = (await candidates(statement, start, keyspace))
    .filter(choice => choice.name.toLowerCase().startsWith(typed));
  return {start, end: offset, choices: choices.slice(0, MAX_CHOICES)};
}

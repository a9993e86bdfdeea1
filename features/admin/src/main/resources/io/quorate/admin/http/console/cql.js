// The words and tokens of CQL, as far as colours and completion need them. The node parses it.

const wordsOf = text => new Set(text.trim().split(/\s+/));

/** A name with this spelling must be quoted. */
const RESERVED = wordsOf(`
  add allow alter and apply asc authorize batch begin by columnfamily create delete desc describe
  drop entries execute from full grant if in index infinity insert into is keyspace limit
  materialized mbean mbeans modify nan norecursive not null of on or order primary rename revoke
  schema select set table to token truncate unlogged update use using view where with`);

export const KEYWORDS = RESERVED.union(wordsOf(`
  all ann as cast check clustering commit contains count distinct else end exists explain false
  filtering group json key keyspaces let like list login masked options partition password per
  permissions replication role roles static superuser superusers tables then transaction true ttl
  type unmask values writetime`));

export const TYPES = wordsOf(`
  ascii bigint blob boolean counter date decimal double duration float frozen inet int map smallint
  text time timestamp timeuuid tinyint tuple uuid varchar varint vector`);

/** The tokens that can span lines: their kind, their beginning, and the text up to their end. */
export const QUOTES = [
  {kind: 'string', opening: "'", rest: /(?:[^']|'')*'(?!')/y},
  {kind: 'string', opening: '$$', rest: /[^]*?\$\$/y},
  {kind: 'name', opening: '"', rest: /(?:[^"]|"")*"(?!")/y},
  {kind: 'comment', opening: '/*', rest: /[^]*?\*\//y},
];

const PLAIN = [
  ['space', /\s+/y],
  ['comment', /(?:--|\/\/)[^\r\n]*/y],
  ['number', /[\da-f]{8}(?:-[\da-f]{4}){3}-[\da-f]{12}|\d[\w.]*/iy],
  ['word', /\w+/y],
  ['sign', /[^]/y],
];

/** Returns the end of the match of a sticky pattern at an offset; 0 if there is none. */
export function matchEnd(pattern, text, offset) {
  pattern.lastIndex = offset;
  return pattern.test(text) ? pattern.lastIndex : 0;
}

/** Returns the token at an offset. A quote without an end takes the rest, and is `unclosed`. */
export function tokenAt(text, start) {
  const quote = QUOTES.find(each => text.startsWith(each.opening, start));
  if (quote) {
    const end = matchEnd(quote.rest, text, start + quote.opening.length);
    return {kind: quote.kind, start, end: end || text.length, unclosed: end ? null : quote};
  }
  const [kind, pattern] = PLAIN.find(([, each]) => matchEnd(each, text, start));
  return {kind, start, end: pattern.lastIndex};
}

/** Returns the tokens of a text, without spaces. */
export function tokens(text) {
  const found = [];
  for (let offset = 0; offset < text.length;) {
    const token = tokenAt(text, offset);
    if (token.kind !== 'space') found.push({...token, text: text.slice(offset, token.end)});
    offset = token.end;
  }
  return found;
}

export const is = (token, word) => token?.text.toLowerCase() === word;

const isBlock = statement => is(statement[is(statement[0], 'explain') ? 1 : 0], 'begin');

/** Returns whether an offset is inside a token, or inside a batch or transaction. */
export function isInsideUnit(text, offset) {
  const blocks = statements(text).filter(isBlock)
    .map(each => ({start: each[0].start, end: each.findLast(token => token.text !== ';').end}));
  return [...tokens(text), ...blocks].some(each => each.start < offset && offset < each.end);
}

/**
 * Returns the statements of a text, each as its tokens. A batch or transaction is one. An unclosed
 * comment stays, so that the node refuses its statement.
 */
export function statements(text) {
  const found = [[]];
  for (const token of tokens(text).filter(each => each.kind !== 'comment' || each.unclosed)) {
    const current = found.at(-1);
    const isEnded = is(current.at(-2), 'apply')
      || (is(current.at(-2), 'commit') && is(current.at(-1), 'transaction'));
    if (current.length > 0 || token.text !== ';') current.push(token);
    if (token.text === ';' && (!isBlock(current) || isEnded)) found.push([]);
  }
  return found.filter(each => each.length > 0);
}

/** Returns the name that a token stands for. */
export function nameOf(token) {
  if (token.kind !== 'name') return token.text.toLowerCase();
  return token.text.slice(1, token.unclosed ? undefined : -1).replaceAll('""', '"');
}

/** Returns a name as it is written in a statement. */
export function quoted(name) {
  const isPlain = /^[a-z][a-z\d_]*$/.test(name) && !RESERVED.has(name);
  return isPlain ? name : `"${name.replaceAll('"', '""')}"`;
}

export const literal = text => `'${text.replaceAll("'", "''")}'`;

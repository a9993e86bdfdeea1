// Requests to the admin port. The records in io.quorate.admin.api describe the answers.

const TIMEOUT_MILLIS = 5000;
const STATEMENT_TIMEOUT_MILLIS = 90_000;
const MAX_BODY_BYTES = 1 << 16;

// The address of the page may contain a login, which fetch refuses. The browser remembers it.
const urlOf = path => new URL('v1/' + path, location.origin + location.pathname);

/** Asks for a path below /v1. Returns {value}, or {failure} with the reason as text. */
export function ask(path, parameters = {}) {
  const url = urlOf(path);
  url.search = new URLSearchParams(parameters);
  return send(url, {signal: AbortSignal.timeout(TIMEOUT_MILLIS)}, 'the node is not responding');
}

/** Executes a statement, and returns like ask. QueryApi describes the query and its result. */
export async function execute(query) {
  const body = new TextEncoder().encode(JSON.stringify(query));
  if (body.length > MAX_BODY_BYTES) {
    return {failure: 'the statement is longer than 64 KiB; use the shell for it'};
  }
  const options = {method: 'POST', headers: {'Content-Type': 'application/json'}, body,
    signal: AbortSignal.timeout(STATEMENT_TIMEOUT_MILLIS)};
  return send(urlOf('query'), options, 'the node is not responding; the statement may have run');
}

/** Sends a command below /v1/cluster, and returns like ask. */
export function command(path, parameters) {
  const url = urlOf('cluster/' + path);
  url.search = new URLSearchParams(parameters);
  return send(url, {method: 'POST', signal: AbortSignal.timeout(TIMEOUT_MILLIS)},
    'the node is not responding; the command may have run');
}

async function send(url, options, silence) {
  try {
    const response = await fetch(url, {...options, cache: 'no-store'});
    if (response.ok) return {value: await response.json()};
    return {failure: (await response.text()).trim() || `HTTP status ${response.status}`};
  } catch {
    return {failure: silence};
  }
}

/** Like ask, for a path below /v1/cluster: asks the node with an address, or else all nodes. */
export function askNodes(path, address, parameters) {
  return ask('cluster/' + path, {...parameters, ...address && {node: address}});
}

/**
 * Returns a function like ask, for an answer that is expensive for the node. It asks again only
 * with other parameters or another version, or after a failure.
 */
export function cached(path) {
  let last = null;
  return async (version, parameters = {}) => {
    const key = JSON.stringify([version, parameters]);
    if (last?.key !== key || last.answer.failure) last = {key, answer: await ask(path, parameters)};
    return last.answer;
  };
}

/** Returns the parameters for a name such as shop.orders. */
export function tableParameters(name) {
  const [keyspace, ...table] = name.split('.');
  return {keyspace, table: table.join('.')};
}

// Requests to the admin port. The records in io.quorate.admin.api describe the answers.

const TIMEOUT_MILLIS = 5000;
const STATEMENT_TIMEOUT_MILLIS = 90_000;
const LOGIN_TIMEOUT_MILLIS = 30_000;
const MAX_BODY_BYTES = 1 << 16;
const KEY_HEADER = 'Quorate-Session';
const SILENCE = 'the node is not responding';

/**
 * A session needs its cookie and its key. A browser sends a cookie to all ports of a host, but only
 * this port's pages can read the key. Each tab has a copy of the key, so it never sends a statement
 * as a role that it does not show.
 */
const KEY_NAME = 'session-key';
let sessionKey = '';

// The address of the page may contain a login, which fetch refuses.
const urlOf = path => new URL('v1/' + path, location.origin + location.pathname);

/** Asks for a path below /v1. Returns {value}, or {failure, status} with the reason as text. */
export function ask(path, parameters = {}) {
  const url = urlOf(path);
  url.search = new URLSearchParams(parameters);
  return send(url, {signal: AbortSignal.timeout(TIMEOUT_MILLIS)}, SILENCE);
}

function storedKey() {
  try {
    return localStorage.getItem(KEY_NAME) ?? '';
  } catch {
    return ''; // the browser forbids cookies and storage, which a node without logins does not need
  }
}

/**
 * Asks for the role of the browser's newest session, and returns like ask. Later requests use that
 * session, unless this tab shows another role.
 */
export async function askSession(shownRole) {
  const key = storedKey();
  const answer = await send(urlOf('session'),
    {headers: {[KEY_HEADER]: key}, signal: AbortSignal.timeout(TIMEOUT_MILLIS)}, SILENCE);
  if (answer.value && answer.value.role === (shownRole ?? answer.value.role)) sessionKey = key;
  // Without the key of an ended session, the node accepts a certificate again.
  if (answer.status === 401 && key && storedKey() === key) localStorage.removeItem(KEY_NAME);
  return answer;
}

/** Logs in, and returns like ask. The node then ends the previous session of this browser. */
export async function beginSession(role, password) {
  if (role.includes(':')) return {failure: 'a role with a colon in its name cannot log in here'};
  const proof = btoa(String.fromCharCode(...new TextEncoder().encode(`${role}:${password}`)));
  const answer = await post('login', {Authorization: 'Basic ' + proof, [KEY_HEADER]: ''});
  if (answer.value) localStorage.setItem(KEY_NAME, answer.value.key);
  return answer;
}

/** Logs out, and returns like ask. Even after a failure, this browser cannot use the session. */
export async function endSession() {
  localStorage.removeItem(KEY_NAME);
  return post('logout', {});
}

function post(path, headers) {
  return send(urlOf(path), {method: 'POST', headers: {'Content-Type': 'application/json', ...headers},
    signal: AbortSignal.timeout(LOGIN_TIMEOUT_MILLIS)}, SILENCE);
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
    const headers = {[KEY_HEADER]: sessionKey, ...options.headers};
    const response = await fetch(url, {...options, headers, cache: 'no-store'});
    if (response.ok) return {value: await response.json()};
    const {status} = response;
    return {failure: (await response.text()).trim() || `HTTP status ${status}`, status};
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

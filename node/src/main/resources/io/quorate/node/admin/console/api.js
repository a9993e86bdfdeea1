// Requests to the admin port. The records in io.quorate.node.api describe the answers.

const PATIENCE_MILLIS = 5000;

/** Asks for a path below /v1. Returns {value}, or {failure} with the reason as text. */
export async function ask(path, parameters = {}) {
  // The address of the page may contain a login, which fetch refuses. The browser remembers it.
  const url = new URL('v1/' + path, location.origin + location.pathname);
  url.search = new URLSearchParams(parameters);
  try {
    const response =
      await fetch(url, {signal: AbortSignal.timeout(PATIENCE_MILLIS), cache: 'no-store'});
    return response.ok ? {value: await response.json()} : {failure: (await response.text()).trim()};
  } catch {
    return {failure: 'the node does not answer'};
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

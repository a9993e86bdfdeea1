// Builds elements and calls the playground. Texts become text nodes, never HTML.

export const byId = (id) => document.getElementById(id);

function fill(element, {style = {}, ...attributes}, children) {
  Object.entries(attributes).forEach(([name, value]) => element.setAttribute(name, value));
  // The content security policy forbids the attribute `style`.
  Object.entries(style).forEach(([name, value]) => element.style.setProperty(name, value));
  element.append(...children.flat());
  return element;
}

export const html = (tag, attributes, ...children) =>
  fill(document.createElement(tag), attributes, children);

export const svg = (tag, attributes, ...children) =>
  fill(document.createElementNS('http://www.w3.org/2000/svg', tag), attributes, children);

export const sleep = (millis) => new Promise((resolve) => setTimeout(resolve, millis));

/** Returns "node 1" or "nodes 1, 2 and 3". */
export const nodeNames = (numbers) =>
  (numbers.length === 1 ? 'node ' : 'nodes ') +
  new Intl.ListFormat('en-GB').format(numbers.toSorted().map(String));

async function call(method, path, parameters) {
  const response = await fetch(`${path}?${new URLSearchParams(parameters)}`, {method});
  if (!response.ok) throw new Error(await response.text());
  return response.json();
}

export const get = (path, parameters) => call('GET', path, parameters);
export const post = (path, parameters) => call('POST', path, parameters);

/** Unlike the attribute `disabled`, this lets a button keep the keyboard focus. */
export const enable = (button, isEnabled) => button.setAttribute('aria-disabled', !isEnabled);

/** Runs an action of the person, and shows its error. */
export async function attempt(action) {
  byId('error').hidden = true;
  try {
    await action();
  } catch (error) {
    byId('error').textContent = `That did not work: ${error.message}.`;
    byId('error').hidden = false;
  }
}

export function onPress(button, action) {
  button.addEventListener('click', () => {
    if (button.getAttribute('aria-disabled') !== 'true') attempt(action);
  });
}

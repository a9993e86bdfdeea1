// Builds elements and calls the playground. Texts become text nodes, never HTML.

export const byId = (id) => document.getElementById(id);

function fill(element, {style = {}, ...attributes}, children) {
  Object.entries(attributes).forEach(([name, value]) => element.setAttribute(name, value));
  // The content security policy forbids the attribute `style`.
  Object.entries(style).forEach(([name, value]) => element.style.setProperty(name, value));
  element.append(...children.flat(2));
  return element;
}

export const html = (tag, attributes, ...children) =>
  fill(document.createElement(tag), attributes, children);

export const svg = (tag, attributes, ...children) =>
  fill(document.createElementNS('http://www.w3.org/2000/svg', tag), attributes, children);

export const sleep = (millis) => new Promise((resolve) => setTimeout(resolve, millis));

let isHurried = false;

/** Like `sleep`, but on the clock of the animations. */
export const pause = async (millis) => isHurried || document.body.animate({}, millis).finished;

/** Skips all pauses until the work has ended. */
export async function hurry(work) {
  isHurried = true;
  document.body.getAnimations().forEach((animation) => animation.finish());
  await work;
  isHurried = false;
}

/** A narrow window has room for one ring. The style sheet puts this one first. */
export function reveal(section) {
  document.querySelector('main').dataset.about = section;
  if (byId('story').getBoundingClientRect().top < 0) scrollTo(0, 0);
}

/** Returns "A" or "A, B and C". */
export const list = (names) => new Intl.ListFormat('en-GB').format(names.toSorted());

async function call(method, path, parameters) {
  const response = await fetch(`${path}?${new URLSearchParams(parameters)}`, {method});
  if (!response.ok) throw new Error(await response.text());
  return response.json();
}

/** The name of this tab, until it is reloaded. */
export const TAB = crypto.randomUUID();

export const get = (path, parameters) => call('GET', path, parameters);
export const post = (path, parameters) => call('POST', path, {...parameters, tab: TAB});

/** Unlike the attribute `disabled`, this lets a button keep the keyboard focus. */
export const enable = (button, isEnabled) => button.setAttribute('aria-disabled', !isEnabled);

export function onPress(button, action) {
  button.addEventListener('click', () => {
    if (button.getAttribute('aria-disabled') !== 'true') action();
  });
}

/** Shows a sentence above the rings. Words between asterisks are emphasized. */
export function say(text, kind = '') {
  const caption = byId('caption');
  if (caption.dataset.text === text && caption.className === kind) return;
  caption.dataset.text = text;
  caption.className = kind;
  caption.replaceChildren(...text.split('*').map((part, index) => index % 2 ? html('strong', {}, part) : part));
}

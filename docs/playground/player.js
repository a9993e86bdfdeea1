// Plays recording.js, which RecordedScenesTest records from the real playground; its recorder.js
// describes the format. The picture depends only on the scene and the position in it.
//
// The page must open from a folder, where browsers refuse modules and fetch().
'use strict';

/** The time to read a step's caption before the next step plays. */
const READING_MILLIS = 7000;
const isStill = matchMedia('(prefers-reduced-motion: reduce)').matches;

const {scenes, elements, styleSheet} = RECORDING;

const byId = (id) => document.getElementById(id);
const enable = (button, isEnabled) => button.setAttribute('aria-disabled', !isEnabled);
const onPress = (button, action) => button.addEventListener('click', () => button.matches('[aria-disabled=true]') || action());

const creator = (namespace) => (tag, attributes, ...children) => {
  const element = document.createElementNS(namespace, tag);
  Object.entries(attributes).forEach(([name, value]) => element.setAttribute(name, value));
  element.append(...children);
  return element;
};
const html = creator('http://www.w3.org/1999/xhtml');
const svg = creator('http://www.w3.org/2000/svg');

/** Shows a sentence above the rings. Words between asterisks are emphasized. */
function say(text, kind) {
  const caption = byId('caption');
  if (caption.dataset.text === text && caption.className === kind) return;
  caption.dataset.text = text;
  caption.className = kind;
  caption.replaceChildren(...text.split('*').map((part, index) => index % 2 ? html('strong', {}, part) : part));
}

const fragment = ({title}) => `#${title.toLowerCase().replace(/\W+/g, '-')}`;

let scene, shown;

/** The frames of the scene, each with its step and its position in milliseconds. */
let frames = [];

/** The position at which each step has finished. */
let stops = [];
let position = 0;

/** The position at which playing stops. */
let target = 0;

function build(id, create = html) {
  if (typeof elements[id] === 'string') return elements[id];
  const [tag, attributes, ...children] = elements[id];
  if (tag === 'svg') create = svg;
  return create(tag, attributes, ...children.map((child) => build(child, create)));
}

const following = () => scenes[(scenes.indexOf(scene) + 1) % scenes.length];
const nextStop = () => stops.find((stop) => stop > position) ?? position;

function draw() {
  const frame = frames.findLast(({at}) => at <= position);
  if (frame !== shown) {
    shown = frame;
    document.querySelector('main').replaceWith(build(frame.main));
    document.body.dataset.only = scene.steps[frame.step].only;
    say(frame.caption, frame.kind);
    byId('progress').replaceChildren(...stops.map((_, step) => html('i', {class: step <= frame.step ? 'done' : ''})));
    byId('next').textContent = scene.steps[stops.findIndex((stop) => stop > position)]?.button ?? `Next: ${following().title}`;
    byId('next').hidden = false;
  }
  for (const message of document.querySelectorAll('.messages > g')) {
    const age = frame.millis + position - frame.at - message.dataset.sent;
    message.getAnimations().forEach((animation) => animation.currentTime = age);
  }
  const action = position < target ? 'Pause' : position < stops.at(-1) ? 'Play' : 'Replay';
  if (byId('play').textContent !== action) byId('play').textContent = action;
  document.body.classList.toggle('paused', position >= target);
  byId('position').value = position;
  enable(byId('back'), position > 0);
  enable(byId('forward'), position < stops.at(-1));
}

let request;

/** Shows a position, and plays on until another one. */
function go(from, to = from) {
  cancelAnimationFrame(request);
  [position, target] = [from, to];
  draw();
  const before = performance.now();
  // The limit keeps a hidden tab, which gets no frames, from skipping ahead.
  if (from < to) request = requestAnimationFrame(() => go(Math.min(to, from + Math.min(200, performance.now() - before)), to));
}

function openScene(chosen) {
  scene = chosen;
  stops = [];
  frames = scene.steps.flatMap((each, step) => {
    const start = step === 0 ? 0 : stops.at(-1) + READING_MILLIS;
    stops.push(start + each.frames.at(-1).millis);
    return each.frames.map((frame) => ({...frame, step, at: start + frame.millis}));
  });
  history.replaceState(null, '', fragment(scene));
  for (const tab of byId('scenes').children) tab.setAttribute('aria-current', tab.textContent === scene.title);
  byId('position').max = stops.at(-1);
  go(0);
}

/** The current position, or the start of the next step if a caption is being read. */
const afterReading = () => Math.max(position, stops.findLast((stop) => stop <= position) + READING_MILLIS);

const ACTIONS = {
  back: () => go(stops.findLast((stop) => stop < shown.at) ?? 0),
  forward: () => go(nextStop()),
  play: () => position < target ? go(position) : go(position < stops.at(-1) ? afterReading() : 0, stops.at(-1)),
  next: () => position < stops.at(-1) ? go(isStill ? nextStop() : afterReading(), nextStop()) : openScene(following()),
};

const openLinked = () => openScene(scenes.find((each) => fragment(each) === location.hash) ?? scenes[0]);

document.head.prepend(html('style', {}, styleSheet));
scenes.forEach((each) => onPress(byId('scenes').appendChild(html('button', {}, each.title)), () => openScene(each)));
Object.entries(ACTIONS).forEach(([id, action]) => onPress(byId(id), action));
byId('position').addEventListener('input', (event) => go(event.target.valueAsNumber));
addEventListener('hashchange', openLinked);
addEventListener('keydown', (event) => {
  const action = {ArrowLeft: 'back', ArrowRight: 'forward', ' ': !event.target.matches('button') && 'play'}[event.key];
  if (!action || event.altKey || event.metaKey) return;
  event.preventDefault();
  ACTIONS[action]();
});
openLinked();

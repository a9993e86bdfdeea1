// Runs inside the playground's page, plays every scene, and records what the page shows. Sets
// window.recording to this JSON, or window.failure to a message:
//
//   styleSheet  the text of style.css
//   elements    each distinct element once: a text, or [tag, attributes, ...indexes of children]
//   scenes      [{title, steps: [{button, only, answers, frames: [{millis, caption, kind, main}]}]}]
//
// `main` is an index in `elements`. A frame's `millis` and a message's `data-sent` count from the
// start of the step. `answers` are the outcomes that the clients show when the step has finished.
(async () => {
  const {SCENES} = await import('/scenes.js');
  const {byId, sleep} = await import('/page.js');
  const LONGEST_WAIT_MILLIS = 1300;
  const LONGEST_REPLAY_WAIT_MILLIS = 5000;
  const indexes = new Map();
  const sent = new WeakMap();

  function intern(node, millis) {
    let value = node.nodeValue;
    if (node instanceof Element) {
      const attributes = Object.fromEntries([...node.attributes].map(({name, value}) => [name, value]));
      const isButton = attributes.role === 'button'; // nothing in a recording can be pressed
      if (isButton) ['role', 'tabindex', 'aria-label'].forEach((name) => delete attributes[name]);
      if (node.matches('.messages > g')) {
        if (!sent.has(node)) sent.set(node, millis);
        attributes['data-sent'] = sent.get(node);
      }
      const children = [...node.childNodes].filter((child) => child.localName !== 'title');
      value = [node.localName, attributes, ...children.map((child) => intern(child, millis))];
    }
    const json = JSON.stringify(value);
    if (!indexes.has(json)) indexes.set(json, indexes.size);
    return indexes.get(json);
  }

  const frameAt = (millis) => ({
    millis, caption: byId('caption').dataset.text, kind: byId('caption').className, main: intern(document.querySelector('main'), millis),
  });

  async function finish(meanwhile = () => {}) {
    while (document.querySelector('.busy, .replaying, #next[hidden], .messages > g')) {
      meanwhile();
      await sleep(30);
    }
    if (byId('caption').className === 'bad') throw new Error(byId('caption').textContent);
    meanwhile();
  }

  async function recordStep() {
    byId('next').click();
    const frames = [frameAt(0)];
    let changed = performance.now();
    await finish(() => {
      const last = frames.at(-1);
      const longest = last.kind === 'slow' ? LONGEST_REPLAY_WAIT_MILLIS : LONGEST_WAIT_MILLIS;
      const frame = frameAt(last.millis + Math.ceil(Math.min(performance.now() - changed, longest)));
      if (frame.main === last.main && frame.caption === last.caption) return;
      frames.push(frame);
      changed = performance.now();
    });
    return frames;
  }

  const scenes = [];
  await finish();
  for (const [title, definitions] of Object.entries(SCENES)) {
    [...byId('scenes').children].find((tab) => tab.textContent === title).click();
    await finish();
    const steps = [];
    for (const {button = '', only = ''} of definitions) {
      const frames = button ? await recordStep() : [frameAt(0)];
      const answers = [...document.querySelectorAll('.clients .answer, .total')].map((each) => each.textContent);
      steps.push({button, only, answers, frames});
      window.progress = `${title}: ${button}`;
    }
    scenes.push({title, steps});
  }
  const styleSheet = await (await fetch('/style.css')).text();
  window.recording = JSON.stringify({styleSheet, scenes, elements: [...indexes.keys()].map((json) => JSON.parse(json))});
})().catch((error) => window.failure = `after "${window.progress}": ${error.message}`);

// Runs inside the playground's page, and notes what a person would see after each change of it.
//
//   seen.moments  the caption, the texts of both rings, and whether the buttons work
//   seen.hints    each hint that has moved, such as "A→C", by the nodes at the ends of its way
(() => {
  const text = (selector) => document.querySelector(selector).textContent;
  const numbers = (transform) => transform.match(/-?[\d.]+(e-?\d+)?/g).map(Number);

  function nodeNear(transform) {
    const [x, y] = numbers(transform);
    const distance = (node) => {
      const [nodeX, nodeY] = numbers(node.getAttribute('transform'));
      return Math.hypot(nodeX - x, nodeY - y);
    };
    return [...document.querySelectorAll('#data .nodes > g')].sort((one, other) => distance(one) - distance(other))[0].dataset.name;
  }

  window.seen?.observer.disconnect();
  const seen = window.seen = {moments: [], hints: []};
  seen.observer = new MutationObserver((changes) => {
    for (const added of changes.flatMap(({addedNodes}) => [...addedNodes])) {
      if (!added.matches?.('.messages > .hint')) continue;
      seen.hints.push(['--from', '--to'].map((end) => nodeNear(added.style.getPropertyValue(end))).join('→'));
    }
    seen.moments.push({
      caption: text('#caption'),
      data: text('#data'),
      metadata: text('#metadata .ring'),
      timers: document.querySelectorAll('#metadata .timer').length,
      isUnlocked: document.getElementById('heal').ariaDisabled === 'false',
    });
  });
  seen.observer.observe(document.body, {childList: true, subtree: true});
})();

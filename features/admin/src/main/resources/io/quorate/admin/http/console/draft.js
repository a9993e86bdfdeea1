// Keeps the text and the options of the query editor across a reload, in the storage of the tab.
// A browser writes that storage to its disk, so a text that may contain a password is not kept.

const NAME = 'draft';

/** Like PasswordText of the node, this finds too much rather than too little. */
const MAY_HAVE_PASSWORD = /pass?wo?r?d|\b(?:create|alter)\s+(?:role|user)\b|(?:^|;)\s*login\b/im;

let isDiscarded = false;

/** Returns the draft that a role has left in this tab; an empty object if there is none. */
export function savedDraft(role) {
  try {
    const saved = JSON.parse(sessionStorage.getItem(NAME));
    return saved?.role === role ? saved : {};
  } catch {
    return {}; // the browser forbids storage
  }
}

/**
 * Saves the result of `current` whenever the user leaves the page. If its text cannot be saved, or
 * `isRunning` returns true, the browser first asks the user.
 */
export function keepDraft(role, current, isRunning) {
  const save = () => isDiscarded || store({...current(), role});
  document.addEventListener('visibilitychange', save);
  window.addEventListener('beforeunload', event => {
    if (!save() || (isRunning() && !isDiscarded)) event.preventDefault();
  });
}

/** Forgets the draft, and saves no other until the page is loaded again. */
export function discardDraft() {
  isDiscarded = true;
  sessionStorage.removeItem(NAME);
}

/** Returns whether the text was saved. */
function store(draft) {
  const isSecret = MAY_HAVE_PASSWORD.test(draft.text);
  try {
    sessionStorage.removeItem(NAME); // an older text must not return if this one is too long
    sessionStorage.setItem(NAME, JSON.stringify(isSecret ? {...draft, text: ''} : draft));
    return !isSecret;
  } catch {
    return draft.text === '';
  }
}

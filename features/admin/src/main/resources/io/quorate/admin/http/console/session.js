// The role that uses the console: the login form, the line with its name, and the logout.

import {askSession, beginSession, endSession} from './api.js';
import {h} from './dom.js';
import {discardDraft} from './draft.js';
import {sentence} from './format.js';

/** The last answer of /v1/session. It is null until the node has accepted a role. */
export let session = null;

const role = h('input', {name: 'role', autocomplete: 'username', autocapitalize: 'none', required: true});
const password = h('input', {name: 'password', type: 'password', autocomplete: 'current-password', required: true});
const reason = h('p', {role: 'alert'});
const cancel = h('button', {type: 'button'}, 'Cancel');
const form = h('form', {},
  h('label', {}, 'Role', role), h('label', {}, 'Password', password),
  h('div', {}, h('button', {class: 'primary'}, 'Log in'), ' ', cancel));
const login = document.getElementById('login');
login.append(h('section', {}, h('h1', {}, 'Log in to Quorate'), reason, form));

let isLoggedOut = false;
let isSending = false;

/** Asks the node for the role. Returns the answer like `ask`; null if the user has to log in. */
export async function refreshSession() {
  const answer = await askSession(session?.role);
  if ([401, 403].includes(answer.status)) {
    const why = answer.status === 403 ? sentence(answer.failure)
      : session ? 'Your session has ended. Log in again.' : 'Use a role of this cluster, as in CQL.';
    if (!isLoggedOut) showForm(why, false);
    isLoggedOut = true;
    return null;
  }
  if (answer.value && session && answer.value.role !== session.role) {
    startAgain(); // another tab has changed the role
    return null;
  }
  if (answer.value && isLoggedOut) {
    isLoggedOut = false;
    hideForm();
  }
  session = answer.value ?? session;
  return answer;
}

/** Reloads the page, so that nothing of one role stays in memory for the next. */
function startAgain() {
  discardDraft();
  location.reload();
}

function showForm(why, canCancel) {
  reason.replaceChildren(why);
  reason.className = 'quiet';
  cancel.hidden = !canCancel;
  login.hidden = false;
  role.focus();
}

function hideForm() {
  form.reset();
  login.hidden = true;
}

function showFailure(failure) {
  reason.replaceChildren(sentence(failure));
  reason.className = 'bad';
  password.select();
}

/** Lets the form and the buttons of `identity` work. `changed` is called after a login. */
export function watchLogin(changed) {
  form.addEventListener('submit', async event => {
    event.preventDefault();
    if (isSending) return;
    isSending = true;
    const {failure} = await beginSession(role.value, password.value);
    isSending = false;
    if (failure) return showFailure(failure);
    hideForm();
    changed();
  });
  cancel.addEventListener('click', () => {
    hideForm();
    document.getElementById('change-role').focus();
  });
  document.querySelector('header').addEventListener('click', async ({target}) => {
    if (target.id === 'change-role') showForm(`You are logged in as ${session.role}.`, true);
    if (target.id !== 'log-out') return;
    const {failure, status} = await endSession();
    if (failure && status !== 401) {
      alert(`This browser is logged out, but the node has not confirmed it: ${failure}.`);
    }
    startAgain();
  });
}

/** Returns the name of the role with its buttons; false if the node needs no login. */
export function identity() {
  return session.role !== '' && h('div', {id: 'identity'},
    h('p', {}, h('span', {class: 'quiet'}, 'Logged in as '), h('strong', {}, session.role)),
    h('button', {id: 'change-role', type: 'button'}, 'Change role'),
    // The browser itself sends a certificate, or a password that it has stored.
    session.has_cookie && h('button', {id: 'log-out', type: 'button'}, 'Log out'));
}

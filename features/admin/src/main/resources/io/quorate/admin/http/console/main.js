// The console. It asks the node for /v1/overview every two seconds, and shows one page.
//
//   main.js       the list of pages, navigation and polling
//   page-*.js     one page each: a function from the overview and the URL's parameters to elements
//   works.js      "What works now"         problems.js   the problems, causes first
//   ring.js       the data ring            voters.js     the Raft logs of the voters
//   load.js       requests and latencies   parts.js      sections, tables and other shared parts
//   history.js    the metrics of the past  chart.js      a chart, drawn by uPlot
//   overlap.js    the replicas that a write and a read reach
//   dom.js        creates elements, and updates the page in place
//   actions.js    the buttons that cancel requests and block clients
//   api.js        requests to the node     format.js     amounts and names as text
//   session.js    the login, the logout and the role
//
// The query editor is page-query.js with query.css, and these:
//   editor.js     the text field           completion.js the words that fit at the cursor
//   grid.js       the rows of a result     waterfall.js  the trace
//   cql.js        tokens and keywords      result.js     the outcome of a statement
//   draft.js      keeps the text across a reload
//
// The URL has all that the user has chosen, as in #tables?table=shop.orders. So links, forms and
// the back button need no code in the pages. To add a page, write its function and list it below.

import {act} from './actions.js';
import {ask} from './api.js';
import {h, update} from './dom.js';
import {host, plural, sentence} from './format.js';
import {backupsPage} from './page-backups.js';
import {clientsPage} from './page-clients.js';
import {consistencyPage} from './page-consistency.js';
import {eventsPage} from './page-events.js';
import {historyPage} from './page-history.js';
import {nodePage} from './page-node.js';
import {nodesPage} from './page-nodes.js';
import {overviewPage} from './page-overview.js';
import {queryPage} from './page-query.js';
import {repairPage} from './page-repair.js';
import {runningPage} from './page-running.js';
import {settingsPage} from './page-settings.js';
import {statementsPage} from './page-statements.js';
import {tablesPage} from './page-tables.js';
import {tasksPage} from './page-tasks.js';
import {transactionsPage} from './page-transactions.js';
import {section} from './parts.js';
import {identity, refreshSession, session, watchLogin} from './session.js';

const PAUSE_MILLIS = 2000;

/**
 * The pages, by the task of the operator. A page with a parent has no link in the navigation. With
 * another value of the parameter `subject`, a page counts as a new one.
 */
const GROUPS = {
  'Health': [
    {name: 'overview', title: 'Overview', render: overviewPage},
    {name: 'nodes', title: 'Nodes', render: nodesPage},
    {name: 'node', title: 'Node', render: nodePage, parent: 'nodes', subject: 'node'},
    {name: 'history', title: 'History', render: historyPage},
    {name: 'events', title: 'Events', render: eventsPage},
  ],
  'Data': [
    {name: 'tables', title: 'Tables', render: tablesPage, subject: 'table'},
    {name: 'consistency', title: 'Consistency', render: consistencyPage, subject: 'table'},
    {name: 'query', title: 'Query', render: queryPage},
  ],
  'Activity': [
    {name: 'statements', title: 'Statements', render: statementsPage},
    {name: 'running', title: 'Running', render: runningPage},
    {name: 'transactions', title: 'Transactions', render: transactionsPage},
    {name: 'clients', title: 'Clients', render: clientsPage},
  ],
  'Maintenance': [
    {name: 'tasks', title: 'Tasks', render: tasksPage},
    {name: 'repair', title: 'Repair', render: repairPage},
    {name: 'backups', title: 'Backups', render: backupsPage},
    {name: 'settings', title: 'Settings', render: settingsPage},
  ],
};
const PAGES = Object.values(GROUPS).flat();

const main = document.querySelector('main');
const silence = document.getElementById('silence');
const outcome = document.getElementById('outcome');

let overview = null;
let answeredAt = null;
let shownSubject = null;
let timer = 0;
let isPolling = false;

/** Returns the reason why the role may not use a page; null if it may. */
function refusal(page) {
  if (page.name === 'query') return session.editor_refusal ?? null;
  return session.may_look ? null
    : `the role ${session.role} may not see this page. Change the role, or ask an administrator to grant it`
      + ' SELECT ON ALL NODES';
}

/** Returns the page and the parameters in the URL. */
function route() {
  const [name, query] = location.hash.slice(1).split('?');
  const page = PAGES.find(each => each.name === name) ?? PAGES.find(each => !refusal(each)) ?? PAGES[0];
  return {page, parameters: new URLSearchParams(query)};
}

const problemCount = () => overview?.problems.length ?? 0;

/** A wide window lists all pages. A narrow one lists the groups, and the pages of the current group. */
function navigation(current) {
  const problems = problemCount();
  const linkTo = (page, title, ariaCurrent) =>
    h('a', {href: '#' + page.name, 'aria-current': ariaCurrent}, title,
      page === PAGES[0] && problems > 0
        && h('span', {class: 'badge', 'aria-label': plural(problems, 'problem')}, problems));
  const groups = Object.entries(GROUPS)
    .map(([title, pages]) => [title, pages.filter(page => !refusal(page))])
    .filter(([, pages]) => pages.length > 0);
  return h('nav', {'aria-label': 'Pages'},
    h('div', {class: 'groups'},
      groups.map(([title, pages]) => linkTo(pages[0], title, pages.includes(current) && 'true'))),
    groups.map(([title, pages]) => h('div', {class: 'pages', role: 'group', 'aria-label': title},
      h('p', {'aria-hidden': 'true'}, title),
      pages.filter(page => !page.parent).map(page =>
        linkTo(page, page.title, page.name === (current.parent ?? current.name) && 'page')))));
}

function header(current) {
  return [
    h('p', {class: 'cluster'}, session.cluster),
    h('p', {class: 'source', title: `at ${answeredAt.toLocaleTimeString()}`},
      `seen by ${host(session.answered_by)}`),
    identity(),
    navigation(current),
  ];
}

async function show() {
  if (!answeredAt || (session.may_look && !overview)) return;
  const address = location.hash;
  const {page, parameters} = route();
  const problems = problemCount();
  document.title = [problems > 0 && plural(problems, 'problem'), page.title, session.cluster]
    .filter(Boolean).join(' · ');
  update(document.querySelector('header'), header(page));
  const content = refusal(page)
    ? [h('h1', {}, page.title), section('Not permitted', h('p', {}, sentence(refusal(page))))]
    : await page.render(overview, parameters);
  if (address !== location.hash) return; // the user has gone on
  // The editor keeps its own elements, so the refusal must not be turned into them.
  const subject = JSON.stringify([page.name, parameters.get(page.subject), refusal(page)]);
  const isNew = subject !== shownSubject;
  if (isNew) {
    main.replaceChildren();
    outcome.replaceChildren();
    main.dataset.page = page.name;
  }
  update(main, content);
  if (isNew && shownSubject) beginAtTop();
  shownSubject = subject;
}

/** The keyboard goes on in the new page. After the link of a group, its pages come first. */
function beginAtTop() {
  window.scrollTo(0, 0);
  if (!document.activeElement.closest('.groups')) main.focus({preventScroll: true});
}

async function poll() {
  if (isPolling) return;
  isPolling = true;
  clearTimeout(timer);
  try {
    const role = await refreshSession();
    const answer = role?.value?.may_look ? await ask('overview') : role;
    showSilence(answer?.failure);
    if (answer?.value) {
      overview = session.may_look ? answer.value : null;
      answeredAt = new Date();
      await show();
    }
  } finally {
    isPolling = false;
    if (!document.hidden) timer = setTimeout(poll, PAUSE_MILLIS);
  }
}

function showSilence(failure) {
  silence.hidden = !failure;
  main.classList.toggle('old', Boolean(failure));
  update(silence, failure && [`No overview from ${location.host}: ${failure}.`,
    answeredAt && ` The page shows the state at ${answeredAt.toLocaleTimeString()}.`]);
}

/** Puts the fields of a form into the URL. */
function submit(event) {
  event.preventDefault();
  const fields = [...new FormData(event.target)].filter(([, value]) => value !== '');
  location.hash = `${route().page.name}?${new URLSearchParams(fields)}`;
}

main.addEventListener('submit', submit);
main.addEventListener('change', ({target}) => target.matches('select') && target.form?.requestSubmit());
main.addEventListener('click', ({target}) => target.dataset.action && act(target, outcome));
window.addEventListener('hashchange', show);
document.addEventListener('visibilitychange', () => document.hidden ? clearTimeout(timer) : poll());
watchLogin(poll);
poll();

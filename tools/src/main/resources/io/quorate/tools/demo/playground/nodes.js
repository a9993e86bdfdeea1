// The nodes: their buttons, their Raft logs, and the work that makes replicas equal again.

import {byId, enable, html, onPress, post} from './page.js';

const LOG_ENTRIES = 16;
const LINKS = {HEALTHY: '', SLOW: 'slow', CUT: 'cut off'};

export const nodeClass = (node) => node.phase === 'RUNNING' ? `node${node.number}` : 'down';

export const isHealthy = (node) => node.phase === 'RUNNING' && node.link === 'HEALTHY';

export const act = (node, action) => post('node', {node, action});

/** The cards stay, so that their buttons keep the keyboard focus. */
function card(number) {
  if (!byId(`node${number}`)) {
    const article = byId('node').content.firstElementChild.cloneNode(true);
    article.id = `node${number}`;
    for (const button of article.querySelectorAll('button')) {
      button.setAttribute('aria-label', `${button.textContent} node ${number}`);
      onPress(button, () => act(number, button.value));
    }
    byId('nodes').append(article);
  }
  return byId(`node${number}`);
}

function log(raft, newestIndex) {
  const first = Math.max(1, newestIndex - LOG_ENTRIES + 1);
  if (raft.last_index < first) {
    return html('div', {class: 'log behind'}, `${newestIndex - raft.last_index} entries behind`);
  }
  return html('div', {class: 'log', 'aria-hidden': true},
    Array.from({length: LOG_ENTRIES}, (_, offset) => first + offset).map((index) =>
      index > raft.last_index ? html('span', {})
        : html('span', {class: index <= raft.commit_index ? 'committed' : 'appended'}, index)));
}

const fact = (text, value, title = '') => html('span', {title}, `${text} `, html('b', {}, value));

function report({phase, report}, newestIndex) {
  const {raft, pending_hints: hints} = report;
  const role = raft.role.toLowerCase().replace('_', '-');
  const pile = html('span', {class: 'hints', style: {width: `${Math.min(90, 4 * Math.sqrt(hints))}px`}});
  const hintFact = fact('hints for others', hints, 'Writes that another node has missed. They are delivered when it is back.');
  hintFact.append(pile);
  return [
    log(raft, newestIndex),
    html('div', {class: 'facts'},
      phase === 'RUNNING' ? html('b', {}, raft.leader ? role : 'no leader') : html('span', {}, 'last report:'),
      fact('term', raft.term, 'Each election begins a new term.'),
      fact('commit index', raft.commit_index),
      fact('nodes seen up', report.nodes_seen_up)),
    html('div', {class: 'facts'},
      fact('read repairs', report.read_repairs, 'Reads that found a stale replica and updated it.'),
      fact('last anti-entropy', `${report.repair_lag_seconds} s ago`, 'The replicas compare their rows in rounds. Newer writes have not been compared yet.'),
      fact('differences found', report.repair_differences),
      hintFact),
  ];
}

export function showNodes(nodes) {
  const newestIndex = Math.max(...nodes.map((node) => node.report?.raft.last_index ?? 0));
  for (const node of nodes) {
    const article = card(node.number);
    const isRunning = node.phase === 'RUNNING';
    const faults = [isRunning ? '' : node.phase.toLowerCase(), LINKS[node.link]].filter(Boolean);
    article.className = `node ${nodeClass(node)}`;
    article.querySelector('h3').replaceChildren(`Node ${node.number} `,
      html('span', {}, `in ${node.datacenter} · `),
      html('span', {class: faults.length ? 'alarm' : ''}, faults.join(', ') || 'running'));
    article.querySelector('.report').replaceChildren(...node.report ? report(node, newestIndex) : []);
    const button = (action) => article.querySelector(`[value=${action}]`);
    enable(button('KILL'), node.phase !== 'KILLED');
    enable(button('PAUSE'), isRunning);
    enable(button('SLOW'), isRunning && node.link !== 'SLOW');
    enable(button('CUT'), isRunning && node.link !== 'CUT');
    enable(button('HEAL'), !isHealthy(node) && node.phase !== 'STARTING');
    const cure = {KILLED: 'Restart', PAUSED: 'Resume'}[node.phase] ?? 'Heal';
    if (button('HEAL').textContent !== cure) {
      button('HEAL').textContent = cure;
      button('HEAL').setAttribute('aria-label', `${cure} node ${node.number}`);
    }
  }
}

// One write and one read with their traces, and the statements of the lost update and the bank.

import {attempt, byId, html, post, svg} from './page.js';

const NODES = [1, 2, 3];
const STEP_SECONDS = 0.25;
const form = byId('request');

/** Returns the place of a node in a trace, as a percentage of the width. */
const lane = (node) => 10 + 40 * (node - 1);

/** Draws an event between the lanes of the nodes. A dot moves from the sender to the receiver. */
function step({micros, text, from, to}, index) {
  const shapes = NODES.map((node) => svg('line', {x1: `${lane(node)}%`, x2: `${lane(node)}%`, y2: '100%'}));
  if (from) {
    shapes.push(svg('g', {class: `node${from}`},
      svg('line', {class: 'message', x1: `${lane(from)}%`, x2: `${lane(to)}%`, y1: 12, y2: 12}),
      svg('circle', {cx: `${lane(to)}%`, cy: 12, r: 4, style: {'--distance': `${lane(from) - lane(to)}%`}})));
  }
  return html('div', {class: 'step', style: {'--delay': `${index * STEP_SECONDS}s`}},
    svg('svg', {'aria-hidden': true}, shapes),
    html('span', {class: 'time'}, `${(micros / 1000).toFixed(micros < 1e5 ? 1 : 0)} ms`),
    html('span', {}, text));
}

function trace(title, {coordinator, steps, error}, stepsBefore) {
  const lanes = NODES.map((node) => svg('text', {class: `node${node}`, x: `${lane(node)}%`, y: 16}, node));
  return html('div', {},
    html('h3', {}, `${title} `, html('span', {}, `as node ${coordinator} traced it`)),
    html('div', {class: 'step', 'aria-hidden': true}, svg('svg', {}, lanes), html('span', {class: 'time'}, 'after')),
    steps.map((each, index) => step(each, stepsBefore + index)),
    error ? html('p', {class: 'alarm'}, error) : []);
}

/** Sends the request of the form, after setting the given fields. Returns the outcome. */
export async function writeAndRead(fields = {}) {
  Object.entries(fields).forEach(([name, value]) => form.elements[name].value = value);
  byId('result').replaceChildren(html('p', {class: 'explanation unknown'}, 'Waiting for the replicas…'));
  try {
    const {write, read, outcome, explanation} =
      await post('experiment', {key: byId('key').value, ...Object.fromEntries(new FormData(form))});
    byId('result').replaceChildren(
      html('p', {class: `explanation ${outcome.toLowerCase()}`}, explanation),
      html('div', {class: 'traces'}, trace('The write', write, 0), trace('The read', read, write.steps.length)));
    return outcome;
  } catch (error) {
    byId('result').replaceChildren();
    throw error;
  }
}

function showStatements(lines, isRight, explanation) {
  byId('result').replaceChildren(
    html('p', {class: `explanation ${isRight ? 'fresh' : 'stale'}`}, explanation),
    html('table', {}, lines.map(({client, statement, result}) => html('tr', {},
      html('td', {}, html('b', {}, client)), html('td', {}, html('code', {}, statement)), html('td', {}, result)))));
}

/** Runs statements of a scene. If they fail, the page must not keep the result of earlier ones. */
function run(path, parameters) {
  byId('result').replaceChildren();
  return post(path, parameters);
}

/** Lets two clients add to one balance. Returns the balance at the end. */
export async function deposit(usesIf) {
  const {lines, expected, balance} = await run('deposits', {if: usesIf});
  const isRight = balance === expected;
  showStatements(lines, isRight,
    `The balance is ${balance}. ${isRight ? 'Both deposits count.' : `It should be ${expected}: an update was lost.`}`);
  return balance;
}

/** Lets two clients send money to a third. Returns the total of the three accounts at the end. */
export async function transfer(usesTransactions) {
  const {lines, expected, total} = await run('transfers', {transactions: usesTransactions});
  const isRight = total === expected;
  showStatements(lines, isRight,
    `The total is ${total}. ${isRight ? 'No money was lost.' : `It should be ${expected}: money has vanished.`}`);
  return total;
}

form.addEventListener('submit', (event) => {
  event.preventDefault();
  attempt(writeAndRead);
});

// The hints that each node reports, by their target, and the deliveries between two reports.

import {isCut, isRunning, node} from './cluster.js';

const canDeliver = (from, to, state) =>
  isRunning(node(from, state)) && !isCut(from, to, state) && ['RUNNING', 'STARTING'].includes(node(to, state).phase);

/** Returns the hints of each node. A node that does not run keeps those of its last report. */
export const reportedHints = (before, state) => !state.is_ready ? {}
  : Object.fromEntries(state.nodes.map((each) => [each.name, isRunning(each) ? each.hints : before[each.name] ?? {}]));

/** Returns each holder and target between which hints have moved. Hints that vanish behind a cut were deleted. */
export const deliveries = (before, state) => !state.is_ready ? []
  : Object.entries(before).flatMap(([from, hints]) => Object.keys(hints)
    .filter((to) => (node(from, state).hints[to] ?? 0) < hints[to] && canDeliver(from, to, state))
    .map((to) => ({from, to})));

/** Returns whether a node that can reach the target still reports a hint for it. */
export const expectsHint = (to, state) => state.nodes.some(({name, hints}) => to in hints && canDeliver(name, to, state));

/** Returns a text such as "2 hints for C, D"; empty if there is no hint. */
export function describeHints(hints = {}) {
  const count = Object.values(hints).reduce((sum, each) => sum + each, 0);
  return count === 0 ? '' : `${count} ${count === 1 ? 'hint' : 'hints'} for ${Object.keys(hints).join(', ')}`;
}

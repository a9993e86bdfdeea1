// The data ring. The lowest token is at the top, and tokens grow clockwise. Each range has one lane
// for each of its replicas, the first replica outside. So a line from the centre crosses the nodes
// that have one row.

import {ask, cached} from './api.js';
import {h, svg} from './dom.js';
import {host, percent, plural} from './format.js';
import {answered, isDown, nodeState, note, section, sortedNodes} from './parts.js';

const OUTER_RADIUS = 100;
const MAX_WIDTH = 42;
const MAX_LANE_WIDTH = 16;

/** The number of colours in the style sheet. A larger ring marks only the nodes that are down. */
const COLOURS = 8;

const askRing = cached('ring');

export async function dataRing(overview, parameters) {
  const keyspaces = (overview.works?.keyspaces ?? []).map(each => each.keyspace).sort();
  const keyspace = parameters.get('keyspace') ?? mostReplicated(overview.works?.keyspaces ?? []);
  const tables = overview.tables.filter(each => each.keyspace === keyspace).map(each => each.table);
  const table = parameters.get('table');
  const key = parameters.get('key');
  const {ownership_epoch, schema_version} = overview.metadata;
  const [ring, row] = await Promise.all([
    askRing([ownership_epoch, schema_version], keyspace ? {keyspace} : {}),
    table && key && ask('endpoints', {keyspace, table, key}),
  ]);
  return section('Data ring',
    h('p', {class: 'lead'}, 'Leaderless: every replica accepts reads and writes.'),
    answered(ring, tokens => figure(tokens, overview.nodes, keyspace, row?.value)),
    keyspace && h('form', {},
      h('label', {}, 'Keyspace', h('select', {name: 'keyspace'},
        [...new Set([...keyspaces, keyspace])].map(name =>
          h('option', {value: name, selected: name === keyspace}, name)))),
      h('label', {}, 'Table',
        h('input', {name: 'table', list: 'ring-tables', value: table, autocomplete: 'off'})),
      h('datalist', {id: 'ring-tables'}, tables.sort().map(name => h('option', {value: name}))),
      h('label', {}, 'Partition key',
        h('input', {name: 'key', value: key, autocomplete: 'off', placeholder: "id = 'anna'"})),
      h('button', {}, 'Find row')),
    h('div', {id: 'found', role: 'status'}, row && answered(row, ({replicas}) =>
      h('p', {}, `The row with key ${key} is on ${replicas.map(host).join(', ')}.`))));
}

function mostReplicated(keyspaces) {
  return keyspaces.toSorted((a, b) =>
    b.replication_factor - a.replication_factor || a.keyspace.localeCompare(b.keyspace))[0]?.keyspace;
}

function figure(tokens, allNodes, keyspace, row) {
  const arcs = arcsByAddress(tokens);
  const owners = sortedNodes(allNodes).filter(node => arcs.has(node.address));
  const isLarge = owners.length > COLOURS;
  const nodes = owners.map((node, index) => ({
    ...node,
    arcs: arcs.get(node.address),
    colour: isDown(node) ? 'down' : 'colour-' + (isLarge ? 0 : index),
  }));
  const lanes = tokens.reduce((most, token) => Math.max(most, token.replicas?.length ?? 1), 1);
  const width = Math.min(MAX_LANE_WIDTH, MAX_WIDTH / lanes);
  const wholeLanes = Array.from({length: lanes}, (_, lane) => ({from: 0, to: 1, lane}));
  const drawn = isLarge ? [{arcs: wholeLanes, colour: 'colour-0'}, ...nodes.filter(isDown)] : nodes;
  return h('div', {class: isLarge ? 'ring large' : 'ring'},
    svg('svg', {viewBox: '-108 -108 216 216', role: 'img', 'aria-label': 'The token ring'},
      hatching(),
      drawn.map(each => svg('path', {
        class: 'ranges ' + each.colour,
        d: each.arcs.map(arc => arcPath(arc, width)).join(''),
      }, each.address && svg('title', {}, host(each.address)))),
      row && marker(turnOf(row.token), lanes * width),
      svg('text', {y: -2, class: 'amount'}, plural(tokens.length, 'range')),
      svg('text', {y: 12}, keyspace ? `${plural(lanes, 'replica')} each` : 'first owners')),
    legend(isLarge ? nodes.toSorted((a, b) => isDown(b) - isDown(a)) : nodes));
}

function hatching() {
  const tile = {width: 3, height: 3, patternUnits: 'userSpaceOnUse', patternTransform: 'rotate(45)'};
  return svg('pattern', {id: 'hatch', ...tile}, svg('rect', {width: 0.8, height: 3}));
}

function legend(nodes) {
  // Rounded, because the arcs of a whole ring add up to 0.9999999999999999.
  const share = node => Number(node.arcs.reduce((all, arc) => all + arc.to - arc.from, 0).toFixed(9));
  return h('div', {},
    h('ul', {class: 'legend', tabindex: nodes.length > COLOURS && 0}, nodes.map(node => h('li', {},
      h('span', {class: 'swatch ' + node.colour}),
      h('span', {class: 'name'}, host(node.address), ' ', node.state !== 'UP' && nodeState(node)),
      h('span', {class: 'quiet'}, percent(share(node)))))),
    note('Each node’s share of the rows.'));
}

/** Returns the arcs of each node. An arc goes from one part of a full turn to another. */
function arcsByAddress(tokens) {
  const arcs = new Map();
  tokens.forEach((token, index) => {
    const from = index > 0 ? turnOf(tokens[index - 1].token) : turnOf(tokens.at(-1).token) - 1;
    const to = turnOf(token.token);
    (token.replicas ?? [token.address]).forEach((address, lane) => {
      if (!arcs.has(address)) arcs.set(address, []);
      arcs.get(address).push({from, to, lane});
    });
  });
  return arcs;
}

const turnOf = token => Number(token) / 2 ** 64 + 0.5;

function point(turn, radius) {
  const angle = 2 * Math.PI * turn;
  return `${(radius * Math.sin(angle)).toFixed(2)} ${(-radius * Math.cos(angle)).toFixed(2)}`;
}

/** Returns the outline of an arc. It has two halves, because an arc of SVG is never a full circle. */
function arcPath({from, to, lane}, width) {
  const outer = OUTER_RADIUS - lane * width;
  const inner = outer - 0.86 * width;
  const along = (radius, isClockwise, end) => [(from + to) / 2, end]
    .map(turn => `A${radius} ${radius} 0 0 ${Number(isClockwise)} ${point(turn, radius)}`).join('');
  return `M${point(from, outer)}${along(outer, true, to)}`
    + `L${point(to, inner)}${along(inner, false, from)}Z`;
}

function marker(turn, width) {
  const d = `M${point(turn, OUTER_RADIUS - width - 4)}L${point(turn, OUTER_RADIUS + 5)}`;
  return [svg('path', {class: 'halo', d}), svg('path', {class: 'marker', d})];
}

// The drawing that both rings share: five nodes, their links, the cuts, clients and messages.

import {LINKS, NAMES, isCut, isRunning, node, stage} from './cluster.js';
import {list, pause, svg} from './page.js';

/** The circle of each data centre, the angle of each node on it, and the place of its client. */
const LAYOUTS = {
  ONE_DATACENTER: {
    circles: [{centre: [0, 0], radius: 152, angles: {A: 234, B: 306, C: 378, D: 450, E: 522}}],
    clients: {A: [-218, 168], B: [-218, -160], C: [186, -168], D: [238, 70], E: [186, 172]},
  },
  TWO_DATACENTERS: {
    circles: [
      {centre: [-115, 0], radius: 105, angles: {A: 150, B: 270, C: 390}, box: {x: -297, width: 337}},
      {centre: [175, 0], radius: 91, angles: {D: 0, E: 180}, box: {x: 72, width: 245}},
    ],
    clients: {A: [-70, 174], B: [-196, -140], C: [-70, -168], D: [175, -161], E: [175, 174]},
  },
};

export const HOP_MILLIS = matchMedia('(prefers-reduced-motion: reduce)').matches ? 1 : 650;

export const onCircle = ({centre: [x, y], radius}, degrees, beyond = 0) => [
  x + (radius + beyond) * Math.sin(degrees * Math.PI / 180),
  y - (radius + beyond) * Math.cos(degrees * Math.PI / 180)];

const between = ([x1, y1], [x2, y2], share) => [x1 + (x2 - x1) * share, y1 + (y2 - y1) * share];
const line = ([x1, y1], [x2, y2], kind) => svg('line', {x1, y1, x2, y2, class: kind});
export const at = ([x, y]) => `translate(${x} ${y})`;

/** The side of the line from a to b on which a point lies, times its distance. */
const side = ([ax, ay], [bx, by], [x, y]) => (bx - ax) * (y - ay) - (by - ay) * (x - ax);

export function pill(text, y, kind) {
  const width = 16 + 7 * text.length;
  return svg('g', {class: `pill ${kind}`, transform: at([0, y])},
    svg('rect', {x: -width / 2, y: -10, width, height: 20, rx: 10}), svg('text', {}, text));
}

/** Returns the two sides of a partition; null if the cuts do not divide the nodes in two. */
function sides(state) {
  const first = NAMES.filter((name) => !isCut('A', name, state));
  const isDivided = LINKS.every(([one, other]) =>
    isCut(one, other, state) === (first.includes(one) !== first.includes(other)));
  return isDivided && first.length < NAMES.length ? [first, NAMES.filter((name) => !first.includes(name))] : null;
}

function pressable(element, action) {
  element.setAttribute('role', 'button');
  element.setAttribute('tabindex', 0);
  element.addEventListener('click', action);
  element.addEventListener('keydown', (event) => {
    if (!['Enter', ' '].includes(event.key)) return;
    event.preventDefault(); // the space bar would scroll the page
    action();
  });
  return element;
}

/** Links and nodes stay, so that they keep the keyboard focus. Their content is drawn again. */
export class Ring {
  #layout = LAYOUTS.ONE_DATACENTER;
  #wall = null;
  #clients = new Map();
  #drawn = new Map();

  constructor(element) {
    this.layers = Object.fromEntries(['back', 'links', 'wall', 'clients', 'nodes', 'messages']
      .map((name) => [name, element.appendChild(svg('g', {class: name}))]));
    const button = (layer, type, name) => [name, layer.appendChild(pressable(svg('g', {'data-name': name}),
      () => document.dispatchEvent(new CustomEvent(type, {detail: name}))))];
    this.links = Object.fromEntries(LINKS.map((name) => button(this.layers.links, 'press-link', name)));
    this.nodes = Object.fromEntries(NAMES.map((name) => button(this.layers.nodes, 'press-node', name)));
  }

  get circles() {
    return this.#layout.circles;
  }

  place(name) {
    const circle = this.circles.find(({angles}) => name in angles);
    return onCircle(circle, circle.angles[name]);
  }

  /** Leaves equal content alone. Otherwise a redraw between press and release would lose a click. */
  fill(element, ...children) {
    const content = svg('g', {}, ...children);
    if (this.#drawn.get(element)?.isEqualNode(content)) return;
    this.#drawn.set(element, content);
    element.replaceChildren(content);
  }

  /** The share of the way at which a link is cut. */
  #cutAt(from, to) {
    if (!this.#wall) return 0.5;
    const [one, other] = [from, to].map((name) => side(...this.#wall, this.place(name)));
    return one / (one - other);
  }

  /** A straight wall fits a partition whose sides are neighbours on the ring. */
  #drawWall(state) {
    const parts = sides(state);
    const crossed = NAMES.map((name, index) => [name, NAMES.at(index - 1)]).filter((ends) => isCut(...ends, state));
    this.#wall = parts && crossed.length === 2
      ? crossed.map(([one, other]) => between(this.place(one), this.place(other), 0.5)) : null;
    const middle = (names) => names.reduce((sum, name) => sum + this.place(name)[0], 0) / names.length;
    const title = (names) => {
      const voters = names.filter((name) => isRunning(node(name, state)));
      return voters.length === 0 ? '' : `${voters.length > NAMES.length / 2 ? 'majority' : 'minority'}: ${list(voters)}`;
    };
    const boxes = this.circles.map(({box}) => box).filter(Boolean);
    const titles = boxes.length > 0 ? ['America', 'Europe']
      : parts?.toSorted((one, other) => middle(one) - middle(other)).map(title) ?? [];
    const beyond = this.#wall && 62 / Math.hypot(this.#wall[0][0] - this.#wall[1][0], this.#wall[0][1] - this.#wall[1][1]);
    this.fill(this.layers.wall,
      boxes.map((box) => svg('rect', {class: 'datacenter', ...box, y: -213, height: 421, rx: 14})),
      this.#wall ? line(between(...this.#wall, -beyond), between(...this.#wall, 1 + beyond), '') : [],
      titles.map((text, index) => svg('text', {class: index ? 'end' : 'start', x: index ? 307 : -287, y: boxes.length ? -200 : -206}, text)));
  }

  /**
   * @param look returns the class and the further parts of a running node
   * @param linkKind returns the class of a link that is not cut
   */
  draw(state, look, linkKind = () => '') {
    this.#layout = LAYOUTS[state.layout];
    this.#drawWall(state);
    for (const [name, element] of Object.entries(this.links)) {
      const ends = [...name].map((end) => this.place(end));
      const cut = isCut(...name, state);
      element.setAttribute('class', cut ? 'cut' : linkKind(...name));
      element.setAttribute('aria-label', `${cut ? 'Heal' : 'Cut'} the link between ${list([...name])}`);
      this.fill(element, svg('title', {}, element.ariaLabel), line(...ends, 'target'), line(...ends, 'wire'),
        svg('g', {class: 'break', transform: at(between(...ends, cut ? this.#cutAt(...name) : 0.5))},
          svg('circle', {r: 8}), svg('path', {d: 'M-3-3 3 3M-3 3 3-3'})));
    }
    for (const each of state.nodes) {
      const element = this.nodes[each.name];
      const [kind, ...parts] = isRunning(each) ? look(each) : ['down', pill(each.phase.toLowerCase(), 27, 'off')];
      element.setAttribute('class', `${kind} ${each.name === stage.chosen ? 'chosen' : ''}`);
      element.setAttribute('transform', at(this.place(each.name)));
      this.fill(element, svg('circle', {class: 'halo', r: 30}), svg('circle', {class: 'body', r: 24}),
        svg('text', {class: 'name'}, each.name), parts,
        each.is_slow ? svg('g', {transform: at([-42, 0])}, pill('slow', 0, 'bad')) : []);
    }
  }

  /** Shows the request of a client beside its coordinator, and the answer. */
  client(name, request, answer = '…', kind = 'open') {
    const width = request.includes('LOCAL_QUORUM') ? 200 : 154;
    const [x, y] = this.#layout.clients[name];
    const place = [Math.min(Math.max(x, width / 2 - 293), 313 - width / 2), y];
    this.#clients.set(name, svg('g', {class: kind, 'data-name': name}, line(place, this.place(name), ''),
      svg('g', {transform: at(place)}, svg('rect', {x: -width / 2, y: -26, width, height: 52, rx: 9}),
        svg('text', {y: -10}, request),
        svg('text', {class: 'answer', y: 11}, answer))));
    this.layers.clients.replaceChildren(...this.#clients.values());
  }

  clearClients() {
    this.#clients.clear();
    this.layers.clients.replaceChildren();
  }

  /** Moves a message along a link. A cut stops it. */
  async send(from, to, kind, text = '') {
    if (from === to) return;
    const share = isCut(from, to) ? this.#cutAt(from, to) : 1;
    const width = Math.max(16, 12 + 7.5 * text.length);
    const height = text ? 22 : 16;
    const [one, other] = [from, to].map((name) => this.place(name));
    // A message keeps its distance from both nodes, so that their letters stay readable.
    const margin = (22 + width / 2) / Math.hypot(one[0] - other[0], one[1] - other[1]);
    const [start, end] = [Math.min(margin, share), Math.min(1 - margin, share)].map((part) => {
      const [x, y] = between(one, other, part);
      return `translate(${x}px, ${y}px)`;
    });
    // The style sheet moves the message, so that a recording of the elements includes the motion.
    const style = {'--from': start, '--to': end, '--hop': `${HOP_MILLIS}ms`};
    const message = this.layers.messages.appendChild(svg('g', {class: share < 1 ? `${kind} dropped` : kind, style},
      svg('rect', {x: -width / 2, y: -height / 2, width, height, rx: height / 2}), svg('text', {}, text)));
    await pause(share < 1 ? 1.5 * HOP_MILLIS : HOP_MILLIS);
    message.remove();
  }
}

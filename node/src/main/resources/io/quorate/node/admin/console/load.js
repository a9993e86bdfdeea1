// The load of the cluster, with its history since the page was opened.

import {h, svg} from './dom.js';
import {latency, rate} from './format.js';
import {hasMetrics, missingNodesNote, section} from './parts.js';

const KEPT_POINTS = 150;

/** A chart fills its width after this number of points, and then becomes denser. */
const FIRST_POINTS = 10;

const sum = valueOf => nodes => nodes.reduce((total, node) => total + valueOf(node), 0);
const worst = valueOf => nodes => Math.max(0, ...nodes.map(valueOf));

const CHARTS = [
  {title: 'Requests/s', format: rate, isSum: true, of: sum(node => node.requests_per_second)},
  {title: 'Errors/s', format: rate, isSum: true, of: sum(node => node.errors_per_second)},
  {title: 'Reads p99, worst node', format: latency, of: worst(node => node.reads.p99_micros)},
  {title: 'Writes p99, worst node', format: latency, of: worst(node => node.writes.p99_micros)},
].map(chart => ({...chart, points: []}));

export function recordLoad(nodes) {
  for (const chart of CHARTS) {
    chart.points = [...chart.points, chart.of(nodes.filter(hasMetrics))].slice(-KEPT_POINTS);
  }
}

export function load(nodes) {
  const atLeast = nodes.every(hasMetrics) ? '' : '≥ ';
  return section('Load',
    h('dl', {id: 'load'}, CHARTS.map(chart => h('div', {},
      h('dt', {}, chart.title),
      h('dd', {class: 'value'}, chart.isSum && atLeast, chart.format(chart.points.at(-1))),
      h('dd', {}, sparkline(chart.points))))),
    missingNodesNote(nodes));
}

function sparkline(points) {
  const highest = Math.max(...points, 1e-9);
  const corners =
    points.map((point, index) => `${index},${(29 - 27 * point / highest).toFixed(1)}`);
  const viewBox = `0 0 ${Math.max(FIRST_POINTS, points.length) - 1} 30`;
  return svg('svg', {class: 'spark', viewBox, preserveAspectRatio: 'none', 'aria-hidden': 'true'},
    svg('polyline', {points: corners.join(' ')}));
}

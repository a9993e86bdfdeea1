// The versions of a row. Replicas compare them by their timestamps, and so does the page.

import {byId, html, list} from './page.js';

const SHOWN_WRITES = 3;
const CLOCK = new Intl.DateTimeFormat('en-GB', {hour: '2-digit', minute: '2-digit', second: '2-digit', fractionalSecondDigits: 3});

export const EMPTY = {value: 0, timestamp_micros: 0};

const isLater = (one, other) => one.timestamp_micros > other.timestamp_micros;

export const latest = (versions) => versions.reduce((found, each) => isLater(each, found) ? each : found, EMPTY);

/** A read is stale if it misses a write that was acknowledged before. */
export const isStale = (found, writes) => writes.some(({version, is_acknowledged}) => is_acknowledged && isLater(version, found));

function distance(earlier, later) {
  const millis = (later.timestamp_micros - earlier.timestamp_micros) / 1000;
  return millis < 1000 ? `${Math.ceil(millis)} ms` : `${(millis / 1000).toFixed(1)} s`;
}

function explain(gone, copies, label) {
  const quoted = ({value}) => `“${label(value)}”`;
  const winners = [...new Set(copies.map(quoted))];
  return winners.length > 1 ? `${list(winners)} have replaced ${quoted(gone)}: their timestamps are later.`
    : `${winners[0]} has replaced ${quoted(gone)}: its timestamp is ${distance(gone, copies[0])} later.`;
}

/**
 * Shows the timestamps of the last writes, and why an acknowledged write is on no replica.
 *
 * @param copies the version on each replica; undefined for a replica that has never answered
 * @param label returns the name of a value
 */
export function showVersions(writes, copies, label) {
  const isReplaced = ({version}) => version.timestamp_micros > 0 && copies.every((copy) => copy && isLater(copy, version));
  const item = (write) => html(isReplaced(write) ? 's' : 'span', {}, html('b', {}, label(write.version.value)), ' ',
    write.version.timestamp_micros ? CLOCK.format(write.version.timestamp_micros / 1000) : 'unknown');
  const gone = copies.length > 0 && writes.findLast((write) => write.is_acknowledged && isReplaced(write))?.version;
  byId('versions').replaceChildren(
    html('p', {}, writes.length > 0 ? ['Timestamps', writes.slice(-SHOWN_WRITES).map(item)] : []),
    html('p', {}, gone ? explain(gone, copies, label) : ''));
}

// The consistency levels that the clients use, whether their reads see the last write, and the
// stale reads that the nodes have measured. The node computes the verdicts and the advice.

import {ask} from './api.js';
import {h} from './dom.js';
import {NONE, clientName, count, duration, latency, percent, plural, tableName} from './format.js';
import {askHistory, historyChart} from './history.js';
import {overlap} from './overlap.js';
import {briefEventList} from './page-events.js';
import {historyKey, periodChoice, periodOf, recentEvents} from './page-history.js';
import {
  answered, bad, facts, link, note, numberColumn, origin, pageHead, section, table, textColumn,
  unansweredNote,
} from './parts.js';

const VERDICT_STYLES = {ALWAYS: 'yes', IN_DATACENTER: 'partly', OWN_WRITES: 'partly', NOT_ALWAYS: 'no'};
const NO_REQUESTS = 'No reads or writes in the last 30 to 60 minutes.';

export async function consistencyPage(overview, parameters) {
  const name = parameters.get('table');
  const period = periodOf(parameters);
  const [report, history] = await Promise.all([
    ask('cluster/consistency', name ? {table: name} : {}), askHistory(period),
  ]);
  return [
    pageHead(name ? [h('a', {href: '#consistency'}, 'Consistency'), ' / ', name] : 'Consistency',
      name && h('input', {type: 'hidden', name: 'table', value: name}), periodChoice(period)),
    h('div', {}, answered(report, value =>
      [limits(value), name ? oneTable(value.result) : allTables(value.result)])),
    answered(history, value => staleHistory(value, period)),
  ];
}

/** Says which requests the verdicts lack. */
function limits(report) {
  const omitted = report.result.omitted_requests;
  return h('div', {},
    unansweredNote(report, ' The verdicts lack their requests, which may use weaker levels.'),
    omitted > 0 && note(bad(`The verdicts lack ${plural(omitted, 'request')}: too many tables are in use.`)));
}

function allTables({tables, sample_probability}) {
  const levels = uses => [...new Set(uses.map(levelName))].map(each => h('div', {}, each));
  return section('Tables, in the last 30 to 60 minutes',
    h('div', {id: 'consistency'}, table(tables, [
      textColumn('Table', each => link('consistency', {table: tableName(each)}, tableName(each))),
      textColumn('Replicas', each => Object.values(each.replicas).join(' + ')),
      textColumn('Writes', each => each.writes.length > 0 ? levels(each.writes) : NONE),
      textColumn('Reads', each => each.reads.length > 0 ? levels(each.reads) : NONE),
      textColumn('Worst case', each => each.weakest ? overlap(each.weakest.replicas, true) : NONE),
      textColumn('Reads see the last write', each => [verdict(each), each.change && cheapest(each.change)]),
      textColumn('Stale reads', ({stale, stale_now}) => stale.samples === 0 ? NONE
        : [staleShare(stale), stale_now.samples > 0 && h('small', {}, 'now ', staleShare(stale_now))]),
    ], NO_REQUESTS)),
    tables.length > 0 && note('A read sees the last write if the replicas ',
      h('span', {class: 'written'}, 'written'), ' and the replicas ', h('span', {class: 'read'}, 'read'),
      ' overlap: W + R > N. ', sampling(sample_probability)));
}

const levelName = use =>
  use.level + (use.serial_level ? ` with IF at ${use.serial_level}` : '') + (use.causal ? ', causal' : '');

const verdict = each => [
  h('span', {class: 'state ' + (VERDICT_STYLES[each.verdict] ?? 'plain')}, each.summary),
  each.replication_changing && h('small', {}, 'The replication is changing; this is the worse case.'),
];

const cheapest = ({writes, reads}) => h('small', {}, writes || reads
  ? ['To close the gap, ', [writes && `write at ${writes}`, reads && `read at ${reads}`].filter(Boolean).join(' and '), '.']
  : 'The levels of the last 30 seconds have no gap.');

const staleShare = ({share, samples}) =>
  [share > 0 ? bad(percent(share)) : 'none', ` of ${count(samples)} sampled`];

const sampling = probability => probability > 0
  ? 'Only reads that can be stale are sampled. The sample cannot see other data centres, and it trusts'
    + ' the timestamps of clients.'
  : 'Sampling is off: stale_read_sample_probability is 0.';

function oneTable({tables: [shown], sample_probability}) {
  if (!shown) return section('Levels in use', h('p', {class: 'empty'}, NO_REQUESTS));
  return [
    h('div', {class: 'pair'}, verdictSection(shown), staleSection(shown, sample_probability)),
    section('Levels in use, in the last 30 to 60 minutes', levelTable(shown)),
  ];
}

function verdictSection(shown) {
  const {weakest, change, writes, reads} = shown;
  return section('Reads see the last write', h('div', {class: 'verdict'},
    weakest && overlap(weakest.replicas),
    h('div', {},
      h('p', {}, verdict(shown)),
      weakest && h('p', {}, 'The drawing shows the worst case of ',
        h('span', {class: 'written'}, `a write at ${levelName(writes[weakest.write])}`), ' and ',
        h('span', {class: 'read'}, `a read at ${levelName(reads[weakest.read])}`), '.'),
      change && h('p', {}, h('strong', {}, 'Cheapest change: '), change.advice))));
}

function staleSection({stale, stale_now}, probability) {
  const measured = sample => sample.samples === 0 ? 'no samples' : [staleShare(sample),
    h('small', {}, `${percent(sample.low)} to ${percent(sample.high)}, with 95% confidence`)];
  const age = millis => latency(1000 * Math.max(1, millis));
  return section('Stale reads',
    facts([
      ['Last 15 to 30 s', measured(stale_now)],
      ['Last 30 to 60 min', measured(stale)],
      stale.stale > 0 && ['Age of missed writes',
        `${age(stale.mean_age_millis)} on average, at most ${age(stale.max_age_millis)}`],
    ]),
    note(sampling(probability)));
}

function levelTable({writes, reads, weakest, change}) {
  const uses = [...reads, ...writes];
  const isWeakest = use => change && weakest && [reads[weakest.read], writes[weakest.write]].includes(use);
  return h('div', {id: 'levels'}, table(uses, [
    textColumn('Level', use => [
      `${reads.includes(use) ? 'Reads' : 'Writes'} at ${levelName(use)} `,
      isWeakest(use) && h('span', {class: 'state plain'}, 'worst case'),
      use.statements.map(text => h('code', {}, text)),
      use.clients.map(({client, share}) => origin('Client', clientName(client), share)),
    ]),
    textColumn('Coordinated in', use => use.datacenter),
    numberColumn('Requests', use => count(use.requests)),
    numberColumn('Failures', use => use.failures > 0 ? bad(count(use.failures)) : 0),
    numberColumn('p99', use => latency(use.p99_micros)),
    numberColumn('Last used', use => use.idle_seconds < 5 ? 'now' : `${duration(use.idle_seconds)} ago`),
  ], NO_REQUESTS));
}

function staleHistory(history, period) {
  const {metrics} = history.result;
  const stale_share = metrics.weak_reads_per_second.map((weak, step) =>
    weak > 0 ? metrics.stale_reads_per_second[step] / weak : null);
  const withShare = {...history, result: {...history.result, metrics: {...metrics, stale_share}}};
  return h('div', {class: 'pair', id: 'stale'},
    section('Stale reads over time, in all tables',
      h('div', {class: 'charts'}, [
        {title: 'Stale reads', unit: 'sampledShare', lines: {'': 'stale_share'}, samples: 'read_samples_per_second'},
        {title: 'Pending hints', unit: 'count', lines: {'': 'hints'}},
      ].map(each => historyChart(withShare, each))),
      historyKey(history, period)),
    recentEvents(history, briefEventList));
}

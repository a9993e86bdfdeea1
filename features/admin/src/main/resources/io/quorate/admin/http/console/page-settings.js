// The keys of quorate.yaml, with the values that the node of the console uses.

import {ask} from './api.js';
import {h} from './dom.js';
import {host} from './format.js';
import {answered, note, pageHead, section, table, textColumn} from './parts.js';

const ORIGINS = {
  default: 'the default', file: 'quorate.yaml', cluster: 'set for the cluster', local: 'set on this node',
};

export async function settingsPage(overview, parameters) {
  const text = parameters.get('text') ?? '';
  const [all, changeable] = await Promise.all([ask('settings', {all: true}), ask('settings')]);
  return [
    pageHead(`Settings of ${host(overview.answered_by)}`,
      h('label', {}, 'Name', h('input', {name: 'text', value: text, placeholder: 'timeout'})),
      h('button', {}, 'Filter')),
    answered(all, settings => answered(changeable, atRunTime => {
      const names = new Set(atRunTime.map(each => each.name));
      const matching = settings.filter(each => each.name.includes(text.trim().toLowerCase()))
        .sort((a, b) => a.name.localeCompare(b.name));
      const isDefault = each => each.origin === 'default';
      return h('div', {id: 'settings'},
        section('Set by an operator', settingTable(matching.filter(each => !isDefault(each)), names),
          note('Change a setting at run time with “nodetool settings set NAME VALUE”. For the others, edit',
            ' quorate.yaml and restart the node. Another node may have other values: open its console.')),
        section('Defaults', settingTable(matching.filter(isDefault), names)));
    })),
  ];
}

function settingTable(settings, changeable) {
  return table(settings, [
    // A long name may break after an underscore.
    textColumn('Setting', each => each.name.split(/(?<=_)/).map(part => [part, h('wbr', {})])),
    textColumn('Value', each => [h('code', {}, each.value), overridden(each)]),
    textColumn('From', each => ORIGINS[each.origin]),
    textColumn('Changes', each => changeable.has(each.name) ? 'at run time' : 'at a restart'),
  ], 'No matching settings.');
}

function overridden({origin, configured, cluster}) {
  if (origin === 'local' && cluster) return h('small', {}, `instead of the cluster’s ${cluster}`);
  return ['local', 'cluster'].includes(origin) && h('small', {}, `instead of ${configured}`);
}

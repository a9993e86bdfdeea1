// Amounts and names as text.

export const NONE = '–';

/** Leaves out a default port. Another one may be all that tells two nodes apart. */
export const host = address => address.replace(/^\[?(.*?)\]?:(7000|9042)$/, '$1');

export const tableName = table => `${table.keyspace}.${table.table}`;
export const words = constant => constant.toLowerCase().replaceAll('_', ' ');
export const sentence = text => text[0].toUpperCase() + text.slice(1) + (text.endsWith('.') ? '' : '.');
export const count = number => Math.round(number).toLocaleString('en');
export const rate = number => number > 0 && number < 9.95 ? number.toFixed(1) : count(number);

export const clientName = client =>
  `${client.application || 'unnamed client'}${client.role && ` (role ${client.role})`} at ${client.host}`;

export const filterName = filter =>
  Object.entries(filter)
    .map(([part, value]) => value ? `${part} ${JSON.stringify(value)}` : `no ${part}`).join(', ');

export function plural(number, one, many = one + 's') {
  return `${count(number)} ${number === 1 ? one : many}`;
}

/** Returns a list such as "a, b and 3 more". */
export function some(names, limit = 5, total = names.length) {
  const more = total - limit;
  return names.slice(0, limit).join(', ') + (more > 0 ? ` and ${more} more` : '');
}

/** Never rounds a part to 0% or 100%. */
export function percent(share) {
  if (share > 0 && share < 0.001) return '< 0.1%';
  if (share > 0.999 && share < 1) return '> 99.9%';
  const isNearEnd = (share > 0 && share < 0.1) || (share > 0.99 && share < 1);
  return (100 * share).toFixed(isNearEnd ? 1 : 0) + '%';
}

export function bytes(number) {
  const units = ['B', 'KiB', 'MiB', 'GiB', 'TiB', 'PiB'];
  let unit = 0;
  while (number >= 999.5 && unit < units.length - 1) {
    number /= 1024;
    unit++;
  }
  return (unit && number < 99.5 ? number.toPrecision(3) : Math.round(number)) + ' ' + units[unit];
}

export function latency(micros) {
  if (!micros) return NONE;
  if (micros < 100) return '< 0.1 ms';
  if (micros >= 120e6) return duration(micros / 1e6);
  return micros >= 999_500 ? (micros / 1e6).toFixed(2) + ' s' : rate(micros / 1000) + ' ms';
}

/** Returns a measured time, rounded. A time that an operator has set needs `exactDuration`. */
export function duration(seconds) {
  if (seconds < 120) return Math.round(seconds) + ' s';
  if (seconds < 7200) return Math.round(seconds / 60) + ' min';
  const rounded = number => Number(number.toFixed(number < 10 ? 1 : 0));
  return seconds < 172800 ? rounded(seconds / 3600) + ' h' : rounded(seconds / 86400) + ' days';
}

/** Returns a time such as "2 h 30 min". */
export function exactDuration(seconds) {
  const days = Math.floor(seconds / 86400);
  const rest = [[Math.floor(seconds / 3600) % 24, 'h'], [Math.floor(seconds / 60) % 60, 'min'], [seconds % 60, 's']];
  return [days > 0 && plural(days, 'day'), ...rest.map(([amount, unit]) => amount > 0 && `${amount} ${unit}`)]
    .filter(Boolean).join(' ') || '0 s';
}

export function time(millis) {
  return new Date(millis).toLocaleString([], {dateStyle: 'medium', timeStyle: 'short'});
}

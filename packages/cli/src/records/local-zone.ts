/**
 * Finds the zone in which this machine's programs write local times. `Intl` alone is not enough: for a path or a POSIX
 * rule in TZ, it reports no zone or a wrong one.
 */
import { existsSync, readFileSync, realpathSync } from 'node:fs';
import { timeZoneNamed } from '@mendlog/query';
import { ifAvailable } from '../common/file-errors.ts';

const SYSTEM_FILE = '/etc/localtime';
/** Matches a POSIX rule without daylight saving time, such as JST-9. Its offset counts westwards. */
const FIXED_RULE = /^(?:<[\w+-]+>|[a-z]{3,})([+-]?)(\d\d?)(?::(\d\d)(?::00)?)?$/i;
/** Matches the abbreviations that only `Intl` takes for zones, such as BST for Bangladesh. */
const ABBREVIATION = /^(?!GMT|UCT|[CEMW]ET|[EMH]ST)[A-Z]{2}T$/i;

/** Returns the zone as a partition's `timeZone`, or undefined if it has neither a name nor a fixed offset. */
export function localZone(tz: string | undefined = process.env.TZ): string | undefined {
  if (tz === undefined) {
    const { timeZone } = new Intl.DateTimeFormat().resolvedOptions();
    return (timeZone && named(timeZone)) ?? inFile(SYSTEM_FILE);
  }
  const value = tz.replace(/^:/, '');
  if (value === '') return 'UTC';
  return value.startsWith('/') ? inFile(value) : (fixed(value) ?? named(value));
}

function inFile(path: string): string | undefined {
  // A container without a zone is in UTC.
  if (path === SYSTEM_FILE && !existsSync(path)) return 'UTC';
  return ifAvailable(() => {
    const [, name] = /\/zoneinfo[^/]*\/(.+)/.exec(realpathSync(path)) ?? [];
    // A zone file ends with its current POSIX rule.
    return (name && named(name)) ?? fixed(readFileSync(path, 'latin1').split('\n').at(-2) ?? '');
  });
}

function fixed(rule: string): string | undefined {
  const [, sign, hours, minutes = '00'] = FIXED_RULE.exec(rule) ?? [];
  if (hours === undefined) return undefined;
  const offset = `${hours.padStart(2, '0')}:${minutes}`;
  return offset === '00:00' ? 'UTC' : named(`${sign === '-' ? '+' : '-'}${offset}`);
}

function named(name: string): string | undefined {
  if (ABBREVIATION.test(name)) return undefined;
  return ifAvailable(() => {
    const format = new Intl.DateTimeFormat('en', { timeZone: name.replace(/^(?:posix|right)\//, '') });
    return timeZoneNamed(format.resolvedOptions().timeZone).name;
  });
}

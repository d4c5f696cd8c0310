/**
 * Reads, validates and merges settings from a file, the environment and command-line options.
 *
 *   options > environment > file > default
 *
 * Each source is validated separately, even if overridden, so that an error names the source of the mistake.
 */
import { MendlogError, messageOf, similarName } from '@mendlog/core';
import { isObject } from '../../common/is-object.ts';
import { duplicateKeyOf, jsonSyntaxError } from '../../common/json-problems.ts';
import { checkPeers, peersFromText } from '../../common/peer-list.ts';
import { isPlatformVariable } from './platform-variables.ts';
import { type Config, isSettingKey, SETTING_KEYS, type SettingKey, settingOf } from './setting-keys.ts';

/** Validated values by key. */
export type Source = ReadonlyMap<SettingKey, unknown>;

const BACKSLASH = 'a backslash in a string must be doubled: \\\\';
const PREFIX = 'MENDLOG_';
/**
 * Variables that are not settings. The secret never goes in a configuration file, MENDLOG_CLUSTER is for
 * commands that call a running cluster, and the others are for tests and tools.
 */
const OTHER_VARIABLES: readonly string[] = [
  'MENDLOG_CLUSTER',
  'MENDLOG_TOKEN',
  'MENDLOG_CLUSTER_SECRET',
  'MENDLOG_PREVIOUS_SECRET',
  'MENDLOG_LOG_LEVEL',
  'MENDLOG_KERNEL',
  'MENDLOG_TEST_SEED',
  'MENDLOG_TEST_SCALE',
  'MENDLOG_UPDATE_DOCS',
  'MENDLOG_DASHBOARDS',
];

export function optionOf(key: SettingKey): string {
  return settingOf(key).flag ?? `the option for ${key}`;
}

/**
 * The settings that are paths. They are relative to the configuration file if set there, otherwise to the working
 * directory.
 */
export const PATH_KEYS: readonly SettingKey[] = SETTING_KEYS.filter((key) => settingOf(key).form === 'path');

const SECTIONS = [...new Set(SETTING_KEYS.flatMap((key) => /^(.+)\./.exec(key)?.[1] ?? []))];

/** Returns a setting's environment variable: MENDLOG_MERKLE_SEGMENT_SIZE for `merkle.segmentSize`. */
export function variableOf(key: SettingKey): string {
  return PREFIX + key.replace(/[A-Z]/g, '_$&').replaceAll('.', '_').toUpperCase();
}

/** Parses a configuration file. `name` is used in error messages. Throws BAD_CONFIG. */
export function settingsOfFile(saved: string, name: string): Source {
  // Some editors add a byte-order mark.
  const text = saved.replace(/^\ufeff/, '');
  if (text.trim() === '') throw new MendlogError('BAD_CONFIG', `${name} is empty: write {} for no settings`);
  let content: unknown;
  try {
    content = JSON.parse(text);
  } catch (cause) {
    const reason = jsonSyntaxError(text) ?? messageOf(cause).replaceAll('\n', ' ');
    throw new MendlogError('BAD_CONFIG', `${name} is not JSON: ${reason}`, { cause });
  }
  if (!isObject(content)) throw new MendlogError('BAD_CONFIG', `${name} does not contain a JSON object`);
  const repeated = duplicateKeyOf(text);
  if (repeated !== undefined)
    throw new MendlogError('BAD_CONFIG', `duplicate key ${repeated} in ${name}: remove one`);
  const found = new Map<SettingKey, unknown>();
  addSection(content, '', { found, name });
  return found;
}

/** Parses the MENDLOG_ environment variables. Throws BAD_CONFIG. */
export function settingsOfEnvironment(env: Readonly<Record<string, string | undefined>>): Source {
  const keyOf = new Map(SETTING_KEYS.map((key) => [variableOf(key), key]));
  const found = new Map<SettingKey, unknown>();
  for (const [variable, text] of Object.entries(env)) {
    if (!variable.startsWith(PREFIX) || text === undefined || OTHER_VARIABLES.includes(variable)) continue;
    const key = keyOf.get(variable);
    if (key === undefined) {
      if (isPlatformVariable(variable, text)) continue;
      const known = [
        ...keyOf.keys(),
        'MENDLOG_CLUSTER',
        'MENDLOG_TOKEN',
        'MENDLOG_CLUSTER_SECRET',
        'MENDLOG_LOG_LEVEL',
      ];
      const advice =
        suggestionFor(variable, PREFIX, known) ?? 'unset it, or see docs/configuration.md for the variables';
      throw new MendlogError('BAD_CONFIG', `unknown variable ${variable}: ${advice}`);
    }
    found.set(key, checked(key, valueFromText(text, key, variable), { where: variable, shown: text }));
  }
  return found;
}

/** Validates command-line options, skipping those that are `undefined`. Throws BAD_CONFIG. */
export function settingsOfOptions(options: Readonly<Partial<Record<SettingKey, unknown>>>): Source {
  const found = new Map<SettingKey, unknown>();
  for (const key of SETTING_KEYS) {
    const value = options[key];
    if (value !== undefined) found.set(key, checked(key, value, { where: optionOf(key) }));
  }
  return found;
}

/** Merges the sources and fills in the defaults. Earlier sources take precedence. */
export function mergeSettings(sources: readonly Source[]): Config {
  const merged = new Map(sources.toReversed().flatMap((source) => [...source]));
  const values = SETTING_KEYS.map((key) => [key, settingOf(key).schema.parse(merged.get(key))]);
  return Object.freeze(Object.fromEntries(values.filter(([, value]) => value !== undefined)));
}

type Section = Readonly<Record<string, unknown>>;

function addSection(
  section: Section,
  prefix: string,
  into: { found: Map<SettingKey, unknown>; name: string },
): void {
  const { found, name } = into;
  for (const [part, value] of Object.entries(section)) {
    const key = prefix + part;
    if (isSettingKey(key)) {
      // The key appears both nested and in dotted form.
      if (found.has(key)) throw new MendlogError('BAD_CONFIG', `duplicate key ${key} in ${name}: remove one`);
      // JSON reads "C:\temp" as a tab and "emp".
      if (typeof value === 'string' && /[\b\f\n\r\t]/.test(value))
        throw new MendlogError('BAD_CONFIG', `${key} in ${name} is ${shownAs(value)}: ${BACKSLASH}`);
      found.set(key, checked(key, value, { where: `${key} in ${name}` }));
    } else if (SECTIONS.includes(key)) {
      if (!isObject(value)) {
        throw new MendlogError('BAD_CONFIG', `${key} in ${name} is ${shownAs(value)}: expected an object`);
      }
      addSection(value, `${key}.`, into);
    } else {
      throw new MendlogError('BAD_CONFIG', `unknown key ${key} in ${name}: ${adviceForKey(key)}`);
    }
  }
}

/** Suggests a similar key in the section of an unknown key, or else lists that section's keys. */
function adviceForKey(key: string): string {
  const section = SECTIONS.filter((one) => key.startsWith(`${one}.`))
    .sort()
    .at(-1);
  const prefix = section === undefined ? '' : `${section}.`;
  const known = [...SETTING_KEYS, ...SECTIONS].filter((one) => one.startsWith(prefix));
  const direct = known.filter((one) => !one.includes('.', prefix.length)).sort();
  return suggestionFor(key, prefix, known) ?? `expected one of ${direct.join(', ')}`;
}

/** Suggests a known name that is similar after the prefix, which all share and which would make short names alike. */
function suggestionFor(name: string, prefix: string, known: readonly string[]): string | undefined {
  const rest = (whole: string): string => whole.slice(prefix.length);
  const similar = similarName(rest(name), known.map(rest));
  return similar && `did you mean ${prefix}${similar}?`;
}

function checked(
  key: SettingKey,
  value: unknown,
  { where, shown = value }: { where: string; shown?: unknown },
): unknown {
  // The schema would replace undefined with a default, but here it means that the value did not parse.
  const isValid = value !== undefined && settingOf(key).schema.safeParse(value).success;
  if (isValid && key === 'peers') checkPeers(value, where);
  if (isValid) return value;
  throw new MendlogError('BAD_CONFIG', `${where} is ${shownAs(shown)}: expected ${settingOf(key).expected}`);
}

const SHOWN_CHARACTERS_MAX = 80;

function shownAs(value: unknown): string {
  const json = JSON.stringify(value) ?? 'nothing';
  return json.length <= SHOWN_CHARACTERS_MAX ? json : `${json.slice(0, SHOWN_CHARACTERS_MAX)}...`;
}

/** Strips quotes and whitespace, which container env files keep but a shell would remove. */
export function withoutWrapping(text: string): string {
  const trimmed = text.trim();
  return /^(["']).*\1$/s.test(trimmed) && trimmed.length > 1 ? trimmed.slice(1, -1) : trimmed;
}

/** Parses a variable's text. Returns undefined if it is not a valid value. Throws BAD_CONFIG. */
function valueFromText(given: string, key: SettingKey, variable: string): unknown {
  const text = withoutWrapping(given);
  switch (settingOf(key).form) {
    // A path may contain any characters, so it is used verbatim and checked when it is opened.
    case 'path':
      return given;
    case 'text':
      return text;
    case 'list':
      return text.split(',').map((part) => part.trim());
    case 'number':
      return /^[0-9]+(\.[0-9]+)?$/.test(text) ? Number(text) : undefined;
    case 'urls':
      return peersFromText(text, variable);
  }
}

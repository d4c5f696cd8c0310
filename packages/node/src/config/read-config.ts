/**
 * Settings from a file, the environment and the options of a command, checked, and merged into one.
 *
 *   options > environment > file > default
 *
 * Each source is checked on its own, also where a stronger one overrides it, so that a mistake is told
 * with the place where it was made.
 */
import { MendlogError, messageOf, nearestName } from '@mendlog/core';
import { duplicateKeyOf } from '../common/json-duplicate-key.js';
import { BACKSLASH, jsonSyntaxError } from '../common/json-syntax-error.js';
import { checkPeers, peersFromText } from '../common/peer-list.js';
import { isOfPlatform } from './platform-variables.js';
import { type Config, factsOf, isSettingKey, SETTING_KEYS, type SettingKey, Settings } from './settings.js';

/** Checked values by key. */
export type Source = ReadonlyMap<SettingKey, unknown>;

const PREFIX = 'MENDLOG_';
/**
 * Variables that are no settings: the secret is in no file of settings, MENDLOG_CLUSTER is for commands that ask a running
 * cluster, and the others are for tests and tools.
 */
const OTHER_VARIABLES: readonly string[] = [
  'MENDLOG_CLUSTER',
  'MENDLOG_TOKEN',
  'MENDLOG_CLUSTER_SECRET',
  'MENDLOG_LOG_LEVEL',
  'MENDLOG_KERNEL',
  'MENDLOG_TEST_SEED',
  'MENDLOG_FUZZ_SEED',
  'MENDLOG_UPDATE_DOCS',
  'MENDLOG_DASHBOARDS',
];

/** Settings that have an option of the command line. */
const OPTIONS: Partial<Record<SettingKey, string>> = {
  id: '--id',
  dataDir: '--data',
  listen: '--listen',
  peers: '--peer',
  secretFile: '--secret-file',
  'ports.base': '--base-port',
};

export function optionOf(key: SettingKey): string {
  return OPTIONS[key] ?? `the option for ${key}`;
}

/** In a file they are relative to it; elsewhere to the working folder. */
export const PATH_KEYS: readonly SettingKey[] = [
  'dataDir',
  'secretFile',
  'tls.certFile',
  'tls.keyFile',
  'tls.clientCaFile',
];

const SECTIONS = [...new Set(SETTING_KEYS.flatMap((key) => /^(.+)\./.exec(key)?.[1] ?? []))];

/** `merkle.segmentSize` is MENDLOG_MERKLE_SEGMENT_SIZE. */
export function variableOf(key: SettingKey): string {
  return PREFIX + key.replace(/[A-Z]/g, '_$&').replaceAll('.', '_').toUpperCase();
}

/** What a file holds. `name` is the file's, for messages. Throws BAD_CONFIG. */
export function settingsOfFile(text: string, name: string): Source {
  if (text.trim() === '') throw new MendlogError('BAD_CONFIG', `${name} is empty: write {} for no settings`);
  let content: unknown;
  try {
    // Some editors put a byte-order mark before it.
    content = JSON.parse(text.replace(/^\ufeff/, ''));
  } catch (cause) {
    const why = jsonSyntaxError(text) ?? messageOf(cause).replaceAll('\n', ' ');
    throw new MendlogError('BAD_CONFIG', `${name} is not JSON: ${why}`, { cause });
  }
  if (!isSection(content)) throw new MendlogError('BAD_CONFIG', `${name} does not hold a JSON object`);
  const repeated = duplicateKeyOf(text);
  if (repeated !== undefined)
    throw new MendlogError('BAD_CONFIG', `${repeated} stands twice in ${name}: say it once`);
  const found = new Map<SettingKey, unknown>();
  addSection(content, '', { found, name });
  return found;
}

/** What the MENDLOG_ variables say. Throws BAD_CONFIG. */
export function settingsOfEnvironment(env: Readonly<Record<string, string | undefined>>): Source {
  const keyOf = new Map(SETTING_KEYS.map((key) => [variableOf(key), key]));
  const found = new Map<SettingKey, unknown>();
  for (const [variable, text] of Object.entries(env)) {
    if (!variable.startsWith(PREFIX) || text === undefined || OTHER_VARIABLES.includes(variable)) continue;
    const key = keyOf.get(variable);
    if (key === undefined) {
      if (isOfPlatform(variable, text)) continue;
      const nearest = nearestName(variable, [
        ...keyOf.keys(),
        'MENDLOG_CLUSTER',
        'MENDLOG_TOKEN',
        'MENDLOG_CLUSTER_SECRET',
        'MENDLOG_LOG_LEVEL',
      ]);
      throw new MendlogError('BAD_CONFIG', `unknown variable ${variable}: did you mean ${nearest}?`);
    }
    found.set(key, checked(key, valueFromText(text, key, variable), { where: variable, shown: text }));
  }
  return found;
}

/** What the options of a command say; `undefined` is an option that was not given. Throws BAD_CONFIG. */
export function settingsOfOptions(options: Readonly<Partial<Record<SettingKey, unknown>>>): Source {
  const found = new Map<SettingKey, unknown>();
  for (const key of SETTING_KEYS) {
    const value = options[key];
    if (value !== undefined) found.set(key, checked(key, value, { where: optionOf(key) }));
  }
  return found;
}

/** The first source is the strongest. */
export function mergeSettings(sources: readonly Source[]): Config {
  const merged = new Map(sources.toReversed().flatMap((source) => [...source]));
  return Object.freeze(Settings.parse(Object.fromEntries(merged)));
}

type Section = Readonly<Record<string, unknown>>;

function isSection(value: unknown): value is Section {
  return typeof value === 'object' && value !== null && !Array.isArray(value);
}

function addSection(
  section: Section,
  prefix: string,
  into: { found: Map<SettingKey, unknown>; name: string },
): void {
  const { found, name } = into;
  for (const [part, value] of Object.entries(section)) {
    const key = prefix + part;
    if (isSettingKey(key)) {
      // Once in its section, and once with a dot.
      if (found.has(key)) throw new MendlogError('BAD_CONFIG', `${key} stands twice in ${name}: say it once`);
      // JSON reads "C:\temp" as a tab and "emp".
      if (typeof value === 'string' && /[\b\f\n\r\t]/.test(value))
        throw new MendlogError('BAD_CONFIG', `${key} in ${name} is ${shownAs(value)}: ${BACKSLASH}`);
      found.set(key, checked(key, value, { where: `${key} in ${name}` }));
    } else if (SECTIONS.includes(key)) {
      if (!isSection(value)) {
        throw new MendlogError('BAD_CONFIG', `${key} in ${name} is ${shownAs(value)}: expected an object`);
      }
      addSection(value, `${key}.`, into);
    } else {
      const nearest = nearestName(key, [...SETTING_KEYS, ...SECTIONS]);
      throw new MendlogError('BAD_CONFIG', `unknown key ${key} in ${name}: did you mean ${nearest}?`);
    }
  }
}

function checked(
  key: SettingKey,
  value: unknown,
  { where, shown = value }: { where: string; shown?: unknown },
): unknown {
  // Absent is for the schema to fill; here something was said.
  const isGood = value !== undefined && Settings.shape[key].safeParse(value).success;
  if (isGood && key === 'peers') checkPeers(value, where);
  if (isGood) return value;
  throw new MendlogError('BAD_CONFIG', `${where} is ${shownAs(shown)}: expected ${factsOf(key).expected}`);
}

const SHOWN_CHARACTERS_MAX = 80;

function shownAs(value: unknown): string {
  const json = JSON.stringify(value) ?? 'nothing';
  return json.length <= SHOWN_CHARACTERS_MAX ? json : `${json.slice(0, SHOWN_CHARACTERS_MAX)}...`;
}

/** Files from which a container takes its variables keep quotes and line ends that a shell would have taken away. */
export function withoutWrapping(text: string): string {
  const trimmed = text.trim();
  return /^(["']).*\1$/s.test(trimmed) && trimmed.length > 1 ? trimmed.slice(1, -1) : trimmed;
}

/** The value that a variable's text stands for; undefined where it stands for none. Throws BAD_CONFIG. */
function valueFromText(given: string, key: SettingKey, variable: string): unknown {
  const { form } = factsOf(key);
  // A name of a file or folder may have any form: whoever opens it knows whether it is there.
  const text = PATH_KEYS.includes(key) ? given : withoutWrapping(given);
  switch (form) {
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

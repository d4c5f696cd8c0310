/**
 * All settings by key. Keys are flat, with dots for the sections of mendlog.json, so that the file, the environment
 * and command-line options can be handled uniformly.
 */
import { COMMAND_SETTINGS } from '../../settings/command-settings.ts';
import { NODE_SETTINGS } from '../../settings/node-settings.ts';
import { mapSettings, type Setting } from '../../settings/setting.ts';

/** The union of a table's keys, each with the type of its value. */
type EntriesOf<Table, Prefix extends string = ''> = {
  [Name in keyof Table & string]: Table[Name] extends Setting<infer Value, infer Key>
    ? { key: [Key] extends [never] ? `${Prefix}${Name}` : Key; value: Value }
    : EntriesOf<Table[Name], `${Prefix}${Name}.`>;
}[keyof Table & string];

type Entry = EntriesOf<typeof COMMAND_SETTINGS & typeof NODE_SETTINGS>;

export type SettingKey = Entry['key'];

/** All settings, defaults filled in. Those without a default may be absent. */
export type Config = { readonly [One in Entry as One['key']]?: One['value'] } & {
  readonly [One in Entry as undefined extends One['value'] ? never : One['key']]: One['value'];
};

/** Returns a setting's key in mendlog.json: its explicit `key`, or else the dotted `path` of its option. */
export function keyOf({ key }: Setting, path: readonly string[]): SettingKey {
  return (key ?? path.join('.')) as SettingKey;
}

const byKey = new Map<SettingKey, Setting>();
mapSettings({ ...COMMAND_SETTINGS, ...NODE_SETTINGS }, (setting, path) =>
  byKey.set(keyOf(setting, path), setting),
);

export const SETTING_KEYS: readonly SettingKey[] = [...byKey.keys()];

export function isSettingKey(key: string): key is SettingKey {
  return SETTING_KEYS.some((known) => known === key);
}

export function settingOf(key: SettingKey): Setting {
  const setting = byKey.get(key);
  if (setting === undefined) throw new TypeError(`${key} is not a setting`);
  return setting;
}

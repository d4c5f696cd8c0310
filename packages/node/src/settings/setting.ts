/**
 * Declares a setting. A table of settings has the shape of the options that a program passes. The options' types,
 * defaults and checks, the keys of mendlog.json and the environment variables are all derived from it.
 */
import { MendlogError } from '@mendlog/core';
import { z } from 'zod';

interface Described<Key> {
  /** The setting's description in docs/configuration.md. A test checks that the two match. */
  readonly meaning: string;
  /** The key in mendlog.json, with dots for sections. Defaults to the path of the option. */
  readonly key?: Key;
  /** The command-line option, if it has one. */
  readonly flag?: string;
}

interface Written {
  /** How the value is written in an environment variable. A `path` in mendlog.json is relative to that file. */
  readonly form: 'text' | 'path' | 'list' | 'number' | 'urls';
  /** A description of the valid values, which follows the word "expected" in error messages. */
  readonly expected: string;
}

export interface Setting<Value = unknown, Key extends string = string> extends Described<Key>, Written {
  /** Validates a value, and supplies the default for undefined. */
  readonly schema: z.ZodType<Value>;
}

export interface SettingTable {
  readonly [name: string]: Setting | SettingTable;
}

/** The options that a program may pass for a table of settings. Each is optional. */
export type OptionsOf<Table> = {
  readonly [Name in keyof Table]?:
    | (Table[Name] extends Setting<infer Value> ? Readonly<Value> : OptionsOf<Table[Name]>)
    | undefined;
};

/** The values of a table of settings, with their defaults applied. */
export type ValuesOf<Table> = {
  readonly [Name in keyof Table]: Table[Name] extends Setting<infer Value>
    ? Readonly<Value>
    : ValuesOf<Table[Name]>;
};

/** The longest delay that Node.js timers support. */
export const TIMER_MS_MAX = 2 ** 31 - 1;

export function setting<Value, Key extends string = never>(
  schema: z.ZodType<Value>,
  about: Described<Key> & Written,
): Setting<Value, Key> {
  return { schema, ...about };
}

export function text(about: Described<never> & Written): Setting<string | undefined, never> {
  return setting(z.string().min(1).max(4096).optional(), about);
}

export function oneOf<Name extends string, Key extends string = never>(
  names: readonly Name[],
  fallback: NoInfer<Name>,
  about: Described<Key>,
): Setting<Name, Key> {
  const schema = z.enum(names).default(() => fallback);
  return setting(schema, { form: 'text', expected: `one of ${names.join(', ')}`, ...about });
}

export function integer<Key extends string = never>(
  [least, most]: readonly [number, number],
  fallback: number,
  about: Described<Key>,
): Setting<number, Key> {
  const schema = z.int().min(least).max(most).default(fallback);
  return setting(schema, { form: 'number', expected: `an integer from ${least} to ${most}`, ...about });
}

/** A string for which `parse` does not throw. */
export function parsedBy(parse: (text: string) => unknown): z.ZodType<string> {
  return z.string().refine((given) => {
    try {
      parse(given);
      return true;
    } catch {
      return false;
    }
  });
}

export function isSetting(entry: Setting | Readonly<Record<string, unknown>>): entry is Setting {
  return entry.schema instanceof z.ZodType;
}

/** Builds an object of the table's shape. `read` gets each setting with the path of its option. */
export function mapSettings<Table extends SettingTable>(
  table: Table,
  read: (setting: Setting, path: readonly string[]) => unknown,
  path: readonly string[] = [],
): ValuesOf<Table> {
  const entries = Object.entries(table).map(([name, entry]) => [
    name,
    isSetting(entry) ? read(entry, [...path, name]) : mapSettings(entry, read, [...path, name]),
  ]);
  return Object.fromEntries(entries);
}

/** Applies the defaults. It does not check the options. */
export function valuesOf<Table extends SettingTable>(
  table: Table,
  options: NoInfer<OptionsOf<Table>> = {},
): ValuesOf<Table> {
  return mapSettings(
    table,
    ({ schema }, path) =>
      path.reduce<unknown>((within, name) => Object(within)[name], options) ?? schema.parse(undefined),
  );
}

/** Validates an option, and returns its value, or the default for undefined. Throws BAD_CONFIG. */
export function checkedOption<Value>(
  name: string,
  value: unknown,
  { schema, expected }: Setting<Value>,
): Value {
  const result = schema.safeParse(value);
  if (result.success) return result.data;
  const shown = typeof value === 'string' ? `"${value}"` : String(value);
  throw new MendlogError('BAD_CONFIG', `${name} is ${shown}: expected ${expected}`);
}

/** The kinds of flags that suites declare. A declaration gives both the help text and the validation. */
import { existsSync, statSync } from 'node:fs';
import { resolve } from 'node:path';
import { PACKAGE_ENTRY } from '../cluster/checkout.ts';

export interface Kind<Value> {
  /** Stands for the value in the help. */
  readonly placeholder: string;
  /** Completes "--flag takes ...". */
  readonly expected: string;
  /** Returns undefined if the text is invalid. */
  parse(text: string): Value | undefined;
}

export interface Flag<Value> {
  /** Undefined for a flag that takes no value. */
  readonly placeholder: string | undefined;
  readonly about: string;
  /** Throws if the given text is invalid. */
  read(given: string | undefined, isSmoke: boolean): Value;
}

interface Defaults {
  readonly default: number | string;
  /** Replaces the default under `--smoke`. */
  readonly smoke?: number | string;
}

export function flag<Value>(kind: Kind<Value>, about: string, defaults: Defaults): Flag<Value> {
  return {
    placeholder: kind.placeholder,
    about: defaults.default === '' ? about : `${about} (default: ${defaults.default})`,
    read: (given, isSmoke) =>
      parsed(kind, given ?? String((isSmoke ? defaults.smoke : undefined) ?? defaults.default)),
  };
}

export function optional<Value>(kind: Kind<Value>, about: string): Flag<Value | undefined> {
  return {
    placeholder: kind.placeholder,
    about,
    read: (given) => (given === undefined ? undefined : parsed(kind, given)),
  };
}

export function toggle(about: string): Flag<boolean> {
  return { placeholder: undefined, about, read: (given) => given !== undefined };
}

function parsed<Value>(kind: Kind<Value>, text: string): Value {
  const value = kind.parse(text);
  if (value === undefined) throw new Error(`takes ${kind.expected}, not "${text}"`);
  return value;
}

export function integer(min: number, max = 1e9): Kind<number> {
  return {
    placeholder: 'N',
    expected: `a whole number from ${min} to ${max}`,
    parse: (text) =>
      /^\d+$/.test(text) && Number(text) >= min && Number(text) <= max ? Number(text) : undefined,
  };
}

export function decimal(min: number, max = 86_400): Kind<number> {
  return {
    placeholder: 'N',
    expected: `a number from ${min} to ${max}`,
    parse: (text) =>
      text.trim() !== '' && Number(text) >= min && Number(text) <= max ? Number(text) : undefined,
  };
}

export function oneOf<Name extends string>(names: readonly Name[]): Kind<Name> {
  return {
    placeholder: 'NAME',
    expected: `one of ${names.join(', ')}`,
    parse: (text) => names.find((name) => name === text),
  };
}

/** Drops repeated items. */
export function listOf<Value>(item: Kind<Value>): Kind<Value[]> {
  return {
    placeholder: `${item.placeholder},...`,
    expected: `a comma-separated list, each ${item.expected}`,
    parse(text) {
      const values = [...new Set(text.split(','))].map((one) => item.parse(one));
      return values.every((value) => value !== undefined) ? values : undefined;
    },
  };
}

export const COUNT: Kind<number> = integer(1);
export const SECONDS: Kind<number> = decimal(0.01);

export const TEXT: Kind<string> = { placeholder: 'TEXT', expected: 'text', parse: (text) => text };

export const PATH: Kind<string> = {
  placeholder: 'PATH',
  expected: 'a path',
  parse: (text) => (text === '' ? undefined : resolve(text)),
};

export const FILE: Kind<string> = {
  placeholder: 'FILE',
  expected: 'a file that exists and is not empty',
  parse(text) {
    const found = statSync(text, { throwIfNoEntry: false });
    return found?.isFile() && found.size > 0 ? resolve(text) : undefined;
  },
};

export const CHECKOUT: Kind<string> = {
  placeholder: 'CHECKOUT',
  expected: 'a checkout in which npm run build has run',
  parse: (text) => (existsSync(resolve(text, PACKAGE_ENTRY)) ? resolve(text) : undefined),
};

export const PATTERN: Kind<RegExp> = {
  placeholder: 'PATTERN',
  expected: 'a regular expression',
  parse(text) {
    try {
      return new RegExp(text);
    } catch {
      return undefined;
    }
  },
};

/** A suite is a set of flags and a measurement. The option `warmUp` is the flag `--warm-up`. */
import { parseArgs } from 'node:util';
import { messageOf } from '@mendlog/core';
import { type Flag, toggle } from './flags.ts';
import type { Run } from './run.ts';

export interface Suite {
  readonly help: string;
  /** Throws for an unknown flag or an invalid value, before anything starts. */
  parse(name: string, args: string[]): { readonly isSmoke: boolean; measure(run: Run): Promise<void> };
}

type Flags = Readonly<Record<string, Flag<unknown>>>;

export type OptionsOf<Declared extends Flags> = {
  readonly [Name in keyof Declared]: ReturnType<Declared[Name]['read']>;
};

const SMOKE = toggle('use tiny sizes, only to check that the suite works');

export function defineSuite<Declared extends Flags>(
  flags: Declared,
  measure: (run: Run, options: OptionsOf<Declared>) => Promise<void>,
): Suite {
  const all = Object.entries<Flag<unknown>>({ ...flags, smoke: SMOKE }).map(([key, flag]) => ({
    ...flag,
    key,
    name: key.replaceAll(/[A-Z]/g, (letter) => `-${letter.toLowerCase()}`),
  }));
  return {
    help: all
      .map(({ name, placeholder = '', about }) => `  ${`--${name} ${placeholder}`.padEnd(24)} ${about}`)
      .join('\n'),
    parse(suiteName, args) {
      const given = givenFlags(suiteName, args, all);
      const isSmoke = given.has('smoke');
      const entries = all.map(({ key, name, read }) => {
        try {
          return [key, read(given.get(name), isSmoke)];
        } catch (cause) {
          throw new Error(`--${name} ${messageOf(cause)}`, { cause });
        }
      });
      return { isSmoke, measure: (run) => measure(run, Object.fromEntries(entries)) };
    },
  };
}

function givenFlags(
  suiteName: string,
  args: string[],
  known: readonly { name: string; placeholder: string | undefined }[],
): Map<string, string> {
  const options = Object.fromEntries(
    known.map(({ name, placeholder }) => [name, { type: placeholder ? 'string' : 'boolean' } as const]),
  );
  const given = new Map<string, string>();
  const hint = `its flags are ${known.map(({ name }) => `--${name}`).join(', ')}`;
  for (const token of parseArgs({ args, options, strict: false, tokens: true }).tokens) {
    if (token.kind === 'positional')
      throw new Error(`unexpected argument "${token.value}": name one suite, before any flag`);
    if (token.kind !== 'option') continue;
    const { name, rawName, value, inlineValue } = token;
    const flag = known.find((one) => one.name === name);
    if (flag === undefined) throw new Error(`the suite ${suiteName} has no flag ${rawName}: ${hint}`);
    if (flag.placeholder === undefined) {
      if (value !== undefined) throw new Error(`${rawName} takes no value`);
    } else if (value === undefined || (!inlineValue && value.startsWith('--')))
      throw new Error(`${rawName} needs a value: ${rawName} ${flag.placeholder}`);
    given.set(name, value ?? '');
  }
  return given;
}

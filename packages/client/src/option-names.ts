/**
 * Detects unknown option names. They cause a process warning rather than an error, because earlier releases
 * ignored them and existing programs must keep running.
 */
import { adviceForName, MendlogError, similarName } from '@mendlog/core';
import { refuseIfCondition } from '@mendlog/core/extensions';

const warned = new Set<string>();
const WARNED_MAX = 100;

/** The keys of an options type. Omitting one is a compile error. */
export function namesOf<Options>(names: Record<keyof Options, true>): ReadonlySet<string> {
  return new Set(Object.keys(names));
}

/**
 * Warns once per unknown name, up to WARNED_MAX names. Throws BAD_REQUEST for a misspelled `dryRun`, because ignoring
 * that would remove data, and for a condition that is misspelled or that the call does not take.
 */
export function checkNames(call: string, options: object, names: ReadonlySet<string>): void {
  // Iterating over a string would report its indexes as names.
  if (typeof options !== 'object') return;
  for (const name in options) {
    if (names.has(name)) continue;
    const what = `${call} has no option ${name}`;
    if (names.has('dryRun') && similarName(name, ['dryRun']) !== undefined)
      throw new MendlogError('BAD_REQUEST', `${what}: did you mean dryRun? Nothing was changed`);
    refuseIfCondition(call, name, Reflect.get(options, name));
    if (warned.has(what) || warned.size >= WARNED_MAX) continue;
    warned.add(what);
    process.emitWarning(`${what}: ${adviceForName(name, [...names])}`, {
      code: 'MENDLOG_OPTION',
    });
  }
}

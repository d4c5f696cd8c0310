/** Refuses unknown options. A call that ignored one, such as a misspelled `dryRun`, would do what was not asked. */
import { MendlogError } from '../errors/mendlog-error.ts';
import { adviceForName } from './nearest-name.ts';

/** The keys of an options type. Omitting one is a compile error. */
export function namesOf<Options>(names: Record<keyof Options, true>): ReadonlySet<string> {
  return new Set(Object.keys(names));
}

/** Throws BAD_REQUEST unless `options` is an object in which only these names have a value. */
export function checkNames(call: string, options: object, names: ReadonlySet<string>): void {
  if (typeof options !== 'object' || options === null)
    throw new MendlogError('BAD_REQUEST', `the options of ${call} must be an object. Nothing was changed`);
  for (const name in options) {
    if (names.has(name) || Reflect.get(options, name) === undefined) continue;
    const advice = names.size === 0 ? 'it takes none' : adviceForName(name, [...names]);
    const end = advice.endsWith('?') ? '' : '.';
    throw new MendlogError(
      'BAD_REQUEST',
      `${call} has no option ${name}: ${advice}${end} Nothing was changed`,
    );
  }
}

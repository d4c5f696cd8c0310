/** Copies the options of a call that uses them later, so that the caller may change or reuse its objects. */
import { types } from 'node:util';

/** The maximum depth to copy, enough for the deepest option: a cursor's list of positions. It also stops cycles. */
const DEPTH_MAX = 4;

export function copyOptions<T>(options: T, depth = DEPTH_MAX): T {
  if (types.isDate(options)) return structuredClone(options);
  if (typeof options !== 'object' || options === null || depth === 0) return options;
  const copy: T & object = Object.assign(Array.isArray(options) ? [] : {}, options);
  for (const name in copy) if (name !== 'signal') copy[name] = copyOptions(copy[name], depth - 1);
  return copy;
}

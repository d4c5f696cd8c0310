/**
 * Reads properties of any thrown value. `instanceof Error` is false for Node.js errors when the application
 * runs in a separate realm, as under Jest.
 */

/** The error code, such as `'ENOENT'` or an LMDB number; undefined if there is none. */
export function codeOf(thrown: unknown): string | number | undefined {
  const code = partOf(thrown, 'code');
  return typeof code === 'string' || typeof code === 'number' ? code : undefined;
}

/** The error name, such as `'RangeError'`; undefined if there is none. */
export function nameOf(thrown: unknown): string | undefined {
  const name = partOf(thrown, 'name');
  return typeof name === 'string' ? name : undefined;
}

export function messageOf(thrown: unknown): string {
  const message = partOf(thrown, 'message');
  return typeof message === 'string' ? message : String(thrown);
}

export function causeOf(thrown: unknown): unknown {
  return partOf(thrown, 'cause');
}

function partOf(thrown: unknown, part: string): unknown {
  return typeof thrown === 'object' && thrown !== null ? Reflect.get(thrown, part) : undefined;
}

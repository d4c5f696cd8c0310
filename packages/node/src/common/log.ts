/** What a node tells its operator. An embedding service hands in its own logger; pino fits as it is. */

export interface Log {
  debug(message: string, facts?: Readonly<Record<string, unknown>>): void;
  info(message: string, facts?: Readonly<Record<string, unknown>>): void;
  warn(message: string, facts?: Readonly<Record<string, unknown>>): void;
}

/** Pino wants the facts of a line before its message, and drops those that come behind it. */
interface PinoLike {
  bindings(): object;
  debug(facts: object, message: string): void;
  info(facts: object, message: string): void;
  warn(facts: object, message: string): void;
}

function isPino(log: Log | (Log & PinoLike)): log is Log & PinoLike {
  return 'bindings' in log && typeof log.bindings === 'function';
}

/** The logger that an app hands in, whichever order its calls have; silence where there is none. */
export function logOf(given: Log | undefined): Log {
  if (!given || !isPino(given)) return given ?? silentLog;
  const pino: PinoLike = given;
  return {
    debug: (message, facts = {}) => pino.debug(facts, message),
    info: (message, facts = {}) => pino.info(facts, message),
    warn: (message, facts = {}) => pino.warn(facts, message),
  };
}

export const silentLog: Log = { debug() {}, info() {}, warn() {} };

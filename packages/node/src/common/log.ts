/** The logger that a node writes to. An embedding application supplies its own; pino works as is. */

export interface Log {
  debug(message: string, facts?: Readonly<Record<string, unknown>>): void;
  info(message: string, facts?: Readonly<Record<string, unknown>>): void;
  warn(message: string, facts?: Readonly<Record<string, unknown>>): void;
}

/** Pino expects the fields before the message, and drops fields that follow it. */
interface PinoLike {
  bindings(): object;
  debug(facts: object, message: string): void;
  info(facts: object, message: string): void;
  warn(facts: object, message: string): void;
}

function isPino(log: Log | (Log & PinoLike)): log is Log & PinoLike {
  return 'bindings' in log && typeof log.bindings === 'function';
}

/** Adapts an application's logger to the argument order of `Log`. Defaults to a silent logger. */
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

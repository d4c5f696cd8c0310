/** The logger that a node writes to. An embedding application supplies its own; pino works as is. */

/** A logger with three levels, such as pino or `console`. */
export interface Log {
  debug(message: string, fields?: Readonly<Record<string, unknown>>): void;
  info(message: string, fields?: Readonly<Record<string, unknown>>): void;
  warn(message: string, fields?: Readonly<Record<string, unknown>>): void;
}

/** Counts of log lines, by kind. */
export type LineCounts = Record<'audit' | 'other', number>;

export const AUDIT_MESSAGE = 'audit';

export function kindOfLine(message: string): keyof LineCounts {
  return message === AUDIT_MESSAGE ? 'audit' : 'other';
}

/** The shape of a pino logger. Pino expects the fields before the message, and drops fields that follow it. */
interface PinoLike {
  bindings(): object;
  debug(fields: object, message: string): void;
  info(fields: object, message: string): void;
  warn(fields: object, message: string): void;
}

function isPino(log: Log | (Log & PinoLike)): log is Log & PinoLike {
  return 'bindings' in log && typeof log.bindings === 'function';
}

/**
 * Makes the message of each Error among the fields enumerable. JSON omits it otherwise, and pino adds it only for the
 * field `err`.
 */
function withMessage(fields: Readonly<Record<string, unknown>>): object {
  return Object.fromEntries(
    Object.entries(fields).map(([name, value]) => [
      name,
      value instanceof Error && name !== 'err' ? { ...value, message: value.message } : value,
    ]),
  );
}

/** Adapts an application's logger to the argument order of `Log`. Without one, only a loss of data is reported. */
export function logOf(given: Log | undefined): Log {
  if (!given || !isPino(given)) return given ?? lossWarnings;
  const pino: PinoLike = given;
  return {
    debug: (message, fields = {}) => pino.debug(withMessage(fields), message),
    info: (message, fields = {}) => pino.info(withMessage(fields), message),
    warn: (message, fields = {}) => pino.warn(withMessage(fields), message),
  };
}

/** A logger that counts the lines that it has dropped. `/metrics` reports the totals. */
export interface CountingLog extends Log {
  droppedLines(): LineCounts;
}

function isCounting(log: Log | undefined): log is CountingLog {
  return typeof Object(log).droppedLines === 'function';
}

/**
 * Wraps an application's logger so that it never throws, because error handlers log too. A line is dropped if the logger
 * throws, as a synchronous one does on a full disk.
 */
export function neverThrowing(given: Log | undefined): CountingLog {
  const log = logOf(given);
  const thrown: LineCounts = { audit: 0, other: 0 };
  const at =
    (level: keyof Log): Log['warn'] =>
    (...line) => {
      try {
        log[level](...line);
      } catch {
        thrown[kindOfLine(line[0])]++;
      }
    };
  const droppedLines = (): LineCounts => {
    const { audit, other } = isCounting(given) ? given.droppedLines() : { audit: 0, other: 0 };
    return { audit: audit + thrown.audit, other: other + thrown.other };
  };
  return { debug: at('debug'), info: at('info'), warn: at('warn'), droppedLines };
}

/** A logger that discards everything. */
export const silentLog: Log = { debug() {}, info() {}, warn() {} };

/** The `code` of the log line, and of the process warning, about a loss of data. */
export const DATA_LOSS_WARNING = 'MENDLOG_DATA_LOSS';

const lossWarnings: Log = {
  ...silentLog,
  warn(_, { code, what } = {}) {
    if (code === DATA_LOSS_WARNING) process.emitWarning(`Mendlog: ${what}`, { code });
  },
};

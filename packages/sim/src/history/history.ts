/**
 * A complete history and the rules across its lines. Written values must be unique, because the checkers
 * identify a write by its value. Final reads must come last.
 */
import { MendlogError } from '@mendlog/core';
import {
  type FinalRead,
  HISTORY_LIMITS,
  type HistoryLine,
  type Operation,
  type Trim,
} from './history-line.ts';

export interface History {
  readonly operations: readonly Operation[];
  /** Trims and partition drops. They are allowed only in partitions without keys. */
  readonly trims: readonly Trim[];
  /** The final read of each partition, by partition name. */
  readonly finals: ReadonlyMap<string, FinalRead>;
}

/** Collects history lines one by one, from a file or directly from the clients. */
export class HistoryCollector {
  readonly #linesMax: number;
  readonly #operations: Operation[] = [];
  readonly #trims: Trim[] = [];
  readonly #finals = new Map<string, FinalRead>();
  readonly #trimmed = new Set<string>();
  /** Partitions with keys. */
  readonly #keyed = new Set<string>();
  readonly #written = new Set<string>();

  constructor(options: { linesMax?: number } = {}) {
    this.#linesMax = options.linesMax ?? HISTORY_LIMITS.linesMax;
  }

  /** Adds a line. Throws MALFORMED if it breaks a rule, or TOO_LARGE if there are too many lines. */
  add(line: HistoryLine): void {
    if (this.#operations.length + this.#trims.length + this.#finals.size >= this.#linesMax) {
      throw new MendlogError('TOO_LARGE', `history exceeds ${this.#linesMax} lines`);
    }
    if (line.op === 'final') {
      this.#addFinal(line);
      return;
    }
    if (this.#finals.size > 0) throw new MendlogError('MALFORMED', 'operations must precede all final lines');
    if (line.op === 'trim') {
      this.#trims.push(line);
      this.#trimmed.add(line.partition);
    } else {
      this.#addOperation(line);
      if (line.key !== null) this.#keyed.add(line.partition);
    }
    // A trim also removes keys, which the key checks do not model.
    if (this.#trimmed.has(line.partition) && this.#keyed.has(line.partition))
      throw new MendlogError('MALFORMED', `partition ${line.partition} cannot have both trims and keys`);
  }

  history(): History {
    return { operations: [...this.#operations], trims: [...this.#trims], finals: new Map(this.#finals) };
  }

  #addFinal(line: FinalRead): void {
    if (this.#finals.has(line.partition)) {
      throw new MendlogError('MALFORMED', `partition ${line.partition} already has a final line`);
    }
    this.#finals.set(line.partition, line);
  }

  #addOperation(line: Operation): void {
    if (line.op !== 'get' && line.value !== null) {
      if (this.#written.has(line.value)) {
        throw new MendlogError('MALFORMED', 'duplicate "value": written values must be unique');
      }
      this.#written.add(line.value);
    }
    this.#operations.push(line);
  }
}

/** Builds a history from lines. Throws the same errors as HistoryCollector.add(). */
export function historyOf(lines: Iterable<HistoryLine>): History {
  const collector = new HistoryCollector();
  for (const line of lines) collector.add(line);
  return collector.history();
}

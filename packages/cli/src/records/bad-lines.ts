/** `--keep-going`: stores an invalid line as text or else as bytes, skips an overlong line, and counts each outcome. */
import { isUtf8 } from 'node:buffer';
import { LIMITS } from '@mendlog/core';
import { counted } from '../terminal/format-numbers.ts';
import { type AddedFields, withFields } from './field-envelope.ts';

const OUTCOMES = {
  storedAsText: 'stored as text',
  storedAsBytes: 'stored as bytes',
  skipped: 'skipped',
} as const;
type Outcome = keyof typeof OUTCOMES;

/** How many lines are reported individually, per outcome. After that, only the 100th, the 1000th and so on are. */
const REPORTED_MAX = 10;

export class BadLines {
  readonly counts: Record<Outcome, number> = { storedAsText: 0, storedAsBytes: 0, skipped: 0 };
  readonly #warn: (message: string) => void;
  readonly #fields: AddedFields | undefined;

  /** `warn` is called as bad lines are found, because a live pipe may never end and so never reach the summary. */
  constructor(warn: (message: string) => void, fields?: AddedFields) {
    this.#warn = warn;
    this.#fields = fields;
  }

  /** Returns the value to store for a line that its format rejects, or undefined to skip the line. */
  salvage(line: Uint8Array, number: number): Uint8Array | undefined {
    const wrapped = this.#fields && withFields(line, this.#fields);
    if ((wrapped ?? line).length > LIMITS.valueBytesMax) {
      this.#count(
        'skipped',
        number,
        `is longer than ${LIMITS.valueBytesMax} bytes${wrapped ? ' with its fields' : ''}`,
      );
      return undefined;
    }
    const quoted = isUtf8(line) ? Buffer.from(JSON.stringify(Buffer.from(line).toString())) : undefined;
    if (quoted !== undefined && quoted.length <= LIMITS.valueBytesMax) {
      this.#count('storedAsText', number, 'is not JSON');
      return wrapped ?? quoted;
    }
    this.#count('storedAsBytes', number, quoted ? 'is too long for a JSON string' : 'is not UTF-8');
    return wrapped ?? line;
  }

  /** Returns a phrase for each outcome that has occurred, such as `2 lines skipped`. */
  summary(): string[] {
    return (Object.keys(OUTCOMES) as Outcome[])
      .filter((outcome) => this.counts[outcome] > 0)
      .map((outcome) => `${counted(this.counts[outcome], 'line')} ${OUTCOMES[outcome]}`);
  }

  #count(outcome: Outcome, number: number, reason: string): void {
    const count = ++this.counts[outcome];
    if (count > REPORTED_MAX && !Number.isInteger(Math.log10(count))) return;
    const total = count >= REPORTED_MAX ? ` (${count} so far; not all are listed)` : '';
    this.#warn(`line ${number} ${reason}: ${OUTCOMES[outcome]}${total}`);
  }
}

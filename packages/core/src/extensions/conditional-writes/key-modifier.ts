/** Repeats the read and the conditional write of `modify()` after a conflict, and runs a client's calls for a key in turn. */
import { type Backoff, backoffMs } from '../../common/backoff.ts';
import { MendlogError } from '../../errors/mendlog-error.ts';
import { modifyKeys, type WithKey } from './modify-keys.ts';

interface ModifierRuntime {
  pause(ms: number): Promise<unknown>;
  random(): number;
  randomBytes(length: number): Uint8Array;
}

/** Reads, applies the function and writes. It resolves to its conflict rather than rejects with it. */
type Attempt<Result> = (withKey: WithKey) => Promise<Result | MendlogError>;

/** The pause stays short, because a writer that waited longer after each conflict would lose to those that have won. */
const PAUSE: Backoff = { firstMs: 4, maxMs: 48 };
const MODIFY_ATTEMPTS_MAX = 256;

/** Returns the result of the function of `modify()`. Throws BAD_REQUEST for the results of its usual mistakes. */
export function modifiedValue<Value>(value: Value): Value {
  if (value !== undefined && !Number.isNaN(value)) return value;
  const advice =
    value === undefined
      ? 'return the new value'
      : 'an absent key is undefined, so give its parameter a default';
  throw new MendlogError('BAD_REQUEST', `the function of modify() returned ${value}: ${advice}`);
}

export class KeyModifier {
  readonly #runtime: ModifierRuntime;
  readonly #withKey: WithKey;
  /** The end of the last call for each key that has one in flight. */
  readonly #last = new Map<string, Promise<unknown>>();

  constructor(runtime: ModifierRuntime) {
    this.#runtime = runtime;
    this.#withKey = modifyKeys((length) => runtime.randomBytes(length));
  }

  run<Result>(name: string, attempt: Attempt<Result>): Promise<Result> {
    const result = Promise.resolve(this.#last.get(name)).then(() => this.#repeated(attempt));
    const ended: Promise<unknown> = Promise.allSettled([result]).then(() => {
      if (this.#last.get(name) === ended) this.#last.delete(name);
    });
    this.#last.set(name, ended);
    return result;
  }

  async #repeated<Result>(attempt: Attempt<Result>): Promise<Result> {
    for (let attempts = 1; ; attempts++) {
      const result = await attempt(this.#withKey);
      if (!(result instanceof MendlogError)) return result;
      if (attempts === MODIFY_ATTEMPTS_MAX) throw result;
      await this.#runtime.pause(backoffMs(PAUSE, attempts, this.#runtime.random()));
    }
  }
}

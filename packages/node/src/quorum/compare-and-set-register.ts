/**
 * A compare-and-set register, built from puts and reads at QUORUM as in Disk Paxos (Gafni and Lamport, 2003).
 *
 *   NAME          Putting it starts a ballot. The version of that put is the ballot's number.
 *   NAME/BALLOT   The state that this ballot has set. Only its owner writes it. Higher ballots sort first.
 *   NAME/restored The state from a backup, which sorts after all ballots.
 *
 * An owner writes its state and then reads NAME, and a successor writes NAME and then reads the states. So either
 * the owner learns that it was replaced, or the successor starts from its state. No clock is involved.
 */
import {
  compareVersions,
  frameVersion,
  MendlogError,
  readFrame,
  VERSION_BYTES,
  type Version,
  writeVersion,
} from '@mendlog/core';
import { asBuffer } from '@mendlog/transport/as-buffer';

export interface RegisterStore {
  put(key: string, value: string | Uint8Array): Promise<Version>;
  /** Reads a key. Resolves to a frame only once a majority holds it. */
  get(key: string): Promise<Uint8Array | undefined>;
  /** The frame of the lowest key with this prefix. */
  first(prefix: string): Promise<Uint8Array | undefined>;
}

export interface Ballot<State> {
  /** The register's state when this ballot began. It may still be undone until a call of `set` has resolved. */
  readonly found: State | null;
  /** The key under which this ballot stores its state. Those of lower ballots sort after it. */
  readonly key: string;
  /** Stores a new state. Rejects with OVERLOADED if a later ballot has started. Any rejection ends the ballot. */
  set(state: State | null): Promise<void>;
  /** The first half of `set`, which `confirm` completes. */
  propose(state: State | null): Promise<unknown>;
  /** Rejects with OVERLOADED if a later ballot has started. */
  confirm(): Promise<void>;
}

interface StateCodec<State> {
  encode(state: State | null): string | Uint8Array;
  decode(value: Uint8Array): State | null;
}

function jsonStates<State>(): StateCodec<State> {
  return {
    encode: (state) => JSON.stringify(state),
    decode: (value) => JSON.parse(asBuffer(value).toString()),
  };
}

export class KeyRegister<State> {
  readonly #store: RegisterStore;
  readonly #name: string;
  readonly #codec: StateCodec<State>;

  constructor(store: RegisterStore, name: string, codec: StateCodec<State> = jsonStates()) {
    this.#codec = codec;
    this.#store = store;
    this.#name = name;
  }

  /**
   * Reads the state that the latest ballot has set, without starting a ballot. Resolves to null if that ballot has set
   * none, and to undefined if no ballot was ever started.
   */
  async peek(): Promise<State | null | undefined> {
    const latest = await this.#store.get(this.#name);
    if (latest === undefined) return undefined;
    const ballot = frameVersion(latest);
    const frame = await this.#store.get(stateKeyOf(this.#name, ballot));
    return frame !== undefined && (await this.#isLatest(ballot)) ? this.#stateOf(frame) : null;
  }

  /** Reads the state of the highest ballot that has set one, although it may be undone. */
  async highest(): Promise<State | null> {
    const frame = await this.#store.first(`${this.#name}/`);
    return frame === undefined ? null : this.#stateOf(frame);
  }

  /** Starts a ballot, which ends all earlier ones. */
  async takeOver(): Promise<Ballot<State>> {
    const ballot = await this.#store.put(this.#name, '');
    const key = stateKeyOf(this.#name, ballot);
    // @mutation ballot-forgets-state
    const frame = await this.#store.first(`${this.#name}/`);
    if (frame !== undefined && (readFrame(frame).key ?? '') < key) throw replaced();
    const propose = (state: State | null) => this.#store.put(key, this.#codec.encode(state));
    return {
      propose,
      found: frame === undefined ? null : this.#stateOf(frame),
      key,
      confirm: async () => {
        if (!(await this.#isLatest(ballot))) throw replaced();
      },
      set: async (state) => {
        await propose(state);
        // @mutation replaced-ballot-continues
        if (!(await this.#isLatest(ballot))) throw replaced();
      },
    };
  }

  async #isLatest(ballot: Version): Promise<boolean> {
    const latest = await this.#store.get(this.#name);
    return latest !== undefined && compareVersions(frameVersion(latest), ballot) === 0;
  }

  #stateOf(frame: Uint8Array): State | null {
    return this.#codec.decode(readFrame(frame).value);
  }
}

/** The key of a ballot's state in the register with this name. */
export function stateKeyOf(name: string, ballot: Version): string {
  const bytes = new Uint8Array(VERSION_BYTES);
  writeVersion(new DataView(bytes.buffer), 0, ballot);
  return `${name}/${asBuffer(bytes.map((byte) => ~byte)).toString('hex')}`;
}

/** Whether the error says that a later ballot has started. */
export function isReplaced({ details }: MendlogError): boolean {
  return details.isReplaced === true;
}

/** Only the caller of a keyed append gets this message. The owner of a serial partition takes over again. */
export function replaced(): MendlogError {
  return new MendlogError(
    'OVERLOADED',
    'another append with this idempotency key is in flight; retry later',
    {
      details: { isReplaced: true },
    },
  );
}

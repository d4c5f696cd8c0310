/**
 * Finds and stores one ballot's idempotency keys. They are in a companion of the partition. The shared partition of keys
 * keeps those of format 14, or from a restore, until they expire. It also has the floors of forgotten drops, so the
 * repeat of a write whose records are trimmed needs its majority.
 */
import { MendlogError, toMendlogError, type Version } from '@mendlog/core';
import { IDEMPOTENCY_PARTITION, type StoredKey, usedKeysOf } from '@mendlog/core/extensions';
import type { OwnerPorts } from './owner-ports.ts';

interface KeysOfBallot {
  readonly sharedKeysUntilMs: number | undefined;
  /** Whether the partition has had this version. Undefined if that is not known. */
  hasHad(version: Version): boolean | undefined;
  confirm(): Promise<void>;
}

export class KeyHomes {
  readonly #ports: OwnerPorts;
  readonly #partition: string;
  readonly #ballot: KeysOfBallot;
  readonly #home: string;

  constructor(ports: OwnerPorts, partition: string, ballot: KeysOfBallot) {
    this.#ports = ports;
    this.#partition = partition;
    this.#ballot = ballot;
    this.#home = usedKeysOf(partition);
  }

  /** Resolves to undefined if the key is unused, and to the error of a failed read. */
  async read(
    name: string,
    how: { readonly isFreedByDrop: boolean },
  ): Promise<StoredKey | undefined | MendlogError> {
    const { sharedKeysUntilMs = 0 } = this.#ballot;
    const own = await this.#readIn(this.#home, name, how);
    if (own !== undefined || this.#ports.stampMs() >= sharedKeysUntilMs) return own;
    return await this.#readIn(IDEMPOTENCY_PARTITION, name, how);
  }

  /** The version defaults to that of the write's first record. */
  put(name: string, state: StoredKey, version = versionOf(state)): Promise<unknown> {
    return this.#ports.putUsedKey(this.#home, name, state, version);
  }

  async #readIn(
    home: string,
    name: string,
    how: { readonly isFreedByDrop: boolean },
  ): Promise<StoredKey | undefined | MendlogError> {
    const ports = this.#ports;
    const found = await ports.readUsedKey(home, name).catch(toMendlogError);
    if (found === undefined || found instanceof MendlogError) return found;
    const version = versionOf(found.state);
    // @mutation key-of-lost-write-honoured
    if (this.#ballot.hasHad(version) === false) {
      // A restore has undone the write, unless a later owner has made it. The state would hide the key's next one.
      await this.#ballot.confirm();
      await ports.deleteUsedKey(home, found.key);
      return await this.#readIn(home, name, how);
    }
    const isFreed =
      how.isFreedByDrop && (await ports.wasDropped(this.#partition, version.counter).catch(toMendlogError));
    if (isFreed instanceof MendlogError) return isFreed;
    return isFreed ? undefined : found.state;
  }
}

function versionOf({ written }: StoredKey): Version {
  return { counter: written.firstCounter, origin: written.origin };
}

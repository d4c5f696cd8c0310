/** Has the nodes remove the copies of records that are being erased, and collects all that an erasure leaves. */
import { LIMITS, MendlogError } from '@mendlog/core';
import type { NodeCalls } from '@mendlog/node';
import { untilAborted } from '@mendlog/transport/abort-signals';
import { callUpgraded } from '@mendlog/transport/previous-release';
import type { NodeConnection, NodePool } from '../connections/pick-and-pool-nodes.ts';
import type { ChangeOptions } from './partition-options.ts';

/** The timeout of an erase request. It is long because the nodes may have to decode a block for each record. */
export const ERASE_TIMEOUT_MS = 120_000;

type How = ChangeOptions & { readonly dryRun?: boolean | undefined };
type LeftKey = { readonly partition: string; readonly key: string };

export class Leftovers {
  /** Whether every replica that may hold a record or a copy has responded. */
  isComplete = true;
  readonly #pool: NodePool;
  readonly #partitions: readonly string[];
  readonly #how: How;
  readonly #keys = new Map<string, LeftKey>();
  readonly #copies = new Set<string>();

  /** `partitions` are all that the erasure applies to. */
  constructor(pool: NodePool, partitions: readonly string[], how: How) {
    this.#pool = pool;
    this.#partitions = partitions;
    this.#how = how;
  }

  get keys(): LeftKey[] {
    return [...this.#keys.values()];
  }

  /** The other partitions that have some of the same records. */
  get copies(): string[] {
    return [...this.#copies];
  }

  addKey(partition: string, key: string): void {
    if (this.#keys.size < LIMITS.erasedVersionsMax) this.#keys.set(`${partition}/${key}`, { partition, key });
  }

  forgetKeys(): void {
    this.#keys.clear();
  }

  /**
   * Deletes the dead letters of the records that are still stored. Notes those of the others, those that match the
   * filter although their records are gone, and the partitions with other copies.
   */
  async removeCopies(versions: ReadonlyMap<string, readonly string[]>, filter?: string): Promise<void> {
    const { signal, dryRun } = this.#how;
    const sources = Array.from(new Set([...this.#partitions, ...versions.keys()]), (partitionId) => ({
      partitionId,
      versions: [...(versions.get(partitionId) ?? [])],
    }));
    const left = await callForErasure(this.#pool, signal, ({ erasure }) =>
      erasure.copies.mutate({ sources, filter, dryRun }, { signal, timeoutMs: ERASE_TIMEOUT_MS }),
    );
    for (const { partitionId, key } of left?.keys ?? []) this.addKey(partitionId, key);
    for (const partition of left?.partitions ?? []) this.#copies.add(partition);
    this.isComplete &&= left?.isComplete === true;
  }

  /** Throws CONFLICT if anything is left. In its details, `partitions` has the partition of each of `keys`. */
  expectNone(erased: number): void {
    const { keys, copies } = this;
    const problems = [
      keys.length > 0 &&
        `keys in ${[...new Set(keys.map(({ partition }) => partition))].join(', ')} are not: remove details.keys with delete()`,
      copies.length > 0 && `their copies in ${copies.join(', ')} are not: erase them there too`,
    ].filter(Boolean);
    if (problems.length === 0) return;
    const details = {
      erased,
      keys: keys.map(({ key }) => key),
      partitions: keys.map(({ partition }) => partition),
      copies,
    };
    throw new MendlogError('CONFLICT', `the appended records are erased, but ${problems.join('; and ')}`, {
      details,
    });
  }
}

/** Sends a call that is safe to repeat to any node. Resolves to undefined if none is upgraded yet. */
export function callForErasure<Result>(
  pool: NodePool,
  signal: AbortSignal | undefined,
  send: (call: NodeCalls) => Promise<Result>,
): Promise<Result | undefined> {
  const pickOther = (tried: readonly NodeConnection[]) => pool.pickOther('', tried);
  const sendFrom = (first: NodeConnection) => callUpgraded(first, pickOther, ({ call }) => send(call));
  return untilAborted(signal, () => pool.read('', sendFrom, signal));
}

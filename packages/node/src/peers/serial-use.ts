/**
 * Whether the cluster has used serial partitions, whose names earlier releases reject. Every node must know, because
 * catalogs, tokens and moves bring those names to all of them. So heartbeats spread the fact, and each store keeps it in
 * its format. From then on, an earlier release can neither open a store nor be a peer.
 */
import { isSerialPartition, type Lineage, MendlogError, type Store } from '@mendlog/core';
import { PARTITION_OPERATIONS, type TokenEntry } from '@mendlog/core/cluster';
import { BALLOTS_PARTITION } from '@mendlog/core/logs';
import type { FeatureFlags } from '../protocol/features.js';

export class SerialUse {
  readonly #store: Pick<Store, 'head'>;
  readonly #lineage: Pick<Lineage, 'serialMark'> | undefined;
  #isNoted = false;

  constructor(store: Pick<Store, 'head'>, lineage: Pick<Lineage, 'serialMark'> | undefined) {
    this.#store = store;
    this.#lineage = lineage;
  }

  get isUsed(): boolean {
    // A custom engine has no mark, and relies on the registers and on its peers.
    return this.#isNoted || (this.#lineage?.serialMark?.isSet() ?? this.#store.head(BALLOTS_PARTITION) > 0);
  }

  /** Resolves once the store is marked. */
  async note(): Promise<void> {
    this.#isNoted = true;
    await this.#lineage?.serialMark?.set();
  }

  /** Throws BAD_CONFIG for a node whose release has no serial partitions, if they are used. */
  expectSupportedBy({
    node,
    hasConditions,
  }: Pick<FeatureFlags, 'hasConditions'> & { readonly node: string }): void {
    if (hasConditions || !this.isUsed) return;
    const why = `${node} runs a release without serial partitions, which this cluster has used: upgrade it`;
    throw new MendlogError('BAD_CONFIG', why, { details: { refused: 'release' } });
  }
}

export function namesSerialPartition({ grants }: TokenEntry): boolean {
  return PARTITION_OPERATIONS.some((operation) => grants[operation]?.some(isSerialPartition));
}

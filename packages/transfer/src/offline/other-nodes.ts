import type { Lineage, MembershipNote, EngineStore as Store } from '@mendlog/core';
import type { KnownLayout } from '@mendlog/core/cluster';

/** A store that may know the cluster that it belongs to. */
export interface MemberStore extends Store {
  readonly lineage?: Pick<Lineage, 'backupMs'> | undefined;
  layout?(): KnownLayout | undefined;
  membership?(): MembershipNote | undefined;
}

/** The nodes of the store's cluster, including those that are joining. Empty if it never belonged to one. */
export function nodesOf(store: MemberStore): readonly string[] {
  const { roster, move } = store.membership?.()?.membership ?? {};
  if (roster === undefined) return store.layout?.()?.nodes ?? [];
  return [...new Set([...roster.members, ...(move?.to.members ?? [])].map(({ id }) => id))];
}

/** Whether other nodes may have records or options that the store lacks. */
export function hasOtherNodes(store: MemberStore): boolean {
  return nodesOf(store).length > 1 || store.membership?.()?.isRemoved === true;
}

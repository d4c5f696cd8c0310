/** The permissions of the current token. The console hides actions that it does not allow. */
import {
  ALL_GRANTS,
  allowsCluster,
  allowsPartition,
  type ClusterOperation,
  type Grants,
  type PartitionOperation,
} from '@mendlog/core/cluster';
import { createContext } from 'preact';
import { useContext } from 'preact/hooks';
import { api, token } from './api.ts';

export interface Permissions {
  readonly cluster: (operation: ClusterOperation) => boolean;
  readonly partition: (operation: PartitionOperation, name: string) => boolean;
  readonly somePartition: (operation: PartitionOperation) => boolean;
}

const Context = createContext<Grants>({});
export const GrantsProvider = Context.Provider;

export function usePermissions(): Permissions {
  const grants = useContext(Context);
  return {
    cluster: (operation) => allowsCluster(grants, operation),
    partition: (operation, name) => allowsPartition(grants, operation, name),
    somePartition: (operation) => (grants[operation] ?? []).length > 0,
  };
}

/** Fetches the current token's grants. Rejects if a token is required but missing, or if it is expired or revoked. */
export async function fetchGrants(): Promise<Grants> {
  const { tokens, granted } = await api.tokens.list.query();
  return granted ?? tokens.find((one) => one.id === token.id()) ?? ALL_GRANTS;
}

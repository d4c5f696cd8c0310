/** What the current token can do now. The console hides the other actions. */
import {
  allowsCluster,
  allowsPartition,
  type ClusterOperation,
  type Grants,
  type PartitionOperation,
} from '@mendlog/core/cluster';
import { createContext } from 'preact';
import { useContext } from 'preact/hooks';

export interface Standing {
  readonly grants: Grants;
  /** False while the server cannot reach a majority, and so cannot tell whether the token has been revoked. */
  readonly isConfirmed: boolean;
}

export interface Permissions {
  readonly cluster: (operation: ClusterOperation) => boolean;
  readonly partition: (operation: PartitionOperation, name: string) => boolean;
  readonly somePartition: (operation: PartitionOperation) => boolean;
  /** Whether it can start a node of the demo or of `mendlog dev`, which takes no majority. */
  readonly startNodes: boolean;
  readonly isConfirmed: boolean;
}

/** The standing of a token for which the server can do nothing until it reaches a majority. */
export const UNCONFIRMED: Standing = { grants: {}, isConfirmed: false };

const Context = createContext(UNCONFIRMED);
export const StandingProvider = Context.Provider;

export function usePermissions(): Permissions {
  const { grants, isConfirmed } = useContext(Context);
  const usable: Grants = isConfirmed ? grants : { observe: allowsCluster(grants, 'observe') };
  return {
    cluster: (operation) => allowsCluster(usable, operation),
    partition: (operation, name) => allowsPartition(usable, operation, name),
    somePartition: (operation) => (usable[operation] ?? []).length > 0,
    startNodes: allowsCluster(grants, 'operate'),
    isConfirmed,
  };
}

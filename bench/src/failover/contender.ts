/** A system in the failover suite. */
import type { Site, System, Write } from '../comparison/system.ts';

export const WRITE_INTERVAL_MS = 10;
/** For the other systems' clients. Later writes do not wait for it. */
export const WRITE_TIMEOUT_MS = 1000;

export interface Contender {
  readonly system: Pick<System, 'id' | 'name' | 'version' | 'kits'>;
  /** The client and its settings, for the output. */
  readonly client: string;
  /** Why its disk cannot be made to hang, if so. */
  readonly noHungDisk?: string;
  /** Starts three servers as the first processes of the site, and resolves to their addresses in that order. */
  start(site: Site): Promise<readonly string[]>;
  /** Resolves to the number of the server that leads the writes. Rejects unless the cluster is complete. */
  leader(addresses: readonly string[]): Promise<number>;
  /** Runs in a process of its own, whose end closes the connections. */
  connect(addresses: readonly string[], nextValue: () => Buffer): Promise<Write>;
}

export const WRITTEN_IN_GO = 'Go programs bypass the C library, in which the fault is injected';

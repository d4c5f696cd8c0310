/** What a run writes as JSON. */
import type { AccessPath } from './system.ts';

export const OURS = 'Mendlog';

/** The number of outstanding calls in a closed loop, or of calls per second in an open one. */
export interface Load {
  readonly kind: 'outstanding' | 'rate';
  readonly calls: number;
}

export interface Counted {
  readonly perSecond: number;
  readonly p50Ms: number;
  readonly p99Ms: number;
  readonly errors: number;
}

export interface Round extends Counted {
  /** CPU seconds per second of the system's servers and clients; `othersCpu` covers everything else. */
  readonly cpu: number;
  readonly othersCpu: number;
}

export interface Row {
  readonly system: string;
  readonly client: string;
  readonly accessPath: AccessPath;
  readonly load: Load;
  readonly rounds: readonly Round[];
}

export interface Results {
  readonly command: string;
  readonly date: string;
  readonly machine: string;
  /** Whether the writes were conditional updates. */
  readonly isConditional?: boolean;
  readonly systems: readonly { name: string; version: string; partitions: number }[];
  readonly rows: readonly Row[];
}

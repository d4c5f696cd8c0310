/**
 * A node's list of data losses, suspected or confirmed. Health reports, verification, the healing history and the
 * metrics all read it. An entry is open while `recovering` or `lost`, and closed in the other states:
 *
 *   recovering    the store is missing writes      --> repaired or lost, once it has caught up with its peers
 *   lost          no replica is known to have them --> acknowledged, ended, or repaired after a later recovery
 *   repaired      the replicas had the writes
 *   acknowledged  an operator has accepted the loss
 *   ended         the corrupt records have been restored, overwritten or trimmed
 *
 * An entry for corrupt records or a corrupt hint starts as `lost`.
 *
 * Invariant: an open entry is never evicted. If the list is full of them, the two oldest merge into one `lost` entry.
 *
 * Example: A starts with a damaged journal, and adds a `recovering` entry. If B and C stayed in sync, they have A's
 * acknowledged writes, and the entry becomes `repaired`. If B was recovering too, it may become `lost` instead.
 */

export const LOSS_CAUSES = [
  'corrupt records',
  'damaged journal',
  'outdated files',
  'damaged store',
  'replaced store',
  'corrupt hint',
  'corrupt register',
  'restored backups',
  'unreadable loss file',
] as const;
type LossCause = (typeof LOSS_CAUSES)[number];

export const LOSS_STATUSES = ['recovering', 'repaired', 'lost', 'acknowledged', 'ended'] as const;
type LossStatus = (typeof LOSS_STATUSES)[number];

/** The part of a loss that is in one partition. */
export interface LostRange {
  readonly partitionId: string;
  /** The number of records that are known to be lost. */
  readonly records: number;
  /** Inclusive bounds on the IDs (counters) of the lost records. Null if unknown. */
  readonly fromId: number | null;
  readonly toId: number | null;
}

/** The state of a partition in a store, as saved at a clean shutdown or as it is now. */
export interface HeldPartition {
  readonly partition: string;
  readonly head: number;
  readonly trimmedTo: number;
  readonly records: number;
  /** The digest of its records, in hexadecimal. */
  readonly root: string;
}

/** The evidence from which judgeMissingWrites() decides whether the other replicas have a store's missing writes. */
interface LossEvidence {
  /** All partitions of the store, if it was closed cleanly before the damage. */
  readonly held?: readonly HeldPartition[] | undefined;
  /** The founders of the cluster that a store belonged to before it was set aside. */
  readonly founders?: readonly string[] | undefined;
  /** The peers that were recovering at the same time, and so may be missing the same writes. */
  readonly recovering?: readonly string[] | undefined;
  /** The recovering peers that an operator has restored from a backup. */
  readonly restored?: readonly string[] | undefined;
}

/** A loss as one node reports it. */
export interface NodeLoss {
  readonly id: string;
  /** Set in a copy from a peer: the node that found the loss. */
  readonly node?: string | undefined;
  readonly cause: LossCause;
  readonly status: LossStatus;
  readonly foundMs: number;
  /** When the loss was repaired, acknowledged or ended. */
  readonly closedMs?: number | undefined;
  /** Bounds on when the lost data was written. Null if unknown. */
  readonly fromMs: number | null;
  readonly toMs: number | null;
  readonly partitions: readonly LostRange[];
  /** Partitions that are not listed may be affected too. */
  readonly hasMorePartitions: boolean;
  /** False if more records may be lost than the partitions count. */
  readonly isExact: boolean;
  /** The directories with files that `mendlog salvage` can read, relative to the data directory. */
  readonly places: readonly string[];
  /**
   * For corrupt records: the partitions in which the node still cannot read some, even if the loss is acknowledged.
   * Like `missingFiles`, this is not stored.
   */
  readonly unreadable?: readonly string[] | undefined;
  /** The missing or truncated files that held those records, relative to the data directory. */
  readonly missingFiles?: readonly string[] | undefined;
}

/** A loss as its node stores it. */
export interface LossEntry extends NodeLoss {
  readonly evidence?: LossEvidence | undefined;
  /** The acknowledged corrupt records that the store still holds. Any damage beyond these ranges is a new loss. */
  readonly accepted?: readonly LostRange[] | undefined;
}

/** Persistent storage for a node's loss entries. */
export interface LossStorage {
  readonly entries: readonly LossEntry[];
  /** Replaces the entries at once, and resolves when they are flushed. */
  save(entries: readonly LossEntry[]): Promise<void>;
  /** Returns the existing directories into which damaged files have been moved. */
  places(): string[];
}

export const LOSS_ENTRIES_MAX = 64;

export const isOpenLoss = ({ status }: Pick<NodeLoss, 'status'>): boolean =>
  status === 'lost' || status === 'recovering';

/** A new entry, whose extent is unknown except for the given fields. */
export function lossEntry(
  known: Pick<LossEntry, 'id' | 'cause' | 'foundMs'> & Partial<LossEntry>,
): LossEntry {
  return {
    status: 'recovering',
    fromMs: null,
    toMs: known.foundMs,
    partitions: [],
    hasMorePartitions: true,
    isExact: false,
    places: [],
    ...known,
  };
}

/**
 * Adds an entry to the list. If the list is full, an old closed entry is evicted or, if all are open, the two oldest
 * are merged into one of unknown extent.
 */
export function withLossEntry(entries: readonly LossEntry[], added: LossEntry): LossEntry[] {
  const [first, second] = entries;
  if (entries.length < LOSS_ENTRIES_MAX || first === undefined || second === undefined)
    return [...entries, added];
  const closed = entries.filter((entry) => !isOpenLoss(entry));
  const evicted =
    closed.find(({ accepted, cause }) => !accepted?.length && cause !== 'damaged store') ?? closed[0];
  if (evicted !== undefined) return [...entries.filter((entry) => entry !== evicted), added];
  const { id, foundMs } = second;
  const cause = second.cause === 'corrupt records' ? first.cause : second.cause;
  const places = [...new Set([...first.places, ...second.places])];
  return [lossEntry({ id, cause, foundMs, places, status: 'lost' }), ...entries.slice(2), added];
}

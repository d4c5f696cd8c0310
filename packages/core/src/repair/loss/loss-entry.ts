/**
 * A node's record of losses. Health, verification, the history and the metrics all read it.
 *
 *   writes are missing from the store --> recovering --the replicas had them--> repaired
 *                                             |
 *                                             v
 *   corrupt records have no intact copy ---> lost --an operator--> acknowledged
 *                                             '--restored, overwritten or trimmed--> ended
 */

export const LOSS_CAUSES = [
  'corrupt records',
  'damaged journal',
  'outdated files',
  'damaged store',
  'replaced store',
  'corrupt hint',
  'unreadable loss file',
] as const;
type LossCause = (typeof LOSS_CAUSES)[number];

export const LOSS_STATUSES = ['recovering', 'repaired', 'lost', 'acknowledged', 'ended'] as const;
type LossStatus = (typeof LOSS_STATUSES)[number];

/** The part of a loss that is in one partition. */
export interface LostRange {
  readonly partitionId: string;
  /** The records that are known to be lost. */
  readonly records: number;
  /** Bounds on their IDs, both included. Null if unknown. */
  readonly fromId: number | null;
  readonly toId: number | null;
}

/** What a store held of a partition when it was closed. */
export interface HeldPartition {
  readonly partition: string;
  readonly head: number;
  readonly trimmedTo: number;
  readonly records: number;
  /** The digest of its records, in hexadecimal. */
  readonly root: string;
}

/** What decides whether the other replicas have the writes that a store is missing. */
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
  /** When it was repaired, acknowledged or ended. */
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
}

/** A loss as its node stores it. */
export interface LossEntry extends NodeLoss {
  readonly evidence?: LossEvidence | undefined;
  /** What is left of acknowledged corrupt records. Anything beyond it is a new loss. */
  readonly accepted?: readonly LostRange[] | undefined;
}

/** The port for the persisted record. */
export interface LossStorage {
  readonly entries: readonly LossEntry[];
  /** Replaces the entries at once, and resolves when they are flushed. */
  save(entries: readonly LossEntry[]): Promise<void>;
  /** The directories that have been set aside and still exist. */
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

/** Adds an entry. The oldest closed one makes room for it, or else the two oldest become one of unknown extent. */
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

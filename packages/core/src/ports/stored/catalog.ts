/** The partitions' options, as a store keeps them. See cluster/catalog. */
import type { Version } from '../../record/versions-and-ids.ts';

export interface PartitionOptions {
  /** The number of nodes that store the partition. It cannot be changed later. */
  readonly replicationFactor?: number | undefined;
  /** The consistency level for calls that specify none. */
  readonly consistency?: ConsistencyLevel | undefined;
  /** Limits beyond which the oldest records are permanently removed. */
  readonly retention?: Retention | undefined;
  /** The name of a consumer. Retention and tombstone purges remove only what it has handled. */
  readonly waitFor?: string | undefined;
  /** The time zone of log timestamps that state none, such as `Europe/Berlin`. Defaults to UTC. */
  readonly timeZone?: string | undefined;
  /** How queries parse lines whose format is not detected. */
  readonly logFormat?: LogFormat | undefined;
}

export interface CatalogEntry {
  readonly partition: string;
  /** A catalog version, unrelated to record versions. */
  readonly version: Version;
  /** The partition was created and not dropped since, so it exists even without records. */
  readonly exists: boolean;
  /** The partition's options. Only the entry named RULES_ENTRY has `rules`, the cluster's retention rules. */
  readonly options: PartitionOptions & { readonly rules?: readonly RetentionRule[] | undefined };
  readonly floor: number;
  /** A majority has accepted the entry. Older releases omit this. */
  readonly chosen?: boolean | undefined;
}

/** An entry that is not committed yet. */
export interface ProposedEntry extends CatalogEntry {
  /** Extra node lists, besides the cluster, whose majorities must accept it. Older releases omit this. */
  readonly lists?: readonly (readonly string[])[] | undefined;
}

/** A node's state for one partition: the committed entry, and its acceptor state for the next one. */
export interface CatalogSlot extends CatalogEntry {
  /** The promised ballot. Lower versions are rejected. */
  readonly promised?: Version | undefined;
  /** A proposal that this node has accepted but not seen committed. It has no effect yet. */
  readonly accepted?: ProposedEntry | undefined;
}

/**
 * How queries parse the lines of a partition. Anything that the format does not find in a line is detected
 * automatically, as it is without a format.
 */
export interface LogFormat {
  /** The parts of a text line, such as `<_time>|<_level>|<user>|<_message>`. */
  readonly pattern?: string | undefined;
  /**
   * The field that holds the time.
   * If neither this nor the pattern says where the time is, `timeLayout` is tried on fields such as `time`, and then
   * on the line's first 256 bytes.
   */
  readonly timeField?: string | undefined;
  /**
   * The format of the timestamp, in the notation of strptime, such as `%d/%m/%Y %H:%M:%S`.
   * The directives are `%Y`, `%y`, `%m`, `%b`, `%d`, `%a`, `%H`, `%I`, `%p`, `%M`, `%S`, `%z`, `%F`, `%T` and `%%`.
   * `%y` covers 1970 to 2069, and `%S` includes any fraction after a point. `%f` is the digits of a fraction, and
   * `%L` a number of milliseconds. On its own, `%s` is seconds, milliseconds, microseconds or nanoseconds since 1970.
   */
  readonly timeLayout?: string | undefined;
  /** The field that holds the level. */
  readonly levelField?: string | undefined;
  /**
   * How values map to levels: `syslog`, `pino`, `python`, `opentelemetry`, or a list such as
   * `0=debug,1..2=info,E=error`.
   * A value outside the scale gives no level, unless it is the name of one. Without `levelField`, the scale applies
   * to a field such as `level` or `severity`.
   */
  readonly levelScale?: string | undefined;
  /**
   * Which messages give fields, a time and a level. By default those of text lines do, and those in an application's
   * JSON or logfmt do not. With `on` both do, and with `off` neither.
   */
  readonly textFields?: 'on' | 'off' | undefined;
}

/** The limits of one partition. The oldest records beyond any of them are permanently removed. */
export interface Retention {
  /** The maximum age of a record, measured from the time at which it was written. */
  readonly maxAgeMs?: number | undefined;
  /** The maximum number of records. Tombstones and erased records do not count. */
  readonly maxRecords?: number | undefined;
  /** The maximum size of all records, with their values and overhead. Tombstones and erased records do not count. */
  readonly maxBytes?: number | undefined;
}

/** Limits for all existing and future partitions whose names match a pattern. */
export interface RetentionRule extends RuleLimits {
  /** A partition name, or a prefix followed by `*`. */
  readonly pattern: string;
}

export const CONSISTENCY_LEVELS = ['ONE', 'TWO', 'THREE', 'QUORUM', 'ALL'] as const;

/** How many replicas must respond to a call. `QUORUM` is a majority of them. */
export type ConsistencyLevel = (typeof CONSISTENCY_LEVELS)[number];

export interface RuleLimits {
  /** The maximum age of a record, measured from the time at which it was written. */
  readonly maxAgeMs?: number | undefined;
  /** The maximum compressed size of one copy of all the rule's partitions together. */
  readonly maxTotalBytes?: number | undefined;
}

/** The settings of a node. */

import { DIGEST_LAYOUT, MERKLE_DEFAULT, MERKLE_DEPTH_MAX } from '@mendlog/core';
import { IDEMPOTENCY_RETENTION } from '@mendlog/core/extensions';
import { CONSISTENCY_LEVELS } from '@mendlog/core/quorum';
import { HINT_POLICY_DEFAULT } from '@mendlog/core/repair';
import { z } from 'zod';
import { SERVER_SETTINGS } from './server-settings.ts';
import { integer, oneOf, setting, TIMER_MS_MAX, type ValuesOf } from './setting.ts';

const HttpUrl = z.url({ protocol: /^https?$/ }).max(1000);
const Zone = z.string().regex(/^[A-Za-z0-9._-]{1,100}$/);
const SegmentSize = z
  .int()
  .min(DIGEST_LAYOUT.segmentSize)
  .max(1_000_000_000)
  .multipleOf(DIGEST_LAYOUT.segmentSize);

/** How a node coordinates reads and writes. */
export const REQUEST_SETTINGS = {
  /** The consistency level for calls that do not specify one. */
  consistency: oneOf(CONSISTENCY_LEVELS, 'QUORUM', {
    key: 'consistency.default',
    meaning: 'consistency level for calls that do not specify one',
  }),
  readRepair: oneOf(['blocking', 'async', 'off'], 'blocking', {
    key: 'readRepair.mode',
    meaning: 'repair before responding, after responding, or never',
  }),
  /** The probability that a read also compares all other live replicas in the background. */
  readRepairChance: setting(z.number().min(0).max(1).default(0), {
    key: 'readRepair.chance',
    form: 'number',
    expected: 'a number from 0 to 1',
    meaning: 'fraction of reads that also check replicas beyond the consistency level',
  }),
  writeTimeoutMs: integer([1, TIMER_MS_MAX], 2000, {
    key: 'timeouts.writeMs',
    meaning: 'how long a write waits for acknowledgements',
  }),
  readTimeoutMs: integer([1, TIMER_MS_MAX], 2000, {
    key: 'timeouts.readMs',
    meaning: 'how long a read waits for responses',
  }),
};

const REPLICA_SETTINGS = {
  /** The start of a node whose predecessor is still stopping, as during `pm2 reload`. */
  startup: {
    /** How long to wait for the data directory and the port, if they are in use. Defaults to 0, which fails at once. */
    waitMs: integer([0, TIMER_MS_MAX], 0, {
      meaning: 'how long a starting node waits for its data directory and port to be free',
    }),
  },
  /**
   * How long the disk may complete no write before this node steps aside as coordinator. Defaults to 600. Raise it if
   * healthy disks sometimes take that long for one flush.
   */
  diskStallMs: integer([60, 3_600_000], 600, {
    key: 'timeouts.diskMs',
    meaning: 'time without a completed flush after which a node steps aside',
  }),
  /**
   * URLs of members of a running cluster. A node with an empty directory waits until it is added to that cluster,
   * and never founds one. A single node needs it before it can grow. Ignored once it is a member, and if `peers` lists it.
   */
  join: setting(z.union([HttpUrl, z.array(HttpUrl).min(1).max(100)]).optional(), {
    form: 'list',
    expected: 'a URL such as http://127.0.0.1:8081, or a list of them',
    meaning: 'members of the cluster that this node waits to be added to (`serve`)',
  }),
  /** The URL at which other nodes and clients reach this one. Defaults to its entry in `peers`, then to `listen`. */
  advertise: setting(HttpUrl.optional(), {
    form: 'text',
    expected: 'a URL such as http://10.0.0.4:8081',
    meaning: 'where others reach this node, if not at its entry in `peers` or at `listen` (`serve`)',
  }),
  /** A rack or availability zone. Each membership change spreads the replicas of a partition over the zones. */
  zone: setting(Zone.optional(), {
    form: 'text',
    expected: 'a name such as eu-west-1a',
    meaning: 'rack or availability zone of this node (`serve`)',
  }),
  /** The shape of the Merkle trees that the API shows. Repair does not use them. */
  merkle: {
    depth: integer([0, MERKLE_DEPTH_MAX], MERKLE_DEFAULT.depth, {
      meaning: 'depth of the Merkle trees: 2^depth leaves',
    }),
    segmentSize: setting(SegmentSize.default(MERKLE_DEFAULT.segmentSize), {
      form: 'number',
      expected: `a multiple of ${DIGEST_LAYOUT.segmentSize}`,
      meaning: 'records per Merkle segment',
    }),
  },
  /** The replay of hints, which are writes that are kept for an unreachable replica. */
  hints: {
    expiryMs: integer([1, Number.MAX_SAFE_INTEGER], HINT_POLICY_DEFAULT.expiryMs, {
      meaning: 'age at which a hint expires',
    }),
    attemptsMax: integer([1, 1_000_000], HINT_POLICY_DEFAULT.attemptsMax, {
      meaning: 'failed replays after which a hint is discarded',
    }),
    backoffMs: integer([1, TIMER_MS_MAX], HINT_POLICY_DEFAULT.backoffMs, {
      meaning: 'delay after the first failed replay; doubles with each failure',
    }),
    backoffMaxMs: integer([1, TIMER_MS_MAX], HINT_POLICY_DEFAULT.backoffMaxMs, {
      meaning: 'maximum delay between replays',
    }),
  },
  /** The copying of records by hint replay, anti-entropy and recovery. */
  healing: {
    bytesPerSecondMax: integer([0, Number.MAX_SAFE_INTEGER], 0, {
      meaning: 'record bytes that a node receives per second from hints and repairs; 0 is no limit',
    }),
  },
  /** The background comparison and repair of replicas. */
  reconciliation: {
    intervalMs: integer([0, TIMER_MS_MAX], 60_000, {
      meaning: 'interval between comparisons of all partitions; 0 disables them and heartbeat comparisons',
    }),
  },
  /** The background removal of records that exceed a retention limit. */
  retention: {
    intervalMs: integer([1, TIMER_MS_MAX], 10_000, { meaning: 'interval between retention passes' }),
    idempotencyKeysMs: integer([1000, Number.MAX_SAFE_INTEGER], IDEMPOTENCY_RETENTION.maxAgeMs, {
      meaning: 'how long idempotency keys are remembered; set the same on all nodes',
    }),
  },
  /** Tombstones are purged once all replicas have them. An interval of 0 disables purging. */
  tombstones: {
    purgeIntervalMs: integer([0, TIMER_MS_MAX], 3_600_000, {
      meaning: 'interval between tombstone purges; 0 disables purging',
    }),
  },
  /** `none` stops compressing records, which makes bulk writes faster. Compressed records stay readable. */
  compression: oneOf(['brotli', 'none'], 'brotli', {
    meaning: 'background compression of records; `none` makes bulk writes faster',
  }),
  /** The background check for on-disk corruption. A rate of 0 bytes per second disables it. */
  scrub: {
    bytesPerSecondMax: integer([0, 1_000_000_000], 4 * 1024 * 1024, {
      meaning: 'record bytes that a node scrubs per second; 0 disables scrubbing',
    }),
    pauseMs: integer([0, TIMER_MS_MAX], 3_600_000, { meaning: 'pause between full scrub passes' }),
  },
};

/**
 * All settings of a node. The type is spelled out so that the declaration file keeps the comments of all three tables.
 */
export const NODE_SETTINGS: typeof SERVER_SETTINGS & typeof REQUEST_SETTINGS & typeof REPLICA_SETTINGS = {
  ...SERVER_SETTINGS,
  ...REQUEST_SETTINGS,
  ...REPLICA_SETTINGS,
};

export type NodeSettings = ValuesOf<typeof NODE_SETTINGS>;
export type RequestSettings = ValuesOf<typeof REQUEST_SETTINGS>;

/** Default node options, shared by createNode and the command line. */

export const NODE_DEFAULTS = {
  replicationFactor: 3,
  consistency: 'QUORUM',
  readRepair: 'blocking',
  readRepairChance: 0,
  writeTimeoutMs: 2000,
  readTimeoutMs: 2000,
  shutdownTimeoutMs: 5000,
  /** Load balancers commonly reuse an idle connection for 60 s. */
  keepAliveMs: 65_000,
  reconciliationIntervalMs: 60_000,
  retentionIntervalMs: 10_000,
  tombstonePurgeIntervalMs: 3_600_000,
  scrubBytesPerSecondMax: 4 * 1024 * 1024,
  scrubPauseMs: 3_600_000,
} as const;

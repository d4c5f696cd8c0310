/** Scenarios: the cluster, the clients and the possible faults of a run, all chosen from its seed before it starts. */
import { type DigestLayout, type LIMITS, preferenceList } from '@mendlog/core';
import { IDEMPOTENCY_PARTITION } from '@mendlog/core/extensions';
import type { HintPolicy } from '@mendlog/core/repair';
import type { NodeOptions } from '@mendlog/node';
import { type Degradation, degradationOf, loadOf } from './degraded/degradation.ts';
import {
  DATA_LOSS_FAULTS,
  DELAYING_FAULTS,
  FAULT_KINDS,
  type FaultKind,
  SOCKET_FAULTS,
  TRANSIENT_FAULTS,
} from './faults/fault-kinds.ts';
import type { Latency } from './world/network.ts';
import { Random } from './world/random.ts';

/** How clients use a partition, and so what its history must satisfy. */
export type PartitionKind =
  /** Clients use only majority quorums and real-time order, so all invariants hold. */
  | 'strict'
  /** Clients use any consistency level and write order, so keys are not linearizable. */
  | 'loose'
  /** Clients or retention trim the partition, or it is dropped. */
  | 'trimmed';

/** The repair mechanisms that a run may rely on. With hints alone, no fault may lose a hint. */
export const HEALINGS = ['hints and anti-entropy', 'hints alone', 'anti-entropy alone'] as const;

/** The bounds within which operators change the members, so that the other faults stay survivable. */
export interface MemberChanges {
  /** How many of the nodes form the cluster at first. The others wait to be added. */
  readonly founders: number;
  readonly zones: Readonly<Record<string, string>>;
  readonly sizeMin: number;
  readonly factorMin: number;
  /** Whether nodes fail permanently, and are then removed with the `gone` option. */
  readonly losesNodes: boolean;
  /** Whether clients mostly use consistency ALL, whose replica count changes with the membership epoch. */
  readonly prefersAll?: boolean;
}

export interface Scenario {
  /** Selects the workload. The `members` simulation runs one of the others while the members change. */
  readonly simulation:
    | 'records'
    | 'partitions'
    | 'retention'
    | 'search'
    | 'consumers'
    | 'groups'
    | 'controls'
    | 'storage'
    | 'rules'
    | 'degraded'
    | 'idempotency'
    | 'proof'
    | 'erasure'
    | 'wipes'
    | 'serial';
  /** Adds a tail, a tail at ONE, a pattern tail, a consumer and a pattern consumer to the workload. */
  readonly hasAllReaders?: boolean;
  /** The nodes run the block store on simulated files, instead of a MemoryStore. */
  readonly hasBlockStore?: boolean;
  /** Clients mostly append, and every block store compresses. */
  readonly hasLogs?: boolean;
  readonly nodeIds: readonly string[];
  readonly members?: MemberChanges;
  readonly node: Partial<NodeOptions> & { readonly replicationFactor: number };
  /** Overrides of the global LIMITS, low enough for a short run to reach them. */
  readonly limits: Partial<Record<keyof typeof LIMITS, number>>;
  /** A finer digest tree, so that a few records fill many of its rows. */
  readonly digestLayout?: Partial<DigestLayout>;
  readonly callsMax: number;
  /** The most records that nodes return in one page of a scan. It imitates the short pages that large records cause. */
  readonly pageRecordsMax: number | undefined;
  readonly healing: (typeof HEALINGS)[number];

  readonly clients: number;
  readonly partitions: readonly string[];
  readonly keys: readonly string[];
  readonly durationMs: number;
  readonly thinkMsMax: number;
  readonly clientTimeoutMs: number;
  /** Whether clients scan. Scans repair what they read, so without them replicas stay behind for longer. */
  readonly hasScans: boolean;
  /** True if no fault can lose a hint, so that a write that was acknowledged at ANY must arrive. */
  readonly areHintsSafe: boolean;

  readonly faultKinds: readonly FaultKind[];
  readonly faults: number;
  /** One fault that lasts for `durationMs`, or until its node has healed. */
  readonly degradation?: Degradation;
  /** Pairs of hosts in which the first cannot connect to the second, for the whole run. */
  readonly blocked: readonly (readonly [string, string])[];
  /** The share of conditional writes and `head()` calls that a node sends to a random member instead of the owner. */
  readonly rivalRate?: number;
  /** Extra network latency that applies for the whole run. */
  readonly latency: Partial<Latency> | undefined;
  /** A minority of nodes whose clocks are wrong by days. */
  readonly wrongClocks: readonly string[];
  /** The largest offset from true time of the clocks that are not in `wrongClocks`. */
  readonly clockSkewMs: number;
  /** The scripted test that runs last, on the healed cluster. */
  readonly epilogue:
    | 'no epilogue'
    | 'minority down'
    | 'second cluster'
    | 'lost record'
    | 'old store returns'
    | 'late job'
    | 'restore of all'
    | 'reconnection';
}

export function kindOfPartition(partition: string): PartitionKind {
  if (partition.startsWith('loose')) return 'loose';
  return partition.startsWith('strict') ? 'strict' : 'trimmed';
}

export function losesData({ faultKinds, members }: Pick<Scenario, 'faultKinds' | 'members'>): boolean {
  return members?.losesNodes === true || DATA_LOSS_FAULTS.some((kind) => faultKinds.includes(kind));
}

const HINTS_KEPT: HintPolicy = { expiryMs: 3_600_000, attemptsMax: 1000, backoffMs: 200, backoffMaxMs: 800 };
/** Retries hints so late that the replica may already have fenced their versions off for a tombstone purge. */
const HINTS_LATE: HintPolicy = { ...HINTS_KEPT, backoffMs: 2400, backoffMaxMs: 6000 };
const HINTS_DROPPED: HintPolicy = { expiryMs: 1, attemptsMax: 1, backoffMs: 80, backoffMaxMs: 400 };

const NODE_IDS = ['a', 'b', 'c', 'd', 'e'] as const;

export const SCENARIOS = {
  records: recordsScenario,

  partitions(random): Scenario {
    const base = withoutEpilogue(random, 'hints and anti-entropy');
    const hasDataLoss = random.chance(0.3);
    const nodeIds = NODE_IDS.slice(0, random.of(hasDataLoss ? [3, 3, 4] : [2, 3, 3, 4, 5]));
    const partitions = ['changed-1', 'changed-2'].slice(0, random.between(1, 2));
    const [first = '', second = '', ...rest] = preferenceList(
      random.of(partitions),
      nodeIds,
      nodeIds.length,
    ).primaries;
    // No peer can connect to the last node of the preference list, so it learns late who the replicas are. One client
    // uses only that node.
    const unheard = random.chance(0.5) ? (rest.at(-1) ?? second) : undefined;
    return {
      ...base,
      simulation: 'partitions',
      nodeIds,
      node: {
        ...base.node,
        replicationFactor:
          !hasDataLoss && random.chance(0.3) ? 1 : random.between(hasDataLoss ? 2 : 1, nodeIds.length),
        tombstones: { purgeIntervalMs: 0 },
        readRepair: random.of(['blocking', 'async', 'off'] as const),
      },
      partitions,
      thinkMsMax: random.of([10, 40, 160]),
      areHintsSafe: false,
      faultKinds: [...someOf(random, TRANSIENT_FAULTS), ...(hasDataLoss ? DATA_LOSS_FAULTS : [])],
      blocked: [
        ...(random.chance(0.3) && !hasDataLoss ? splitBetween(first, second) : []),
        ...nodeIds.flatMap((id) =>
          unheard === undefined || id === unheard || hasDataLoss
            ? []
            : [[id, unheard] as const, ['client1', id] as const],
        ),
      ],
    };
  },

  retention(random): Scenario {
    const base = withoutEpilogue(random, 'hints and anti-entropy', 'kept-1');
    const { nodeIds } = base;
    const first = random.below(nodeIds.length);
    return {
      ...base,
      simulation: 'retention',
      node: { ...base.node, retention: { intervalMs: random.of([80, 400, 1200]) } },
      partitions: ['kept-1', 'kept-2'].slice(0, random.between(1, 2)),
      keys: ['u', 'v', 'w', 'x', 'y', 'z'],
      areHintsSafe: false,
      wrongClocks: [...nodeIds, ...nodeIds].slice(first, first + random.below(Math.ceil(nodeIds.length / 2))),
      clockSkewMs: 20,
    };
  },

  search(random): Scenario {
    const base = withoutEpilogue(random, random.of([HEALINGS[0], HEALINGS[2]]));
    return {
      ...base,
      simulation: 'search',
      limits: {
        ...base.limits,
        searchPageRecordsMax: random.of([7, 30, 1000]),
        searchPageBytesMax: random.of([1000, 100_000]),
        searchSegmentsMax: random.of([2, 64]),
        searchTimesCachedMax: random.of([4, 1000]),
      },
      digestLayout: { segmentSize: random.of([5, 10]), fanout: 4 },
      clients: 3,
      hasScans: false,
    };
  },

  members(random): Scenario {
    const kind = random.weighted({ records: 7, partitions: 2, retention: 0.5, search: 0.5 });
    const base =
      kind === 'records'
        ? withoutEpilogue(random, random.of([HEALINGS[0], HEALINGS[2]]))
        : SCENARIOS[kind](random);
    const nodeIds = [...NODE_IDS, 'f'];
    const loss = random.weighted({ none: 5, disks: 3, nodes: 2 });
    const sizeMin = loss === 'none' ? random.between(1, 3) : 3;
    const zones = random.chance(0.3) ? nodeIds.map((id) => [id, random.of(['x', 'y', 'z'])]) : [];
    const diskFaults =
      kind === 'records' ? [...DATA_LOSS_FAULTS, 'corrupt records' as const] : DATA_LOSS_FAULTS;
    return {
      ...base,
      nodeIds,
      members: {
        founders: random.between(sizeMin, 4),
        zones: Object.fromEntries(zones),
        sizeMin,
        factorMin: loss === 'none' ? 1 : 3,
        losesNodes: loss === 'nodes',
      },
      node: {
        ...base.node,
        replicationFactor: loss === 'none' ? random.of([1, 2, 3, 3]) : 3,
        scrub: { pauseMs: 3000 },
      },
      limits: kind === 'search' ? base.limits : {},
      callsMax: 1000,
      durationMs: random.between(3000, 7000),
      areHintsSafe: base.areHintsSafe && loss === 'none',
      faultKinds: [
        ...someOf(random, TRANSIENT_FAULTS),
        ...(loss === 'disks' ? someOf(random, diskFaults) : []),
      ],
      faults: random.between(0, 6),
      blocked: [],
      wrongClocks: [],
    };
  },

  /**
   * Retried appends during membership changes. So many appends time out that the lookups of their retries are in flight
   * when an epoch ends.
   */
  retries(random): Scenario {
    const base = withoutEpilogue(random, 'anti-entropy alone');
    return {
      ...base,
      nodeIds: NODE_IDS.slice(0, 4),
      members: { founders: 3, zones: {}, sizeMin: 3, factorMin: 1, losesNodes: false, prefersAll: true },
      node: { ...base.node, replicationFactor: random.between(1, 3), tombstones: { purgeIntervalMs: 0 } },
      limits: {},
      clients: 8,
      partitions: ['loose-1'],
      keys: ['u', 'v', 'w', 'x', 'y', 'z'],
      thinkMsMax: 20,
      callsMax: 1000,
      durationMs: 3000,
      hasScans: false,
      areHintsSafe: false,
      faultKinds: ['connections reset', 'slow disk', 'slow network', 'disk full'],
      faults: 10,
      blocked: [],
    };
  },

  /** Tiny clusters whose membership changes so often that crashes and repair jobs coincide with the end of a change. */
  removals(random): Scenario {
    const base = withoutEpilogue(random, 'hints and anti-entropy');
    return {
      ...base,
      nodeIds: NODE_IDS.slice(0, 4),
      members: { founders: random.between(2, 4), zones: {}, sizeMin: 1, factorMin: 1, losesNodes: false },
      node: { ...base.node, replicationFactor: 2, reconciliation: { intervalMs: 300 } },
      limits: {},
      clients: 1,
      thinkMsMax: 100,
      callsMax: 1000,
      durationMs: 4000,
      areHintsSafe: false,
      faultKinds: ['slow disk', 'disk full', 'crash', 'power cut'],
      faults: 12,
      blocked: [],
    };
  },

  consumers(random): Scenario {
    const base = random.chance(0.25)
      ? SCENARIOS.members(random)
      : withoutEpilogue(random, HEALINGS[0], 'held-1');
    return {
      ...base,
      simulation: 'consumers',
      node: { ...base.node, readRepair: 'blocking', retention: { intervalMs: random.of([80, 400]) } },
      // A cursor is larger than the smallest write queues, and a pattern's turn reads three keys at once.
      limits: {
        ...base.limits,
        writeQueueBytesMax: 4000,
        ...(base.limits.readQueueMax && { readQueueMax: Math.max(3, base.limits.readQueueMax) }),
      },
      partitions: ['held-1'],
      areHintsSafe: false,
    };
  },

  /** Workers that share the partitions of a pattern. The low limit makes them forget what they have delivered. */
  groups: (random): Scenario => ({
    ...SCENARIOS.rollbacks(random),
    simulation: 'groups',
    node: { replicationFactor: 3, access: 'open' },
    limits: { deliveredRunsMax: random.of([1, 32]) },
    callsMax: 1000,
    clients: 1,
    thinkMsMax: 400,
    clientTimeoutMs: 5000,
    durationMs: 6000,
    faultKinds: someOf(random, TRANSIENT_FAULTS),
    faults: random.between(0, 6),
    latency: undefined,
    epilogue: 'no epilogue',
  }),

  /** An operator pauses and cancels repair jobs, which a rate limit keeps running for a while. */
  controls(random): Scenario {
    const base = withoutEpilogue(random, 'anti-entropy alone');
    const node = { ...base.node, healing: { bytesPerSecondMax: 20_000 } };
    return { ...base, node, simulation: 'controls', blocked: [] };
  },

  /** Runs one store and no cluster, so only the scenario's `limits` and `digestLayout` apply. */
  storage: (random): Scenario => ({
    ...recordsScenario(random),
    simulation: 'storage',
    limits: { trimmedAppendsMax: random.of([10, 1000]) },
    digestLayout: { segmentSize: random.of([5, 20, 250]), fanout: 4 },
  }),

  blocks(random): Scenario {
    const base =
      SCENARIOS[
        random.weighted({ records: 4, partitions: 1, retention: 1, search: 1, members: 1, consumers: 1 })
      ](random);
    return onBlockStores(base, random);
  },

  /** Refills replaced disks and new members, which receive their records as compressed blocks. */
  refills(random): Scenario {
    const base = withoutEpilogue(random, 'anti-entropy alone');
    const members = { founders: 3, zones: {}, sizeMin: 3, factorMin: 3, losesNodes: false };
    return {
      ...base,
      ...(random.chance(0.3)
        ? { members, nodeIds: NODE_IDS.slice(0, 4) }
        : { nodeIds: NODE_IDS.slice(0, 3) }),
      hasBlockStore: true,
      hasLogs: true,
      node: { ...base.node, replicationFactor: 3 },
      limits: { snapshotRecordsMax: 4, streamedRecordsMin: 2, fillPageRecords: 8 },
      digestLayout: { segmentSize: 5, fanout: 8 },
      callsMax: 1000,
      partitions: ['strict-1', 'trimmed-1'],
      thinkMsMax: 200,
      hasScans: false,
      faultKinds: ['disk lost', 'disk lost', random.of(TRANSIENT_FAULTS)],
      blocked: [],
    };
  },

  columns: (random): Scenario => ({ ...onBlockStores(SCENARIOS.search(random), random), hasLogs: true }),

  rules(random): Scenario {
    const base = SCENARIOS[random.weighted({ retention: 5, members: 1 })](random);
    const scenario: Scenario = {
      ...base,
      simulation: 'rules',
      node: { ...base.node, readRepair: 'blocking', retention: { intervalMs: random.of([80, 400]) } },
      partitions: ['kept-1', 'kept-keys'],
      // The coordinators of a split cluster take seconds to notice it.
      durationMs: base.durationMs + (base.blocked.length > 0 ? 4000 : 0),
      thinkMsMax: Math.max(base.thinkMsMax, 40),
      clockSkewMs: 20,
      areHintsSafe: false,
    };
    return random.chance(0.2) ? onBlockStores(scenario, random) : scenario;
  },

  /** One lasting fault of one node. Timeouts and limits are the defaults, because I24 promises progress with those. */
  degraded(random): Scenario {
    const nodeIds = NODE_IDS.slice(0, random.of([3, 3, 4, 5]));
    const replicationFactor = random.of([3, nodeIds.length]);
    const degradation = degradationOf(random, nodeIds, replicationFactor);
    return {
      ...withoutEpilogue(random, 'hints and anti-entropy'),
      simulation: 'degraded',
      degradation,
      nodeIds,
      node: { replicationFactor, access: 'open' },
      limits: {},
      callsMax: 1000,
      pageRecordsMax: undefined,
      clients: 3,
      partitions: Object.values(degradation.partitions),
      keys: [...'mnopqrstuxyz'],
      ...loadOf(degradation, random),
      clientTimeoutMs: 5000,
      faultKinds: [],
      faults: 0,
      blocked: [],
      latency: undefined,
    };
  },

  idempotency: (random): Scenario => keyedScenario(random, IDEMPOTENCY_PARTITION),

  /**
   * A short run without faults, followed by the return of a replaced store. Random faults seldom hit one node in the
   * order that this needs.
   */
  rollbacks(random): Scenario {
    const base = recordsScenario(random, 'hints and anti-entropy');
    return {
      ...base,
      nodeIds: NODE_IDS.slice(0, 3),
      node: { ...base.node, replicationFactor: 3 },
      durationMs: 500,
      faults: 0,
      blocked: [],
      epilogue: 'old store returns',
    };
  },

  'late-jobs': (random): Scenario => ({ ...SCENARIOS.rollbacks(random), epilogue: 'late job' }),

  /**
   * Faults that leave sockets open but useless. Timeouts are the defaults, because I28 promises recovery with those.
   */
  reconnection: (random): Scenario => ({
    ...SCENARIOS.rollbacks(random),
    node: { replicationFactor: 3, access: 'open' },
    callsMax: 1000,
    clientTimeoutMs: 5000,
    durationMs: 3000,
    faultKinds: [...SOCKET_FAULTS, 'client cut off'],
    faults: 5,
    epilogue: 'reconnection',
  }),

  /**
   * Checks the times at which replicas were verified equal, and the healing history. Runs are long and quiet, because a
   * verified time takes several polls to advance.
   */
  proof(random): Scenario {
    const base = withoutEpilogue(random, random.of([HEALINGS[0], HEALINGS[2]]));
    return {
      ...base,
      simulation: 'proof',
      node: { ...base.node, access: 'open', scrub: { pauseMs: 3000 } },
      clients: 2,
      durationMs: random.between(12_000, 24_000),
      thinkMsMax: random.of([400, 1200]),
      blocked: [],
    };
  },

  erasure(random): Scenario {
    const base: Scenario = { ...keyedScenario(random, 'keyed-1'), simulation: 'erasure' };
    return random.chance(0.4) ? onBlockStores(base, random) : base;
  },

  wipes: (random): Scenario => ({ ...SCENARIOS.storage(random), simulation: 'wipes' }),

  /** Conditional writes. In most runs, several nodes keep taking the partition over from each other. */
  serial(random): Scenario {
    const partitions = ['strict-1@serial', 'trimmed-1@serial'] as const;
    const base = random.chance(0.2)
      ? SCENARIOS.members(random)
      : recordsScenario(random, random.of([HEALINGS[0], HEALINGS[2]]), partitions[0]);
    const scenario: Scenario = {
      ...base,
      simulation: 'serial',
      node: { ...base.node, access: 'open', readRepair: 'blocking', retention: { intervalMs: 400 } },
      // A register's state is larger than the smallest write queues, and a listing reads its four keys at once.
      limits: {
        ...base.limits,
        writeQueueBytesMax: 8000,
        ...(base.limits.readQueueMax && { readQueueMax: Math.max(8, base.limits.readQueueMax) }),
      },
      partitions: partitions.slice(0, random.between(1, 2)),
      keys: [...'uxyz'].slice(-random.of([1, 2, 4])),
      durationMs: Math.min(base.durationMs, 4000),
      thinkMsMax: random.of([40, 120, 400]),
      rivalRate: random.of([0, 0.05, 0.3]),
      areHintsSafe: false,
      wrongClocks: [],
      clockSkewMs: random.of([0, base.clockSkewMs]),
      epilogue: base.epilogue === 'minority down' ? base.epilogue : 'no epilogue',
    };
    if (base.members === undefined && random.chance(0.25)) return { ...scenario, epilogue: 'restore of all' };
    return random.chance(0.05) ? onBlockStores(scenario, random) : scenario;
  },

  /** Every kind of reader, beside the workload of another simulation. A quarter of the runs have five replicas. */
  readers(random): Scenario {
    const kinds = { records: 6, members: 2, serial: 2, consumers: 1, retention: 1, erasure: 1, blocks: 0.5 };
    const kind = random.weighted(kinds);
    const hasFive = kind !== 'members' && random.chance(0.25);
    let base = SCENARIOS[kind](random);
    while (hasFive && base.node.replicationFactor < 5) base = SCENARIOS[kind](random);
    // The positions that one call of a worker reads or writes do not fit into the smallest queues.
    const queues =
      base.limits.readQueueMax === undefined ? {} : { readQueueMax: 32, writeQueueBytesMax: 8000 };
    const limits = { ...base.limits, ...queues, deliveredRunsMax: random.of([1, 1024]) };
    // Readers multiply the messages of each write. Only two coordinators need a high rate, to overtake each other.
    const thinkMsMax = Math.max(base.thinkMsMax, base.blocked.length > 0 ? 16 : 120);
    return { ...base, limits, thinkMsMax, hasAllReaders: true };
  },
} satisfies Record<string, (random: Random) => Scenario>;

export type Simulation = keyof typeof SCENARIOS;
export const SIMULATIONS = Object.keys(SCENARIOS) as readonly Simulation[];

export function scenarioOf(simulation: Simulation, seed: number): Scenario {
  return SCENARIOS[simulation](new Random(seed));
}

function withoutEpilogue(...settings: Parameters<typeof recordsScenario>): Scenario {
  return { ...recordsScenario(...settings), epilogue: 'no epilogue' };
}

/** In a split run, two nodes coordinate `shared`. */
function keyedScenario(random: Random, shared: string): Scenario {
  const base = random.chance(0.15)
    ? SCENARIOS.members(random)
    : withoutEpilogue(random, random.of([HEALINGS[0], HEALINGS[2]]), shared);
  return {
    ...base,
    simulation: 'idempotency',
    node: { ...base.node, access: 'open', readRepair: random.of(['blocking', 'off'] as const) },
    limits: {},
    partitions: ['keyed-1'],
    areHintsSafe: false,
  };
}

function recordsScenario(
  random: Random,
  healing = random.of([HEALINGS[0], ...HEALINGS]),
  shared = 'strict-1',
): Scenario {
  const replicationFactor = random.chance(0.75) ? 3 : random.of([1, 2, 4, 5]);
  const nodeIds = NODE_IDS.slice(
    0,
    random.chance(0.75) ? replicationFactor : random.between(replicationFactor, NODE_IDS.length),
  );
  const isHintsAlone = healing === 'hints alone';
  const kinds = isHintsAlone ? DELAYING_FAULTS : replicationFactor > 1 ? FAULT_KINDS : TRANSIENT_FAULTS;
  const faultKinds = someOf(random, kinds);
  const timeoutMs = random.between(320, 1600);
  const hints = {
    'hints alone': HINTS_KEPT,
    'anti-entropy alone': HINTS_DROPPED,
    'hints and anti-entropy': random.of([HINTS_KEPT, HINTS_LATE]),
  }[healing];
  const purgeIntervalMs = isHintsAlone ? 0 : random.of([0, 150, 150, 400]);
  const isTight = !isHintsAlone && random.chance(0.25);
  // In a split run, two nodes coordinate the same partition, and late responses make their view of it stale.
  const [first = '', second] = preferenceList(shared, nodeIds, replicationFactor).primaries;
  const isSplit = second !== undefined && random.chance(0.2);
  const lateRate = isSplit ? 0.2 : random.of([0, 0, 0.02]);
  return {
    simulation: 'records',
    nodeIds,
    node: {
      replicationFactor,
      // The purge fence trails the newest write by twice this timeout. With a short one, late writes hit the fence.
      writeTimeoutMs: purgeIntervalMs > 0 && random.chance(0.3) ? random.between(60, 120) : timeoutMs,
      readTimeoutMs: timeoutMs,
      hints,
      reconciliation: { intervalMs: isHintsAlone ? 0 : random.of([3000, 60_000]) },
      tombstones: { purgeIntervalMs },
      scrub: faultKinds.includes('corrupt records') ? { pauseMs: 3000 } : { bytesPerSecondMax: 0 },
      ...(random.chance(0.2)
        ? { access: 'tokens', tokenLeaseMs: random.of([0, 500, 1000]) }
        : { access: 'open' }),
    },
    limits: isTight
      ? {
          readQueueMax: random.between(2, 6),
          rangeReadsMax: random.between(1, 3),
          writeQueueBytesMax: random.between(240, 900),
          queueWaitMsMax: random.between(4, 200),
          readRoundsMax: random.between(1, 3),
          headMargin: 4,
          joinedHintsMax: 3,
        }
      : {},
    callsMax: isTight ? random.between(6, 16) : 1000,
    pageRecordsMax: random.chance(0.5) ? undefined : random.of([4, 12]),
    healing,
    clients: random.between(3, 5),
    partitions: isSplit
      ? ['strict-1']
      : ['strict-1', 'strict-2', 'loose-1', ...(isHintsAlone ? [] : ['trimmed-1'])],
    // With many keys, some stay deleted until their tombstones are purged.
    keys: [...'mnopqrstuxyz'].slice(-random.of([1, 2, 3, 12])),
    durationMs: random.between(2000, 6000),
    thinkMsMax: random.of(isSplit ? [4, 16] : [20, 80, 200, 400]),
    clientTimeoutMs: Math.ceil(timeoutMs * random.of([0.3, 1, 2])),
    hasScans: random.chance(0.6),
    areHintsSafe: purgeIntervalMs === 0 && hints === HINTS_KEPT && !losesData({ faultKinds }),
    faultKinds,
    faults: random.between(2, 10),
    blocked: isSplit ? splitBetween(first, second) : [],
    latency:
      lateRate === 0
        ? undefined
        : { lateRate, lateMsMax: random.of(isSplit ? [40, 80, 200] : [20, 200, 2000]) },
    wrongClocks: [],
    clockSkewMs: 5000,
    epilogue: random.weighted({
      'no epilogue': 6,
      'lost record': replicationFactor < 2 ? 0 : 0.5,
      'minority down': replicationFactor < 3 ? 0 : 2,
      'second cluster': replicationFactor === 3 && nodeIds.length === 3 ? 1 : 0,
    }),
  };
}

/**
 * Returns the blocked connections that make both nodes coordinate: `second` and some clients cannot connect to `first`,
 * and so consider it down.
 */
function splitBetween(first: string, second: string): Scenario['blocked'] {
  return [second, 'client2', 'client3', 'operator'].map((host) => [host, first]);
}

/**
 * Chooses the fault kinds of a run. It often picks only a few, so that faults of one kind overlap. This is swarm
 * testing (Groce et al., ISSTA 2012).
 */
function someOf(random: Random, kinds: readonly FaultKind[]): readonly FaultKind[] {
  return random.chance(0.4) ? kinds : Array.from({ length: random.between(1, 4) }, () => random.of(kinds));
}

function onBlockStores(base: Scenario, random: Random): Scenario {
  // Restoring a snapshot would bring flipped bits back, so a run has either data loss or corruption, never both.
  const omitted: readonly FaultKind[] = random.chance(0.5)
    ? DATA_LOSS_FAULTS
    : ['corrupt metadata', 'corrupt records'];
  return {
    ...base,
    hasBlockStore: true,
    faultKinds: base.faultKinds.map((kind) => (omitted.includes(kind) ? 'crash' : kind)),
    epilogue: base.epilogue === 'lost record' ? 'no epilogue' : base.epilogue,
  };
}

/** Begins each kind of lasting fault. All of them leave a healthy, connected quorum of every partition. */
import { bytesCodec } from '@mendlog/client';
import type { Cluster } from '../cluster/cluster.ts';
import { Disk, FLUSH_MS_MAX } from '../cluster/disk.ts';
import type { Machine } from '../cluster/machine.ts';
import { connectionsFrom, linksBetween } from '../faults/fault.ts';
import type { Link } from '../world/network.ts';
import { MBIT_BYTES } from '../world/wire.ts';
import type { Degradation, LastingFaultKind } from './degradation.ts';

interface Target extends Degradation {
  readonly cluster: Cluster;
  readonly machine: Machine;
}

export interface LastingFault {
  /** The fault's randomly chosen parameters, for the report. */
  readonly details?: string;
  /** The nodes that may be declared down, and may declare others down. */
  readonly suspects: readonly string[];
  /** The time in which the victim must catch up, while the fault lasts. */
  readonly healingMsMax?: number;
  /** How long calls may take to leave the victim, if that is more than a second. */
  readonly failoverMs?: number;
  end(): void;
}

const FAR_ROUND_TRIP_MS = 80;
/** Healing may take this long, plus a multiple of the time that one link needs for the backlog. */
const HEALING = { baseMs: 10_000, transfers: 3 };
const DOWN_MS = 500;
/** The longest pause that must fail no call. */
const PAUSE_MS_MAX = 1200;
/**
 * The rate and timing of the bulk writes in `link collapses`. They end before a long fault does, which keeps the run
 * cheap.
 */
const BULK = { bytesPerMs: 400, beforeMs: 500, totalMs: 5000 };
/**
 * The time in which a collapsed link is detected. A link is slow once the waits at its checks, four a second, add up to
 * 450 ms (link-judge.ts). The coordinator has few commits in flight, so most of the backlog queues in front of the link,
 * and a check may see a wait of little more than the 60 ms that count. That takes eight checks.
 */
const COLLAPSE_MS = 2000;

export const lastingFaults: Record<
  LastingFaultKind,
  (target: Target) => LastingFault | Promise<LastingFault>
> = {
  'no fault': () => ({ suspects: [], end() {} }),

  'hung disk': ({ machine, victim }) => ({ suspects: [victim], end: machine.disk.hang() }),

  'disk 100 times slower'({ machine: { disk }, victim }) {
    disk.slowMsMax = 99 * FLUSH_MS_MAX;
    return { suspects: [victim], end: () => void Object.assign(disk, { slowMsMax: 0 }) };
  },

  'cannot dial out (refused)': (target) => block(target, 'refuse', outgoing(target)),
  'cannot dial out (dropped)': (target) =>
    drop(target, outgoing(target), (peer) => `${target.victim}>${peer}`),
  'cannot be dialled (refused)': (target) => block(target, 'refuse', incoming(target)),
  'cannot be dialled (dropped)': (target) =>
    drop(target, incoming(target), (peer) => `${peer}>${target.victim}`),
  'cut off from peers': (target) => block(target, 'cut', linksBetween([target.victim], target.healthy)),

  /**
   * Splits the cluster into two sides that both still reach one node, the bridge. With five replicas, the victim's side
   * may have two nodes, so that each side has a quorum with the bridge.
   */
  'bridged partition'({ cluster: { world, network, scenario }, victim, healthy }) {
    const bridge = world.randomOf('lasting fault').of(healthy);
    const there = healthy.filter((id) => id !== bridge);
    const isEven = scenario.node.replicationFactor === 5 && world.randomOf('lasting fault').chance(0.5);
    const here = [victim, ...there.splice(0, isEven ? 1 : 0)];
    return {
      details: `${bridge} sees [${here}] and [${there}]`,
      suspects: here,
      end: network.cut(linksBetween(here, there)),
    };
  },

  'frozen node'(target) {
    if (target.pausesBriefly) return pauseInTurn(target);
    const {
      victim,
      machine: { process },
    } = target;
    process?.suspend();
    return { suspects: [victim], end: () => process?.resume() };
  },

  'far replica': (target) => ({
    details: `${FAR_ROUND_TRIP_MS} ms from nodes and clients`,
    suspects: [],
    end: target.cluster.network.shape(allLinks(target), { delayMs: FAR_ROUND_TRIP_MS / 2 }),
  }),

  'slow link (hints)': (target) => returnOverSlowLink(target, 'hints'),
  'slow link (empty disk)': (target) => returnOverSlowLink(target, 'empty disk'),
  'link collapses': collapseUnderLoad,
};

/** Pauses the victim briefly, and then each other node in turn, until the fault ends. */
function pauseInTurn({ cluster: { world, machines }, victim, healthy }: Target): LastingFault {
  const { scheduler } = world;
  const random = world.randomOf('lasting fault');
  const order = [victim, ...healthy].map((id) => machines.find((machine) => machine.id === id)?.process);
  let isOver = false;
  void (async () => {
    for (let i = 0; !isOver; i++) {
      const process = order[i % order.length];
      process?.suspend();
      world.count('short pause');
      await scheduler.sleep(random.chance(0.5) ? PAUSE_MS_MAX : random.between(300, PAUSE_MS_MAX));
      process?.resume();
      await scheduler.sleep(random.between(500, 2500));
    }
  })();
  return {
    details: 'short pauses of each node in turn',
    suspects: [],
    end() {
      isOver = true;
    },
  };
}

function block({ cluster, victim }: Target, how: 'cut' | 'refuse', links: readonly Link[]): LastingFault {
  return { details: links.join(' '), suspects: [victim], end: cluster.network[how](links) };
}

/**
 * Drops the packets of `connections` or, with `dropsOneWay`, of the one-way link that `linkWith` gives for each peer.
 */
function drop(target: Target, connections: readonly Link[], linkWith: (peer: string) => Link): LastingFault {
  return block(target, 'cut', target.dropsOneWay ? target.healthy.map(linkWith) : connections);
}

function outgoing({ victim, healthy }: Target): Link[] {
  return connectionsFrom([victim], healthy);
}

/** Returns the connections that are opened to the victim: those of its peers and, in half of the runs, of clients. */
function incoming({ cluster: { world, clientHosts }, victim, healthy }: Target): Link[] {
  return connectionsFrom(
    [...healthy, ...(world.randomOf('lasting fault').chance(0.5) ? clientHosts : [])],
    [victim],
  );
}

function allLinks({ cluster, victim, healthy }: Target): Link[] {
  return linksBetween([victim], [...healthy, ...cluster.clientHosts]);
}

/**
 * Makes the victim miss or lose a backlog of records, and restarts it behind a slow link. The backlog is
 * incompressible, and takes that link several seconds.
 */
async function returnOverSlowLink(target: Target, cause: 'hints' | 'empty disk'): Promise<LastingFault> {
  const { cluster, machine, partitions } = target;
  const { scheduler } = cluster.world;
  const random = cluster.world.randomOf('lasting fault');
  const mbit = random.of([1, 1, 2, 3, 5, 10]);
  const bytesPerSecond = mbit * MBIT_BYTES;
  const recordBytes = random.of([8000, 64_000, 500_000, 1_000_000]);
  const records = Math.ceil((bytesPerSecond * random.between(2, 4)) / recordBytes);
  if (cause === 'hints') machine.crash();
  await using client = cluster.connect('loader');
  const backlog = client.partition(partitions.backlog, { codec: bytesCodec });
  const consistency = cause === 'hints' ? 'QUORUM' : 'ALL';
  await Promise.all(
    Array.from({ length: records }, () => backlog.append(random.bytes(recordBytes), { consistency })),
  );
  if (cause === 'empty disk') machine.replaceDisk(new Disk(cluster.world));
  await scheduler.sleep(DOWN_MS);
  const delayMs = random.of([0, 10]);
  const end = cluster.network.shape(allLinks(target), { bytesPerSecond, delayMs });
  void machine.start();
  return {
    details: `${mbit} Mbit/s, ${delayMs} ms each way, ${records} records of ${recordBytes} bytes`,
    suspects: [],
    healingMsMax:
      HEALING.baseMs + Math.ceil((HEALING.transfers * 1000 * records * recordBytes) / bytesPerSecond),
    end,
  };
}

/** Throttles the victim's links to its peers, or one of them, to a third of the write rate while data is in flight. */
async function collapseUnderLoad({ cluster, victim, healthy, partitions }: Target): Promise<LastingFault> {
  const { scheduler } = cluster.world;
  const random = cluster.world.randomOf('lasting fault');
  const everyMs = random.of([50, 250, 1000]);
  const write = async (): Promise<void> => {
    await using client = cluster.connect('loader');
    const backlog = client.partition(partitions.backlog, { codec: bytesCodec });
    await Promise.allSettled(
      Array.from({ length: BULK.totalMs / everyMs }, async (_, i) => {
        await scheduler.sleep(i * everyMs);
        await backlog.append(random.bytes(BULK.bytesPerMs * everyMs));
      }),
    );
  };
  void write();
  await scheduler.sleep(BULK.beforeMs);
  const peers = random.chance(0.75) ? healthy : healthy.slice(0, 1);
  return {
    details: `1 Mbit/s to [${peers}], a write every ${everyMs} ms`,
    suspects: [],
    failoverMs: COLLAPSE_MS,
    end: cluster.network.shape(linksBetween([victim], peers), { bytesPerSecond: MBIT_BYTES }),
  };
}

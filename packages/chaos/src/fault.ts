/**
 * The faults that can be injected into three nodes and their network, and their effect on availability.
 *
 * A link is one direction between two nodes: the bytes that the first sends to the second, regardless of
 * which one opened the connection.
 */
import type { DiskRefusal, FailingDisk } from '@mendlog/testing/failing-disk';
import type { LinkMode } from '@mendlog/testing/link';

export const NODE_IDS = ['node1', 'node2', 'node3'] as const;
export type NodeId = (typeof NODE_IDS)[number];

export const FAULT_KINDS = [
  /** SIGKILL, then a restart. */
  'kill',
  /** SIGTERM, then a restart. */
  'restart',
  /** SIGKILL to all three nodes at once, then a restart of all. */
  'kill-all',
  /** SIGKILL, then a restart with an empty directory, unless another node is still recovering from one. */
  'wipe',
  /** Like `wipe`, but restores a backup taken after an earlier start. */
  'restore',
  /** Like `wipe`, but restores the directory left by an earlier kill. The peers must detect this. */
  'rollback',
  /** SIGSTOP, then SIGCONT. Connections stay open but get no response. */
  'stop',
  /** Holds all traffic between a node and the other two, and delivers it when the fault ends. */
  'isolate',
  /** Like `isolate`, but breaks the connections immediately, so both sides notice. */
  'refuse',
  /** Holds traffic between two nodes. The third can reach both. */
  'split',
  /** Holds traffic from one node to another. The reverse direction works. */
  'one-way',
  /** Delays traffic between a node and the others, as for a distant replica. */
  'slow',
  /** Limits the rate between a node and each of the others. */
  'throttle',
  /** Breaks and refuses the connections that a node opens. Those that the others open to it work. */
  'no-dial',
  /** Shifts a node's wall clock. */
  'clock',
  /** Makes a node's disk writes fail. */
  'disk',
  /** Makes a node's flushes wait, without an error. */
  'hung-disk',
  /** Makes a node's flushes take 100 times as long. */
  'slow-disk',
  /** Runs a second process with a node's ID. */
  'twin',
] as const;
export type FaultKind = (typeof FAULT_KINDS)[number];

/** The faults of a disk. They need Linux and a C compiler. */
export const DISK_KINDS: readonly FaultKind[] = ['disk', 'hung-disk', 'slow-disk'];
const DISK_SLOWDOWN = 100;

export interface Fault {
  readonly kind: FaultKind;
  /** When the fault begins, in milliseconds since the start of the run. */
  readonly atMs: number;
  readonly forMs: number;
  /** The affected nodes: two for `one-way` and `split`, all for `kill-all`, otherwise one. */
  readonly nodes: readonly NodeId[];
  /** For `slow`: the delay in each direction. */
  readonly delayMs?: number;
  /** For `throttle`: the rate in each direction. */
  readonly bitsPerSecond?: number;
  /** For `clock`: the offset, negative if the clock is behind. */
  readonly shiftMs?: number;
  /** For `disk`: which writes fail. */
  readonly refusal?: DiskRefusal;
  /** For `twin`: the data directory of the second process. */
  readonly folder?: 'the same folder' | 'an empty folder';
}

export interface DirectedLink {
  readonly from: NodeId;
  readonly to: NodeId;
}

export function linksOf({ kind, nodes }: Fault): DirectedLink[] {
  const [first, second] = nodes;
  if (first === undefined) return [];
  switch (kind) {
    case 'kill':
    case 'restart':
    case 'kill-all':
    case 'wipe':
    case 'restore':
    case 'rollback':
    case 'stop':
    case 'clock':
    case 'disk':
    case 'hung-disk':
    case 'slow-disk':
    case 'twin':
      return [];
    case 'no-dial':
      return NODE_IDS.filter((to) => to !== first).map((to) => ({ from: first, to }));
    case 'isolate':
    case 'refuse':
    case 'slow':
    case 'throttle':
      return NODE_IDS.filter((other) => other !== first).flatMap((other) => bothDirections(first, other));
    case 'split':
      return second === undefined ? [] : bothDirections(first, second);
    case 'one-way':
      return second === undefined ? [] : [{ from: first, to: second }];
  }
}

function bothDirections(a: NodeId, b: NodeId): DirectedLink[] {
  return [
    { from: a, to: b },
    { from: b, to: a },
  ];
}

export function passageOf({ kind }: Fault): LinkMode {
  if (kind === 'slow' || kind === 'throttle' || kind === 'no-dial') return 'open';
  return kind === 'refuse' ? 'refuse' : 'hold';
}

/** Begins a fault of one of the DISK_KINDS. */
export function failDisk(disk: FailingDisk, { kind, refusal }: Fault): void {
  if (refusal !== undefined) disk.refuse(refusal);
  else if (kind === 'hung-disk') disk.hang();
  else disk.slowDown(DISK_SLOWDOWN);
}

const SILENCING: ReadonlySet<FaultKind> = new Set([
  'kill',
  'restart',
  'kill-all',
  'wipe',
  'restore',
  'rollback',
  'stop',
  ...DISK_KINDS,
]);

/** Whether the fault keeps a node from acknowledging writes: it is down, paused or cannot write in time. */
function silences({ kind, nodes }: Fault, node: NodeId): boolean {
  return SILENCING.has(kind) && nodes.includes(node);
}

/** Whether the fault affects a node's process or directory. Only one such fault may be active per node. */
export function occupies(fault: Fault, node: NodeId): boolean {
  return silences(fault, node) || (fault.kind === 'twin' && fault.nodes.includes(node));
}

/** Whether a quorum survives these faults: two nodes are up and can reach each other. */
export function canProgress(faults: readonly Fault[]): boolean {
  const closed = new Set(
    faults
      .filter((fault) => passageOf(fault) !== 'open' || fault.kind === 'no-dial')
      .flatMap((fault) => linksOf(fault).map(({ from, to }) => `${from} ${to}`)),
  );
  const running = NODE_IDS.filter((node) => !faults.some((fault) => silences(fault, node)));
  return running.some((a) =>
    running.some((b) => a !== b && !closed.has(`${a} ${b}`) && !closed.has(`${b} ${a}`)),
  );
}

export function describeFault(fault: Fault): string {
  const { kind, nodes, forMs } = fault;
  const details = detailsOf(fault);
  const how = details === '' ? '' : ` ${details}`;
  return `${kind} ${nodes.join(kind === 'one-way' ? ' -> ' : ', ')}${how} for ${forMs} ms`;
}

function detailsOf({ delayMs, bitsPerSecond, shiftMs, refusal, folder }: Fault): string {
  if (delayMs !== undefined) return `by ${delayMs} ms`;
  if (bitsPerSecond !== undefined) return `to ${bitsPerSecond / 1e6} Mbit/s`;
  if (shiftMs !== undefined) return `by ${shiftMs / 1000} s`;
  if (folder !== undefined) return `on ${folder}`;
  if (refusal === undefined) return '';
  const { error, file, what, isOnce } = refusal;
  return `with ${error} (${file}, ${what}${isOnce ? ', once' : ''})`;
}

/**
 * The faults that can be injected into three nodes and their network, and their effect on availability.
 *
 * A link is one direction between two nodes: the bytes that the first sends to the second, regardless of
 * which one opened the connection.
 */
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
  /** Delays traffic between a node and the others. */
  'slow',
  /** Shifts a node's wall clock. */
  'clock',
  /** Makes a node's disk writes fail. */
  'disk',
  /** Runs a second process with a node's ID. */
  'twin',
] as const;
export type FaultKind = (typeof FAULT_KINDS)[number];

export interface Fault {
  readonly kind: FaultKind;
  /** Since the start of the run. */
  readonly atMs: number;
  readonly forMs: number;
  /** The affected nodes: two for `one-way` and `split`, all for `kill-all`, otherwise one. */
  readonly nodes: readonly NodeId[];
  /** For `slow`: the delay of each chunk. */
  readonly delayMs?: number;
  /** For `clock`: the offset, negative if the clock is behind. */
  readonly shiftMs?: number;
  /** For `disk`: which writes fail. */
  readonly refusal?: DiskRefusal;
  /** For `twin`: the data directory of the second process. */
  readonly folder?: 'the same folder' | 'an empty folder';
}

export interface DiskRefusal {
  readonly error: 'EIO' | 'ENOSPC' | 'EDQUOT';
  /** A part of the names of the files that fail. */
  readonly file: 'data.mdb' | 'journal' | 'segment';
  /** The part of a commit that fails: its pages, their flush, or the meta page. */
  readonly what: 'pages' | 'flush' | 'head';
  readonly isOnce: boolean;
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
    case 'twin':
      return [];
    case 'isolate':
    case 'refuse':
    case 'slow':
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
  if (kind === 'slow') return 'open';
  return kind === 'refuse' ? 'refuse' : 'hold';
}

const SILENCING: ReadonlySet<FaultKind> = new Set([
  'kill',
  'restart',
  'kill-all',
  'wipe',
  'restore',
  'rollback',
  'stop',
  'disk',
]);

/** Whether the fault keeps a node from acknowledging writes: it is down, paused or cannot write. */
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
      .filter((fault) => passageOf(fault) !== 'open')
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

function detailsOf({ delayMs, shiftMs, refusal, folder }: Fault): string {
  if (delayMs !== undefined) return `by ${delayMs} ms`;
  if (shiftMs !== undefined) return `by ${shiftMs / 1000} s`;
  if (folder !== undefined) return `on ${folder}`;
  if (refusal === undefined) return '';
  const { error, file, what, isOnce } = refusal;
  return `with ${error} (${file}, ${what}${isOnce ? ', once' : ''})`;
}

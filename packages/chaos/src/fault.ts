/**
 * What can be done to three nodes and the network between them, and what of them it takes away.
 *
 * A way is one direction between two nodes: the bytes that the first sends to the second, whichever of the two
 * has opened the connection.
 */
import type { Passage } from '@mendlog/testing/link';

export const NODE_IDS = ['node1', 'node2', 'node3'] as const;
export type NodeId = (typeof NODE_IDS)[number];

export const FAULT_KINDS = [
  /** SIGKILL, and a new start at the end. */
  'kill',
  /** SIGKILL to all three at once, and a new start of all at the end. */
  'kill-all',
  /** SIGKILL, and a new start with an empty folder; with its own, where another node has not caught up from such a loss. */
  'wipe',
  /** As `wipe`, with a backup that it made after an earlier start. */
  'restore',
  /** As `wipe`, with the directory that an earlier kill left. Its peers have to notice. */
  'rollback',
  /** SIGSTOP, and SIGCONT at the end: its connections stay open, and nobody answers. */
  'stop',
  /** Nothing passes between a node and the two others; what was sent meanwhile arrives at the end. */
  'isolate',
  /** The same, and connections are broken at once: both sides know. */
  'refuse',
  /** Nothing passes between two nodes, and the third reaches both. */
  'split',
  /** Nothing passes from one node to another; the way back is open. */
  'one-way',
  /** What passes between a node and the others takes its time. */
  'slow',
  /** The wall clock of a node is wrong, and right again at the end. */
  'clock',
  /** The disk of a node refuses to write. */
  'disk',
  /** Another process runs under the id of a node. */
  'twin',
] as const;
export type FaultKind = (typeof FAULT_KINDS)[number];

export interface Fault {
  readonly kind: FaultKind;
  /** Since the start of the run. */
  readonly atMs: number;
  readonly forMs: number;
  /** Those that it is about: one, for `one-way` and `split` two, for `kill-all` all. */
  readonly nodes: readonly NodeId[];
  /** Of `slow`: how long each piece of bytes takes. */
  readonly delayMs?: number;
  /** Of `clock`: how far it is ahead, or behind where this is negative. */
  readonly shiftMs?: number;
  /** Of `disk`. */
  readonly refusal?: DiskRefusal;
  /** Of `twin`: what the other process is started on. */
  readonly folder?: 'the same folder' | 'an empty folder';
}

export interface DiskRefusal {
  readonly error: 'EIO' | 'ENOSPC' | 'EDQUOT';
  /** Which of a node's two databases. */
  readonly database: 'log' | 'index';
  /** What of a commit: its pages, their flush, or the page that makes them count. */
  readonly what: 'pages' | 'flush' | 'head';
  /** The disk works again when it has refused one write. */
  readonly isOnce: boolean;
}

export interface Way {
  readonly from: NodeId;
  readonly to: NodeId;
}

/** The ways on which a fault works. */
export function waysOf({ kind, nodes }: Fault): Way[] {
  const [first, second] = nodes;
  if (first === undefined) return [];
  switch (kind) {
    case 'kill':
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
      return NODE_IDS.filter((other) => other !== first).flatMap((other) => bothWays(first, other));
    case 'split':
      return second === undefined ? [] : bothWays(first, second);
    case 'one-way':
      return second === undefined ? [] : [{ from: first, to: second }];
  }
}

function bothWays(a: NodeId, b: NodeId): Way[] {
  return [
    { from: a, to: b },
    { from: b, to: a },
  ];
}

export function passageOf({ kind }: Fault): Passage {
  if (kind === 'slow') return 'open';
  return kind === 'refuse' ? 'refuse' : 'hold';
}

const SILENCING: ReadonlySet<FaultKind> = new Set([
  'kill',
  'kill-all',
  'wipe',
  'restore',
  'rollback',
  'stop',
  'disk',
]);

/** Whether a node cannot acknowledge while this lasts: it does not run, or cannot write. */
function silences({ kind, nodes }: Fault, node: NodeId): boolean {
  return SILENCING.has(kind) && nodes.includes(node);
}

/** Whether this is done to a node's process or folder: only one such thing at a time. */
export function occupies(fault: Fault, node: NodeId): boolean {
  return silences(fault, node) || (fault.kind === 'twin' && fault.nodes.includes(node));
}

/** Whether two nodes run and hear each other: with these faults a quorum of three can still be had. */
export function canProgress(faults: readonly Fault[]): boolean {
  const closed = new Set(
    faults
      .filter((fault) => passageOf(fault) !== 'open')
      .flatMap((fault) => waysOf(fault).map(({ from, to }) => `${from} ${to}`)),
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
  const { error, database, what, isOnce } = refusal;
  return `with ${error} (${database}, ${what}${isOnce ? ', once' : ''})`;
}
